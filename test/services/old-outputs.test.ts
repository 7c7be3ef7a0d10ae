import { expect, it } from 'vitest';
import { Ages } from '../../src/services/flow/old-outputs.ts';

const context = {
  processes: {
    all: [{ service: 'billing', machine: 'billing', startedUs: 10 }],
    of: () => ({ service: 'billing' }),
  },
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
const ageOf = (inputs, one) => new Ages(context, inputs).of(one, one.ids[0]);

it.each([
  ['a record that follows its input', output('a', 30), 'new'],
  ['a record from before the services', fixture('a'), 'fixture'],
  ['a record that precedes its input', output('a', 15), 'early'],
  ['a record that a service writes as it starts', output('a', 10), 'early'],
  ['a record without any input', output('invented', 15), 'new'],
])('gives the age of %s', (_, record, age) => {
  expect(ageOf([input('a', 20)], record)).toBe(age);
});

it('counts the output of an earlier attempt to send the input as new', () => {
  const lost = endWith({ failedWrites: () => [{ origin: { atUs: 12 } }] });
  expect(ageOf([input('a', 20, { end: lost })], output('a', 15))).toBe('new');
  const failed = input('', 14, { ids: [], isOptional: true, sentUs: 12 });
  expect(ageOf([failed, input('a', 21, { sentUs: 20 })], output('a', 15))).toBe('new');
});

it('counts an output as new if its service writes the input later', () => {
  const own = input('a', 20, { origin: { machine: 'billing', atUs: 20 } });
  expect(ageOf([own], output('a', 15))).toBe('new');
});
