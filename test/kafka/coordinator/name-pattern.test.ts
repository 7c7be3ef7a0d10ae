import { describe, expect, it } from 'vitest';
import { matchingNames, patternProblem } from '../../../src/kafka/coordinator/name-pattern.ts';

describe('subscription by pattern', () => {
  it('matches whole names, and gives them in order', () => {
    const names = ['orders', 'offers', 'old-orders', 'orders-old'];
    expect(matchingNames('o[a-z]+s', names)).toEqual(['offers', 'orders']);
    expect(matchingNames('orders|.*-old', names)).toEqual(['orders', 'orders-old']);
    expect(matchingNames('none', names)).toEqual([]);
  });

  it('refuses what RE2 does not know, and what is too long or too large', () => {
    for (const pattern of ['(', '(?=a)b', '(a)\\1', '((a{100}){100}){100}', 'a'.repeat(32_768)]) {
      expect(patternProblem(pattern), pattern).not.toBe(null);
      expect(typeof matchingNames(pattern, ['a'])).toBe('string');
    }
  });

  it('accepts the patterns that librdkafka joins into one', () => {
    const patterns = Array.from({ length: 500 }, (_, n) => `(^team${n}(\\.[a-z]{2,20}){3}$)`);
    const names = ['team499.ab.cd.ef', 'team500.ab.cd.ef'];
    expect(matchingNames(patterns.join('|'), names)).toEqual([names[0]]);
  });

  it.each([
    '.{1000}'.repeat(300),
    `(${'a'.repeat(300)}){1,1000}`,
    `(${'a'.repeat(300)}[(]\\(\\Q(\\E[](][[:alpha:](]){1000}`,
  ])('refuses repetitions that would take too much memory (%#)', (pattern) => {
    expect(patternProblem(pattern)).toContain('repetitions written out');
  });

  it('takes time by the length of names, not by what could be tried', () => {
    const long = 'a'.repeat(249);
    expect(matchingNames('(a*)*(a|aa)+(.*a){20}b', [long, `${long}b`])).toEqual([`${long}b`]);
  });
});
