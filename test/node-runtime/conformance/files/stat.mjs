import fs from 'node:fs';
import { show } from './fixtures/kit.mjs';

const mode = (path) => () => fs.statSync(path).mode.toString(8);
const isRecent = (path) => () => Math.abs(Date.now() - fs.statSync(path).mtime) < 3_600_000;
fs.mkdirSync('d', 0o750);
fs.writeFileSync('a', 'abc', { mode: 0o600 });
const { ino } = fs.statSync('a');
await show('modes', mode('d'), mode('a'), () => fs.chmodSync('a', '755'), mode('a'));
await show('created', isRecent('a'), isRecent('d'));
for (const path of ['a', 'd']) fs.utimesSync(path, 1, new Date(2000));
fs.renameSync('a', 'd/b');
const stats = fs.statSync('d/b');
console.log(
  stats.atimeMs,
  stats.mtime.getFullYear(),
  stats.ino === ino,
  fs.statSync('d').ino === ino,
);
console.log(fs.statSync('d/b', { bigint: true }).mtimeNs, stats.nlink);
await show('modified', isRecent('d'), () => fs.appendFileSync('d/b', 'd'), isRecent('d/b'));
const [entry] = fs.readdirSync('d', { withFileTypes: true });
console.log(entry.parentPath, entry.isSocket());
for await (const { name } of await fs.promises.opendir('d')) console.log(name);
