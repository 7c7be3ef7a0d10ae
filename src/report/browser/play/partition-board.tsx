/** Who has what: a row for each partition, a column for each broker. */
import type { ClusterState, PartitionState } from '../../cluster/state.ts';
import { mostNodesInFull } from '../../format.ts';

const mostRows = 8;
const mostRowsOfMany = 4;

interface BoardProps {
  readonly state: ClusterState;
  readonly nodes: readonly string[];
  readonly chosen: string;
}

/** In a large cluster: a few partitions of the chosen broker, and the brokers that have them. */
function shownOf({ state, nodes, chosen }: BoardProps) {
  const names = [...state.partitions.keys()].filter((name) => !name.startsWith('__')).sort();
  if (nodes.length <= mostNodesInFull) return { names, nodes };
  const replicasOf = (name: string): string[] =>
    state.partitions.get(name)!.committed?.replicas.map((id) => state.nameOf(id)) ?? [];
  const own = names.filter((name) => replicasOf(name).includes(chosen));
  const few = (own.length > 0 ? own : names).slice(0, mostRowsOfMany);
  return {
    names: few,
    nodes: nodes.filter((node) => few.some((name) => replicasOf(name).includes(node))),
  };
}

export function PartitionBoard(props: BoardProps) {
  const { state } = props;
  const { names, nodes } = shownOf(props);
  return (
    <table class="board">
      <thead>
        <tr>
          <td />
          {nodes.map((node) => (
            <th key={node} scope="col">
              {node}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {names.slice(0, mostRows).map((name) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            {nodes.map((node) => (
              <Cell key={node} {...{ state, node }} partition={state.partitions.get(name)!} />
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

interface CellProps {
  readonly state: ClusterState;
  readonly node: string;
  readonly partition: PartitionState;
}

function Cell({ state, node, partition: { committed, replicas } }: CellProps) {
  const replica = replicas.get(node);
  if (replica === undefined || committed === null) return <td />;
  const leader = state.nameOf(committed.leader);
  const isIn = committed.isr.some((id) => state.nameOf(id) === node);
  const behind = (replicas.get(leader)?.end ?? replica.end) - replica.end;
  const role = leader === node ? 'leads' : isIn ? 'in sync' : 'out of sync';
  const lag = behind > 0 && !isIn ? ` −${behind}` : '';
  return (
    <td class={role.replaceAll(' ', '-')} title={`${role}: log end offset ${replica.end}`}>
      {role}
      {lag}
    </td>
  );
}
