/** Every write that services have attempted so far, in one shape. */

import { sqlWrites } from '../../dependencies/registry.ts';
import type { EventOrigin } from '../../services/effects/effects.ts';
import type { Store, Write } from '../../services/effects/writes.ts';
import { onlyReads } from '../../services/explore/point.ts';
import { withoutIds } from '../../services/flow/outlets.ts';
import { isRead } from '../../services/flow/written.ts';
import { readCalls } from '../../services/story/calls/record-calls.ts';
import type { StoryStep } from '../../services/story/steps.ts';
import { labelOf, type Story } from '../../services/story/story.ts';
import type { KafkaContext } from '../context.ts';

export interface Attempt {
  readonly origin: EventOrigin;
  /** Such as `topic payments` or `table orders`. Null for a call that only shows an error. */
  readonly to: string | null;
  readonly text: string;
  /** It took effect, and no crash has undone it. */
  readonly isDone: boolean;
  /** A key, a file or a deletion. Beside another write, it may be a cache, a lock or a log. */
  readonly isSecondary?: boolean;
  tell(story: Story): StoryStep | undefined;
}

export function attemptsOf(context: KafkaContext): Attempt[] {
  const { messaging, effects, reports, declared } = context;
  const messages = messaging.sent().map(
    ({ origin, record, fate, tell }): Attempt => ({
      origin,
      to: `topic ${record.topic}`,
      text: `${record.key} ${record.value}`,
      isDone: fate === 'committed',
      tell: (story) => tell(story, labelOf(record)),
    }),
  );
  const hasDocuments = (server: string): boolean => declared.get(server)?.watches === 'collection';
  const calls = readCalls(context).flatMap((call): Attempt[] => {
    const { origin, server, operation, request: text, isFailed, isWrite } = call;
    const [, collection] = operation.split(' ');
    const writes =
      hasDocuments(server) && collection && !onlyReads({ effect: 'request', operation });
    if (!writes && !isFailed) return [];
    const to = writes ? `collection ${collection}` : null;
    const isDone = to !== null && (isWrite || !(isFailed || operation.startsWith('insert')));
    return [{ origin, to, text, isDone, tell: (story) => call.tell(story, '') }];
  });
  const stored = [...effects.writes.stores.values()]
    .filter(({ name }) => !hasDocuments(name))
    .flatMap((store) => store.writes.flatMap((one) => (isRead(one) ? [] : ofStore(store, one))));
  const facts = reports.map((one) => emitted(one, `report ${one.kind}`, JSON.stringify(one.facts)));
  return [...messages, ...sqlWrites(context), ...calls, ...stored, ...facts];
}

const queues: readonly unknown[] = ['list', 'stream', 'message'];

function ofStore(
  { kind, name: store }: Store,
  { origin, name, type, record, isLost }: Write,
): Attempt {
  const isCall = record.topic !== undefined;
  const to = isCall
    ? store + withoutIds(name)
    : `${kind === 'files' ? 'file' : store} ${withoutIds(name)}`;
  return {
    ...emitted(origin, to, record.value || name),
    text: `${record.topic ?? name} ${record.value}`,
    isDone: !isLost,
    isSecondary: kind === 'files' || !(isCall || type === undefined || queues.includes(type)),
  };
}

const emitted = (origin: EventOrigin, to: string, text: string): Attempt => ({
  origin,
  to,
  text,
  isDone: true,
  tell: (story) => story.add(origin, { did: 'emit', record: labelOf({ value: text }), to }),
});
