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
  ['x-api-key: k3y', 'x-api-key: [redacted]'],
])('redacts %s', (text, expected) => {
  expect(new Redactor('').text(text)).toBe(expected);
});

it.each([
  '{"key":"a1","id":"507f1f77bcf86cd799439011","idempotencyKey":"o17"}',
  'const token = readFileSync(path);',
  'TOKEN is missing',
  'sessionTimeout: 30000, TOKEN_TTL=600s',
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

it('does not remove a password from other text if it is a plain word or a public name', () => {
  const redactor = new Redactor('orders-db');
  redactor.data({ DB_PASSWORD: 'postgres', PGPASSWORD: 'orders-db' });
  expect(redactor.text('postgres on orders-db')).toBe('postgres on orders-db');
});
