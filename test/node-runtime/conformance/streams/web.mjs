import { Duplex, duplexPair, PassThrough, Readable, Writable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';

const letters = () => Readable.from(['a', 'b']);
const sink = new WritableStream({
  write: (chunk) => console.log(`${chunk}`),
  close: () => console.log('closed'),
});
await pipeline(letters(), Writable.fromWeb(sink));
console.log(await text(Readable.toWeb(letters()).pipeThrough(Duplex.toWeb(new PassThrough()))));
console.log(await text(letters().pipe(Duplex.fromWeb(new TransformStream()))));
const cut = new PassThrough();
const reading = Readable.toWeb(cut).getReader().read();
cut.destroy();
console.log(await reading.catch((error) => error.code));
const [left, right] = duplexPair();
left.end('pair');
console.log(await text(right));
