import { raw, show } from './fixtures/kit.mjs';

const get = (more = '', path = '/') => `GET ${path} HTTP/1.1\r\nHost: a\r\n${more}\r\n`;
const close = 'Connection: close\r\n';
const ok = (req, res) => res.end('ok');
const parts = (req, res) => {
  res.write('a');
  setImmediate(() => res.end('b'));
};
await show('length', ok, raw(get(close)));
await show('chunks', parts, raw(get(close)));
await show('1.0', parts, raw('GET / HTTP/1.0\r\n\r\n'));
await show('HEAD', parts, raw(get(close).replace('GET', 'HEAD')));
await show('204', (req, res) => res.writeHead(204).end('x'), raw(get(close)));
await show(
  'cookies',
  (req, res) => res.writeHead(200, ['Set-Cookie', 'a', 'Set-Cookie', 'b']).end(),
  raw(get(close)),
);
await show(
  'trailers',
  (req, res) => {
    res.removeHeader('Date');
    res.writeEarlyHints({ link: '</a>; rel=preload' });
    res.setHeader('Trailer', 'Sum').addTrailers({ Sum: 1 });
    res.end('x');
  },
  raw(get(close)),
);
let first;
await show(
  'pipelining',
  (req, res) => {
    first ??= res;
    if (res !== first) for (const one of [res, first]) one.end(one.req.url);
  },
  raw(get('', '/1') + get(close, '/2')),
);
await show('request limit', ok, (to, server) => {
  server.maxRequestsPerSocket = 1;
  return raw(get() + get(close))(to);
});
await show('no host', ok, raw('GET / HTTP/1.1\r\n\r\n'));
await show('not HTTP', ok, raw('hello'));
await show('two lengths', ok, raw(get('Content-Length: 1\r\nTransfer-Encoding: chunked\r\n')));
await show('long header', ok, raw(get(`A: ${'a'.repeat(300)}\r\n`)), { maxHeaderSize: 200 });
await show('expectation', ok, raw(get(`Expect: more\r\n${close}`)));
const quick = { connectionsCheckingInterval: 10 };
await show('slow head', ok, raw('GET / HTTP/1.1\r\n'), { ...quick, headersTimeout: 30 });
await show('slow body', () => {}, raw(get('Content-Length: 1\r\n')), {
  ...quick,
  requestTimeout: 30,
});
