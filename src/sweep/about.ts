/** What runs: for results and the first line of reports. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot, runtime } from './self.ts';

export interface About {
  readonly version: string;
  /**
   * Short commit of what is on trial: of this checkout or, where the package is installed, of the
   * project that has it; `unknown` outside of both.
   */
  readonly commit: string;
  /** Such as `node 20.20.2`. */
  readonly runtime: string;
}

export function about(): About {
  return {
    version: packageVersion(),
    commit: commitIn(packageRoot, true) ?? commitIn(process.cwd(), false) ?? 'unknown',
    runtime: `${runtime} ${process.versions[runtime]}`,
  };
}

export function packageVersion(): string {
  const manifest: unknown = JSON.parse(readFileSync(join(packageRoot, 'package.json'), 'utf8'));
  return (manifest as { version: string }).version;
}

/** Null where there is none. `isRoot`: only where the folder is the root of the checkout. */
function commitIn(cwd: string, isRoot: boolean): string | null {
  try {
    const answer = execFileSync('git', ['rev-parse', '--show-prefix', '--short', 'HEAD'], {
      cwd,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    const [prefix, commit] = answer.split('\n');
    // Below the root of a checkout this is a package installed into some other project.
    return isRoot && prefix !== '' ? null : (commit ?? null);
  } catch {
    return null;
  }
}
