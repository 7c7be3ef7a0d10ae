import { expect, it } from 'vitest';
import { handlerOf } from '../../../src/harness/check/channel.ts';
import { invariant } from '../../../src/kafka-suite/checks/definition.ts';

it("calls an invariant's handlers that are methods of a class", () => {
  const seen = [];
  class Responses {
    Produce(event) {
      seen.push(event);
    }
  }
  const [check] = invariant('own', [], () => ({ onResponse: new Responses() }))({});
  handlerOf(check.on, 'response Produce')?.('response');
  expect(seen).toEqual(['response']);
});
