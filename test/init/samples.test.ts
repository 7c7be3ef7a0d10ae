import { describe, expect, it } from 'vitest';
import { readSamples, type Samples } from '../../src/init/samples/samples.ts';
import { formats, password, token, valueFor } from '../../src/init/samples/values.ts';
import { type Files, projectOf } from './fixture.ts';

const samplesOf = (files: Files): Samples =>
  readSamples(projectOf({ 'main.ts': '', ...files }, 'main.ts'));
const { email, uuid } = formats;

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
        source,
      },
    ]);
  });

  it.each([
    "app.post('/a', (req) => { const { email, n } = req.body; if (n < 0) fail(); })",
    "router.route('/a').post(auth, wrap(orderController.create))",
    "router.post('/a', (ctx) => use(ctx.request.body.email, Number(ctx.request.body.n)))",
    "app.post('/a', async (c) => { const b = await c.req.json(); use(b.email, b.n * 2); })",
    "const s = z.object({ email: z.string(), n: z.number(), x: z.any().optional() }); app.post('/a', (r) => s.parse(r.body))",
    "app.post('/a', validate(Joi.object().keys({ email: Joi.string(), n: Joi.number() })), other)",
    "app.post('/a', [body('email').isEmail(), body('n').isInt()], other)",
    "app.route({ method: 'POST', url: '/a', schema: { body: { type: 'object', properties: { email: { type: 'string' }, n: { type: 'integer' } } } } })",
    "interface R { user: string } app.post('/a', (r: R) => save(r.body)); function save(a: { email: string; n: number }) {}",
  ])('reads %s', (code) => {
    const { requests } = samplesOf({
      'main.ts': code,
      'cart.controller.js': 'exports.create = (req) => req.body.wrong;',
      'order.controller.js': 'exports.create = ({ body }) => [body.email, body.n - 1];',
    });
    expect(requests.map(({ path, body }) => [path, body])).toEqual([['/a', { email, n: 1 }]]);
  });

  it('satisfies the decorators of a NestJS DTO', () => {
    const { requests } = samplesOf({
      'main.ts': `
      enum Kind { Big = 'big' }
      class Line { @Min(3) n: number; parts: Line[] }
      class Base { @IsEmail() to: string; id: number }
      class Order extends OmitType(Base, ['id']) {
        @IsUUID('4', { each: true }) refs: string[];
        @IsEnum(Kind) kind: string;
        @MinLength(8) code: string;
        @IsOptional() note: string;
        @ArrayMinSize(2) lines: Line[];
      }
      @Controller('orders') class C { @Put(':id') put(@Body() order: Order) {} }`,
    });
    expect(requests).toMatchObject([{ method: 'PUT', path: '/orders/:id' }]);
    const line = expect.objectContaining({ n: 3 });
    expect(requests[0]!.body).toEqual({
      to: email,
      refs: [uuid],
      kind: 'big',
      code: 'samplexx',
      lines: [line, line],
    });
  });
});

it('lists what consumers read before other shapes', () => {
  const { shapes } = samplesOf({
    'a.avsc': { type: 'record', name: 'Paid', fields: [{ name: 'n', type: ['null', 'long'] }] },
    'main.ts': `
      const topics = { paid: 'paid' };
      class C { @EventPattern(topics.paid) on(@Payload() event: { id: string }) {} }
      consumer.subscribe({ topics: ['orders'] });
      consumer.run({ eachMessage({ message }) {
        const text = message.value.toString();
        const event = JSON.parse(text);
        if (event.type === 'created') for (const line of event.lines) use(line.price);
      } });`,
  });
  expect(shapes.map(({ name, body }) => [name, body])).toEqual([
    ['paid', { id: '1' }],
    ['orders', { type: 'created', lines: [{ price: 10 }] }],
    ['Paid', { n: 1 }],
  ]);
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
