/** Lists the places outside topics and SQL tables at which a flow of this trial could end. */

import type { ServiceContext } from '../context.ts';
import type { Store, Write } from '../effects/writes.ts';
import type { Entry } from './end.ts';
import { endsOf } from './ends.ts';
import type { FlowEnd } from './flow.ts';
import { isRead, writtenEnd } from './written.ts';

/** A place to which services have written in this trial. */
export interface Outlet {
  /** For people: 'cache string order:*', 'POST http://bank/charges', 'file /data/out.log'. */
  readonly name: string;
  /** Plain data that a scenario can use as the `to` of a flow, without its `id`. */
  readonly end: object;
  /** The acknowledged writes so far, exactly as that flow end would supply them. */
  readonly entries: readonly Entry[];
}

/** Writes whose names differ only by an id are one outlet. Outlets can overlap. */
export function outletsOf(context: ServiceContext): Outlet[] {
  const places = [...context.effects.writes.stores.values()].flatMap((store) => {
    // A file that was renamed is known by its last name.
    const renamed = new Set(store.writes.map(({ renamedFrom }) => renamedFrom));
    const writes = store.writes.filter(
      (write) => !isRead(write) && write.type !== 'deleted' && !renamed.has(write),
    );
    return writes.map((write) => placeOf(store, write));
  });
  return [...new Map(places)].map(([name, end]) => {
    const [declared] = endsOf({ from: [], to: end, id: () => null }).to[0]!;
    const own = 'dependency' in end ? context.dependencies.get(end.dependency) : undefined;
    const better = own?.endFor?.(declared!.name) as object | undefined;
    return { name, end: better ?? end, entries: writtenEnd(context, declared!).entries() };
  });
}

function placeOf(store: Store, write: Write): [name: string, end: FlowEnd & object] {
  const { type } = write;
  const name = withoutIds(write.name);
  if (store.kind === 'files') return [`file ${name}`, { file: name }];
  if (store.kind !== 'dependency') {
    const http = `${store.name}${name}`;
    return [`${type} ${http}`, { http, method: type! }];
  }
  const end = { dependency: store.name, name, ...(type !== undefined && { type }) };
  return [`${store.name} ${type ?? 'keys'} ${name}`, end];
}

/**
 * An id runs from the first word with a digit to the next `:`, `/` or `.`. A version such as `v2`
 * is no id.
 */
export const withoutIds = (name: string): string =>
  name.replace(/[^:/.]+/g, (part) => {
    const words = part.split(/(?<=[-_])/);
    const at = words.findIndex((word) => /\d/.test(word) && !/^v\d[-_]?$/.test(word));
    return at < 0 ? part : `${words.slice(0, at).join('')}*`;
  });
