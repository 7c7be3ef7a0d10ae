const folder = await Deno.makeTempDir();
Deno.chdir(folder);
const bytes = (text: string) => new TextEncoder().encode(text);
async function show(label: string, run: () => unknown) {
  try {
    console.log(label, JSON.stringify(await run()));
  } catch (error) {
    const isOwn = error instanceof (Deno.errors[error.name] ?? class {});
    console.log(label, error.name, isOwn, error.code, error.message);
  }
}

await show('missing', () => Deno.readTextFile('none'));
await show('stat', () => Deno.statSync('none'));
await Deno.writeTextFile('a', 'one');
await Deno.writeTextFile('a', ' two', { append: true });
await show('append', () => Deno.readTextFile('a'));
await show('createNew', () => Deno.writeTextFile('a', '', { createNew: true }));
await show('no create', () => Deno.writeFile('b', bytes('x'), { create: false }));
await Deno.writeFile('b', new Response('streamed').body);
await show(
  'stream',
  async () => (await Deno.readFile('b')).constructor.name + Deno.statSync('b').size,
);
await Deno.mkdir('d/e', { recursive: true });
await show('mkdir', () => Deno.mkdir('d'));
await Deno.copyFile('a', 'd/copy');
await Deno.rename('b', 'd/moved');
await show('rename', () => Deno.rename('b', 'c'));
const entries = [];
for await (const { name, isFile } of Deno.readDir('d')) entries.push(`${name} ${isFile}`);
console.log(entries.sort().join(), [...Deno.readDirSync('d')].length);
await show('remove', () => Deno.remove('d'));
await show('directory', () => Deno.readFile('d'));
await Deno.remove('d', { recursive: true });

const file = await Deno.open('log', { read: true, write: true, create: true });
await file.write(bytes('0123456789'));
await file.sync();
const target = new Uint8Array(4);
console.log(await file.seek(-6, Deno.SeekMode.End), await file.read(target), target.join());
console.log(file.readSync(target), file.readSync(target), file.seekSync(0, Deno.SeekMode.Current));
await file.truncate(3);
console.log((await file.stat()).size, file instanceof Deno.FsFile);
file.close();
await show('closed', () => file.read(target));
const source = await Deno.open('log');
await show('read-only', () => source.write(bytes('x')));
await source.readable.pipeTo((await Deno.create('piped')).writable);
await show('piped', () => Deno.readTextFileSync('piped'));
await show('closed by its stream', () => source.close());
await Deno.remove(folder, { recursive: true });
