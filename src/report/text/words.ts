/**
 * Results in words, for whoever shows them: the only place where evidence, faults and violations
 * become prose. Times are told as `t=12.408 s` since the trial began.
 */

import { microsToMs } from '../../base/time.ts';
import { effectInWords } from '../../harness/faults/kind.ts';
import type { Evidence } from '../../kafka-suite/checks/evidence.ts';
import { symptoms } from '../../services/checks/symptoms.ts';
import { propertyOf } from '../../trial/checks/registry.ts';
import { kindOf } from '../../trial/faults/registry.ts';
import type { FaultReport, ViolationReport } from '../../trial/run/result.ts';
import { shortened } from '../format.ts';
import { factsInWords } from './observation-words.ts';
import { answerInWords, seenInWords } from './seen-words.ts';
import { stepInWords } from './service-words.ts';

/** `words` are those of a scenario's own property. */
type Named = Pick<ViolationReport, 'property' | 'words'>;

/** The case in one sentence. */
export function violationInWords({
  property,
  about,
  words,
}: Pick<ViolationReport, 'property' | 'about' | 'words'>): string {
  return words?.said ?? propertyOf(property).say(about);
}

/** What was observed. It leaves out the cause of a flow's violation, which a control can change. */
export const symptomOf = (violation: ViolationReport): string =>
  (violation.words ? undefined : symptoms[violation.property]?.(violation.about as never)) ??
  violationInWords(violation);

/** What the property means that it is broken. */
export function propertyInWords({ property, words }: Named): string {
  return words?.sentence ?? propertyOf(property).sentence;
}

/** `An acknowledged write is lost`. */
export function headlineOf(violation: Named): string {
  const sentence = propertyInWords(violation);
  const headline = violation.words === undefined ? propertyOf(violation.property).headline : null;
  return headline ?? `${sentence[0]!.toUpperCase()}${sentence.slice(1)}`;
}

/** `t=7.000 s  isolate leader of orders-0 (b1): held 16 segments`. */
export function faultInWords(fault: FaultReport): string {
  const at = fault.operation === undefined ? '' : ` at ${fault.operation}`;
  const [action] =
    fault.kind === 'at-each-effect' ? Object.keys(fault.affected[0]?.effect ?? {}) : [];
  if (action) return `${action} ${targetInWords(fault)}${at}`;
  return `${fault.kind} ${targetInWords(fault)}: ${faultEffectInWords(fault)}${at}`;
}

/** `b1 is cut off`: what one sees when a fault hits. */
export function injectionInWords(
  kind: string,
  machines: readonly string[],
  customStory?: string,
): string {
  const number = machines.length > 1 ? '$2' : '$1';
  const story = customStory ?? kindOf({ kind })?.story ?? `${kind} is injected on % for ~`;
  return story.replaceAll(/(\w+)\|(\w+)/g, number).replace('%', listInWords(machines));
}

/** `b1, b2 and b3`. */
export function listInWords(all: readonly string[]): string {
  const names = shortened(all);
  return names.length < 2
    ? (names[0] ?? '')
    : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}

/** The target as planned, and the machines it was resolved to where that says more. */
export function targetInWords({ target, affected }: FaultReport): string {
  const machines = shortened(affected.map(({ machine }) => machine)).join(', ');
  return machines === '' || machines === target ? target : `${target} (${machines})`;
}

/** `no effect: …` if the fault affected nothing or was skipped. */
export function faultEffectInWords(fault: FaultReport): string {
  const kind = fault.words === undefined ? kindOf(fault) : { messages: fault.words };
  const effects = fault.affected
    .map(({ machine, effect }) => ({ machine, text: effectInWords(kind, effect) }))
    .filter(({ text }) => text !== '')
    .map(({ machine, text }) => (fault.affected.length > 1 ? `${machine}: ${text}` : text));
  if (effects.length > 0) return shortened(effects).join('; ');
  return `no effect: ${fault.skipped ?? 'nothing was affected'}`;
}

