/**
 * Verifies that the services did their work at all: their servers were reached, and their
 * operations there succeeded. Otherwise the trial is inconclusive, also if the service caught the
 * error. It does not verify that every operation succeeds.
 */

import { refusalWords } from '../../node-runtime/loader/refused.ts';
import type { Refusal } from '../../node-runtime/probe/probe.ts';
import { realProcessHint } from '../commands/advice.ts';
import type { ServiceContext } from '../context/context.ts';
import type { FailingOperation } from '../context/dependency.ts';
import { kindsOf } from '../context/dependency.ts';
import { instancesOf } from '../context/machines.ts';
import type { ServiceProcess } from '../observed/processes.ts';
import { addressName, parseAddress } from '../observed/router.ts';

export function checkWork(context: ServiceContext): void {
  const { inconclusive, warnings } = context.findings;
  for (const service of Object.keys(context.machines)) {
    for (const address of unreachedBy(context, service)) {
      const message = neverReached(service, address);
      if (mayNotReach(context, service, address))
        warnings.add('not-reached', service, message, 1, address);
      else inconclusive.push(`${message}: ${remedyFor(context, service)}`);
    }
    for (const { message, count, operation, isDecisive } of failingOperations(context, service)) {
      if (isDecisive) inconclusive.push(message);
      else warnings.add('statement-failed', service, message, count, operation);
    }
  }
}

const neverReached = (service: string, address: string): string =>
  `${service} never reached ${address}, where nothing listens`;

function remedyFor({ machines }: ServiceContext, service: string): string {
  const { command, realNetwork, image } = machines[service]!;
  const real =
    command && !realNetwork && !image ? '. For the real network, set realNetwork: true' : '';
  return `add its machine and list it in addresses, or list it in stubs or in machines.${service}.mayNotReach${real}`;
}

/** No server can listen on port 0. A client may dial it while a partition has no leader. */
const mayNotReach = ({ machines }: ServiceContext, service: string, address: string): boolean =>
  parseAddress(address).port <= 0 ||
  (machines[service]!.mayNotReach ?? []).some((one) => addressName(parseAddress(one)) === address);

/** It was delivered a record, got a request, wrote a record or reported something. */
export const hasWorked = (one: ServiceProcess): boolean => one.deliveredUs >= 0 || one.hasEffect;

/**
 * What a service needed and the trial did not provide, each with its remedy. Another service that
 * never listened is not among them. Nor is a refused call that only probed for a feature.
 * A probe occurs once in a process, and the process survives it. If the service's own code makes it,
 * it must also come during start-up, and the service must work afterwards.
 */
function lacksOf(context: ServiceContext, service: string): string[] {
  const own = context.processes.all.filter((one) => one.service === service);
  const machines = [...instancesOf(context)].flatMap(([name, all]) => [name, ...all]);
  const isNeeded = (call: string): boolean =>
    own.some(
      ({ error, ownRefusal }) =>
        error.includes(refusalWords) ||
        (ownRefusal?.call === call && (ownRefusal.hadWorked || !own.some(hasWorked))),
    );
  const refusals = context.findings.warnings.all.filter(
    ({ rule, subject, count, detail }) =>
      rule === 'refused-call' && subject === service && (count > own.length || isNeeded(detail)),
  );
  return [
    ...[context.findings.lacks.get(service) ?? []].flat(),
    ...refusals.map(({ message }) => message),
    ...unreachedBy(context, service)
      .filter(
        (one) => !mayNotReach(context, service, one) && !machines.includes(parseAddress(one).host),
      )
      .map((address) => `${neverReached(service, address)}: ${remedyFor(context, service)}`),
    ...failingOperations(context, service).flatMap((one) => (one.isDecisive ? one.message : [])),
  ];
}

/** By service, the first thing that it lacked, or else that a service which it calls lacked. */
export function lacksOfServices(context: ServiceContext): Map<string, string> {
  const { processes } = context;
  return new Map(
    Object.keys(context.machines).flatMap((service) => {
      const peers = processes.all.flatMap((one) => (one.service === service ? [...one.peers] : []));
      const needed = new Set([
        service,
        ...peers.flatMap((peer) => processes.on(peer)).map((one) => one.service),
      ]);
      return [...needed]
        .flatMap((one) => lacksOf(context, one))
        .slice(0, 1)
        .map((lack) => [service, lack]);
    }),
  );
}

/** A service that catches a refusal takes a path that it does not take in production. */
export function noteRefusal(
  { findings, sourceRoot, machines }: ServiceContext,
  caller: ServiceProcess,
  { call, message, site, isOwn }: Refusal,
): void {
  const { service } = caller;
  const where = site ? ` at ${site.file.replace(`${sourceRoot}/`, '')}:${site.line}` : '';
  const hint = realProcessHint(message, machines[service]!, sourceRoot);
  const text = `${service}${where}: ${message}${hint}`;
  findings.warnings.add('refused-call', service, text, 1, call);
  if (isOwn) caller.ownRefusal = { call, hadWorked: hasWorked(caller) };
}

/** Addresses at which nothing has ever listened. A server that a fault took down is not one. */
export function unreachedBy(context: ServiceContext, service: string): string[] {
  const { processes } = context;
  const hasListened = (name: string, { machine }: ServiceProcess): boolean => {
    const { host, port } = parseAddress(name);
    const dependency = context.declared.get(host);
    const own = processes.on(host === 'localhost' ? machine : host);
    return (
      own.some(({ ports }) => ports.has(port)) ||
      (dependency !== undefined && (dependency.port ?? port) === port)
    );
  };
  const own = processes.all.filter((one) => one.service === service);
  return [...new Set(own.flatMap((one) => [...one.refused].filter((to) => !hasListened(to, one))))];
}

export const failingOperations = (context: ServiceContext, service: string): FailingOperation[] =>
  kindsOf(context).flatMap((one) => one.failingOperations?.(context, service) ?? []);
