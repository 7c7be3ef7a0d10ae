import { afterEach, expect, it, vi } from 'vitest';
import { describeFailure } from '../../src/report/terminal.ts';
import { Story } from '../../src/services/story/story.ts';
import { billing, paid, run } from '../kafka-services/kit.ts';

afterEach(() => vi.restoreAllMocks());

const decided = ({ result: { verdict, reason, digest, violations } }) => ({
  ...{ verdict, reason, digest },
  violations: violations.map(({ property, about }) => [property, about.service]),
});

const drops = billing(({ n }, { commit }) => n === 7 && commit().then(() => true));
const hangs = billing(({ n }, { never }) => n === 7 && never());

it.each([
  ['flow-at-least-once', drops],
  ['service-makes-progress', hangs],
])('a story of %s that throws changes nothing but the story', async (property, service) => {
  const given = { expect: paid(), phases: { warmUpMs: 0, chaosMs: 0, calmMs: 0 } };
  const machine = { catchUpWithinMs: 2_000 };
  const told = await run(service, { ...given, machine });
  expect(told.result).toMatchObject({ verdict: 'fail', violations: { 0: { property } } });
  expect(told.warned).not.toContain('story-failed');

  vi.spyOn(Story.prototype, 'add').mockImplementation(() => {
    throw new Error('a bug in a story');
  });
  const untold = await run(service, { ...given, machine });
  expect(decided(untold)).toEqual(decided(told));
  expect(untold.steps).toEqual(['no-story']);
  expect(untold.warned).toContain('story-failed');
  expect(describeFailure(untold.result, '')).toContain('Ordeal failed to explain how');
});
