import { readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { Stage, writePackage } from './stage.ts';

const project = {
  'package.json': '{}',
  '.env': 'TOPIC=orders\n',
  'config/app.json': 'app',
  'config/db.json': 'db',
};

/** Starts `src/main.mjs` of a new project. */
function start(body: string, cwd?: string, hasPackages = false) {
  const source = `import fs from 'node:fs';
    const read = (path) => fs.readFileSync(path, 'utf8');
    const list = (path) => fs.readdirSync(path).join();
    ${body}`;
  const root = writePackage({ ...project, 'src/main.mjs': source });
  if (hasPackages) {
    symlinkSync(join(import.meta.dirname, '../../node_modules'), join(root, 'node_modules'));
  }
  const stage = new Stage();
  const entry = join(root, 'src/main.mjs');
  const machine = stage.startEntry('m', { entry, cwd: cwd && join(root, cwd) });
  return { root, stage, machine };
}

async function said(body: string, cwd?: string): Promise<string[] | undefined> {
  const { stage } = start(body, cwd);
  await stage.run(1);
  return stage.lines.m;
}

describe("a service's project files", () => {
  it('can be read by every kind of path and call', async () => {
    const body = `
      const { text } = await import('node:stream/consumers');
      const { pathToFileURL } = await import('node:url');
      console.log(read('config/app.json'), read(process.cwd() + '/config/app.json'));
      console.log(read(import.meta.dirname + '/../config/db.json'));
      console.log(read(new URL('../config/db.json', import.meta.url)));
      console.log(read(pathToFileURL('config/db.json')));
      console.log(await fs.promises.readFile('config/db.json', 'utf8'));
      console.log(await text(fs.createReadStream('config/app.json')));
      console.log(list('.'), fs.readdirSync('config', { recursive: true }).join());
      console.log(fs.existsSync('.env'), fs.statSync('.env').size, fs.statSync('.').isDirectory());
      try { read('gone.json') } catch (error) { console.log(error.message) }`;
    expect(await said(body)).toEqual([
      ...['app app', 'db', 'db', 'db', 'db', 'app'],
      ...['.env,config,package.json,src app.json,db.json', 'true 13 true'],
      "ENOENT: no such file or directory, open 'gone.json'",
    ]);
  });

  it('are found from the directory that cwd names', async () => {
    expect(await said(`console.log(read('app.json'), read('../.env'))`, 'config')).toEqual([
      'app TOPIC=orders',
    ]);
    expect(() => start('', 'gone')).toThrow(/working directory .*gone is not a directory/);
  });

  it('are shadowed by writes, which outlive a restart and never reach the real disk', async () => {
    const { root, stage, machine } = start(`
      console.log(list('config'), fs.existsSync('.env'), read('config/app.json'));
      if (fs.existsSync('.env')) {
        fs.appendFileSync('config/app.json', '+');
        fs.writeFileSync('config/new.json', 'new');
        fs.renameSync('config/db.json', 'config/old.json');
        fs.unlinkSync('.env');
      } else {
        console.log(read('config/old.json'), list('.'));
        fs.rmSync('config', { recursive: true });
        fs.mkdirSync('config');
        console.log(fs.readdirSync('config').length);
      }`);
    await stage.run(1);
    machine.restart();
    await stage.run(1);
    expect(stage.lines.m).toEqual([
      'app.json,db.json true app',
      'app.json,new.json,old.json false app+',
      'db config,package.json,src',
      '0',
    ]);
    expect(readdirSync(join(root, 'config'))).toEqual(['app.json', 'db.json']);
    expect(readFileSync(join(root, 'config/app.json'), 'utf8')).toBe('app');
    expect(readFileSync(join(root, '.env'), 'utf8')).toBe(project['.env']);
  });

  it('keep a synced write at a power loss, with one digest wherever the project is', async () => {
    const digests = new Set<string>();
    for (let checkout = 0; checkout < 2; checkout++) {
      const { stage, machine } = start(`
        console.log(read('config/app.json'));
        for (const path of ['config/app.json', 'state', '../beside']) {
          const file = await fs.promises.open(path, 'a');
          await file.write('+');
          await file.sync();
        }
        setInterval(() => {}, 1000);`);
      await stage.run(1);
      machine.powerLoss();
      machine.restart();
      await stage.run(1);
      expect(stage.lines.m).toEqual(['app', 'app+']);
      digests.add(stage.world.digest);
    }
    expect(digests.size).toBe(1);
  });

  it.each([`await import('dotenv/config');`, 'process.loadEnvFile();'])(
    'fill the environment: %s',
    async (load) => {
      const { stage } = start(`${load} console.log(process.env.TOPIC);`, undefined, true);
      await stage.run(1);
      expect(stage.lines.m?.at(-1)).toBe('orders');
    },
  );
});
