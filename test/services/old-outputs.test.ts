import { expect, it } from 'vitest';
import { oldOutputsOf } from '../../src/services/flow/old-outputs.ts';

const context = {
  processes: { all: [{ service: 'billing', machine: 'billing', startedUs: 10 }] },
  machines: {},
  declared: new Map(),
};
const endWith = (source) => ({ kind: 'topic', name: 'payments', source });
const to = endWith({ unchangedSinceUs: ({ origin }) => origin.atUs });
const input = (id, atUs, more) => ({
  ids: [id],
  origin: { machine: 'load', atUs },
  end: endWith({}),
  ...more,
});
const output = (id, atUs) => ({ ids: [id], origin: { machine: 'billing', atUs }, end: to });
const fixture = (id) => ({ ...output(id, 5), origin: { machine: 'db', atUs: 5 } });
const check = (inputs, outputs) => oldOutputsOf(context, inputs, outputs);
const isNew = { ignored: [] };

it('counts an output that follows its input', () => {
  expect(check([input('a', 20)], [output('a', 30)])).toEqual(isNew);
});

it('reports an input whose only output is a fixture', () => {
  expect(check([input('a', 20)], [fixture('a')]).onlyFixture).toContain('had a before');
});

it('reports an input whose only output came before it', () => {
  expect(check([input('a', 20)], [output('a', 15)])).toEqual({
    ignored: [],
    onlyEarly: expect.stringContaining('billing wrote a'),
  });
});

it('ignores a fixture beside a new output, but no duplicate that a service has written', () => {
  const fixtures = [fixture('a'), fixture('b')];
  const outputs = [...fixtures, output('a', 10), output('a', 30)];
  expect(check([input('a', 20)], outputs)).toEqual({ ignored: fixtures });
});

it('keeps the output of an input that is a fixture too', () => {
  expect(check([{ ...fixture('a'), end: endWith({}) }], [fixture('a')])).toEqual(isNew);
});

it('keeps an output without input that a service has written', () => {
  expect(check([input('a', 20)], [output('invented', 15)])).toEqual(isNew);
});

it('counts an output of an earlier attempt to send the input', () => {
  const lost = endWith({ failedWrites: () => [{ origin: { atUs: 12 } }] });
  expect(check([input('a', 20, { end: lost })], [output('a', 15)])).toEqual(isNew);
  const failed = input('', 14, { ids: [], isOptional: true, sentUs: 12 });
  expect(check([failed, input('a', 21, { sentUs: 20 })], [output('a', 15)])).toEqual(isNew);
});

it('counts an output that a service writes before it commits its own input', () => {
  const own = input('a', 20, { origin: { machine: 'billing', atUs: 20 } });
  expect(check([own], [output('a', 15)])).toEqual(isNew);
});
