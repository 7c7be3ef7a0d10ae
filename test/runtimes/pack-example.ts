/**
 * Usage: pack-example.ts FOLDER ARCHIVE. Writes the built Go or Java example of that folder as an
 * image of this host's files. The Go image has no shell. The Java image has an entry script.
 */

import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { join, resolve } from 'node:path';
import { findProgram } from '../../src/processes/launch.ts';
import { programEntries, writeImage } from '../processes/images/kit.ts';

const [example, archive] = process.argv.slice(2).map((one) => resolve(one));
const write = (entries, config) => writeImage(archive, { layers: [entries], config }, 'docker');

function packGo() {
  const [billing, ...libraries] = programEntries(join(example, 'billing'));
  write([{ ...billing, path: 'billing' }, ...libraries], { Cmd: ['/billing'], User: '65532' });
}

function packJava() {
  const home = join(fs.realpathSync(findProgram('java', '/')), '../..');
  const jdk = ['release', 'bin/java']
    .concat(
      ...['conf', 'lib'].map((top) =>
        fs.readdirSync(join(home, top), { recursive: true }).map((name) => join(top, name)),
      ),
    )
    .map((name) => ({ path: join('opt/java', name), source: join(home, name) }))
    .filter(({ source }) => fs.existsSync(source) && fs.statSync(source).isFile());
  const needed = execFileSync('ldd', [`${home}/bin/java`, `${home}/lib/server/libjvm.so`]);
  const system = [...new Set(['/bin/sh', ...String(needed).match(/\/\S+(?= \()/g)])]
    .filter((source) => !source.startsWith(home))
    .map((source) => ({ path: source.slice(1), source }));
  write(
    [
      ...jdk,
      ...system,
      { path: 'tmp/', mode: 0o1777 },
      { path: 'app/billing.jar', source: join(example, 'target/billing.jar') },
      {
        path: 'app/start',
        mode: 0o755,
        content: '#!/bin/sh\nexec java $JAVA_OPTS -jar billing.jar',
      },
    ],
    {
      Entrypoint: ['./start'],
      Env: [
        'JAVA_HOME=/opt/java',
        'PATH=/opt/java/bin',
        'JAVA_OPTS=-XX:TieredStopAtLevel=1 -XX:-UsePerfData',
      ],
      User: '1000',
      WorkingDir: '/app',
    },
  );
}

if (example.endsWith('go')) packGo();
else packJava();
