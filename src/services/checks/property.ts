/** How a property of a service is defined and worded. */

import type { About, BaseProperty } from '../../harness/check/property.ts';

/** Failures with another `service` or `cause` get another failure id. */
export type Blamed = { service: string; cause: string };

export const times = (count: number): string => (count === 1 ? 'once' : `${count} times`);
export const others = (count: number): string => (count > 1 ? ` (${count} records in all)` : '');
export const seconds = (ms: number): string => `${Math.round(ms / 100) / 10} s`;

export const serviceProperty = <const Name extends string, Case extends About>(
  definition: BaseProperty<Case, Name>,
): BaseProperty<Case, Name> => definition;
