import { report } from 'ordeal/process';

const [store, seed, count] = process.argv[2].split(' ');
const { run } = await import(`./${store}.mjs`);
const url = process.env.MONGO_URL ?? process.env.DATABASE_URL;
for (const line of await run(url, seed, Number(count))) report('line', { line });
