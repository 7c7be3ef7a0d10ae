/** The checks of this subject, each with the properties that it reports. */

import { type CheckDefinition, checker } from '../definition.ts';
import { checkAdministration } from './admin.ts';
import { forwardingCheck } from './forwarding.ts';
import { checkLookUps } from './look-ups.ts';
import * as p from './properties.ts';

export const changes = checker(
  'admin/admin',
  [p.adminDurable, p.uncommittedMetadataReturned],
  checkAdministration,
);
export const lookUps = checker('admin/look-ups', [p.timeLookUp], checkLookUps);
export const forwarding: CheckDefinition = (context) => [
  { name: 'admin/forwarding', properties: [p.forwardedInTime], ...forwardingCheck(context) },
];
