import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { report } from 'ordeal/process';
import postgres from 'postgres';

const sql = postgres();
await pipeline(['a\n', 'b\n'], await sql`copy t (id) from stdin`.writable());
const copied = await text(await sql`copy t (id) to stdout`.readable());
const sleeping = sql`select pg_sleep(100)`.execute();
setTimeout(() => sleeping.cancel(), 200);
report('done', { copied, code: await sleeping.catch(({ code }) => code) });
await sql.end();
