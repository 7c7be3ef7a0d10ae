import { expect, it } from 'vitest';
import { countReached, mark, sometimes } from '../../src/base/mark.ts';

it('what is reached is counted from when somebody counts until that ends', () => {
  const seen: string[] = [];
  mark('before');
  const end = countReached((sort, name) => seen.push(`${sort} ${name}`));
  mark('one');
  mark('one');
  sometimes('three');
  end();
  mark('after');
  expect(seen).toEqual(['mark one', 'mark one', 'sometimes three']);
});
