/** The forms of fsync that block the process, against the faults of the simulated disk. */
import { expect, it } from 'vitest';
import { Stage } from './stage.ts';

/** Runs `write` for 20 files, cuts the power, and counts the files that kept their content. */
async function survivors(write: string): Promise<number> {
  const stage = new Stage();
  const start = `const fs = require('fs'), paths = Array.from({ length: 20 }, (_, n) => '/f' + n);`;
  const machine = stage.start(
    'm',
    `${start}
    for (const path of paths) fs.writeFileSync(path, '');
    fs.fsyncSync(fs.openSync('/'));
    for (const path of paths) { ${write} }`,
  );
  await stage.run(1);
  machine.powerLoss();
  stage.start('m', `${start} console.log(paths.filter((p) => fs.readFileSync(p) == 'x').length)`);
  await stage.run(1);
  return Number(stage.lines.m?.[0]);
}

it.each([
  `const fd = fs.openSync(path, 'w'); fs.writeSync(fd, 'x'); fs.fsyncSync(fd)`,
  `fs.writeFileSync(path, 'x', { flush: true })`,
  `fs.promises.appendFile(path, 'x', { flag: 'as' })`,
  `fs.createWriteStream(path, { flush: true }).end('x')`,
])('survives a power loss: %s', async (write) => {
  expect(await survivors(write)).toBe(20);
});

it('loses a write that follows the sync', async () => {
  const write = `const fd = fs.openSync(path, 'w'); fs.fsyncSync(fd); fs.writeSync(fd, 'x')`;
  expect(await survivors(write)).toBeLessThan(20);
});

it('takes time, and throws when the disk fails', async () => {
  const stage = new Stage();
  const source = `try { require('fs').writeFileSync('/f', 'x', { flush: true }); }
    catch (error) { console.log(error.code, error.syscall, performance.now() > 0); }`;
  stage.start('m', source).disk.faults.failNextSyncs();
  await stage.run(1);
  expect(stage.lines.m).toEqual(['EIO fsync true']);
});

it('makes the path of a new file durable with its first sync', async () => {
  const stage = new Stage();
  const start = `const fs = require('fs'), all = Array.from({ length: 20 }, (_, n) => '/d' + n);`;
  const write = `fs.mkdirSync(one); fs.writeFileSync(one + '/f', 'x', { flush: true });`;
  const machine = stage.start('m', `${start} for (const one of all) { ${write} }`);
  await stage.run(1);
  machine.powerLoss();
  stage.start('m', `${start} console.log(all.filter((one) => fs.existsSync(one + '/f')).length)`);
  await stage.run(1);
  expect(stage.lines.m).toEqual(['20']);
});
