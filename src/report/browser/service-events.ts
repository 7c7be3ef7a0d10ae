/** The observed events of services and the load, as sentences and as bars in their lanes. */

import type { ObservedOf } from '../../kafka-services/observe/observed.ts';
import { eventOf, type ObservedRecord } from '../cluster/service.ts';
import { counted } from '../format.ts';
import { commitInWords } from '../text/commit-words.ts';
import type { ClientRecord } from './record.ts';

/** A bar at the bottom of a lane. */
export interface Mark extends Pick<ClientRecord, 'atUs' | 'untilUs' | 'outcome'> {
  /** Deliveries and commits have their own row and colour. */
  readonly kind?: 'delivery' | 'commit';
}

const outcomes = { acknowledged: 'ok', rejected: 'fail', unknown: 'info' } as const;

export function markOf(record: ObservedRecord): Mark | null {
  const event = eventOf(record);
  const { atUs } = event;
  if (event.is === 'delivery') return { atUs, untilUs: atUs, outcome: 'ok', kind: 'delivery' };
  if (event.is === 'http')
    return { atUs, untilUs: atUs, outcome: event.status < 400 ? 'ok' : 'fail' };
  if (event.is === 'request') {
    const outcome = event.response === null ? 'info' : event.response.status < 300 ? 'ok' : 'fail';
    return { atUs: event.sentUs, untilUs: atUs, outcome };
  }
  if (event.is === 'sql') return { atUs, untilUs: atUs, outcome: event.error ? 'fail' : 'ok' };
  if (event.is !== 'produce' && event.is !== 'commit') return null;
  const mark = { atUs, untilUs: record.atUs, outcome: outcomes[event.outcome] };
  return event.is === 'commit' ? { ...mark, kind: 'commit' } : mark;
}

export function observedInWords(record: ObservedRecord): string {
  const event = eventOf(record);
  switch (event.is) {
    case 'produce':
      return produceInWords(event);
    case 'delivery': {
      const { from, to, partition } = event;
      const offsets = to - from === 1 ? `offset ${from}` : `offsets ${from} to ${to - 1}`;
      return `receives ${offsets} of ${partition}`;
    }
    case 'commit':
      return `${commitInWords(event)}: ${outcomeOf(event)}`;
    case 'join':
      return `joins group ${event.group}`;
    case 'leave':
      return `leaves group ${event.group}`;
    case 'evicted':
      return `learns that it was evicted from group ${event.group}`;
    case 'assignment':
      return `is assigned ${event.partitions.join(', ') || 'no partitions'} in generation ${event.generation} of group ${event.group}`;
    case 'transaction':
      return `transaction ${event.transactionalId}: ${event.step}`;
    case 'admin':
      return `requests a change: ${JSON.stringify(event.change)}`;
    case 'http':
      return `sends ${event.method} ${event.url}: status ${event.status}`;
    case 'request':
      return `is sent ${event.method} ${event.url} ${event.body.slice(0, mostCharacters)}: ${event.error ?? `status ${event.response!.status}`}`;
    case 'sql':
      if (event.step !== 'statement') return `SQL transaction in ${event.database}: ${event.step}`;
      return `runs ${event.text} ${JSON.stringify(event.parameters)}: ${event.error ?? event.result}`;
    case 'process':
      return processInWords(event);
  }
}

function processInWords({ step, code, incarnation }: ObservedOf<'process'>): string {
  if (step === 'start') return incarnation > 1 ? 'restarts' : 'starts';
  if (step === 'exit') return `exits with code ${code}`;
  return step === 'sigterm' ? 'receives SIGTERM' : 'is killed';
}

const outcomeOf = ({ outcome, error }: ObservedOf<'produce' | 'commit'>): string =>
  outcome === 'unknown' ? 'no response' : (error ?? outcome);

const mostCharacters = 200;

/** The records are included so that the search finds them. */
function produceInWords(event: ObservedOf<'produce'>): string {
  const { count, partition, offset, records } = event;
  const where = offset < 0 ? partition : `${partition} at offset ${offset}`;
  const values = records.map(({ value }) => value ?? 'tombstone').join(' ');
  const shown = values.length > mostCharacters ? `${values.slice(0, mostCharacters)}…` : values;
  return `produces ${counted(count, 'record')} to ${where}: ${outcomeOf(event)} ${shown}`.trimEnd();
}
