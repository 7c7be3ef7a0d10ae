/** The machines of a cluster that is too large for a ring, as buttons. */
import type { ClusterState } from '../../cluster/state.ts';
import { byName } from '../services-table.tsx';

interface GridProps {
  readonly state: ClusterState;
  readonly nodes: readonly string[];
  readonly chosen: string;
  onNode(name: string): void;
}

export function NodeGrid({ state, nodes, chosen, onNode }: GridProps) {
  const leads = new Map<string, number>();
  for (const { committed } of state.partitions.values()) {
    const leader = state.nameOf(committed?.leader ?? -1);
    leads.set(leader, (leads.get(leader) ?? 0) + 1);
  }
  const affected = new Set([...state.faults.values()].flatMap(({ machines = [] }) => machines));
  const { controller } = state;
  const services = [...state.services.all.keys()].sort(byName);
  return (
    <div>
      <div class="node-grid">
        {[...nodes, ...services].map((name) => {
          const now = state.machine(name).state;
          const classes = [
            now,
            affected.has(name) && 'affected',
            name === controller && 'controls-it',
          ];
          return (
            <button
              type="button"
              key={name}
              class={[...classes, services.includes(name) && 'wide'].filter(Boolean).join(' ')}
              aria-label={`Choose ${name}`}
              aria-pressed={name === chosen}
              title={`${name} is ${now}`}
              onClick={() => onNode(name)}
            >
              {name}
              <small>{now === 'up' ? (leads.get(name) ?? 0) : now}</small>
            </button>
          );
        })}
      </div>
      <p class="note">
        Each broker shows how many partitions it leads. A dashed border marks a fault. The
        controller is {controller ?? 'being elected'}.
      </p>
    </div>
  );
}
