import { once } from 'node:events';
import fs from 'node:fs';
import { text } from 'node:stream/consumers';
import { show } from '../files/fixtures/kit.mjs';
import { events } from '../http/fixtures/kit.mjs';

const names = 'open ready finish end error';
const out = fs.createWriteStream('f', { encoding: 'hex', flush: true });
console.log(
  out instanceof fs.WriteStream,
  out.pending,
  await events(out.end('610a62'), names),
  out.bytesWritten,
  out.fd,
);
await show('range', () => text(fs.createReadStream('f', { start: 2, end: 2 })));
await show('missing', () => events(fs.createReadStream('g'), names));
await show('signal', () => text(fs.createReadStream('f', { signal: AbortSignal.abort() })));
const fd = fs.openSync('f', 'a');
await once(fs.createWriteStream(null, { fd, autoClose: false }).end('c'), 'finish');
await show('still open', () => fs.writeSync(fd, 'd'));
for await (const line of (await fs.promises.open('f')).readLines()) console.log(line);
await show('closed early', async () => {
  const stream = fs.createReadStream('f');
  for await (const _ of stream) stream.close();
});
