import { realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { linesOf, Stage } from './stage.ts';

const packagePath = (name: string): string =>
  JSON.stringify(resolve(import.meta.dirname, '../../node_modules', name));
const pino = `const pino = require(${packagePath('pino')});`;
const winston = `const winston = require(${packagePath('winston')});`;

describe('standard descriptors', () => {
  it('write to the output, also when a write splits a character', async () => {
    const lines = await linesOf(`
      const fs = require('fs');
      const bytes = Buffer.from('é\\n');
      fs.writeSync(1, bytes.subarray(0, 1));
      fs.writeSync(1, bytes.subarray(1));
      fs.writeFileSync('/dev/null', 'nothing');
      fs.appendFileSync('/dev/stderr', 'to stderr\\n');
      fs.write(2, 'later\\n', (error, count) => console.log(error, count, fs.readFileSync(0).length));
    `);
    expect(lines).toEqual(['é', 'to stderr', 'later', 'null 6 0']);
  });
});

describe('pino', () => {
  it('logs with its default settings, in virtual time', async () => {
    const lines = await linesOf(`${pino}
      const log = pino();
      log.info({ order: 7 }, 'received');
      setTimeout(() => log.child({ step: 'pay' }).error(new Error('declined')), 2000);
    `);
    const [first, second] = lines.map((line) => JSON.parse(line));
    expect(first).toMatchObject({ level: 30, hostname: 'm', order: 7, msg: 'received' });
    expect(second).toMatchObject({ level: 50, step: 'pay', err: { message: 'declined' } });
    expect(second.time - first.time).toBe(2000);
  });

  it.each(['pino()', 'pino(pino.destination({ sync: false, minLength: 4096 }))'])(
    'loses no line of %s at process.exit',
    async (logger) => {
      const stage = new Stage();
      stage.start(
        'm',
        `${pino} const log = ${logger};
        setTimeout(() => { log.info('one'); log.fatal('two'); process.exit(3); }, 10);`,
      );
      await stage.run(1);
      expect(stage.lines.m?.map((line) => JSON.parse(line).msg)).toEqual(['one', 'two']);
      expect(stage.exits.m).toEqual(['3 exit 3']);
    },
  );

  it('logs to a file', async () => {
    const lines = await linesOf(`${pino}
      pino(pino.destination({ dest: 'logs/app.log', mkdir: true })).info('stored');
      setTimeout(() => console.log(JSON.parse(require('fs').readFileSync('logs/app.log')).msg), 10);
    `);
    expect(lines).toEqual(['stored']);
  });

  it('runs transports in the process, and loses no line at process.exit', async () => {
    // A dependency of pino lies beside it, also where packages are not hoisted.
    const folder = realpathSync(JSON.parse(packagePath('pino')));
    const transport = JSON.stringify(resolve(folder, '../pino-abstract-transport'));
    const files = {
      'node_modules/shout/index.js': `module.exports = () => require(${transport})(
        (source) => void source.on('data', (line) => console.log(line[source.messageKey] + '!')),
        { expectPinoConfig: true });`,
    };
    const source = `${pino}
      const targets = [{ target: 'shout' }, { target: 'pino/file', level: 'error' }];
      const log = pino({ base: null, timestamp: false, transport: { targets } });
      log.info('one');
      setTimeout(() => { log.error('two'); process.exit(1); }, 10);`;
    expect(await linesOf(source, { files })).toEqual(['one!', 'two!', '{"level":50,"msg":"two"}']);
  });

  it.each(['', 'process.exit(1)'])('logs before its transport has started: %s', async (end) => {
    const source = `${pino} pino({ transport: { target: 'pino/file' } }).info('one'); ${end}`;
    expect((await linesOf(source)).map((line) => JSON.parse(line).msg)).toEqual(['one']);
  });
});

describe('winston', () => {
  it('logs to the console and to files that it rotates', async () => {
    const lines = await linesOf(`${winston}
      const fs = require('fs');
      const log = winston.createLogger({
        format: winston.format.combine(winston.format.timestamp(), winston.format.json()),
        transports: [
          new winston.transports.Console({ level: 'warn' }),
          new winston.transports.File({ filename: 'logs/app.log', maxsize: 100 }),
        ],
      });
      for (let n = 0; n < 4; n++) setTimeout(() => log.info('line ' + n), n * 1000);
      setTimeout(() => log.warn('done'), 5000);
      setTimeout(() => {
        const names = fs.readdirSync('logs');
        const text = names.map((name) => fs.readFileSync('logs/' + name, 'utf8')).join('');
        console.log(names.join(), text.trim().split('\\n').map((line) => JSON.parse(line).message).join());
      }, 6000);
    `);
    expect(lines).toEqual([
      '{"level":"warn","message":"done","timestamp":"2026-01-01T00:00:05.000Z"}',
      'app.log,app1.log,app2.log line 0,line 1,line 2,line 3,done',
    ]);
  });
});
