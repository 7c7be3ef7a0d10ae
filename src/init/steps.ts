/** The commands that `init` prints as next steps. */

import { quote } from 'shlex';
import { commandFor } from '../services/commands/advice.ts';
import { commandWords, runtime } from '../sweep/self.ts';
import { Secrets } from './read/variables/secrets.ts';

export interface InitFlags {
  readonly example?: boolean;
  readonly entry?: string;
  readonly command?: string;
  readonly real?: boolean;
  /** The Compose files, or true for the usual ones. */
  readonly images?: true | readonly string[];
  readonly profile?: readonly string[];
  readonly sql?: string;
  readonly sample?: readonly string[];
  readonly schema?: readonly string[];
  readonly scenarioOnly?: boolean;
  readonly budget?: string;
  /** `NAME=value`. */
  readonly env?: readonly string[];
}

export const ordeal = commandWords[runtime].map(quote).join(' ');

export const initWith = (...words: string[]): string =>
  `${ordeal} init ${words.map(quote).join(' ')}`;

/** Adds the arguments of this `init` to the one with which a remedy ends, unless it replaces them. */
export function withFlags(remedy: string, folder: string, flags: InitFlags): string {
  const step = remedy.split(`${ordeal} init`).slice(1).at(-1);
  if (step === undefined) return remedy;
  const { entry, command, real, sql, sample = [], env = [], scenarioOnly, budget } = flags;
  const once = { entry: step.includes('--command') ? undefined : entry, command, sql, budget };
  const variables = env.flatMap((pair) => {
    const [name, value] = pair.split(/=(.*)/s) as [string, string];
    if (step.includes(`--env ${name}=`)) return [];
    // A secret is left for the shell to fill in.
    const isSecret = new Secrets().hide(name, value) !== value;
    return isSecret ? `${quote(name)}="$${name.replace(/\W/g, '_')}"` : quote(pair);
  });
  return [
    remedy,
    ...(real && !step.includes('--real') ? ['--real'] : []),
    ...(scenarioOnly ? ['--scenario-only'] : []),
    ...Object.entries(once).flatMap(([name, value]) =>
      value === undefined || step.includes(`--${name} `) ? [] : `--${name} ${quote(value)}`,
    ),
    ...sample.map((file) => `--sample ${quote(file)}`).filter((one) => !step.includes(one)),
    ...(flags.schema ?? []).map((one) => `--schema ${quote(one)}`),
    ...variables.map((one) => `--env ${one}`),
    ...(folder === '.' ? [] : [quote(folder)]),
  ].join(' ');
}

export const asRealProcess = (entry: string, root: string): string =>
  initWith('--command', commandFor(entry, root).map(quote).join(' '));

export const captureRecords = (topic: string): string =>
  `Give it real records: kcat -C -b "$BROKERS" -t ${quote(topic)} -c 20 -e -J > sample.jsonl && ${initWith('--sample', 'sample.jsonl')}`;

export const captureRequest = `Save a request that it accepts as sample.har, and run: ${initWith('--sample', 'sample.har')}`;

export const addToken = "Add a test token to its load: headers: { authorization: 'Bearer TOKEN' },";
