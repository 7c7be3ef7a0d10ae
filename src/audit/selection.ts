/** Which part of the matrix runs, and which cells must hold. */

import { exitCode, UsageError } from '../sweep/exit.ts';
import { type AuditedFault, auditedFaults } from './faults.ts';
import { type Guarantee, guarantees, noLoss } from './guarantees.ts';
import type { AuditResult, Cell } from './report/result.ts';

export interface Selection {
  readonly guarantees: readonly Guarantee[];
  readonly faults: readonly AuditedFault[];
  /** Cells as `guarantee:fault`. Null if no selected cell is required. */
  readonly required: readonly string[] | null;
}

/** Each flag can be repeated, and each value is a list with commas. */
export interface SelectionFlags {
  readonly guarantees?: readonly string[];
  readonly faults?: readonly string[];
  readonly require?: readonly string[];
}

export const isApplicable = ({ subject }: Guarantee, { situations }: AuditedFault): boolean =>
  situations.some(({ subjects }) => subjects.includes(subject));

/** Throws a UsageError. */
export function selectionOf(flags: SelectionFlags): Selection {
  const rows = chosen('--guarantees', guarantees, itemsOf(flags.guarantees ?? ['all']));
  const columns = chosen('--faults', auditedFaults, itemsOf(flags.faults ?? ['all']));
  const required =
    flags.require &&
    itemsOf(flags.require).flatMap((item) => {
      const [guarantee = '', ...fault] = item.split(':');
      const named = chosen('--require', columns, [fault.length === 0 ? 'all' : fault.join(':')]);
      const cells = chosen('--require', rows, [guarantee]).flatMap((row) =>
        named.map((column) => ({ row, column })),
      );
      if (cells.some(({ row, column }) => isApplicable(row, column)))
        return cells.map(({ row, column }) => `${row.id}:${column.id}`);
      throw new UsageError(
        `--require: ${item}: that fault cannot affect that guarantee: remove it`,
      );
    });
  // Not every cell, because Kafka's defaults lose records when all machines lose power.
  const byDefault = columns
    .filter(({ isOfOneBroker }) => isOfOneBroker && rows.includes(noLoss))
    .map(({ id }) => `${noLoss.id}:${id}`);
  return {
    guarantees: rows,
    faults: columns,
    required: required ?? (byDefault[0] ? byDefault : null),
  };
}

const itemsOf = (values: readonly string[]): string[] =>
  values.flatMap((value) => value.split(',').map((item) => item.trim()));

function chosen<T extends { id: string }>(
  flag: string,
  all: readonly T[],
  ids: readonly string[],
): T[] {
  const known = ['all', ...all.map(({ id }) => id)];
  const unknown = ids.find((id) => !known.includes(id));
  if (unknown !== undefined)
    throw new UsageError(`${flag}: "${unknown}" is not one of ${known.join(', ')}`);
  return all.filter(({ id }) => ids.includes('all') || ids.includes(id));
}

const keyOf = ({ guarantee, fault }: Cell): string => `${guarantee}:${fault}`;

/** A cell that should not apply is required too, because a trial can still break it. */
export const unmetRequirements = (required: readonly string[], cells: readonly Cell[]): string[] =>
  cells
    .filter(({ status }) => status === 'breaks' || status === 'untested')
    .map(keyOf)
    .filter((key) => required.includes(key));

export function exitCodeOf({ required, cells }: Pick<AuditResult, 'required' | 'cells'>): number {
  const unmet = cells.filter((cell) => required?.unmet.includes(keyOf(cell)));
  if (unmet.some(({ status }) => status === 'breaks')) return exitCode.violated;
  return unmet.length > 0 ? exitCode.inconclusive : exitCode.ok;
}
