/** The checks of this subject, each with the properties that it reports. */

import { checker } from '../definition.ts';
import { checkAdministration } from './admin.ts';
import { checkLookUps } from './look-ups.ts';
import * as p from './properties.ts';

export const changes = checker(
  'admin/admin',
  [p.adminDurable, p.metadataMadeUp],
  checkAdministration,
);
export const lookUps = checker('admin/look-ups', [p.timeLookUp], checkLookUps);
