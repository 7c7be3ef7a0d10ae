import { isDisturbed, Readable, Writable } from 'node:stream';
import { bytes, text } from 'node:stream/consumers';
import { finished, pipeline } from 'node:stream/promises';
import { deflateSync, gunzipSync, inflateSync } from 'node:zlib';

const through = (parts, ...streams) =>
  streams.reduce((from, stream) => from.pipeThrough(stream), ReadableStream.from(parts));

for (const format of ['gzip', 'deflate', 'deflate-raw', 'brotli']) {
  const steps = [new TextEncoderStream(), new CompressionStream(format)];
  steps.push(new DecompressionStream(format), new TextDecoderStream());
  console.log(format, await text(through(['a\ud83d', '\ude00', 'b'.repeat(3)], ...steps)));
}
const packed = await bytes(through([new ArrayBuffer(2)], new CompressionStream('gzip')));
console.log(gunzipSync(packed).length, packed.constructor.name);

const withJunk = Buffer.concat([deflateSync('a'), Buffer.from('junk')]);
for (const input of [Buffer.from('not deflate'), withJunk, 7]) {
  const reading = text(through([input], new DecompressionStream('deflate')));
  console.log(await reading.catch((error) => `${error.name} ${error.code}`));
}
try {
  inflateSync(withJunk, { rejectGarbageAfterEnd: true });
} catch (error) {
  console.log(error.code, `${inflateSync(withJunk)}`);
}
try {
  new CompressionStream('zip');
} catch (error) {
  console.log(error.name, error.code);
}

const controller = new AbortController();
const endless = new ReadableStream().pipeThrough(new CompressionStream('gzip'), controller);
controller.abort();
console.log(await text(endless).catch((error) => error.name), controller.signal.reason.name);

const [left, right] = ReadableStream.from(['x', 'y']).tee();
console.log(isDisturbed(left));
await pipeline(left, new WritableStream({ write: (chunk) => console.log(chunk) }));
console.log(isDisturbed(left), (await Promise.all([finished(right), text(right)]))[1]);
const failing = new ReadableStream({ pull: (controller) => controller.error(new Error('broken')) });
console.log(await finished(failing).catch((error) => error.message));

const source = Readable.toWeb(Readable.from([Buffer.alloc(3)]), { type: 'bytes' });
console.log((await source.getReader({ mode: 'byob' }).read(new Uint8Array(2))).value.length);
const sink = new Writable({ write() {} });
await sink[Symbol.asyncDispose]();
console.log(sink.destroyed, sink.writableHighWaterMark);
