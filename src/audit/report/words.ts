/** The wording that the terminal and the page of an audit share. */
import { counted } from '../../report/format.ts';
import type { AuditResult, Breach, Cell, ModelledSetting, UnmodelledSetting } from './result.ts';

export function cellText(cell: Cell): string {
  if (cell.status === 'held') return `held in ${cell.trials}`;
  return { breaks: 'BREAKS', untested: 'untested', 'not-applicable': 'n/a' }[cell.status];
}

export const legend =
  'held in N: N trials put the guarantee at risk, and none broke it. n/a: it does not apply to the fault.';

export const cellAt = ({ cells }: AuditResult, guarantee: string, fault: string): Cell =>
  cells.find((cell) => cell.guarantee === guarantee && cell.fault === fault)!;

export function cellTitle({ guarantees, faults }: AuditResult, cell: Cell): string {
  const { title } = guarantees.find(({ id }) => id === cell.guarantee)!;
  return `${title} × ${faults.find(({ id }) => id === cell.fault)!.title}`;
}

export const breachesOf = ({ cells }: AuditResult): (Cell & Breach)[] =>
  cells.filter((cell) => cell.status === 'breaks');

export const remedyText = ({ remedy }: Breach): string =>
  remedy === null
    ? 'no setting that the audit tries prevents it'
    : `prevented by ${remedy.settings.join(' and ')} (held in ${counted(remedy.heldIn, 'trial')})`;

const settingText = ({ role, name, value, source }: ModelledSetting): string =>
  `${role} ${name}${name.endsWith('.id') ? '' : `=${value}`} (${source})`;

const unmodelledText = ({ name, source, reason }: UnmodelledSetting): string =>
  `${name === null ? source : `${name} (${source})`}${reason === null ? '' : `: ${reason}`}`;

/** The lists below the matrix. Empty ones are left out. */
export function notesOf(result: AuditResult): { title: string; lines: readonly string[] }[] {
  const untested = result.cells.flatMap((cell) =>
    cell.status === 'untested' ? [`${cellTitle(result, cell)}: ${cell.reason}`] : [],
  );
  return [
    { title: 'Untested', lines: untested },
    { title: 'Warnings', lines: result.warnings },
    { title: 'Guarantees', lines: result.guarantees.map(({ id, meaning }) => `${id}: ${meaning}`) },
    { title: 'Modelled settings', lines: result.settings.map(settingText) },
    { title: 'Not modelled', lines: result.unmodelled.map(unmodelledText) },
    { title: 'Assumptions', lines: result.assumptions },
  ].filter(({ lines }) => lines.length > 0);
}

export function summaryText(result: AuditResult): string {
  const count = (status: Cell['status']): number =>
    result.cells.filter((cell) => cell.status === status).length;
  const cells = `${count('held')} held, ${count('breaks')} broke, ${count('untested')} untested`;
  const summary = `${cells}, in ${counted(result.trials, 'trial')}`;
  if (result.required === null) return summary;
  const { unmet } = result.required;
  return `${summary}; required cells: ${unmet.length === 0 ? 'met' : `not met by ${unmet.join(', ')}`}`;
}
