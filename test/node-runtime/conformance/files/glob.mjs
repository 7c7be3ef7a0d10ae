import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { text } from 'node:stream/consumers';

let path;
{
  using folder = fs.mkdtempDisposableSync(`${tmpdir()}/glob-`);
  path = folder.path;
  fs.mkdirSync(`${path}/sql/old`, { recursive: true });
  fs.mkdirSync(`${path}/.git`);
  for (const name of ['a.json', 'sql/1.sql', 'sql/2.sql', 'sql/old/3.sql', '.git/4.sql'])
    fs.writeFileSync(`${path}/${name}`, name);
  const show = (pattern, options) =>
    console.log(
      fs
        .globSync(pattern, { cwd: path, ...options })
        .sort()
        .join(' '),
    );
  show('**/*.sql');
  show('sql/**');
  show('**/*.sql', { exclude: (name) => name === '1.sql' });
  show('*/*.sql', { exclude: (name) => !name.startsWith('sql') });
  show('sql/*.sql', { exclude: (name) => name === '1.sql' });
  show('**/*.sql', { exclude: (name) => name === 'old' });
  show(['*.{json,yaml}', './sql/[2-9].sql', 'none/*']);
  show('**/*.sql', { exclude: ['sql/old/**'] });
  console.log(fs.globSync(`${path}/*.json`).join() === `${path}/a.json`);
  for await (const entry of fs.promises.glob('*.json', { cwd: path, withFileTypes: true }))
    console.log(entry.name, entry.isFile(), entry.parentPath === path);
  console.log(fs.readdirSync(`${path}/sql/old`, 'buffer')[0] instanceof Buffer);
  const { mtimeInstant, mtimeMs } = fs.statSync(`${path}/a.json`);
  console.log(Math.abs(mtimeInstant.epochMilliseconds - mtimeMs) <= 1);
  await using handle = await fs.promises.open(`${path}/a.json`);
  console.log(await text(handle.readableWebStream()));
  await using directory = await fs.promises.opendir(`${path}/sql/old`);
  console.log((await directory.read()).name);
}
console.log(fs.existsSync(path));
{
  await using folder = await fs.promises.mkdtempDisposable(`${tmpdir()}/glob-`);
  path = folder.path;
  console.log(fs.existsSync(path));
}
console.log(fs.existsSync(path));
