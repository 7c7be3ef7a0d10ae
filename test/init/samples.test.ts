import { describe, expect, it } from 'vitest';
import { readSamples, type Samples } from '../../src/init/samples/samples.ts';
import { formats, password, token, valueFor } from '../../src/init/samples/values.ts';
import { type Files, projectOf } from './fixture.ts';

const samplesOf = (files: Files): Samples =>
  readSamples(projectOf({ 'main.ts': '', ...files }, 'main.ts'));
const { email } = formats;

describe('requests', () => {
  const raw = '{"n": 5, "password": "hush", "apiKey": "hush"}';
  const content = { 'application/json': { schema: { $ref: '#/components/A' } } };
  const properties = {
    n: { type: 'integer', minimum: 5 },
    password: {},
    apiKey: {},
    self: { $ref: '#/components/A' },
  };

  it.each<[string, Files[string]]>([
    [
      'a.http',
      `@base = http://h/v1\r\nGET {{base}}\r\n###\r\nPOST {{base}}/a/{{id}}\r\nA: b\r\n\r\n${raw}\r\n###`,
    ],
    [
      'README.md',
      `It's:\n\`\`\`\ncurl -H 'A: b' \\\n  localhost:1/v1/a/:id?key=hush -d '${raw}'\n\`\`\``,
    ],
    [
      'postman.json',
      {
        item: [
          {
            item: [{ request: { method: 'POST', url: { raw: '{{h}}/v1/a/:id' }, body: { raw } } }],
          },
        ],
      },
    ],
    [
      'docs/api.yaml',
      {
        openapi: '3',
        servers: [{ url: '/v1' }],
        paths: { '/a/{id}': { post: { requestBody: { content } } } },
        components: { A: { properties } },
      },
    ],
  ])('reads %s', (source, text) => {
    expect(samplesOf({ [source]: text, 'broken.json': '{"openapi":' }).requests).toEqual([
      {
        service: 'shop',
        method: 'POST',
        path: '/v1/a/:id',
        body: { n: 5, password, apiKey: token },
      },
    ]);
  });
});

it('reads the shape of an Avro schema', () => {
  const schema = { type: 'record', name: 'Paid', fields: [{ name: 'n', type: ['null', 'long'] }] };
  expect(samplesOf({ 'a.avsc': schema }).shapes).toEqual([{ name: 'Paid', body: { n: 1 } }]);
});

it('picks a value by the last words of a name', () => {
  expect(['userEmail', 'unit_price', 'isPaid', 'format', 'confirmPassword'].map(valueFor)).toEqual([
    email,
    10,
    true,
    'sample',
    password,
  ]);
});
