/** Names each consumer that could lose every record without failing a flow. */

import type { ServiceContext } from '../context/context.ts';
import { tableOf } from '../effects/table/table.ts';

/**
 * `writers` are the machines that wrote the outputs of all flows. `otherwise` are the services for
 * which another check answers.
 */
export function noteUncovered(
  context: ServiceContext,
  writers: readonly string[],
  otherwise: readonly string[],
): void {
  const { processes, messaging, findings } = context;
  const services = Map.groupBy(processes.all, ({ service }) => service);
  const serviceOn = (machine: string): string => processes.on(machine)[0]?.service ?? machine;
  const consumers = [...services].flatMap(([name, own]) =>
    own.some(({ deliveredUs }) => deliveredUs >= 0) ? name : [],
  );
  const covered = new Set(writers.map(serviceOn).filter((one) => services.has(one)));
  const open = (): string[] => [...services.keys()].filter((one) => !covered.has(one));
  // A `read` end does not know who wrote its outputs.
  const isKnown = writers.every((one) => services.has(serviceOn(one)));
  if (
    writers.length + otherwise.length === 0 ||
    open().length === 0 ||
    (!isKnown && consumers.length < 2)
  )
    return;
  const rows = Map.groupBy(tableOf(context), ({ origin }) => serviceOn(origin.machine));
  const peersOf = (service: string): string[] =>
    services
      .get(service)!
      .flatMap(({ peers }) => [service, ...peers])
      .flatMap((one) => (messaging.isServer(one) ? [] : serviceOn(one)));
  for (const service of covered) {
    const [topics, peers] = [messaging.topicsReadBy(service), peersOf(service)];
    // A consumer has inputs of its own, so a server that it shares with another shows nothing.
    const sources = consumers.includes(service) ? [service] : peers;
    const feeds = (other: string): boolean =>
      peersOf(other).some((one) => sources.includes(one)) ||
      (rows.get(other) ?? []).some(({ message }) => topics.includes(message?.record.topic ?? ''));
    for (const other of open().filter(feeds)) covered.add(other);
  }
  for (const service of open().filter((one) => consumers.includes(one) && !otherwise.includes(one)))
    findings.warnings.add(
      isKnown ? 'outside-flows' : 'writer-unknown',
      service,
      isKnown
        ? `no flow is known to depend on what ${service} does with its records`
        : `a flow's end does not show who wrote its outputs, so it may not cover ${service}`,
    );
}
