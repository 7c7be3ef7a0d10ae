/** Where the credentials of a scenario's services come from: the scenario and the files they read. */

import { basename } from 'node:path';
import { isInstalled } from '../base/paths.ts';
import { fileCache } from '../base/project-cache.ts';
import { filesRead, readText } from '../node-runtime/loader/package-files.ts';
import { parseDotenv } from '../node-runtime/process/env-files.ts';
import { Redactor } from '../services/redact.ts';
import type { AnyScenario } from './systems.ts';
import { isKafka } from './systems.ts';

/** Returns a copy of plain data without credentials. */
export type Redact = <T>(value: T) => T;

const mostFileBytes = 262_144;
const known = new WeakMap<object, Redact>();

/** Without services there are no credentials, and it returns its argument. */
export function redactFor(scenario: AnyScenario): Redact {
  if (!isKafka(scenario) || Object.keys(scenario.machines).length === 0) return (value) => value;
  if (known.has(scenario)) return known.get(scenario)!;
  const { name, machines, topics, load, security } = scenario;
  const users = Object.entries(security?.users ?? {});
  const names = [name, ...Object.keys(machines), ...topics.map((one) => one.name), process.cwd()];
  const redactor = new Redactor([...names, ...users.map(([user]) => user)].join('\n'));
  for (const [, password] of users) redactor.learn(password);
  redactor.data(Object.values(machines).map(({ server }) => server?.login));
  for (const { env, args, command = [] } of Object.values(machines))
    redactor.data([env, [...command, ...args].join(' ').replace(/(--[\w-]+) (?!-)/g, '$1=')]);
  redactor.data(load.map(({ headers, http }) => [headers, http]));
  let seen = 0;
  const redact: Redact = (value) => {
    // A service reads a file before it can use what the file holds.
    if (filesRead().size > seen)
      for (const [path, { length }] of [...filesRead()].slice(seen))
        if (length <= mostFileBytes && !isInstalled(path))
          for (const secret of secretsIn(path)) redactor.learn(secret);
    seen = filesRead().size;
    return redactor.data(value);
  };
  known.set(scenario, redact);
  return redact;
}

const byFile = fileCache<ReadonlySet<string>>();

function secretsIn(path: string): ReadonlySet<string> {
  if (byFile.has(path)) return byFile.get(path)!;
  const [text, finder] = [readText(path), new Redactor('')];
  byFile.set(path, finder.secrets);
  finder.text(text);
  if (/\.[cm]?[jt]sx?$/.test(path)) return finder.secrets;
  finder.data(parseDotenv(text.replace(/^[ \t-]*([\w.-]+): /gm, '$1=')));
  // A mounted secret is a file that holds only its value.
  const name = path.includes('/secrets/') ? 'secret' : basename(path).replace(/\.\w+$/, '');
  if (/^\S+\s*$/.test(text)) finder.data(text.trim(), name);
  return finder.secrets;
}
