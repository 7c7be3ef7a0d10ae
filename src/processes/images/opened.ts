/** The images that this process has opened. A machine of `withImages` names its image by the id. */

import type { OwnMachine } from '../../services/context/machines.ts';
import type { Image } from './image.ts';

export const openedImages = new Map<string, Image>();

export const imageOf = ({ image }: Pick<OwnMachine, 'image'>): Image | undefined =>
  image === undefined ? undefined : openedImages.get(String(image));