/** When it happened, virtual microseconds; null for what has no time. */
export function timeOf(evidence: Evidence): number | null {
  return 'atUs' in evidence ? evidence.atUs : null;
}

/** One line about a piece of evidence, its time first where it has one. */
export function evidenceLine(evidence: Evidence): string {
  const atUs = timeOf(evidence);
  const words = evidenceInWords(evidence);
  return atUs === null ? words : `${inSeconds(atUs)}  ${words}`;
}

export function evidenceInWords(evidence: Evidence): string {
  switch (evidence.is) {
    case 'send':
      return sendInWords(evidence);
    case 'read': {
      const { consumer, partition, offset, value, resultOf } = evidence;
      const what = resultOf === undefined ? `value ${value}` : `a result of ${resultOf}`;
      return `consumer ${consumer} read ${what} at ${partition} offset ${offset}`;
    }
    case 'batch': {
      const { node, batch, isAsAppended } = evidence;
      const has = isAsAppended === true ? 'had appended' : 'has';
      const whose = node === null ? 'the cluster had committed' : `node ${node} ${has}`;
      if (batch === null) return `${whose} nothing there`;
      const { baseOffset, lastOffset, leaderEpoch, crc } = batch;
      const offsets =
        baseOffset === lastOffset
          ? `offset ${baseOffset}`
          : `offsets ${baseOffset} to ${lastOffset}`;
      return `${whose} ${offsets} of epoch ${leaderEpoch}, crc ${crc.toString(16)}`;
    }
    case 'observation':
      return seenInWords(
        evidence.observation as unknown as Readonly<Record<string, unknown>>,
        `node ${evidence.observation.node} (boot ${evidence.boot})`,
      );
    case 'exception':
      return `${evidence.machine} threw ${evidence.name}: ${evidence.message}`;
    case 'operation': {
      const { kind, by, outcome, about } = evidence;
      return `${by}: ${kind}, ${factsInWords(about)}: ${outcome}`;
    }
    case 'answer':
      return answerInWords(evidence.api, evidence.says, `node ${evidence.node}`);
    case 'request':
      return `${evidence.machine} sent ${evidence.api}: ${factsInWords(evidence.says)}`;
    case 'report': {
      const { by, kind, facts } = evidence;
      return `${by}: ${[kind, factsInWords(facts)].filter((told) => told !== '').join(', ')}`;
    }
    case 'told':
      return `broker ${evidence.broker} reported ${evidence.what}: ${evidence.told}`;
    case 'member': {
      const { group, by, does, partition, offset } = evidence;
      const what = partition === '' ? 'its consumer' : partition;
      const place = offset < 0 ? what : `offset ${offset} of ${what}`;
      return `${by} of group ${group} ${does} ${place}`;
    }
    case 'record': {
      const { partition, offset, key, value } = evidence;
      const content = `${key === null ? '' : `${key}: `}${value ?? 'no value'}`;
      return `${partition} offset ${offset} contains ${cutAt(content, mostOfARecord)}`;
    }
    case 'service':
      return stepInWords(evidence);
    case 'text':
      return evidence.text;
    case 'highest-read':
      return `the highest offset read from ${evidence.partition} is ${evidence.offset}`;
  }
}

function sendInWords(send: Extract<Evidence, { is: 'send' }>): string {
  const sent = `p${send.producer} sent value ${send.value}`;
  if (send.outcome !== 'ok')
    return `${sent}: ${send.outcome}${send.error === null ? '' : ` (${send.error})`}`;
  const where = send.offset < 0 ? '' : ` as ${send.partition} offset ${send.offset}`;
  return `${sent}, acknowledged at ${inSeconds(send.completedUs)}${where}`;
}

/** A record may be long, a line of evidence may not. */
const mostOfARecord = 200;

const cutAt = (text: string, length: number): string =>
  text.length > length ? `${text.slice(0, length)}…` : text;

const inSeconds = (us: number): string => `t=${(microsToMs(us) / 1000).toFixed(3)} s`;
