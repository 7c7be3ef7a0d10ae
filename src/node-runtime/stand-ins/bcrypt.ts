/** The native addon of bcrypt, computed by bcryptjs. The package's own JavaScript runs on top. */
import { Buffer } from 'node:buffer';
import { fileURLToPath } from '../../base/paths.ts';
import { readText } from '../loader/package-files.ts';
import { RefusedError } from '../loader/refused.ts';
import { resolve } from '../loader/resolve.ts';
import type { Realm } from '../process/realm.ts';

type Library = typeof import('bcryptjs');
type Password = string | Buffer;

const saltPattern = /^\$2[ab]?\$(0[4-9]|[12]\d|3[01])\$[./A-Za-z\d]{22}/;
const maxHashes = 10_000;
/** By salt and password. A hash is slow by design, and logins and replays repeat it. */
const hashes = new Map<string, string>();
let loaded: Library | undefined;

export function bcryptAddon({ realm }: { realm: Realm }): object {
  realm.standIn('bcrypt', "bcryptjs ran in place of bcrypt's native addon.");
  const later =
    (work: (...values: never[]) => unknown) =>
    (...values: unknown[]): void => {
      const callback = values.pop() as (error: unknown, result?: unknown) => void;
      try {
        const result = work(...(values as never[]));
        realm.later(() => callback(undefined, result));
      } catch (error) {
        realm.later(() => callback(error));
      }
    };
  return {
    gen_salt_sync: saltOf,
    gen_salt: later(saltOf),
    encrypt_sync: hashOf,
    encrypt: later(hashOf),
    compare_sync: matches,
    compare: later(matches),
    get_rounds(hash: string): number {
      if (!saltPattern.test(hash)) throw new Error('invalid hash provided');
      return library().getRounds(hash);
    },
  };
}

function saltOf(...values: [string, number, Buffer] | [number, Buffer]): string {
  // bcrypt 1 passes no minor version.
  const [minor, rounds, seed] = values.length === 2 ? (['a', ...values] as const) : values;
  const cost = String(Math.min(31, Math.max(4, rounds | 0))).padStart(2, '0');
  return `$2${minor}$${cost}$${library().encodeBase64(seed, 16)}`;
}

const matches = (password: Password, hash: string): boolean =>
  saltPattern.test(hash) && hashOf(password, hash) === hash;

function hashOf(password: Password, saltOrHash: string): string {
  const salt = saltPattern.exec(saltOrHash)?.[0];
  if (salt === undefined) {
    throw new Error('Invalid salt. Salt must be in the form of: $Vers$log2(NumRounds)$saltvalue');
  }
  const text = password.toString();
  if (typeof password !== 'string' && !password.equals(Buffer.from(text))) {
    throw new RefusedError('bcrypt with bytes that are not UTF-8', 'encode the bytes as text');
  }
  const hash = hashes.get(salt + text) ?? library().hashSync(text, salt);
  if (hashes.size >= maxHashes) hashes.clear();
  hashes.set(salt + text, hash);
  return hash;
}

/** It gets a stopped clock: reads of the process's clock would make a trial depend on the cache. */
function library(): Library {
  if (loaded === undefined) {
    const here = fileURLToPath(new URL('bcrypt.js', import.meta.url));
    const { path } = resolve('bcryptjs', here, 'require') as { path: string };
    const module = { exports: {} };
    const run = new Function('module', 'exports', 'require', 'Date', readText(path));
    run(module, module.exports, () => ({}), { now: () => 0 });
    loaded = module.exports as Library;
  }
  return loaded;
}
