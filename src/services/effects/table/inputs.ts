/** Ties a row of the table to the inputs for which it was made. */

import type { Handling } from '../../../node-runtime/probe/work.ts';
import { doneFor } from '../../observed/effects.ts';
import type { EffectRow } from './row.ts';

/** How a check recognizes its inputs. */
export interface InputKeys<Input> {
  /** By a flow's own callback. Undefined if that does not apply to the row. */
  byId?(row: EffectRow): Input[] | undefined;
  /** With `withHeaders`, a value from an input's headers counts too. */
  byText(text: string, row: EffectRow, withHeaders: boolean): Input[];
  byTag?(handling: Handling): Input | undefined;
}

/**
 * What a row carries decides before its tag, because a value passes through tables, files and real
 * processes. Headers come last: they often name another record, such as the first of a trace.
 */
export function inputsOf<Input>(row: EffectRow, keys: InputKeys<Input>): Input[] {
  const { origin, text, headers = '' } = row;
  const declared = keys.byId?.(row);
  if (declared !== undefined) return declared;
  const named = keys.byText(text, row, false);
  if (named.length > 0) return named;
  const tagged = (origin[doneFor]?.handlings ?? []).flatMap((one) => keys.byTag?.(one) ?? []);
  return tagged.length > 0 ? tagged : keys.byText(`${text} ${headers}`, row, true);
}
