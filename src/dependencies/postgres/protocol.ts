import type { Failure, Protocol, RequestFrame } from '../../services/effects/protocol.ts';
import type { Effect } from '../../services/explore/point.ts';
import { effectOf } from '../sql/effect.ts';
import type { SqlEvent } from '../sql/events.ts';
import { parametersOf, query, stringsOf } from './wire.ts';

/** The length of the message at `at`; null while it is incomplete. */
function lengthAt(bytes: Buffer, at: number): number | null {
  if (bytes.length < at + 5) return null;
  const length = 1 + Math.max(4, bytes.readInt32BE(at + 1));
  return bytes.length < at + length ? null : length;
}

/** Requests are numbered by the ReadyForQuery that ends their response. Start-up has the first. */
export function postgresProtocol(): Protocol {
  const statements = new Map<string, string>();
  let [sent, received] = [0, 0];
  let awaitsEncryption = false;
  /** The client last asked for a level above READ COMMITTED. */
  let isIsolated = false;

  function startUp(bytes: Buffer): RequestFrame | null {
    if (bytes.length < 8 || bytes.length < bytes.readInt32BE(0)) return null;
    const length = Math.max(8, bytes.readInt32BE(0));
    awaitsEncryption = length === 8;
    return { length, id: awaitsEncryption ? null : sent++ };
  }

  return {
    request(bytes) {
      if (sent === 0) return startUp(bytes);
      let sql = '';
      let bind: Buffer | undefined;
      for (let at = 0, length = lengthAt(bytes, 0); length !== null; length = lengthAt(bytes, at)) {
        const type = String.fromCharCode(bytes[at]!);
        const [first = '', second = ''] = stringsOf(bytes.subarray(at, at + length), 2);
        if (type === 'B') bind = bytes.subarray(at, at + length);
        at += length;
        if (type === 'P') statements.set(first, second);
        if (type === 'B') sql = statements.get(second) ?? '';
        if (type === 'Q' || type === 'S') {
          const text = type === 'Q' ? first : sql;
          const effect = effectOf(text);
          if (/^\s*(begin|start|set.*isolation)\b/i.test(text))
            isIsolated = /serializable|repeatable\s+read/i.test(text);
          const fail: RequestFrame['fail'] = (isRetriable, variant = 0) => {
            const possible = isRetriable ? passingErrors.slice(isIsolated ? 0 : 1) : [diskFull];
            const statement = { text, parameters: bind ? parametersOf(bind) : [] };
            return failure(effect!, statement, possible[variant % possible.length]!);
          };
          return { length: at, id: sent++, effect, fail };
        }
        if (!'PBDEC'.includes(type)) return { length: at, id: null };
      }
      return null;
    },
    response(bytes) {
      if (awaitsEncryption) {
        awaitsEncryption = false;
        return { length: 1, id: null };
      }
      const [length, type] = [lengthAt(bytes, 0), String.fromCharCode(bytes[0]!)];
      if (length === null) return null;
      return { length, id: type === 'Z' ? received++ : 'CE'.includes(type) ? received : null };
    },
  };
}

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
function failure({ effect }: Effect, sent: Statement, [code, message]: string[]): Failure {
  const raise = `do $$ begin raise '${message}' using errcode = '${code}'; end $$${inPlaceOf}${JSON.stringify(sent)}`;
  return { request: query(effect === 'sql-commit' ? `rollback; ${raise}` : raise), response: null };
}
