/** The trials of an exploration, as faults for a plan. Pure: it runs nothing. */

import { type Action, actionNames, actions, appliesTo } from '../faults/actions.ts';
import { keyOfPoint, type ReachedPoint } from '../faults/point.ts';
import type { MixedFault } from '../observed/disturbance.ts';
import { onlyReads } from '../observed/effect-kinds.ts';

/** What a trial reports to the exploration. */
export interface Survey {
  readonly points: readonly ReachedPoint[];
  /** By service that is in a consumer group, its session timeout. */
  readonly sessionMs: Readonly<Record<string, number>>;
}

/** `server-fault` is an ordinary fault of the machine that the point's requests go to. */
export type Column = Action | 'server-fault';

export const columns: readonly Column[] = [
  ...actionNames.slice(0, 7),
  'server-fault',
  ...actionNames.slice(7),
];

/** One fault at one point. */
export interface Cell {
  readonly at: ReachedPoint;
  readonly column: Column;
}

export interface Experiment {
  /** `chain`: one action at several points in turn, to find a failure early. */
  readonly kind: 'fault-free' | 'chain' | 'single' | 'pair';
  readonly cells: readonly Cell[];
  /** One for each cell, but several for `server-fault`. */
  readonly faults: readonly MixedFault[];
}

export const keyOfRow = ({ service, point }: Pick<ReachedPoint, 'service' | 'point'>): string =>
  service + keyOfPoint(point);

export const keyOfCell = ({ at, column }: Cell): string => keyOfRow(at) + column;

/** A point that comes this much later than in the earlier trial counts as not reached. */
const slackMs = 10_000;
const mostInChain = 8;

export class Experiments {
  readonly #sessionMs: Survey['sessionMs'];

  constructor({ sessionMs }: Survey) {
    this.#sessionMs = sessionMs;
  }

  /** The faults that mean something at these points, column by column, with writes before reads. */
  cellsOf(points: readonly ReachedPoint[]): Cell[] {
    const ordered = points.toSorted((a, b) => Number(isRead(a)) - Number(isRead(b)));
    return columns
      .flatMap((column) => ordered.map((at) => ({ at, column })))
      .filter((cell) => this.#applies(cell));
  }

  /** `visit` is reduced for a point that is rarely reached. */
  single(cell: Cell, visit: number): Experiment {
    const faults =
      cell.column === 'server-fault' ? serverFaults(cell.at, visit) : [this.#fault(cell, visit)];
    return { kind: 'single', cells: [cell], faults };
  }

  /** `second.at` is as the trial of `first` reached it. */
  pair(first: Experiment, second: Cell, visit: number): Experiment {
    const isOneService = first.cells[0]!.at.service === second.at.service;
    const follows = isOneService && visit === 1 ? 'on-its-machine' : 'anywhere';
    const fault = { ...this.#fault(second, visit), atMs: 1, follows };
    return { kind: 'pair', cells: [...first.cells, second], faults: [...first.faults, fault] };
  }

  /**
   * The cells have one column. The most frequent points come first, so that none waits for a rare
   * one.
   */
  chains(cells: readonly Cell[]): Experiment[] {
    const left = cells.filter(({ at }) => !isRead(at)).sort((a, b) => b.at.hits - a.at.hits);
    const chains: Experiment[] = [];
    while (left.length > 0) {
      const part = left.splice(0, mostInChain);
      let durationMs = 0;
      const faults = part.map((cell, atMs) => {
        const fault = this.#fault(cell, 5);
        durationMs += fault.durationMs + this.#sessionOf(cell);
        return { ...fault, atMs, durationMs, follows: 'anywhere' };
      });
      chains.push({ kind: 'chain', cells: part, faults });
    }
    return chains;
  }

  #applies({ at, column }: Cell): boolean {
    const { effect } = at.point;
    if (column === 'server-fault')
      return effect === 'produce' || (effect.startsWith('sql') && !isRead(at));
    return appliesTo(column, effect) && (column !== 'rebalance' || at.service in this.#sessionMs);
  }

  #sessionOf({ at }: Cell): number {
    return this.#sessionMs[at.service] ?? slackMs;
  }

  #fault(cell: Cell, visit: number): MixedFault {
    const [at, action] = [cell.at, cell.column as Action];
    const { hit, dueMs } = visitOf(at, visit);
    const durationMs = Math.ceil(dueMs + slackMs + actions[action].forMs(this.#sessionOf(cell)));
    return {
      kind: 'at-point',
      target: `every ${at.service}`,
      point: at.point,
      action,
      hit,
      durationMs,
    };
  }
}

export const isRead = ({ point }: ReachedPoint): boolean => onlyReads(point);

function visitOf(
  { hits, firstMs, lastMs }: ReachedPoint,
  wanted: number,
): { hit: number; dueMs: number } {
  const hit = Math.min(wanted, Math.ceil(hits / 4));
  return { hit, dueMs: Math.ceil(firstMs + ((hit - 1) * (lastMs - firstMs)) / hits) };
}

/**
 * Clients still reach an isolated leader until another is elected, after 9 s. Several brokers get
 * their turn, because the loss of one can stall the service's input before it sends anything.
 */
function serverFaults(at: ReachedPoint, visit: number): MixedFault[] {
  const { dueMs } = visitOf(at, visit);
  return at.servers
    .slice(0, 3)
    .map((target, nth) =>
      at.point.effect === 'produce'
        ? { kind: 'isolate', target, atMs: dueMs + nth * 25_000, durationMs: 12_000 }
        : { kind: 'power-loss', target, atMs: dueMs + 50, durationMs: 1_000 },
    );
}
