import { expect, it } from 'vitest';
import { doubtAbout } from '../../src/services/flow/old-records.ts';

const control = (inputs, outputs) => ({ inputs: new Set(inputs), outputs: new Set(outputs) });
const [first, second] = [control(['a'], ['a']), control(['b'], ['b'])];
const ids = ['a', 'b', 'c'];

it('has no doubt if each id is absent from some control', () => {
  expect(doubtAbout(ids, [first, second])).toBeNull();
  expect(doubtAbout(ids, ['no table', first, second])).toBeNull();
});

it('ignores an old record that the trial does not rely on', () => {
  expect(doubtAbout(ids, [control(['a'], ['a', 'z']), second])).toBeNull();
});

it('reports an id without its input, even if another control lacks it', () => {
  expect(doubtAbout(ids, [control([], []), control(['a'], ['a', 'c'])])).toContain('had c');
});

it('reports an id that was an input of each control', () => {
  expect(doubtAbout(ids, [first, first])).toContain('either had a');
});

it('takes no failed control for an empty one', () => {
  expect(doubtAbout(ids, [first, 'no table'])).toContain('no table');
});

it('trusts no absence in a control that has not stored its input', () => {
  const [dropped, idle] = [control(['b'], []), control([], [])];
  expect(doubtAbout(ids, [dropped, idle])).toContain('could not be tested');
  expect(doubtAbout(ids, [first, dropped, idle])).toContain('either had a');
});
