import { expect, it } from 'vitest';
import { oldOutputsOf } from '../../src/services/flow/old-outputs.ts';

const context = {
  processes: { all: [{ service: 'billing', startedUs: 10 }] },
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
function check(inputs, outputs) {
  const { old, problem } = oldOutputsOf(context, inputs, outputs);
  return { old: old.size, isOpen: problem !== null };
}
const isNew = { old: 0, isOpen: false };

it('counts an output that follows its input', () => {
  expect(check([input('a', 20)], [output('a', 30)])).toEqual(isNew);
});

it.each([5, 15])('leaves an input unchecked if its only output is from time %i', (atUs) => {
  expect(check([input('a', 20)], [output('a', atUs)])).toEqual({ old: 1, isOpen: true });
});

it('ignores an old record beside a new output', () => {
  const outputs = [output('a', 15), output('a', 30), output('fixture', 5)];
  expect(check([input('a', 20)], outputs)).toEqual({ old: 2, isOpen: false });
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
