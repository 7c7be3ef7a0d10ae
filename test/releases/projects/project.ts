/**
 * A user's project as it was at a release. It has the files in the `project` fixture of that
 * release and of the earlier ones. Never edit those files to make a test pass.
 */
import { type SpawnSyncReturns, spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { TrialResult } from 'ordeal';

export const fixtures = resolve(import.meta.dirname, '../../fixtures/released');
/** The oldest first. */
export const releases = ['7b1d7bca', '29b77c07', 'aa27e856', '6bb45ef1'];

export interface Outcome {
  readonly code: number | null;
  /** By scenario, the verdict and the violated properties. */
  readonly verdicts: Record<string, string>;
  /** The ids that the triage store has given to the failures. */
  readonly failures: string[];
}

export class Project {
  readonly path = mkdtempSync(join(tmpdir(), 'ordeal-project-'));
  readonly #command: string;

  /** `ordeal` is the folder of the package to run, and `modules` has the services' clients. */
  constructor(commit: string, ordeal: string, modules: string) {
    this.#command = join(ordeal, 'bin/ordeal.js');
    for (const one of releases.slice(0, releases.indexOf(commit) + 1)) {
      const added = join(fixtures, one, 'project');
      if (existsSync(added)) cpSync(added, this.path, { recursive: true });
    }
    writeFileSync(join(this.path, 'package.json'), '{ "name": "shop" }');
    symlinkSync(modules, join(this.path, 'node_modules'));
  }

  ordeal(words: readonly string[], env: object = {}): SpawnSyncReturns<string> {
    return spawnSync(process.execPath, [this.#command, ...words], {
      cwd: this.path,
      env: { ...process.env, ORDEAL_STRICT: undefined, ...env },
      encoding: 'utf8',
      timeout: 560_000,
    });
  }

  run(scenarios: readonly string[], ...more: string[]): Outcome & { readonly output: string } {
    const files = scenarios.map((name) => `scenarios/${name}.mjs`);
    const flags = ['--seed', '1', '-j', '1', '--no-shrink', '--reporter', 'default', '--reporter'];
    const { status, stdout, stderr } = this.ordeal([
      'run',
      ...files,
      ...more,
      ...flags,
      'json=run.json',
    ]);
    if (status === null || status > 2) throw new Error(`exit ${status}: ${stdout}${stderr}`);
    const { runs, failures } = this.read('run.json');
    return {
      code: status,
      verdicts: Object.fromEntries(runs.map((one) => [one.scenario, verdictOf(one)])),
      failures: failures.map(({ id }) => id).sort(),
      output: stdout,
    };
  }

  read(file: string): ReturnType<typeof JSON.parse> {
    return JSON.parse(readFileSync(join(this.path, file), 'utf8'));
  }

  remove(): void {
    rmSync(this.path, { recursive: true });
  }
}

export const verdictOf = ({ verdict, violations }: TrialResult): string =>
  [verdict, ...new Set(violations.map(({ property }) => property).sort())].join(' ');
