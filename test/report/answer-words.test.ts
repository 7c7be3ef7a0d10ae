import { expect, it } from 'vitest';
import { answerInWords } from '../../src/report/text/seen-words.ts';

it.each([
  ['Vote', { response: 'a refusal' }],
  ['Produce', { partition: 'orders-0', sequence: 3 }],
  ['Fetch', { bytes: 900 }],
])('lists the facts of a %s response that has no sentence', (api, says) => {
  const words = answerInWords(api, says, 'b1');
  expect(words).toContain(`b1 responds to ${api}: `);
  for (const fact of Object.values(says)) expect(words).toContain(String(fact));
});
