/** What the fields of a `command` must agree with. */

import type { HasMachines, OwnMachine } from '../context/machines.ts';
import { dependenciesOf, instancesOf, isReal } from '../context/machines.ts';
import { placeholder } from '../declared/command-fields.ts';

export function* commandProblems(given: HasMachines): Iterable<string> {
  const servers = [...dependenciesOf(given)].filter(([, { port }]) => port !== undefined);
  const known = [
    'brokers',
    'scratch',
    'port',
    ...servers.map(([name]) => `port:${name}`),
    'address',
    ...[...instancesOf(given).values()].flat().map((name) => `address:${name}`),
  ];
  for (const [name, machine] of Object.entries(given.machines)) {
    const { command, args, env, server, entrypoint } = machine;
    for (const problem of imageProblems(machine)) yield `machines.${name}.${problem}`;
    if (!isReal(machine)) {
      for (const field of [
        'server',
        'realNetwork',
        'realTime',
        'hostFiles',
        'mounts',
        'defaultEnv',
        'user',
      ] as const)
        if (machine[field] !== undefined)
          yield `machines.${name}.${field}: it needs a command: add one`;
      continue;
    }
    for (const field of ['nodeVersion', 'runtime', 'modules', 'previousEntry'] as const)
      if (machine[field] !== undefined)
        yield `machines.${name}.${field}: it applies to an entry, not to a command: remove it`;
    const { kind, watches } = server?.protocol?.dependency ?? {};
    if (server?.login && kind === undefined)
      yield `machines.${name}.server.login: it needs the protocol of a database: remove it`;
    else if (server?.login?.database && !watches)
      yield `machines.${name}.server.login.database: ${kind}() does not use it: remove it`;
    else if (server?.login?.authSource && !(watches === 'collection' && server.login.password))
      yield `machines.${name}.server.login.authSource: it needs mongodb() and a password: remove it`;
    const paths = Object.keys(machine.mounts ?? {});
    if (machine.realNetwork && machine.realTime === false)
      yield `machines.${name}.realNetwork: it runs in real time: remove realTime`;
    if (machine.realNetwork && machine.hostFiles && paths.length > 0)
      yield `machines.${name}.mounts: with realNetwork and hostFiles, it has no files of its own: remove mounts or hostFiles`;
    for (const path of paths.filter((one) => /^\/+((proc|sys|dev|ordeal)(\/|$)|$)|\0/.test(one)))
      yield `machines.${name}.mounts: ${JSON.stringify(path)} cannot be replaced: choose another path`;
    const texts = {
      command,
      entrypoint,
      args,
      env: Object.entries(env),
      'server.prepare': server?.prepare,
      healthCheck: machine.healthCheck || [],
    };
    for (const [field, text = []] of Object.entries(texts)) {
      if (text.join().includes('\0')) yield `machines.${name}.${field}: remove its NUL character`;
      for (const [whole, word] of text.join().matchAll(placeholder))
        if (word !== 'braces' && !known.includes(word!.replace(/^port[2-9]$/, 'port')))
          yield `machines.${name}.${field}: ${whole} is unknown: use ${known.map((one) => `{{${one}}}`).join(', ')}`;
    }
  }
}

function* imageProblems(machine: OwnMachine): Iterable<string> {
  if (machine.setUp && machine.healthCheck)
    yield 'healthCheck: a machine with setUp runs to its end: remove it';
  if (machine.image === undefined) {
    for (const field of ['entrypoint', 'workdir', 'volumes', 'stopSignal', 'healthCheck'] as const)
      if (machine[field] !== undefined) yield `${field}: it needs an image: add one, or remove it`;
    if (machine.user?.includes(':')) yield 'user: a group needs an image: give only the name';
    return;
  }
  for (const field of ['realNetwork', 'realTime', 'hostFiles'] as const)
    if (machine[field])
      yield `${field}: an image runs on the virtual clock and on its own files: remove it`;
}
