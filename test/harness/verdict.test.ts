import { describe, expect, it } from 'vitest';
import { verdictOf } from '../../src/harness/run/verdict.ts';
import { noAbilities } from '../../src/services/commands/abilities.ts';
import { builtInDiagnostics, isChecked } from '../../src/trial/apache/unchecked.ts';
import { propertyOf } from '../../src/trial/checks/registry.ts';

const found = (property, more = {}) => ({
  property,
  definition: { ...propertyOf(property), say: () => property },
  about: {},
  atUs: 1_000,
  scope: 'orders-0',
  services: [],
  isFinal: false,
  brokeWith: [],
  ...more,
});
const short = ({ verdict, violations, excused }) =>
  [
    verdict,
    ...violations.map(({ property, brokeWith }) => [property, ...brokeWith].join('+')),
    ...excused.map(({ property, rule }) => `${rule}:${property}`),
  ].join(' ');

describe('exemptions', () => {
  const violations = [found('lost-write'), found('acked-not-lost')];

  it('folds a consequence into its cause', () => {
    expect(short(verdictOf({ violations }))).toBe('fail acked-not-lost+lost-write');
  });

  it('does not let mayBreak cover a consequence', () => {
    expect(short(verdictOf({ violations }, { mayBreak: ['acked-not-lost'] }))).toBe(
      'fail lost-write acked-not-lost',
    );
    const mayBreak = ['acked-not-lost', 'lost-write'];
    expect(short(verdictOf({ violations }, { mayBreak }))).toBe('pass acked-not-lost+lost-write');
  });

  it('lets breaks cover the consequences in its partition, and no others', () => {
    const breaks = 'acked-not-lost';
    expect(short(verdictOf({ violations }, { breaks }))).toBe('pass acked-not-lost+lost-write');
    const elsewhere = [found('lost-write', { scope: 'orders-1' }), found(breaks)];
    expect(verdictOf({ violations: elsewhere }, { breaks })).toMatchObject({
      verdict: 'fail',
      reason: 'lost-write was violated, but only acked-not-lost is expected',
    });
  });
});

describe('a trial that is not strict', () => {
  const checked = (violations, more = {}) => {
    const { suspicions, ...rest } = verdictOf({ violations }, { isStrict: false, ...more });
    return [short(rest), ...suspicions.map(({ property }) => property)];
  };

  it('passes with a violated diagnostic as a suspicion', () => {
    expect(checked([found('log-matching')])).toEqual(['pass', 'log-matching']);
  });

  it('fails on a guarantee that follows from a diagnostic', () => {
    const violations = [found('acked-not-lost'), found('lost-write')];
    expect(checked(violations)).toEqual(['fail lost-write', 'acked-not-lost']);
  });

  it('fails on what never happened, and not on what was late', () => {
    expect(checked([found('sends-complete')])).toEqual(['fail sends-complete']);
    expect(checked([found('sends-complete', { isLate: true })])).toEqual([
      'pass',
      'sends-complete',
    ]);
  });

  it('still expects the diagnostic that breaks names', () => {
    const breaks = 'log-matching';
    expect(checked([found(breaks)], { breaks })).toEqual(['pass log-matching']);
    expect(checked([], { breaks })).toEqual(['fail']);
    const failedChecks = [{ check: 'logs', properties: [breaks], error: '', isDiagnostic: true }];
    expect(verdictOf({ failedChecks }, { breaks, isStrict: false }).verdict).toBe('inconclusive');
  });
});

describe.each(['busy', 'behind'])('a host that is %s', (level) => {
  const on = (...violations) => verdictOf({ violations, strain: { level, reason: 'late' } });

  it.each(['converges', 'service-stops', 'flow-at-least-once'])('excuses %s', (name) => {
    const checked = on(found(name));
    expect(short(checked)).toBe(`inconclusive slow-host:${name}`);
    expect(checked.excused[0].rule).toBe('slow-host');
    expect(checked.reason).toMatch(
      `too slow for real time: late. That may explain the violation of ${name}`,
    );
  });

  it.each(['torn-transaction', 'lost-write', 'flow-at-most-once', 'sql-invariant', 'join-result'])(
    'does not excuse %s',
    (name) =>
      expect(short(on(found('converges'), found(name)))).toBe(`fail ${name} slow-host:converges`),
  );

  it('does not excuse the loss of a record that was given up', () => {
    expect(on(found('flow-at-least-once', { isFinal: true })).verdict).toBe('fail');
  });

  it('does not hide why the trial did not finish', () => {
    const facts = { violations: [found('converges')], strain: { level, reason: 'late' } };
    const { reason } = verdictOf({ ...facts, unfinished: 'app never connected' });
    expect(reason).toMatch(/^app never connected\. Also, the host was too slow/);
  });

  it('passes without a violation only if it kept up', () => {
    expect(on().verdict).toBe(level === 'busy' ? 'pass' : 'inconclusive');
  });
});

