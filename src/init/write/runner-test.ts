/** The test that `init` writes for the project's runner. */
import { posix } from 'node:path';
import { parse } from 'jsonc-parser';
import { template } from './project-files.ts';

export interface RunnerTest {
  readonly path: string;
  readonly text: string;
  /** Runs this test alone. */
  readonly command: string;
}

interface Manifest {
  readonly type?: string;
  readonly scripts?: { readonly test?: string };
  readonly dependencies?: object;
  readonly devDependencies?: object;
  readonly jest?: { readonly rootDir?: string; readonly testRegex?: unknown };
}

/** Null for a project without a runner. */
export function runnerTest(manifestText: string, name: string): RunnerTest | null {
  const manifest: Manifest = parse(manifestText) ?? {};
  const isModule = manifest.type === 'module';
  const importOf = (member: string, from: string): string =>
    isModule
      ? `import { ${member} } from '${from}';\n`
      : `const { ${member} } = require('${from}');\n`;
  const start = `${importOf('assertPasses', 'ordeal/test')}\nit('${name} passes under faults'`;
  const body = `async () => {\n  await assertPasses('scenarios/${name}.ts', { seeds: 5 });\n}`;
  const path = `test/${name}.test.js`;
  switch (runnerOf(manifest)) {
    case 'jest': {
      // NestJS configures Jest to find only src/**/*.spec.ts.
      const { rootDir = 'test', testRegex } = manifest.jest ?? {};
      const found = /spec\\?\.ts/.test(String(testRegex))
        ? posix.join(rootDir, `${name}.ordeal.spec.ts`)
        : path;
      const env = isModule ? 'NODE_OPTIONS=--experimental-vm-modules ' : '';
      return {
        path: found,
        text: `${start}, ${body}, 600_000);\n`,
        command: `${env}npx jest ${found}`,
      };
    }
    case 'mocha':
      return { path, text: `${start}, ${body}).timeout(600_000);\n`, command: `npx mocha ${path}` };
    case 'node':
      return {
        path,
        text: `${importOf('it', 'node:test')}${start}, ${body});\n`,
        command: `node --test ${path}`,
      };
    case undefined:
      return null;
    default: {
      const text = template('test/orders.test.ts').replace('orders.ts', `${name}.ts`);
      return {
        path: `test/${name}.test.ts`,
        text: name === 'orders' ? text : text.replace(/\borders\b(?= from|,)/g, 'service'),
        command: `npx vitest run test/${name}.test.ts`,
      };
    }
  }
}

/** The `test` script decides, and otherwise the dependencies. */
function runnerOf({ scripts, dependencies, devDependencies }: Manifest): string | undefined {
  const script = String(scripts?.test);
  if (/ --test( |$)/.test(script)) return 'node';
  const runners = ['vitest', 'jest', 'mocha'];
  const installed = { ...dependencies, ...devDependencies };
  return runners.find((one) => script.includes(one)) ?? runners.find((one) => one in installed);
}
