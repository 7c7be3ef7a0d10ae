import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { SnapshotCache } from '../../../src/processes/snapshots/cache.ts';

function newCache(mostBytes) {
  const folder = fs.mkdtempSync(join(tmpdir(), 'ordeal-cache-'));
  onTestFinished(() => fs.rmSync(folder, { recursive: true, force: true }));
  const cache = new SnapshotCache(folder, mostBytes);
  const addImage = (id, ageS) => {
    const draft = cache.newDraft();
    fs.writeFileSync(draft, Buffer.alloc(100, id));
    age(cache.add(draft, id), ageS);
  };
  const names = () => fs.readdirSync(folder).map((name) => name.split('.')[0]);
  return { folder, cache, addImage, names };
}

const age = (path, seconds) =>
  fs.utimesSync(path, Date.now() / 1000 - seconds, Date.now() / 1000 - seconds);
const step = (key) => ({ key, outputs: [{ type: 'data', bytes: Buffer.from([0, 255]) }] });

it('removes the image that was used least recently', () => {
  const { cache, addImage, names } = newCache(250);
  addImage('a', 300);
  addImage('b', 200);
  expect(cache.imageOf({ id: 'a' })).toBeDefined();
  addImage('c', 100);
  expect(names().sort()).toEqual(['a', 'c']);
});

it('takes no further image while those in use fill it', () => {
  const { cache, addImage, names } = newCache(150);
  addImage('a', 0);
  addImage('b', 0);
  expect([cache.newDraft(), names().length]).toEqual([null, 2]);
});

it('removes the draft of a killed worker, but not that of a running one', () => {
  const { folder, cache } = newCache(1_000);
  const [old, fresh] = [cache.newDraft(), cache.newDraft()];
  for (const draft of [old, fresh]) fs.writeFileSync(draft, '');
  age(old, 100);
  cache.newDraft();
  expect(fs.readdirSync(folder).map((name) => join(folder, name))).toEqual([fresh]);
});

it('joins the steps of two workers, and drops a truncated file', () => {
  const { folder, cache } = newCache(10_000);
  cache.addSteps('jar', [step('first')]);
  const [first] = fs.readdirSync(folder);
  new SnapshotCache(folder).addSteps('jar', [step('second')]);
  expect(cache.stepsOf('jar').get('first')).toEqual([step('first')]);
  fs.truncateSync(join(folder, first), 10);
  expect([...cache.stepsOf('jar').keys()]).toEqual(['second']);
  expect(cache.stepsOf('other').size).toBe(0);
});

it('stores nothing, and does not throw, when its folder is gone', () => {
  const { folder, cache } = newCache(1_000);
  fs.rmSync(folder, { recursive: true });
  cache.addSteps('jar', [step('first')]);
  expect([cache.stepsOf('jar').size, cache.imageOf({ id: 'a' })]).toEqual([0, undefined]);
});
