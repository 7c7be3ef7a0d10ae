/** What the evidence of a violation shows, as moments of its story. */
import type { Evidence } from '../../kafka-suite/checks/evidence.ts';
import type { ClusterState } from '../cluster/state.ts';
import { answerInWords, seenInWords } from '../text/seen-words.ts';
import type { Fact, Moment } from './moment.ts';
import type { Subject } from './subject.ts';

interface Scene {
  readonly state: ClusterState;
  /** When the final reader begins. */
  readonly finalUs: number;
}

export function proofOf(
  evidence: readonly Evidence[],
  { records }: Subject,
  { state, finalUs }: Scene,
): Moment[] {
  const nameOf = (node: number): string => state.nameOf(node);
  return evidence.flatMap((one): Moment[] => {
    if (!('atUs' in one) || (one.is === 'send' && one.outcome === 'ok')) return [];
    if (one.is === 'send') return givenUp(one);
    const at = { place: -1, atUs: one.atUs, weight: 7 };
    if (one.is === 'read') {
      const alone = [...state.machines.keys()].filter((name) => /^c\d+$/.test(name)).length;
      const by = one.atUs >= finalUs ? 'final' : consumerName(one.consumer, alone);
      return [{ ...at, machines: [by], ...readBy(one, by, records) }];
    }
    if (one.is === 'observation') {
      const machine = nameOf(one.observation.node);
      const facts = one.observation as unknown as Record<string, unknown>;
      return [
        { ...at, machines: [machine], is: 'seen', said: seenInWords(facts, machine, nameOf) },
      ];
    }
    if (one.is === 'answer') {
      const machine = state.nameOf(one.node);
      const said = answerInWords(one.api, one.says, machine, nameOf);
      return [{ ...at, machines: [machine], is: 'seen', said }];
    }
    const machines = one.is === 'member' || one.is === 'operation' ? [one.by] : [];
    return [{ ...at, machines, is: 'evidence', evidence: one }];
  });
}

/** Told when its producer knows; one that never heard has nothing to tell. */
function givenUp(send: Extract<Evidence, { is: 'send' }>): Moment[] {
  const { completedUs: atUs, producer, value, outcome, error: why } = send;
  if (atUs < send.atUs) return [];
  const by = `p${producer}`;
  const fact = { is: 'given-up', by, value, isCertain: outcome === 'fail', why } as const;
  return [{ place: -1, atUs, weight: 7, machines: [by], ...fact }];
}

function readBy(
  { value, partition, offset, resultOf }: Extract<Evidence, { is: 'read' }>,
  by: string,
  records: Subject['records'],
): Extract<Fact, { is: 'read' }> {
  const there = records.find((one) => one.partition === partition && one.offset === offset);
  const acknowledged = there === undefined || there.value === value ? null : there.value;
  const what = resultOf === undefined ? `value ${value}` : `a result of ${resultOf}`;
  return { is: 'read', by, what, acknowledged, partition, offset };
}

/** Members of groups are numbered after the `alone` consumers that read by themselves. */
const consumerName = (consumer: number, alone: number): string =>
  consumer <= alone ? `c${consumer}` : `m${consumer - alone}`;
