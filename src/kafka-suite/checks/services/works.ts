/**
 * Verifies that the services did their work at all: requests were accepted, servers were reached
 * and SQL statements succeeded. Otherwise the trial is inconclusive, also if the service caught the
 * error. It does not verify that every request or statement succeeds.
 */

import { describeOutcome } from '../../../dependencies/http/client.ts';
import { isAccepted } from '../../../dependencies/http/message.ts';
import type { Refusal } from '../../../node-runtime/probe/probe.ts';
import { addressName, parseAddress } from '../../../services/machines/router.ts';
import { effectOf } from '../../explore/protocols/postgres.ts';
import type { SqlEvent } from '../../history/observed.ts';
import type { ServiceContext } from '../../services/context.ts';
import type { ServiceProcess } from '../../services/observe/processes.ts';

export function checkWork(context: ServiceContext): void {
  const { inconclusive, warnings } = context.findings;
  for (const [service, { mayNotReach = [] }] of Object.entries(context.machines)) {
    const allowed = mayNotReach.map((one) => addressName(parseAddress(one)));
    for (const address of unreachedBy(context, service)) {
      const message = `${service} never reached ${address}, where nothing listens`;
      if (allowed.includes(address)) warnings.add('not-reached', service, message, 1, address);
      else
        inconclusive.push(
          `${message}: add its machine and list it in addresses, or list it in stubs or in machines.${service}.mayNotReach`,
        );
    }
    for (const { message, count, operation, isDecisive } of failingStatements(context, service)) {
      if (isDecisive) inconclusive.push(message);
      else warnings.add('statement-failed', service, message, count, operation);
    }
  }
  checkRequests(context);
}

/** A service that catches a refusal takes a path that it does not take in production. */
export function noteRefusal(
  { findings, sourceRoot }: ServiceContext,
  { service }: ServiceProcess,
  { call, message, site }: Refusal,
): void {
  const where = site ? ` at ${site.file.replace(`${sourceRoot}/`, '')}:${site.line}` : '';
  findings.warnings.add('refused-call', service, `${service}${where}: ${message}`, 1, call);
}

/** Addresses at which nothing has ever listened. A server that a fault took down is not one. */
export function unreachedBy(context: ServiceContext, service: string): string[] {
  const { processes } = context.observer;
  const hasListened = (name: string, { machine }: ServiceProcess): boolean => {
    const { host, port } = parseAddress(name);
    const own = processes.on(host === 'localhost' ? machine : host);
    return own.some(({ ports }) => ports.has(port)) || context.isDependency({ host, port });
  };
  const own = processes.all.filter((one) => one.service === service);
  return [...new Set(own.flatMap((one) => [...one.refused].filter((to) => !hasListened(to, one))))];
}

export interface FailingStatement {
  readonly operation: string;
  readonly count: number;
  readonly message: string;
  /** False for what can be a probe at start-up, or the insert of a row that is already there. */
  readonly isDecisive: boolean;
}

/** SQLSTATE classes that follow from a fault, or from an earlier error of the transaction. */
const transient = /^(08|25P02|40|53|57|58)/;
const duplicateKey = '23505';
/** A statement that one process repeats this often is part of its regular work. */
const leastRepeats = 3;

/** The kinds of statement, such as `INSERT orders`, of which none succeeded. */
export function failingStatements(context: ServiceContext, service: string): FailingStatement[] {
  const { processes } = context.observer;
  const byOperation = new Map<string, SqlEvent[]>();
  for (const event of context.history.observed.of('sql')) {
    if (event.step !== 'statement' || processes.of(event)?.service !== service) continue;
    const operation = effectOf(event.text)?.operation;
    if (operation === undefined || transient.test(event.error ?? '')) continue;
    if (!byOperation.has(operation)) byOperation.set(operation, []);
    byOperation.get(operation)!.push(event);
  }
  const failing = [...byOperation].filter(([, all]) => all.every(({ error }) => error !== null));
  return failing.map(([operation, all]) => {
    const isRepeated = processes.all.some(
      (one) => all.filter((event) => processes.of(event) === one).length >= leastRepeats,
    );
    const isLostWrite =
      /^(INSERT|UPDATE|MERGE)/.test(operation) && !all[0]!.error!.startsWith(duplicateKey);
    return {
      operation,
      count: all.length,
      message: `every "${operation}" of ${service} failed (${all.length} in all): ${all[0]!.error}`,
      isDecisive: isRepeated || failing.length === byOperation.size || isLostWrite,
    };
  });
}

function checkRequests({ loads, history, findings }: ServiceContext): void {
  const requests = history.observed.of('request');
  for (const [index, { http }] of loads.entries()) {
    const all = requests.filter(({ load }) => load === index);
    const failed = all.filter(({ response }) => !isAccepted(response));
    const example = failed.find(({ response }) => response !== null) ?? failed[0];
    if (http === undefined || example === undefined) continue;
    const shown = `${example.method} ${example.url}: ${describeOutcome(example)}`;
    const subject = `load.${index}`;
    if (failed.length === all.length)
      findings.inconclusive.push(
        `${subject}: none of ${all.length} requests was accepted. ${shown}`,
      );
    else {
      const message = `${failed.length} of ${all.length} requests failed, and need no output. ${shown}`;
      findings.warnings.add('request-not-accepted', subject, message, failed.length);
    }
  }
}
