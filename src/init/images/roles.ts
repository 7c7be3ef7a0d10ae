/** Whether a container runs as a server, a set-up job or a service, and what it waits for. */

import type { Container } from './container.ts';
import { databaseOf, hasImage, isJob } from './kinds.ts';
import type { Notes } from './notes.ts';
import { portsNamedBy, uses } from './queries.ts';

/** In the order in which they start. */
export const roles = ['server', 'setUp', 'service'] as const;
export type Role = (typeof roles)[number];

/** They use Kafka, but are not the team's code. */
const kafkaServers = /connect|ksql|kafka-rest|debezium\/server|apicurio/;

export const isAwaited = ({ name }: Container, all: readonly Container[]): boolean =>
  all.some(
    ({ service }) => service.depends_on?.[name]?.condition === 'service_completed_successfully',
  );

/** `kafka` are the containers whose place Ordeal takes. */
export function rolesOf(
  all: readonly Container[],
  kafka: readonly Container[],
): Map<Container, Role> {
  const roleOf = (one: Container): Role => {
    if (isAwaited(one, all) || isJob(one)) return 'setUp';
    if (isDatabase(one, all)) return 'server';
    if (one.ports.length + portsNamedBy(all, one).length === 0) return 'service';
    if (hasImage(one, kafkaServers)) return 'server';
    const usesKafka =
      kafka.some((other) => uses(one, other)) ||
      Object.keys(one.env).some((name) => /KAFKA|BOOTSTRAP/.test(name));
    const isUsed = all.some((other) => uses(other, one));
    const isLeaf = !all.some((other) => uses(one, other));
    const isOwnCode = one.service.build ?? one.service.working_dir;
    const isServer = isOwnCode ? isUsed && isLeaf : isUsed || isLeaf;
    return isServer && !usesKafka && one.replicas === 1 ? 'server' : 'service';
  };
  const given = new Map(all.map((one) => [one, roleOf(one)]));
  const rank = (one: Container): number => roles.indexOf(given.get(one)!);
  const isEarly = (one: Container): boolean =>
    !isDatabase(one, all) &&
    all.some((other) => one.needs.includes(other.name) && rank(other) > rank(one));
  // As a service, it can wait for any machine.
  for (let one = all.find(isEarly); one; one = all.find(isEarly)) given.set(one, 'service');
  return given;
}

/** A container that uses a database's image only to run its client is not a database. */
export const isDatabase = (one: Container, all: readonly Container[]): boolean =>
  databaseOf(one) !== undefined &&
  !isAwaited(one, all) &&
  !isJob(one) &&
  !(
    one.words.length > 0 &&
    one.ports.every((port) => one.settings?.ports.includes(port)) &&
    all.some((other) => uses(one, other) && databaseOf(other) === databaseOf(one)) &&
    !all.some((other) => uses(other, one))
  );

/** For each container, those that it can wait for. */
export function orderOf(
  given: ReadonlyMap<Container, Role>,
  notes: Notes,
): Map<Container, Container[]> {
  const all = [...given.keys()];
  const order = new Map<Container, Container[]>();
  const visit = (one: Container, waiting: readonly Container[]): void => {
    if (order.has(one)) return;
    const kept = all.filter((other) => {
      if (!one.needs.includes(other.name)) return false;
      const [own, its] = [given.get(one)!, given.get(other)!];
      const cannot = (why: string): false => {
        notes.todo(`${one.name} does not wait for ${other.name}: ${why}.`);
        notes.unused(one.name, `depends_on.${other.name}`, 'The order cannot be kept.');
        return false;
      };
      if ([...waiting, one].includes(other)) return cannot('they depend on each other');
      if (roles.indexOf(its) > roles.indexOf(own)) return cannot('a database starts first');
      if (its === 'service' && isAwaited(other, [one]))
        notes.todo(
          `${one.name} waits for the start of ${other.name}, not for its end: that job needs a service.`,
        );
      visit(other, [...waiting, one]);
      return true;
    });
    order.set(one, kept);
  };
  for (const one of all) visit(one, []);
  return order;
}
