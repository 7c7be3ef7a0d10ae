/**
 * Usage: pack-example.ts FOLDER ARCHIVE. Writes the built Go or Java example of that folder as an
 * image of this host's files. The Go image has no shell. The Java image has an entry script.
 */

import { join, resolve } from 'node:path';
import { jdkEntries, programEntries, writeImage } from '../processes/images/kit.ts';

const [example, archive] = process.argv.slice(2).map((one) => resolve(one));
const write = (entries, config) => writeImage(archive, { layers: [entries], config }, 'docker');

function packGo() {
  const [billing, ...libraries] = programEntries(join(example, 'billing'));
  write([{ ...billing, path: 'billing' }, ...libraries], { Cmd: ['/billing'], User: '65532' });
}

function packJava() {
  write(
    [
      ...jdkEntries(),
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
