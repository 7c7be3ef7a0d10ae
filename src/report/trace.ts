/** Records of a trace in words, one line each. */

import type { TraceRecord } from '../harness/trace/record.ts';
import { printable } from './printable.ts';
import { observationInWords } from './text/observation-words.ts';

/** Event, virtual seconds, machine and what happened, with tabs between them. */
export function traceLine(record: TraceRecord): string {
  const { event, atUs, machine } = record;
  const seconds = (atUs / 1_000_000).toFixed(6);
  return printable(`${event}\t${seconds}\t${machine}\t${traceInWords(record)}`);
}

export function traceInWords(record: TraceRecord): string {
  switch (record.is) {
    case 'event':
      return record.what;
    case 'process':
      return record.detail === undefined ? record.change : `${record.change} ${record.detail}`;
    case 'disk':
      return diskInWords(record);
    case 'rpc':
      return rpcInWords(record);
    case 'observation':
      return observationInWords(record.observation);
    case 'observed':
      return observedInWords(record.observed);
    case 'fault':
      return faultInWords(record);
    case 'phase':
      return `phase: ${record.phase}`;
    case 'log':
      return `${record.level}: ${record.message}`;
    case 'note':
      return `${record.label}: ${record.detail}`;
  }
}

type Of<Is extends TraceRecord['is']> = Extract<TraceRecord, { is: Is }>;

/** `commit: group billing, partition orders-0, offset 7, outcome acknowledged`. */
function observedInWords({ is, ...facts }: Of<'observed'>['observed']): string {
  const hidden = ['atUs', 'respondedUs', 'topic', 'records', 'headers'];
  const shown = Object.entries(facts).filter(
    ([name, fact]) => fact !== null && !hidden.includes(name),
  );
  return printable(
    `${is}: ${shown.map(([name, fact]) => `${name} ${name === 'change' ? JSON.stringify(fact) : fact}`).join(', ')}`,
  );
}

function diskInWords({ call, path, position, bytes, to, error }: Of<'disk'>): string {
  const size = bytes === undefined ? '' : ` ${bytes} bytes`;
  const where = position === undefined ? '' : ` at ${position}`;
  const target = to === undefined ? '' : ` to ${to}`;
  const failure = error === undefined ? '' : `: ${error}`;
  return `${call} ${path === '' ? '/' : path}${size}${where}${target}${failure}`;
}

/** `asks b2:9092 Fetch v17 #12`, `answers … : NOT_LEADER_OR_FOLLOWER`. */
function rpcInWords(record: Of<'rpc'>): string {
  const { step, peer, api, version, correlationId, errors, failure } = record;
  const verb = verbs[step];
  const outcome = failure ?? errors.join(', ');
  const told = outcome === '' ? '' : `: ${outcome}`;
  return `${verb} ${peer} ${api} v${version} #${correlationId}${told}`;
}

const verbs = {
  asked: 'asks',
  received: 'receives a request from',
  answered: 'answers',
  heard: 'receives a response from',
  failed: 'gets no response from',
} as const;

function faultInWords({
  step,
  kind,
  action,
  target,
  machines,
  durationMs,
  skipped,
}: Of<'fault'>): string {
  const whom = machines === undefined ? '' : ` (${machines.join(', ')})`;
  const howLong = durationMs === undefined ? '' : ` for ${durationMs} ms`;
  const why = skipped === undefined ? '' : `: ${skipped}`;
  return `fault ${step}: ${action ?? kind} on ${target}${whom}${howLong}${why}`;
}
