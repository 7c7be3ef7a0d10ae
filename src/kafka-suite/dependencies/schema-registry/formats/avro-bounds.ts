/** avsc trusts the item counts in its input, so a few malformed bytes could exhaust memory. */
import type { Type, types } from 'avsc';

/** Items such as null take no bytes. */
const mostEmptyItems = 10_000;

/** Throws if the data claims more items than it can hold. `long` is the type of that name. */
export function checkBounds(root: Type, long: Type, bytes: Buffer): void {
  let position = 0;
  let itemsLeft = bytes.length + mostEmptyItems;

  function read(type: Type): number {
    const { value, offset } = type.decode(bytes, position);
    if (offset < position) throw new Error('the data is truncated');
    position = offset;
    return value;
  }

  function skipBlocks(item: Type, hasKeys: boolean): void {
    for (let count = read(long); count !== 0; count = read(long)) {
      if (count < 0) read(long);
      itemsLeft -= Math.abs(count);
      if (!(itemsLeft >= 0)) throw new Error('the data has too many items');
      for (let left = Math.abs(count); left > 0; left--) {
        const keyLength = hasKeys ? read(long) : 0;
        position += keyLength;
        skip(item);
      }
    }
  }

  function skip(type: Type): void {
    if ('fields' in type) for (const field of (type as types.RecordType).fields) skip(field.type);
    else if ('types' in type) skip((type.types as Type[])[read(long)]!);
    else if ('itemsType' in type) skipBlocks(type.itemsType as Type, false);
    else if ('valuesType' in type) skipBlocks(type.valuesType as Type, true);
    else read(type);
  }

  skip(root);
}
