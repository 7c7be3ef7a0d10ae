/** A program as a service: its variables, addresses and logins. */

import type { Env } from '../../formats/shell.ts';
import { isSecretName } from '../../services/secret-names.ts';
import { addressesOf } from './containers/container.ts';
import { mentions } from './programs/code.ts';
import type { Login, ProjectService } from './project.ts';
import { mountsOf } from './real/places.ts';
import { guess, isOwnPort, settingFor } from './variables/guess.ts';
import type { Reading, Wired } from './wiring.ts';

const firstFreePort = 4100;

export function serviceOf(
  { repository }: Reading,
  wired: Wired,
  all: readonly Wired[],
): ProjectService {
  const { program, environment, links } = wired;
  const { entry, cwd, args, isSetup, container, command, build, code } = program;
  const { secrets } = repository;
  const peers = all.map((one, at) => ({
    name: one.program.name,
    port: one.port ?? firstFreePort + at,
  }));
  const service = { ...peers[all.indexOf(wired)]!, logins: loginsOf(wired) };
  const names = new Set([...environment.open, ...Object.keys(environment.values)]);
  const guessed: Env = {};
  for (const variable of environment.open) {
    // Whether the code has a default for an empty one shows when it runs.
    const mayWait = environment.empty.includes(variable) && settingFor(variable, { service });
    const value = mayWait ? undefined : guess(variable, { service, peers, names });
    if (value !== undefined) guessed[variable] = value;
  }
  // A default in the code would differ from the placeholder that another service gets.
  for (const [variable, value] of all.flatMap((one) => Object.entries(one.environment.values)))
    if (
      isSecretName(variable) &&
      !(variable in environment.values) &&
      mentions(program.code, variable)
    )
      guessed[variable] = secrets.hide(variable, value);
  const stated = Object.entries(environment.stated).filter(([, value]) => value !== '');
  const ports =
    wired.port !== undefined || Object.keys(guessed).some(isOwnPort) ? [service.port] : [];
  const addresses = container
    ? addressesOf(container, [...ports, ...container.ports.map(({ inner }) => inner)])
    : ports.map((port) => `localhost:${port}`);
  return {
    ...service,
    entry,
    ...(command && {
      command: command.map((word) => secrets.hide('', word)),
      build,
      files: code.files,
      ...(container && { mounts: mountsOf(container, cwd, repository.root) }),
    }),
    cwd,
    args: args.map((arg, at) =>
      secrets.hide(/^--([\w-]+)$/.exec(args[at - 1] ?? '')?.[1] ?? '', arg),
    ),
    env: { ...secrets.hideAll(Object.fromEntries(stated)), ...guessed },
    envFiles: environment.files,
    addresses: isSetup ? [] : addresses,
    isSetup,
    isOptional: container === null && program.isOptional === true,
    replicas: isSetup ? null : (container?.replicas ?? null),
    uses: links.map(({ server }) => server.signs.kind),
    guessed: Object.keys(guessed),
  };
}

const loginsOf = ({ links, database }: Wired): Login[] =>
  links.map(({ server: { signs, name, addresses }, env }) => {
    const login = signs.sqlLogin?.(env);
    const address = addresses[0] ?? `${name}:${signs.port}`;
    return { kind: signs.kind, address, ...login, ...(login && database ? { database } : {}) };
  });
