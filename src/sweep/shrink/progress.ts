import { counted } from '../../report/format.ts';
import { statusLine } from '../status-line.ts';
import type { OnShrink } from './shrink-failure.ts';

export function shrinkingLine(): { readonly tell: OnShrink; clear(): void } {
  const { show, clear } = statusLine();
  const tell: OnShrink = (about, runs, { faults }) =>
    show(`shrinking ${about}: ${counted(runs, 'run')}, ${counted(faults.length, 'fault')} left`);
  return { tell, clear };
}
