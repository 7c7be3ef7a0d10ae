import fs from 'node:fs';
import { promisify } from 'node:util';
import { show } from './fixtures/kit.mjs';

const { O_WRONLY, O_SYNC, O_DIRECTORY } = fs.constants;
const text = (path) => () => fs.readFileSync(path, 'utf8');
for (const flag of ['r', 'r+', 'rs+', 'w', 'w+', 'a', 'a+', 'as', O_WRONLY | O_SYNC]) {
  fs.writeFileSync('f', 'abc');
  const fd = fs.openSync('f', flag);
  await show(
    `${flag}`,
    () => fs.readSync(fd, Buffer.alloc(1), 0, 1, -1),
    () => fs.writeSync(fd, 'X'),
    text('f'),
    () => fs.ftruncateSync(fd, 1),
    () => fs.fsyncSync(fd),
    () => fs.closeSync(fd),
    () => fs.closeSync(fd),
  );
}
await show('open', ...['wx', 'xa', 'rw', O_DIRECTORY].map((flag) => () => fs.openSync('f', flag)));
await show(
  'paths',
  ...['', 'f/x', 'g', undefined].flatMap((path) => [
    () => fs.existsSync(path),
    text(path),
    () => fs.statSync(path),
  ]),
);
await show(
  'rm',
  () => fs.mkdirSync('d'),
  () => fs.rmSync('d'),
  () => fs.rmdirSync('f'),
);
await show(
  'signal',
  () => fs.promises.writeFile('g', 'a', { signal: AbortSignal.abort() }),
  text('g'),
);
await show('default buffer', async () => (await promisify(fs.read)(fs.openSync('f'))).bytesRead);
const handle = await fs.promises.open('f');
await show(
  'handle',
  () => handle.close(),
  () => handle.fd,
  () => handle.close(),
  () => handle.stat(),
);
