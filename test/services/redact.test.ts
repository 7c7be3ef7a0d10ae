import { expect, it } from 'vitest';
import { Redactor } from '../../src/services/redact.ts';

it.each([
  ['postgres://app:hunter2@db:5432/shop', 'postgres://app:[redacted]@db:5432/shop'],
  ['GET /rates?base=usd&api_key=abc&page=2', 'GET /rates?base=usd&api_key=[redacted]&page=2'],
  ['sent Bearer abcdefgh123 to it', 'sent Bearer [redacted] to it'],
  ["{ username: 'app', password: 'two words' }", "{ username: 'app', password: '[redacted]' }"],
  ['{"body":"{\\"clientSecret\\":\\"abc\\"}"}', '{"body":"{\\"clientSecret\\":\\"[redacted]\\"}"}'],
  ['required username="a" password="b";', 'required username="a" password="[redacted]";'],
  ["create user app password 'abc'", "create user app password '[redacted]'"],
  ['aws_secret_access_key = abc/def', 'aws_secret_access_key = [redacted]'],
  ['  db.password   = two words', '  db.password   = [redacted]'],
  ['using secret = abc, port = 1', 'using secret = [redacted], port = 1'],
  ["{'token'  =>  'abc'}", "{'token'  =>  '[redacted]'}"],
  ['  password: swordfish', '  password: [redacted]'],
  ['mysql --password abc --port 1', 'mysql --password [redacted] --port 1'],
  ['<id>a</id><password>abc</password>', '<id>a</id><password>[redacted]</password>'],
  ['machine a login b password abc', 'machine a login b password [redacted]'],
  ['db:5432:*:app:abc', 'db:5432:*:app:[redacted]'],
  ['x-api-key: k3y', 'x-api-key: [redacted]'],
  ['open user:x@tcp(db:3306)/shop', 'open user:[redacted]@tcp(db:3306)/shop'],
  ['{"dsn":"app:p@s:s/w@unix(/run/db)/"}', '{"dsn":"app:[redacted]@unix(/run/db)/"}'],
  ['app:x@/shop, app:y@db:5432/shop', 'app:[redacted]@/shop, app:[redacted]@db:5432/shop'],
  ['{Password:x}', '{Password:[redacted]}'],
  ['&{Host:auth:80 Password:two words Port:1}', '&{Host:auth:80 Password:[redacted] Port:1}'],
  [
    '{Auth:{User:a Pass:b}c} M:map[token:d]}',
    '{Auth:{User:a Pass:[redacted]} M:map[token:[redacted]]}',
  ],
  ['{"msg":"config {DB:{Secret:x}}"}', '{"msg":"config {DB:{Secret:[redacted]}}"}'],
  ['map[Authorization:[Token x] Accept:[a]]', 'map[Authorization:[[redacted]] Accept:[a]]'],
  ['Authorization: Token x', 'Authorization: Token [redacted]'],
  ['proxy-authorization: Basic YTpi sent', 'proxy-authorization: Basic [redacted] sent'],
  ['Authorization: Acme 0123456789abcdef', 'Authorization: Acme [redacted]'],
  [
    'Authorization: Digest username="a", response="b" sent',
    'Authorization: Digest [redacted] sent',
  ],
])('redacts %s', (text, expected) => {
  expect(new Redactor('').text(text)).toBe(expected);
});

it.each([
  '{"key":"a1","id":"507f1f77bcf86cd799439011","idempotencyKey":"o17"}',
  'const token = readFileSync(path);',
  'token = os.getenv(name)',
  'password = os.environ[name] or other(1)',
  'token: expired',
  'password authentication failed',
  'key = order-1',
  'TOKEN is missing',
  'sessionTimeout: 30000, TOKEN_TTL=600s',
  'mailto:ann@example.com, npm:pg@8.1.0, redis:7@sha256:12ab, dial root@tcp(db:3306)/shop',
  'postgres://app@db:5432/shop',
  '{"msg":"no route to auth:http in {a}"} GET token:abc',
  '{Key:order-1 Password: Token:<nil> TokenTTL:1h0m0s Secrets:[] Auth:true}',
  '{ password: config.password }',
  'Authorization: Token expired',
  'authorization: header is missing, Token abc',
])('keeps %s', (text) => {
  expect(new Redactor('').text(text)).toBe(text);
});

it('removes a value that it has seen from other text, also encoded or truncated', () => {
  const redactor = new Redactor('');
  const headers = { cookie: 'sid=s3ss/ion+v4lue; a=b', accept: 'text/plain' };
  expect(redactor.data({ headers, status: 200 })).toEqual({
    headers: { cookie: '[redacted]', accept: 'text/plain' },
    status: 200,
  });
  const texts = ['is s3ss/ion+v4lue.', 'is s3ss%2Fion%2Bv4lue.', 'is s3ss/ion+v…', 'is s3ss/ion.'];
  expect(redactor.data(texts)).toEqual([
    'is [redacted].',
    'is [redacted].',
    'is [redacted]…',
    'is s3ss/ion.',
  ]);
});

it('leaves text as it is after it was redacted once', () => {
  const once = new Redactor('').text(
    'a:b@tcp(c) {Password:x} {Authorization:Token x} db://a:b@c:54',
  );
  expect(new Redactor('').text(once)).toBe(once);
});

it('does not remove a password from other text if it is a plain word or a public name', () => {
  const redactor = new Redactor('orders-db');
  redactor.data({ DB_PASSWORD: 'postgres', PGPASSWORD: 'orders-db' });
  expect(redactor.text('postgres on orders-db')).toBe('postgres on orders-db');
});
