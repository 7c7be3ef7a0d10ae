/**
 * Groups the messages that the decoder has read into fault points. Each Query and each Execute is
 * one, however the client frames it.
 */

import { joinBytes } from '../../base/bytes.ts';
import type { Effect } from '../../services/observed/effect-kinds.ts';
import type { Frame, Protocol, RequestFrame } from '../../services/observed/protocol.ts';
import { effectOf } from '../sql/effect.ts';
import type { SqlEvent } from '../sql/events.ts';
import { lengthAt, PostgresDecoder, type Sent, textOf } from './decoder.ts';
import { type Message, messageOf, parametersOf, query, typeOf } from './wire.ts';

/** The messages up to a Sync, a Flush or the next statement of a pipeline. */
function requestIn(bytes: Buffer): Message[] | null {
  const messages: Message[] = [];
  let executes = false;
  for (let at = 0, length = lengthAt(bytes, 0); length !== null; length = lengthAt(bytes, at)) {
    const message = bytes.subarray(at, at + length);
    const type = typeOf(message);
    if (executes && !'CHS'.includes(type)) return messages;
    messages.push(message);
    if (!'PBDEC'.includes(type)) return messages;
    executes ||= type === 'E';
    at += length;
  }
  return null;
}

export function postgresProtocol(): Protocol {
  const decoder = new PostgresDecoder();
  /** The request of each message. `isHidden`: a fault has sent it in place of the client's. */
  const requests = new WeakMap<Sent, Omit<Frame, 'length'>>();
  let count = 0;
  /** An Execute has not had its Sync. */
  let isInPipeline = false;
  /** The client last asked for a level above READ COMMITTED. */
  let isIsolated = false;

  function requestOf(messages: Message[]): RequestFrame {
    const [followsExecute, last] = [isInPipeline, messages.at(-1)!];
    const sent = messages.flatMap((one) => decoder.send(one) ?? []);
    const run = sent.findLast(({ type }) => 'EQ'.includes(type));
    for (const { type } of sent) if ('ESQ'.includes(type)) isInPipeline = type === 'E';
    const id = run ? count++ : null;
    for (const one of sent) requests.set(one, { id });
    // A cursor from DECLARE has no Bind.
    const text = run ? (textOf(run) ?? 'FETCH') : '';
    const effect = effectOf(text);
    if (/^\s*(begin|start|set.*isolation)\b/i.test(text))
      isIsolated = /serializable|repeatable\s+read/i.test(text);
    const isAlone = typeOf(last) === 'Q' || (typeOf(last) === 'S' && !followsExecute);
    const fail: RequestFrame['fail'] = (isRetriable, variant = 0) => {
      const possible = isRetriable ? passingErrors.slice(isIsolated ? 0 : 1) : [diskFull];
      const { bind } = run?.statement ?? {};
      const replaced = { text, parameters: bind ? parametersOf(bind) : [] };
      const sql = failing(effect!, replaced, possible[variant % possible.length]!);
      // Only an error of the extended protocol makes the server skip everything up to the Sync.
      const instead = isAlone ? [query(sql.join('; '))] : sql.flatMap(extendedQuery);
      if (!isAlone && 'HS'.includes(typeOf(last))) instead.push(last);
      for (const one of decoder.replace(sent, instead)) requests.set(one, { id, isHidden: true });
      return { request: joinBytes(instead), response: null };
    };
    return { length: messages.reduce((sum, one) => sum + one.length, 0), id, effect, fail };
  }

  function responseOf(type: string, to: Sent | undefined): Omit<Frame, 'length'> {
    const { id = null, isHidden = false } = (to && requests.get(to)) ?? {};
    // A failed COMMIT has one result, its error. psycopg rejects the result of our ROLLBACK.
    if (to?.type === 'Q' && type === 'C' && isHidden) return { id, isHidden };
    if (to === undefined || type === 'Z' || type === 'E' || to.type === 'Q') return { id };
    // After a Flush, the result arrives before the Sync has committed the statement.
    const [next] = decoder.awaited;
    const isEarly = to.type === 'E' && next?.type === 'S' && requests.get(next)!.id === null;
    if (isEarly) requests.set(next, { id });
    return { id: to.type === 'E' && !isEarly ? id : null, isHidden };
  }

  return {
    request(bytes) {
      if (decoder.isStartingUp) return decoder.request(bytes);
      const messages = requestIn(bytes);
      return messages && requestOf(messages);
    },
    response(bytes) {
      const frame = decoder.response(bytes);
      return frame && { length: frame.length, ...responseOf(typeOf(bytes), frame.to) };
    },
  };
}

const extendedQuery = (sql: string): Message[] => [
  messageOf('P', '', sql, new Uint8Array(2)),
  messageOf('B', '', '', new Uint8Array(6)),
  messageOf('E', '', 0),
];

const passingErrors = [
  ['40001', 'could not serialize access due to concurrent update'],
  ['40P01', 'deadlock detected'],
  ['57014', 'canceling statement due to statement timeout'],
];
const diskFull = ['53100', 'could not extend file: No space left on device'];

type Statement = Pick<SqlEvent, 'text' | 'parameters'>;

const inPlaceOf = ' -- ordeal: in place of ';

/** The statement that the client sent, if `text` is the injected error that replaced it. */
export function replacedBy(text: string): Statement | undefined {
  const at = /^(rollback; )?do \$\$ begin raise/.test(text) ? text.indexOf(inPlaceOf) : -1;
  return at < 0 ? undefined : JSON.parse(text.slice(at + inPlaceOf.length));
}

/** The server raises the error itself, so that the transaction is aborted as by a real one. */
function failing({ effect }: Effect, sent: Statement, [code, message]: string[]): string[] {
  const raise = `do $$ begin raise '${message}' using errcode = '${code}'; end $$${inPlaceOf}${JSON.stringify(sent)}`;
  return effect === 'sql-commit' ? ['rollback', raise] : [raise];
}
