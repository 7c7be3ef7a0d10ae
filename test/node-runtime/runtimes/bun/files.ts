import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';

const folder = mkdtempSync(`${tmpdir()}/files-`);
process.chdir(folder);
const missing = Bun.file('state/a.json');
console.log(
  await missing.exists(),
  missing.size,
  missing.type,
  missing.name,
  missing instanceof Blob,
);
await missing.text().catch((error) => console.log(error.code, error.message));
console.log(await Bun.write('state/a.json', '{"n":"é"}'));
const file = Bun.file('state/a.json');
console.log(await file.exists(), file.size, (await file.json()).n, (await file.bytes()).length);
console.log(await file.slice(1, 4).text(), await Bun.file('state').exists());
await Bun.write('copy.txt', file);
await Bun.write(Bun.file('response'), new Response('from a response'));
console.log(await new Response(Bun.file('copy.txt')).text(), await Bun.file('response').text());
await Bun.write('response', new Uint8Array([104, 105]));
console.log(await Bun.readableStreamToText(Bun.file('response').stream()));
await Bun.write('none/a', 'x', { createPath: false }).catch((error) => console.log(error.code));
const writer = Bun.file('copy.txt').writer();
writer.write('ab');
await writer.flush();
writer.write('cd');
await writer.end();
console.log(await Bun.file('copy.txt').text());
await Bun.file('copy.txt').delete();
console.log(await Bun.file('copy.txt').exists());
rmSync(folder, { recursive: true });
