// At each start, prints what the previous start's file holds, and then writes a new one.
import * as fs from 'node:fs';

const sync = (path) => fs.fsyncSync(fs.openSync(path));
const home = process.env.DATA;
fs.mkdirSync(home, { recursive: true });
const [folder, file, draft] = ['a', 'a/file', 'a/draft'].map((name) => `${home}/${name}`);
if (fs.existsSync(`${home}/started`))
  console.log(fs.existsSync(file) ? fs.readFileSync(file, 'utf8') || 'empty' : 'gone');
fs.writeFileSync(`${home}/started`, '');
fs.rmSync(folder, { recursive: true, force: true });
for (const path of [home, `${home}/..`]) sync(path);
fs.mkdirSync(folder);

const steps = {
  old() {
    fs.writeFileSync(file, 'old');
    for (const path of [file, folder, home]) sync(path);
  },
  create: () => fs.writeFileSync(file, 'new'),
  draft: () => fs.writeFileSync(draft, 'new'),
  rename: () => fs.renameSync(draft, file),
  sync: () => sync(fs.existsSync(draft) ? draft : file),
};
for (const name of process.env.STEPS.split(' ')) steps[name]();
setInterval(() => {}, 60_000);
