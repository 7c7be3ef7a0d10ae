import { expect, it } from 'vitest';
import * as z from 'zod';
import { faultKind } from '../../src/index.ts';
import { billing, run } from '../kafka-services/kit.ts';

it("keeps a scenario's own fault kind when a later release has one of that name", async () => {
  const own = faultKind({
    name: 'http-error',
    harm: 'nothing',
    fields: { code: z.int().default(7) },
    inject: ({ fault }) => ({ end() {}, effect: () => ({ code: fault.code }) }),
  });
  const script = [{ kind: 'http-error', target: 'b1', code: 3, durationMs: 1 }];
  const random = { everyMs: 1_000, kinds: ['http-error'], targets: ['b1'] };
  const { result } = await run(billing(), { faults: { kinds: [own], script, random } });
  const codes = result.faults.flatMap(({ affected }) => affected.map(({ effect }) => effect.code));
  expect(new Set(codes)).toEqual(new Set([3, 7]));
});
