/** The nodes in a ring with their links, and the services below it. All can be clicked. */

import type { ClusterState } from '../../cluster/state.ts';
import { counted } from '../../format.ts';

import { byName } from '../services-table.tsx';

interface MapProps {
  readonly state: ClusterState;
  readonly nodes: readonly string[];
  readonly chosen: string;
  readonly isRunning: boolean;
  onNode(name: string): void;
  onLink(from: string, to: string): void;
}

const size = 320;
const ring = 115;
const serviceRow = 52;

export function ClusterMap({ state, nodes, chosen, isRunning, onNode, onLink }: MapProps) {
  const places = nodes.map((_, at) => {
    const angle = (2 * Math.PI * at) / nodes.length - Math.PI / 2;
    return { x: size / 2 + ring * Math.cos(angle), y: size / 2 + ring * Math.sin(angle) };
  });
  const services = [...state.services.all.keys()].sort(byName);
  const ringHeight = Math.max(...places.map(({ y }) => y)) + 55;
  const height = ringHeight + Math.ceil(services.length / 2) * serviceRow;
  const links = nodes.flatMap((from, a) =>
    nodes.slice(a + 1).map((to, b) => [from, to, a, a + 1 + b]),
  );
  return (
    <svg class={`map ${isRunning ? 'running' : ''}`} viewBox={`0 0 ${size} ${height}`}>
      <title>Machines and links</title>
      {(links as [string, string, number, number][]).map(([from, to, a, b]) => {
        const ends = { x1: places[a]!.x, y1: places[a]!.y, x2: places[b]!.x, y2: places[b]!.y };
        const act = (): void => onLink(from, to);
        return (
          <Clickable key={`${from} ${to}`} name={`Partition ${from} from ${to}`} {...{ act }}>
            <g class={linkClass(state, from, to)}>
              <line {...ends} />
              <line {...ends} />
            </g>
          </Clickable>
        );
      })}
      {nodes.map((name, at) => (
        <Clickable key={name} name={`Choose ${name}`} act={() => onNode(name)}>
          <Node {...{ state, name, isChosen: name === chosen }} place={places[at]!} />
        </Clickable>
      ))}
      {services.map((name, at) => {
        const isAlone = at === services.length - 1 && at % 2 === 0;
        const x = isAlone ? size / 2 : (size / 4) * (1 + 2 * (at % 2));
        const place = { x, y: ringHeight + 16 + Math.floor(at / 2) * serviceRow };
        return (
          <Clickable key={name} name={`Choose ${name}`} act={() => onNode(name)}>
            <ServiceBox {...{ state, name, place, isChosen: name === chosen }} />
          </Clickable>
        );
      })}
    </svg>
  );
}

interface ClickableProps {
  readonly name: string;
  readonly children: preact.ComponentChildren;
  act(): void;
}

function Clickable({ name, children, act }: ClickableProps) {
  const onKeyDown = ({ key }: KeyboardEvent): void => {
    if (key === 'Enter' || key === ' ') act();
  };
  return (
    // biome-ignore lint/a11y/useSemanticElements: HTML's button has no place in a picture
    <g role="button" tabIndex={0} aria-label={name} onClick={act} onKeyDown={onKeyDown}>
      {children}
    </g>
  );
}

interface NodeProps {
  readonly state: ClusterState;
  readonly name: string;
  readonly isChosen: boolean;
  readonly place: { readonly x: number; readonly y: number };
}

function Node({ state, name, isChosen, place: { x, y } }: NodeProps) {
  const machine = state.machine(name);
  const leads = [...state.partitions.values()].filter(
    ({ committed }) => committed !== null && state.nameOf(committed.leader) === name,
  ).length;
  const controls = state.controller === name;
  const role = machine.state === 'up' ? `leads ${leads}` : machine.state;
  const classes = ['node', machine.state, controls && 'controls-it', isChosen && 'chosen'];
  return (
    <g class={classes.filter(Boolean).join(' ')}>
      <circle cx={x} cy={y} r={36} />
      <text x={x} y={y - (controls ? 8 : 4)}>
        {name}
      </text>
      <text class="small" x={x} y={y + (controls ? 6 : 11)}>
        {role}
      </text>
      {controls && (
        <text class="small" x={x} y={y + 18}>
          controller
        </text>
      )}
    </g>
  );
}

function ServiceBox({ state, name, isChosen, place: { x, y } }: NodeProps) {
  const machine = state.machine(name);
  const isIsolated = isCut(state, name, name);
  const owns = `owns ${counted(state.services.ownedBy(name).length, 'partition')}`;
  const status = machine.state !== 'up' ? machine.state : isIsolated ? 'partitioned' : owns;
  const classes = ['node', machine.state, isIsolated && 'isolated', isChosen && 'chosen'];
  return (
    <g class={classes.filter(Boolean).join(' ')}>
      <rect x={x - 74} y={y - 22} width={148} height={44} rx={8} />
      <text x={x} y={y - 3} textLength={name.length > 20 ? 140 : undefined}>
        {name}
      </text>
      <text class="small" x={x} y={y + 12}>
        {status}
      </text>
    </g>
  );
}

/** What flows is shown to; nothing does where either end is away. */
function linkClass(state: ClusterState, from: string, to: string): string {
  if (isCut(state, from, to)) return 'link cut';
  const isUp = (name: string): boolean => state.machine(name).state === 'up';
  return isUp(from) && isUp(to) ? 'link alive' : 'link';
}

function isCut({ faults }: ClusterState, one: string, other: string): boolean {
  return [...faults.values()].some(({ kind, machines = [] }) => {
    if (kind === 'isolate') return machines.includes(one) || machines.includes(other);
    return kind === 'link-partition' && machines.includes(one);
  });
}
