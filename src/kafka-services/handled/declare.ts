/** `handled()`: a check for lost inputs that needs no id and no destination. */

import * as z from 'zod';
import { urlSchema } from '../../services/declared/calls.ts';

export interface Handled {
  readonly kind: 'handled';
  /** Shown in reports. The default is the topic or the URL. */
  readonly name?: string;
  /** A topic, or the URL of an HTTP load. */
  readonly from: string | { readonly http: string };
  /** Destinations that may miss a write, as a failure names them: `'topic metrics'`. */
  readonly except?: readonly string[];
  /** It has none of its own: the run without faults gives the destinations. */
  readonly to?: never;
  /** It checks only for loss. */
  readonly delivery?: never;
}

/**
 * Declares, for the `expect` of a scenario, that each input which a service has committed or
 * accepted must have caused the writes that it causes without faults.
 */
export const handled = (declared: Pick<Handled, 'name' | 'from' | 'except'>): Handled => ({
  ...declared,
  kind: 'handled',
});

const name = z.string().min(1).max(249);

export const handledSchema = z.strictObject({
  kind: z.literal('handled'),
  name: name.optional(),
  from: z.union([name, z.strictObject({ http: urlSchema })], 'expected a topic name or { http }'),
  except: z.array(z.string().min(1)).max(100).optional(),
});