describe('a missing dependency', () => {
  const lacks = new Map([['app', 'app never reached store:27017']]);
  const exits = found('service-runs', { services: ['app'] });
  const loses = found('flow-at-least-once', { services: ['other'] });

  it('excuses the service that needed it, and names what it lacked', () => {
    expect(verdictOf({ violations: [exits], lacks })).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringMatching(/store:27017.*service-runs does not count/),
      excused: [{ rule: 'not-provided', count: 1 }],
    });
  });

  it('is the reason on a slow host too', () => {
    const strain = { level: 'busy', reason: 'all cores were busy' };
    expect(short(verdictOf({ violations: [exits], lacks, strain }))).toBe(
      'inconclusive not-provided:service-runs',
    );
  });

  it('excuses neither another service nor the cluster', () => {
    expect(short(verdictOf({ violations: [exits, loses], lacks }))).toBe(
      'fail flow-at-least-once not-provided:service-runs',
    );
    expect(verdictOf({ violations: [found('duplicate')], lacks }).verdict).toBe('fail');
  });

  it('does not fail on what is left if the scenario allows that', () => {
    const mayBreak = ['flow-at-least-once'];
    expect(verdictOf({ violations: [exits, loses], lacks }, { mayBreak }).verdict).toBe(
      'inconclusive',
    );
  });
});

it('passes on the expected violation, however little else was checked', () => {
  const [unchecked, breaks] = ['nothing was acknowledged', 'aborted-read'];
  expect(verdictOf({ unchecked, violations: [found(breaks)] }, { breaks }).verdict).toBe('pass');
  expect(verdictOf({ unchecked }, { breaks })).toMatchObject({
    verdict: 'inconclusive',
    reason: unchecked,
  });
  expect(verdictOf({}, { breaks }).verdict).toBe('fail');
});

it('fails a strict trial on Apache Kafka for everything but a built-in diagnostic', () => {
  const checked = (one) =>
    verdictOf({ violations: [one] }, { isStrict: true, doubted: builtInDiagnostics });
  expect(checked(found('wakes-waiting-requests'))).toMatchObject({
    verdict: 'pass',
    suspicions: [{ property: 'wakes-waiting-requests' }],
  });
  const definition = { ...found('wakes-waiting-requests').definition, name: 'own' };
  const own = { ...found('wakes-waiting-requests'), property: 'own', definition };
  expect(checked(own).verdict).toBe('fail');
  expect(isChecked(definition, noAbilities)).toBe(true);
  expect(isChecked({ name: 'wakes-waiting-requests' }, noAbilities)).toBe(false);
  expect(checked(found('lost-write')).verdict).toBe('fail');
  expect(checked(found('converges', { isLate: true })).verdict).toBe('fail');
});

describe('gaps', () => {
  const gaps = ['a', 'b', 'b'].map((name) => ({
    name,
    message: `no ${name}`,
    remedy: `Add ${name}`,
  }));
  const violations = [found('lost-write')];

  it('ignores gaps without complete', () => {
    expect(verdictOf({ gaps }, { acceptGaps: ['a'] })).toEqual(verdictOf({}));
  });

  it('gives the missing check, the remedy and the line that accepts the gap', () => {
    expect(verdictOf({ gaps }, { complete: true, acceptGaps: ['a'] })).toMatchObject({
      verdict: 'inconclusive',
      incomplete: true,
      reason:
        "the check is not complete. b: no b (and 1 more). Add b. To accept that instead, give the scenario acceptGaps: ['a', 'b']",
    });
  });

  it('passes with accepted gaps, and lists them', () => {
    expect(verdictOf({ gaps }, { complete: true, acceptGaps: ['a', 'b'] })).toMatchObject({
      verdict: 'pass',
      gaps: gaps.map((one) => ({ ...one, accepted: true })),
    });
  });

  it.each([
    ['a violation', { violations }, {}, 'fail', undefined],
    ['a missing expected violation', {}, { breaks: 'lost-write' }, 'fail', undefined],
    ['an unfinished trial', { unfinished: 'stalled' }, {}, 'inconclusive', undefined],
    ['an expected violation', { violations }, { breaks: 'lost-write' }, 'inconclusive', true],
  ])('lets a gap change only a pass: %s', (_, facts, expectations, ...wanted) => {
    const { verdict, incomplete } = verdictOf(
      { ...facts, gaps },
      { ...expectations, complete: true },
    );
    expect([verdict, incomplete]).toEqual(wanted);
  });
});
