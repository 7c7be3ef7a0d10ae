/** Reads the commands of one connection and their replies, for stories. */

import type { Exchange } from '../../services/effects/effects.ts';
import type { Call } from '../../services/effects/table/call.ts';
import { Redactor } from '../../services/redact.ts';
import { brief } from '../../services/story/brief.ts';
import { housekeeping, lengthOf } from './protocol.ts';

export const reads = new RegExp(
  `^(${[
    '[HM]?GET|HMGET|HGETALL|GET(RANGE|BIT)|SUBSTR|BIT(COUNT|POS)|PFCOUNT|.*_RO',
    'H?EXISTS|H?P?TTL|P?EXPIRETIME|TYPE|TOUCH|DBSIZE|RANDOMKEY|H?KEYS|HVALS|[HSZ]?SCAN',
    '(H?STR|[HLX])LEN|[SZ]CARD|LINDEX|LPOS|SMEMBERS|SM?ISMEMBER|[HSZ]RAND(FIELD|MEMBER)',
    '[SZ](DIFF|UNION|INTER(CARD)?)|[LXZ](REV)?RANGE(BYSCORE|BYLEX)?|Z(REV)?RANK|ZM?SCORE',
    'Z(LEX)?COUNT|GEO(POS|DIST|HASH|SEARCH)|XREAD|XPENDING|XINFO',
    'WATCH|TIME|PUBSUB|[PS]?(UN)?SUBSCRIBE',
  ].join('|')})$`,
);
const inserts = /^([LR]PUSH|[SXZ]ADD|HSET)$/;

export function redisCalls(server: string, exchanges: readonly Exchange[]): Call[] {
  const replies = valuesIn(exchanges, 'received').filter(({ type }) => type !== '>');
  return valuesIn(exchanges, 'sent').flatMap(({ words, exchange: { origin } }, at): Call[] => {
    const [name = '', ...values] = words;
    const command = name.toUpperCase();
    if (housekeeping.test(command)) return [];
    const response = replies[at];
    const reply = response?.words.join(' ') ?? null;
    const isFailed = response === undefined || response.type === '-';
    const doneUs = response?.exchange.doneUs ?? Infinity;
    const tell: Call['tell'] = (story) => {
      const text = shown([command, ...values]);
      const said = response ? shown(response.words, values.at(-1)) : null;
      // A blocking read is sent before its record exists.
      const atUs = response && /^(B[LRZ]|XREAD)/.test(command) ? doneUs : origin.atUs;
      return story.add({ ...origin, atUs }, { did: 'call', server, text, reply: said });
    };
    const operation = `${command} ${values[0]?.replace(/[^:]*\d[^:]*/g, '') ?? ''}`;
    const addsTo = inserts.test(command) && !isFailed ? values[0] : undefined;
    const [request, isWrite] = [words.join(' '), !reads.test(command)];
    const visibleUs = response?.type === '-' ? Infinity : origin.atUs;
    const fields = /^(H(GET|SET|SETNX|EXISTS|INCRBY)|SISMEMBER|SADD)$/.test(command)
      ? values.slice(1)
      : [];
    const access = /^(EXEC|EVAL|P?EXPIRE)/.test(command)
      ? undefined
      : { place: values[0] ?? '', values: fields, snapshotUs: origin.atUs, visibleUs };
    return [{ access, origin, operation, request, reply, doneUs, isFailed, isWrite, addsTo, tell }];
  });
}

/** A value follows the name of its key or field, which tells whether it is a credential. */
const shown = (words: readonly string[], name = ''): string =>
  brief(words.map((word, at) => new Redactor('').data(word, words[at - 1] ?? name)).join(' '));

function valuesIn(exchanges: readonly Exchange[], side: 'sent' | 'received') {
  const values: { type: string; words: string[]; exchange: Exchange }[] = [];
  let rest = Buffer.alloc(0);
  for (const exchange of exchanges) {
    rest = Buffer.concat([rest, Buffer.from(exchange[side], 'latin1')]);
    for (;;) {
      const words: string[] = [];
      const length = lengthOf(rest, words);
      if (length === null) break;
      values.push({ type: String.fromCharCode(rest[0]!), words, exchange });
      rest = rest.subarray(length);
    }
  }
  return values;
}
