/**
 * Verifies the `always` and `unreachable` calls of one machine. It does not verify that an
 * `always` is ever reached. A failed assertion does not throw: the process goes on as in production.
 */

import { atRisk } from '../../base/mark.ts';
import { holds, noCase, reported } from '../../harness/check/exit.ts';
import { siteOfCaller } from '../../node-runtime/source/stacks.ts';
import type { ServiceContext } from '../context/context.ts';
import type { Assertions, Told } from '../declared/process-trial.ts';
import { faultsReaching } from '../faults/reach.ts';
import type { Narrated } from '../findings/findings.ts';
import { addRecord } from '../journey/record.ts';
import { doneFor, recorded } from '../observed/effects.ts';
import type { ServiceProcess } from '../observed/processes.ts';
import { Story } from '../story/story.ts';
import { serviceAssertions } from './properties.ts';

const mostCharacters = 1_000;

export function assertionsOf(context: ServiceContext, current: () => ServiceProcess): Assertions {
  const failed = new Set<string>();
  const check = (call: string, name: string, isTrue: unknown, given?: Told): void => {
    const { service, machine, incarnation, code, end, startedUs } = current();
    if (end !== null) return noCase;
    atRisk(serviceAssertions);
    if (isTrue) return holds;
    const cause = `${call}(${textOf(name)})`;
    if (failed.has(cause)) return reported;
    failed.add(cause);
    const where = { machine, atUs: context.now(), site: siteOfCaller() };
    const origin = { machine, incarnation, atUs: where.atUs, ...recorded(code.lastCause) };
    const tell = (): Narrated => {
      const story = new Story(context);
      const fault = faultsReaching(context, [machine], startedUs - 1_000_000, where.atUs).at(-1);
      if (origin[doneFor]) addRecord(context, story, origin, where.atUs);
      else if (fault !== undefined) story.fault(fault);
      story.blame(story.add(where, { did: 'assert', call: cause }));
      return { story };
    };
    const facts = given === undefined ? '' : textOf(given);
    context.findings.violation(serviceAssertions, { service, cause, machine, facts }, tell);
  };
  return {
    always: (name, condition, facts) => check('always', name, condition, facts),
    unreachable: (name, facts) => check('unreachable', name, false, facts),
  };
}

function textOf(value: unknown): string {
  try {
    const text = JSON.stringify(value, (_, one) => (typeof one === 'bigint' ? String(one) : one));
    return text.length > mostCharacters ? `${text.slice(0, mostCharacters)}…` : text;
  } catch {
    return '(not JSON)';
  }
}
