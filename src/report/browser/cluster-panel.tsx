/** The cluster at the cursor: partitions with their replicas, the quorum, groups, disks. */

import type { Replica } from '../cluster/replica.ts';
import type { ClusterState, MachineState, PartitionState } from '../cluster/state.ts';
import { partsFromLeader } from '../cluster/words.ts';
import { ServicesTable } from './services-table.tsx';

const mostPartitions = 8;
/** More rows would slow down each move of the cursor. */
const mostRows = 128;

interface Shown {
  readonly state: ClusterState;
  /** Told first. */
  readonly partition: string;
}

export function ClusterPanel({ state, partition }: Shown) {
  const all = [...state.partitions.keys()]
    .filter((name) => !name.startsWith('__') || name === partition)
    .sort((a, b) => Number(b === partition) - Number(a === partition) || (a < b ? -1 : 1));
  const ailing = all.length > mostRows ? all.filter((name) => isAiling(state, name)) : null;
  const first = all.filter((name) => name === partition);
  const names =
    ailing === null ? all : [...new Set([...first, ...ailing, ...all])].slice(0, mostRows);
  return (
    <div class="cluster">
      <ServicesTable state={state} />
      <Groups state={state} />
      <Quorum state={state} />
      {ailing !== null && (
        <p class="note">
          {ailing.length} of {all.length} partitions lack a leader or an in-sync replica, and come
          first. The partition filter shows any other.
        </p>
      )}
      {names.length > 0 && <Partitions state={state} names={names.slice(0, mostPartitions)} />}
      {names.length > mostPartitions && (
        <details>
          <summary>{names.length - mostPartitions} more partitions</summary>
          <Partitions state={state} names={names.slice(mostPartitions)} />
        </details>
      )}
      <Disks state={state} />
    </div>
  );
}

function isAiling({ partitions }: ClusterState, name: string): boolean {
  const { committed } = partitions.get(name)!;
  if (committed === null) return false;
  return committed.leader < 0 || committed.isr.length < committed.replicas.length;
}

function Quorum({ state }: { state: ClusterState }) {
  const { controller } = state;
  const epoch = controller === null ? null : state.machine(controller).quorum!.epoch;
  const isAway = (machine: MachineState): boolean =>
    machine.state !== 'up' && (machine.state !== 'ended' || machine.quorum !== null);
  const away = [...state.machines].filter(([, machine]) => isAway(machine));
  const told = controller === null ? 'none' : `${controller}, epoch ${epoch}`;
  return (
    <p>
      Active controller: <strong>{told}</strong>
      {away.map(([name, { state }]) => (
        <span key={name} class={`state ${state}`}>
          {name} {state}
        </span>
      ))}
    </p>
  );
}

function Partitions({ state, names }: { state: ClusterState; names: readonly string[] }) {
  return (
    <div class="scrolls">
      <table>
        <thead>
          <tr>
            <th scope="col">Partition</th>
            <th scope="col">Leader</th>
            <th scope="col">In sync</th>
            <th scope="col" title="Log end offset, and high watermark in brackets">
              Replicas: log end (high watermark)
            </th>
          </tr>
        </thead>
        <tbody>
          {names.map((name) => (
            <PartitionRow key={name} state={state} name={name} />
          ))}
        </tbody>
      </table>
    </div>
  );
}

function PartitionRow({ state, name }: { state: ClusterState; name: string }) {
  const partition = state.partitions.get(name)!;
  const { committed, replicas } = partition;
  const isr = committed?.isr.map((node) => state.nameOf(node)) ?? [];
  const elr = committed?.elr.map((node) => state.nameOf(node)) ?? [];
  const epochs =
    committed === null
      ? ''
      : `epoch ${committed.leaderEpoch}, partition epoch ${committed.partitionEpoch}`;
  return (
    <tr>
      <th scope="row">{name}</th>
      <td>
        {committed === null ? '–' : state.nameOf(committed.leader)} <small>{epochs}</small>
      </td>
      <td>
        {isr.join(', ')}
        {elr.length > 0 && <small> eligible: {elr.join(', ')}</small>}
      </td>
      <td>
        {[...replicas].sort().map(([machine, replica]) => (
          <ReplicaCell key={machine} {...{ machine, replica, partition, isr }} />
        ))}
      </td>
    </tr>
  );
}

interface ReplicaShown {
  readonly machine: string;
  readonly replica: Replica;
  readonly partition: PartitionState;
  readonly isr: readonly string[];
}

function ReplicaCell({ machine, replica, partition, isr }: ReplicaShown) {
  const { role, leaderEpoch, end, highWatermark } = replica;
  const differs = partsFromLeader(replica, partition.replicas.values());
  const kind = `replica ${role}${isr.includes(machine) ? '' : ' out'}`;
  return (
    <span class={kind} title={`${role}, leader epoch ${leaderEpoch}`}>
      {machine} <b>{end}</b> ({Math.max(highWatermark, 0)})
      {role === 'leader' && <small> leader of epoch {leaderEpoch}</small>}
      {differs !== null && <em> diverges at offset {differs}</em>}
    </span>
  );
}

function Groups({ state }: { state: ClusterState }) {
  const groups = [...state.groups].filter(
    ([, { members, committed }]) => members.size > 0 || committed.size > 0,
  );
  if (groups.length === 0) return null;
  return (
    <ul>
      {groups.map(([name, { generation, coordinator, committed }]) => (
        <li key={name}>
          Group <strong>{name}</strong>, generation {generation}, coordinator {coordinator}:{' '}
          {state
            .membersOf(name)
            .map(([member, has]) => `${member} owns ${has.join(', ') || 'nothing'}`)
            .join('; ') || 'no members'}
          {committed.size > 0 && (
            <small>
              {' '}
              Committed offsets:{' '}
              {[...committed]
                .sort()
                .map((pair) => pair.join(' at '))
                .join(', ')}
            </small>
          )}
        </li>
      ))}
    </ul>
  );
}

function Disks({ state }: { state: ClusterState }) {
  const damaged = [...state.machines].filter(([, { diskTrouble }]) => diskTrouble !== null);
  if (damaged.length === 0) return null;
  return (
    <ul>
      {damaged.map(([name, { diskTrouble }]) => (
        <li key={name}>
          Disk of <strong>{name}</strong>: {diskTrouble!.what} at{' '}
          {(diskTrouble!.atUs / 1e6).toFixed(3)} s
        </li>
      ))}
    </ul>
  );
}
