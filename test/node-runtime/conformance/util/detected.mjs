// Packages call these functions wherever they exist, so none of them may be refused.
import { isLatin1 } from 'node:buffer';
import { websocketMask, websocketUnmask } from 'node:http';
import { ReadableStreamTee } from 'node:stream/web';
import { crc32, crc32c } from 'node:zlib';

console.log(crc32('order'), crc32c('order'), crc32c('der', crc32c('or')));
console.log(isLatin1('é'), isLatin1('€'));

const [key, frame] = [Uint8Array.of(1, 2, 3, 4), Buffer.alloc(7)];
websocketMask(Buffer.from('orders'), key, frame, 2, 5);
console.log(frame.toString('hex'));
websocketUnmask(frame.subarray(2), key);
console.log(`${frame.subarray(2)}`);

for (const clones of [false, true]) {
  const branches = ReadableStreamTee(ReadableStream.from([{ id: 1 }]), clones);
  const [[first], [second]] = await Promise.all(branches.map((one) => Array.fromAsync(one)));
  console.log(first === second, second.id);
}

process.setgid(process.getgid());
process.setuid(process.getuid());
console.log(process.geteuid() === process.getuid());
