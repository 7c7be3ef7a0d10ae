/**
 * Provides a bug's wrong rules to a module's test, for a bug that no trial can detect. The test
 * fails at its end if one of the rules was never called, or never decided differently from the
 * correct rule. In that case the test has not shown the bug.
 */
import { isDeepStrictEqual } from 'node:util';
import { expect, onTestFinished } from 'vitest';
import { kafkaNodeRules } from '../../../src/kafka/broker/node-rules.ts';
import { clientRules } from '../../../src/kafka/client/rules.ts';
import type { WrongRules } from '../../../src/kafka-suite/bugs/historical-bug.ts';
import { historicalBugOf } from '../../../src/kafka-suite/bugs/registry.ts';

type Rule = (...args: unknown[]) => unknown;

const rightRules = { ...kafkaNodeRules, client: clientRules };

export function wrongRulesOf<Room extends keyof WrongRules>(
  id: string,
  room: Room,
): NonNullable<WrongRules[Room]> {
  const wrong = historicalBugOf(id)?.rules[room];
  if (wrong === undefined) throw new Error(`${id} has no wrong rule of the room ${room}`);
  const differed = new Set<string>();
  const watched = Object.entries(wrong).map(([name, decide]) => {
    const right = rightRules[room] as unknown as Record<string, Rule>;
    const rule: Rule = (...args) => {
      const decided = (decide as Rule)(...args);
      if (!isDeepStrictEqual(decided, right[name]!(...args))) differed.add(name);
      return decided;
    };
    return [name, rule];
  });
  onTestFinished(() => {
    expect([...differed].sort(), `rules of ${id} that decided otherwise`).toEqual(
      Object.keys(wrong).sort(),
    );
  });
  return Object.fromEntries(watched) as NonNullable<WrongRules[Room]>;
}
