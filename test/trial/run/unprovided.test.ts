import { expect, it } from 'vitest';
import { withoutUnprovided } from '../../../src/trial/run/unprovided.ts';

/** `app` never reached its store. `other` lacks nothing, and is no client of `app`. */
const all = [
  ['app', ['store:27017']],
  ['other', []],
].map(([name, refused]) => ({
  service: name,
  machine: name,
  refused: new Set(refused),
  peers: new Set(),
}));
const context = {
  machines: { app: { count: 1 }, other: { count: 1 } },
  declared: new Map(),
  findings: { flows: new Map(), warnings: { all: [] } },
  processes: { all, on: () => [] },
};
const of = (service, property) => ({
  property,
  about: { service },
  evidence: [{ is: 'service', machine: service }],
});
const [exits, loses] = [of('app', 'service-runs'), of('other', 'flow-at-least-once')];
const judged = (violations, mayBreak = []) =>
  withoutUnprovided({ verdict: 'fail', reason: null, violations }, context, { mayBreak });

it('keeps the violation of a service that lacked nothing, and names the one that it removes', () => {
  expect(judged([loses])).toEqual({ verdict: 'fail', reason: null, violations: [loses] });
  expect(judged([exits, loses])).toEqual({
    verdict: 'fail',
    reason: expect.stringMatching(/store:27017.*service-runs does not count/),
    violations: [loses],
  });
});

it('does not fail on what is left if the scenario allows that', () => {
  expect(judged([exits, loses], ['flow-at-least-once']).verdict).toBe('inconclusive');
});
