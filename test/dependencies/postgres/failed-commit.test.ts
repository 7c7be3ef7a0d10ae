import { expect, it } from 'vitest';
import { postgresProtocol } from '../../../src/dependencies/postgres/protocol.ts';
import {
  errorResponse,
  messageOf,
  query,
  SqlError,
  startUpPacket,
  typeOf,
} from '../../../src/dependencies/postgres/wire.ts';

const ready = messageOf('Z', Uint8Array.of(73));

/** Returns the types of the server's messages that reach the client. */
function delivered(isFailed, responses) {
  const protocol = postgresProtocol();
  protocol.request(Buffer.from(startUpPacket({ user: 'app' })));
  protocol.response(Buffer.from(ready));
  const commit = protocol.request(Buffer.from(query('COMMIT')));
  if (isFailed) commit.fail(true);
  return responses.filter((one) => !protocol.response(Buffer.from(one)).isHidden).map(typeOf);
}

it('gives a COMMIT with an injected error only that error as its result', () => {
  const error = errorResponse('ERROR', new SqlError('40P01', 'deadlock detected'));
  expect(delivered(true, [messageOf('C', 'ROLLBACK'), error, ready])).toEqual(['E', 'Z']);
  expect(delivered(false, [messageOf('C', 'COMMIT'), ready])).toEqual(['C', 'Z']);
});
