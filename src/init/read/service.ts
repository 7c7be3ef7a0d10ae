import type { Env } from '../../formats/shell.ts';
import { isSecretName } from '../../services/secret-names.ts';
import { addressesOf } from './containers/container.ts';
import { keywordsOf } from './programs/programs.ts';
import type { ProjectService } from './project.ts';
import { unique } from './repository.ts';
import { claim } from './servers.ts';
import { type Guessing, guess, isOwnPort } from './variables/guess.ts';

import type { Reading, Wired } from './wiring.ts';

const firstFreePort = 4100;

export function serviceOf(reading: Reading, wired: Wired, all: readonly Wired[]): ProjectService {
  const { program, environment, reads, links } = wired;
  const { name, entry, cwd, args, isSetup, container } = program;
  const { secrets } = reading.repository;
  const guessing = guessingFor(reading, wired, all);
  // A default in the code would differ from the placeholder that another service gets.
  const isShared = (variable: string): boolean =>
    isSecretName(variable) && all.some((one) => variable in one.environment.stated);
  const unset = [...reads.keys()].filter(
    (one) => (!reads.get(one) || isShared(one)) && !(one in environment.values),
  );
  const stated = Object.entries(environment.stated).filter(
    ([one, value]) => value !== '' || !reads.get(one),
  );
  const guessed: Env = {};
  for (const variable of unique([...environment.open, ...unset])) {
    const value = guess(variable, guessing);
    if (value !== undefined) guessed[variable] = value;
  }
  const ports =
    wired.port !== undefined || Object.keys(guessed).some(isOwnPort) ? [guessing.port] : [];
  const addresses = container
    ? addressesOf(container, [...ports, ...container.ports.map(({ inner }) => inner)])
    : ports.map((port) => `localhost:${port}`);
  return {
    name,
    entry,
    cwd,
    args: args.map((arg, at) =>
      secrets.hide(/^--([\w-]+)$/.exec(args[at - 1] ?? '')?.[1] ?? '', arg),
    ),
    env: { ...secrets.hideAll(Object.fromEntries(stated)), ...guessed },
    envFiles: environment.files,
    addresses: isSetup ? [] : addresses,
    isSetup,
    replicas: isSetup ? null : (container?.replicas ?? null),
    uses: links.map(({ server }) => server.signs.kind),
    guessed: Object.keys(guessed),
  };
}

const portOf = (one: Wired, all: readonly Wired[]): number =>
  one.port ?? firstFreePort + all.indexOf(one);

function guessingFor(
  { repository, table, servers }: Reading,
  wired: Wired,
  all: readonly Wired[],
): Guessing {
  const { program, environment, reads, links, database } = wired;
  const { secrets } = repository;
  return {
    table,
    links,
    database,
    reads,
    service: program.name,
    port: portOf(wired, all),
    names: new Set([...reads.keys(), ...environment.open, ...Object.keys(environment.values)]),
    secret: (variable) =>
      secrets.placeholder(
        all.map((one) => one.environment.values[variable]).find(Boolean) ?? variable,
      ),
    addressOf: ({ server }) => {
      const usual = `${server.name}:${server.signs.port}`;
      if (server.addresses.length === 0) claim(servers, server, [usual]);
      return server.addresses[0] ?? usual;
    },
    peer: (words) => {
      const peer = all.find(
        (one) => keywordsOf(words) !== '' && keywordsOf(one.program.name) === keywordsOf(words),
      );
      return peer && `${peer.program.name}:${portOf(peer, all)}`;
    },
  };
}
