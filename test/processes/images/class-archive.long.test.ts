import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { findTool } from '../../../src/processes/launch.ts';
import { jdkEntries } from './kit.ts';
import { canRunImages, folderWith, imageOf, run, useOwnFolder } from './machine-kit.ts';

useOwnFolder();

const source = `public class Main {
  public static void main(String[] words) throws Exception {
    new java.net.ServerSocket(80).accept();
  }
}`;

describe.runIf(canRunImages() && findTool('javac'))('java -jar', () => {
  it.each(['host', 'image'])('loads its classes from an archive, on the %s', async (place) => {
    const cwd = folderWith({ 'Main.java': source });
    execFileSync('sh', ['-c', 'javac Main.java && jar cfe app.jar Main Main.class'], { cwd });
    const entries = () => [...jdkEntries(), { path: 'app.jar', source: join(cwd, 'app.jar') }];
    const app = {
      cwd,
      command: ['java', '-Xlog:class+load:stdout:none', '-jar', 'app.jar'],
      ...(place === 'image' && { image: imageOf(entries(), { Env: ['PATH=/opt/java/bin'] }) }),
    };
    const { output } = await run({ app }, [], { snapshots: false });
    expect(output.app.join('\n')).toContain('source: shared objects file (top)');
  });
});
