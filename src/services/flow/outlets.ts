/** Lists the places outside topics and SQL tables at which a flow of this trial could end. */

import type { ServiceContext } from '../context/context.ts';
import { endsOf } from '../declared/ends.ts';
import type { FlowEnd } from '../declared/flow.ts';
import type { EffectRow } from '../effects/table/row.ts';
import { tableOf } from '../effects/table/table.ts';
import { withoutIds } from '../effects/table/words.ts';
import type { Entry } from '../observed/entry.ts';
import { isRead, lacksValue, type Store, type Write } from '../observed/writes.ts';
import { writtenEnd } from './written.ts';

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
  const stored = tableOf(context).flatMap((row) => row.stored ?? []);
  // A file that was renamed is known by its last name.
  const renamed = new Set(stored.map(({ write }) => write.renamedFrom));
  const places = stored
    .filter(({ write }) => !isRead(write) && !lacksValue(write) && !renamed.has(write))
    .map(({ store, write }) => placeOf(store, write));
  return [...new Map(places)].map(([name, end]) => {
    const [declared] = endsOf({ from: [], to: end, id: () => null }).to[0]!;
    const own = 'dependency' in end ? context.dependencies.get(end.dependency) : undefined;
    const better = own?.endFor?.(declared!.name) as object | undefined;
    return { name, end: better ?? end, entries: writtenEnd(context, declared!).entries() };
  });
}

const mostNamed = 8;

/** Everything that services wrote to, with topics and tables, for a flow that got no output. */
export function writesSeen(context: ServiceContext): string {
  const nameOf = ({ to, stored }: EffectRow): string =>
    stored ? placeOf(stored.store, stored.write)[0] : to!;
  const names = new Set(
    tableOf(context)
      .filter(({ to }) => to !== null)
      .map(nameOf),
  );
  const more = names.size > mostNamed ? ` and ${names.size - mostNamed} more` : '';
  return [...names].slice(0, mostNamed).join(', ') + more || 'none';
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
