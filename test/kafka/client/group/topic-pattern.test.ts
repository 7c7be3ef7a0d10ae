import { describe, expect, it } from 'vitest';
import { ClientError } from '../../../../src/kafka/client/errors.ts';
import { TopicPattern } from '../../../../src/kafka/client/group/topic-pattern.ts';

describe('a subscription by pattern', () => {
  it.each([
    ['orders', 'orders', true],
    ['orders', 'orders-2', false],
    ['orders.*', 'orders-2', true],
    ['(a|b)-\\d+', 'b-17', true],
    ['a|b', 'ab', false],
    ['[a-c]{2,3}', 'abc', true],
    ['orders', 'my-orders', false],
    ['(ab)+', 'abab', true],
    ['((a)b)*', 'abab', true],
    ['(a+)b*', 'aabb', true],
    ['a+(b)+', 'abb', true],
    ['([a+*]\\+)+', 'a+', true],
    ['(?<name>a)', 'a', true],
    ['(a+)(b)+', 'abb', true],
    ['(a+)?b', 'b', true],
    ['([\\]+]a)+', '+a', true],
    ['\\p{Ll}+', 'ab', true],
    ['a'.repeat(1024), 'a', false],
  ])('%s and %s: %s', (pattern, topic, expected) => {
    const made = new TopicPattern(pattern);
    expect([made.matches(topic), made.matches(topic)]).toEqual([expected, expected]);
  });

  it.each([
    ['', 'is empty'],
    ['(', 'is no regular expression'],
    ['(a+)+b', 'repeats a group'],
    ['(a|aa)*b', 'repeats a group'],
    ['((x*)y){5}', 'repeats a group'],
    ['(a)\\1', 'refers back'],
    ['(?<x>a)\\k<x>', 'refers back'],
    ['(x(a{1,2}))+', 'repeats a group'],
    ['((a)b+)+', 'repeats a group'],
    ['(a(b(c+)))*', 'repeats a group'],
    ['([ab]+[cd]){10,20}', 'repeats a group'],
    ['(?!a)b', 'looks ahead'],
    ['(?<=a)b', 'looks ahead or behind'],
    ['a)|(b', 'is no regular expression'],
    ['(?=a)a', 'looks ahead'],
    ['(?<!a)b', 'looks ahead or behind'],
    ['a'.repeat(1025), 'is longer than 1024'],
  ])('%s is refused', (pattern, why) => {
    expect(() => new TopicPattern(pattern)).toThrow(ClientError);
    expect(() => new TopicPattern(pattern)).toThrow(why);
  });
});
