import type { Offset } from '../../../base/ids.ts';
import type { Case } from '../contract.ts';

/**
 * From where on a consumer must be handed all that there is, if it wants to read on at `next`. What
 * was deleted leaves it behind: it begins again where the log begins, or, as its group may have it,
 * where the log ends, and then nothing is owed.
 */
export function readsOnFrom(
  { deletedBelow, guarantees, history }: Case,
  { partition, stay }: { readonly partition: string; readonly stay: number | null },
  next: Offset,
): Offset {
  const start = deletedBelow(partition);
  if (next >= start) return next;
  const group = stay === null ? undefined : history.groups.stays[stay]?.group;
  const isAtEnd = guarantees.groups.get(group ?? '')?.reset === 'latest';
  return isAtEnd ? Number.POSITIVE_INFINITY : start;
}
