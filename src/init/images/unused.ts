/**
 * Lists each key of a project that the draft does not use. A key that no rule knows is listed too.
 * The readers of mounts and fields list the values that they refuse.
 */

import type { Container } from './container.ts';
import { type Drafting, ofKind } from './drafting.ts';

import {
  inside,
  ofMachine,
  ofReplaced,
  ofTopLevel,
  oneNetwork,
  type Rules,
  readFromKafka,
  replaced,
  used,
} from './key-rules.ts';

const byName = /^(networks|depends_on|volumes|secrets|configs)$/;

export function listUnused(drafting: Drafting): void {
  const { project, roles, notes } = drafting;
  const visit = (owner: string, rules: Rules, value: unknown, path: string[]): void => {
    if (typeof value !== 'object' || value === null) return;
    for (const [key, inner] of Object.entries(value)) {
      const own = [...path, Array.isArray(value) ? '*' : key];
      const shape = own.map((one, at) => (at === 1 && byName.test(own[0]!) ? '*' : one)).join(' ');
      const outcome = rules.find(([pattern]) => pattern.test(shape))?.[1];
      if (outcome === inside) visit(owner, rules, inner, own);
      else if (outcome !== used)
        notes.unused(
          owner,
          own.filter((one) => one !== '*').join('.'),
          outcome ?? 'Ordeal does not know this key.',
        );
    }
  };
  visit('', ofTopLevel, project.rest, []);
  const ours = ofKind(drafting, 'kafka', 'zookeeper', 'registry');
  for (const { name, service } of [...roles.keys(), ...ours])
    if (Object.values(service.networks ?? {}).some((one) => !one?.aliases && !one?.ipv4_address))
      notes.unused(name, 'networks', oneNetwork);
  for (const one of roles.keys()) {
    listValues(drafting, one);
    visit(one.name, ofMachine, one.service, []);
  }
  for (const { name, service, env } of ours) {
    visit(name, ofReplaced, service, []);
    for (const key of Object.keys({ ...service.environment, ...env }))
      if (!readFromKafka.test(key)) notes.unused(name, `environment.${key}`, replaced);
  }
}

/** The entries of used keys that have no effect. */
function listValues(drafting: Drafting, { name, service, env, needs }: Container): void {
  const { roles, notes } = drafting;
  const unused = (key: string, reason: string): void => notes.unused(name, key, reason);
  const there = [...roles.keys(), ...ofKind(drafting, 'kafka', 'zookeeper', 'registry', 'topics')];
  for (const other of needs.filter((one) => !there.some((its) => its.name === one))) {
    const key = Object.hasOwn(service.depends_on ?? {}, other) ? 'depends_on' : 'links';
    unused(`${key}.${other}`, 'That container is not in the scenario.');
  }
  for (const key of Object.keys(service.environment ?? {}))
    if (!Object.hasOwn(env, key))
      unused(`environment.${key}`, 'Its value would come from the shell: pass it with --env.');
  if (service.ports?.some(({ published }) => published))
    unused('ports.published', "No port of the host is opened. A load uses the machine's own port.");
  for (const key of ['ports', 'expose'] as const)
    for (const { target, protocol } of service[key] ?? [])
      if ((protocol ?? 'tcp') !== 'tcp')
        unused(`${key}.${target}/${protocol}`, 'Only TCP passes between machines.');
}
