/** The user of a machine from an image, found as Docker finds it. */

import { type Image, ImageError } from './image.ts';
import { textIn } from './paths.ts';

export interface Account {
  readonly uid: number;
  readonly gid: number;
  readonly otherGroups: readonly number[];
  readonly home: string;
}

const highestId = 2 ** 31 - 1;

const isId = (text: string): boolean => /^\d+$/.test(text) && Number(text) <= highestId;

/** `given` is `user` or `user:group`, each a name or an id. An empty text means root. */
export function accountIn(image: Image, given: string): Account {
  const entriesOf = (path: string): string[][] =>
    textIn(image, path)
      .split('\n')
      .map((line) => line.split(':'))
      .filter(([, , id = '']) => isId(id));
  const find = (path: string, wanted: string): string[] => {
    const entry = entriesOf(path).find((one) => one[isId(wanted) ? 2 : 0] === wanted);
    if (entry !== undefined || isId(wanted)) return entry ?? ['', '', wanted];
    if (wanted === 'root') return ['root', '', '0'];
    throw new ImageError(`the image's ${path} has no "${wanted}": use one that it has, or an id`);
  };
  const [user, group] = given.split(':');
  const [name, , uid, gid, , home] = find('/etc/passwd', user || '0');
  const memberships = entriesOf('/etc/group').filter(
    ([, , , members = '']) => name && !group && members.split(',').includes(name),
  );
  const ownGroup = Number(group ? find('/etc/group', group)[2] : gid) || 0;
  return {
    uid: Number(uid),
    gid: ownGroup,
    otherGroups: [...new Set([ownGroup, ...memberships.map(([, , id]) => Number(id))])],
    home: home || '/',
  };
}
