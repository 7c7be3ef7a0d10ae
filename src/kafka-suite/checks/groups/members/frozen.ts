import type { Micros } from '../../../../base/ids.ts';
import type { Excuse } from '../../../../harness/check/excuse.ts';
import type { Case } from '../../contract.ts';
import { clientFrozen } from '../excuses.ts';

export const whyFrozen = (given: Case, by: string, fromUs: Micros, toUs: Micros): Excuse | null =>
  given.wasAffected(by, fromUs, toUs, ['pause', 'clock-drift']) ? clientFrozen : null;
