import { opaque, type Protocol } from '../../services/effects/protocol.ts';

export const housekeeping =
  /^(AUTH|CLIENT|COMMAND|DISCARD|HELLO|INFO|MULTI|PING|QUIT|SELECT|UNWATCH)$/;

const passingErrors = [
  'LOADING Redis is loading the dataset in memory',
  'BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.',
];

/** The length of the first RESP value; null while it is incomplete. `words` gets its scalars. */
export function lengthOf(bytes: Buffer, words?: string[]): number | null {
  let at = 0;
  for (let left = 1; left > 0; left--) {
    const end = bytes.indexOf('\r\n', at);
    if (end < 0) return null;
    const type = String.fromCharCode(bytes[at]!);
    const line = bytes.toString('latin1', at + 1, end);
    const count = Number(line);
    at = end + 2;
    if ('$=!'.includes(type) && count >= 0) {
      words?.push(bytes.toString('utf8', at, at + count));
      at += count + 2;
    } else if ('*~>%'.includes(type) && count > 0) left += type === '%' ? 2 * count : count;
    else words?.push('$*~%_'.includes(type) ? (count === 0 && line ? '(empty)' : '(nil)') : line);
  }
  return at <= bytes.length ? at : null;
}

export function redisProtocol(): Protocol {
  let [sent, received] = [0, 0];
  /** A subscriber gets messages that respond to no command. */
  let isSubscriber = false;
  return {
    request(bytes) {
      const length = lengthOf(bytes);
      if (length === null) return null;
      const operation = (bytes.toString('latin1', 0, 60).split('\r\n')[2] ?? '').toUpperCase();
      isSubscriber ||= /SUBSCRIBE$|^MONITOR$/.test(operation);
      const id = sent++;
      if (isSubscriber || housekeeping.test(operation)) return { length, id };
      // An unknown command also fails the MULTI that it is part of.
      const harmless = operation === 'EXEC' ? 'DISCARD' : 'UNKNOWN';
      return {
        length,
        id,
        effect: { effect: 'redis', operation },
        retryKey: () => bytes.toString('latin1', 0, length),
        fail: (isRetriable, variant = 0) => ({
          request: Buffer.from(`*1\r\n$7\r\n${harmless}\r\n`),
          response: Buffer.from(
            isRetriable
              ? `-${passingErrors[variant % passingErrors.length]}\r\n`
              : "-OOM command not allowed when used memory > 'maxmemory'.\r\n",
          ),
        }),
      };
    },
    response(bytes) {
      if (isSubscriber) return opaque(bytes);
      const length = lengthOf(bytes);
      return length === null ? null : { length, id: bytes[0] === 0x3e ? null : received++ };
    },
  };
}
