/** The commits that reached a coordinator after a higher one that came on another connection. */
import { getOrCreate } from '../../../../base/collections.ts';
import type { Micros, Offset } from '../../../../base/ids.ts';
import type { offsetCommitApi } from '../../../../kafka/protocol/apis/08-offset-commit.ts';
import type { RequestOf } from '../../../../kafka/protocol/schema.ts';
import type { RpcMessage } from '../../events.ts';

interface Commits {
  highest: Offset;
  readonly byConnection: Map<string, Offset>;
  readonly overtaken: { readonly offset: Offset; readonly atUs: Micros }[];
}

export class OvertakenCommits {
  /** By partition and group. A request that has only the topic's id is left out. */
  readonly #commits = new Map<string, Commits>();

  received({ request, machine, peer, atUs }: RpcMessage): void {
    const { groupId, topics } = request as RequestOf<typeof offsetCommitApi>;
    const connection = `${machine} ${peer}`;
    for (const { name, partitions } of topics)
      for (const { partitionIndex, committedOffset: offset } of partitions) {
        const known = getOrCreate(this.#commits, `${name}-${partitionIndex} ${groupId}`, none);
        // A coordinator handles the requests of one connection in order.
        const own = Math.max(offset, known.byConnection.get(connection) ?? -1);
        if (offset < known.highest && offset === own) known.overtaken.push({ offset, atUs });
        known.byConnection.set(connection, own);
        known.highest = Math.max(known.highest, offset);
      }
  }

  count(group: string, partition: string, offset: Offset, untilUs: Micros): number {
    const { overtaken = [] } = this.#commits.get(`${partition} ${group}`) ?? {};
    return overtaken.filter((one) => one.offset === offset && one.atUs <= untilUs).length;
  }
}

const none = (): Commits => ({ highest: -1, byConnection: new Map(), overtaken: [] });
