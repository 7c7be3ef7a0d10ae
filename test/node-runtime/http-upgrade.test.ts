import { expect, it } from 'vitest';
import { readRequests } from '../../src/node-runtime/modules/http/read-requests.ts';

const offer = 'Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\n';

it('reads the bodies of requests whose offer to upgrade is ignored', () => {
  const bodies = [];
  const { onData } = readRequests({ close: () => bodies.push('closed') }, (_, body) =>
    bodies.push(body),
  );
  onData(
    Buffer.from(
      `POST / HTTP/1.1\r\n${offer}Transfer-Encoding: chunked\r\n\r\n2\r\nab\r\n1\r\nc\r\n0\r\n\r\n` +
        `GET / HTTP/1.1\r\n${offer}\r\nPOST / HTTP/1.1\r\n${offer}Content-Length: 1\r\n\r\nd`,
    ),
  );
  expect(bodies).toEqual(['abc', '', 'd']);
});
