/** An expired write still counts as an output, so a TTL that is too short fails no check. */

import type { ServiceContext } from '../context/context.ts';
import { withoutIds } from '../effects/table/words.ts';

/** `name` is a key or a collection. */
export function noteExpiry({ findings }: ServiceContext, server: string, name: string): void {
  const place = withoutIds(name);
  const message = `a write to ${place} on ${server} expired during the trial, and counts as written`;
  findings.warnings.add('write-expired', server, message, 1, place.split(':', 1)[0]);
}
