/** Turns the name or the path of an image into a folder and settings. */

import * as fs from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findTool } from '../../launch.ts';
import { type Image, ImageError, type ImageSettings } from '../image.ts';
import { readArchive } from './archive.ts';
import { addImage, cacheFolder, useImage, withCacheLock } from './cache.ts';
import { layoutTag, writeLayout } from './layout.ts';
import { run, showProgress } from './tools.ts';
import { removeTree } from './tree.ts';

const pathOf = (reference: string | URL, cwd: string): string =>
  String(reference).startsWith('file:') ? fileURLToPath(reference) : resolve(cwd, `${reference}`);

export function openImage(reference: string | URL, cwd: string): Image {
  const [cache, path] = [cacheFolder(), pathOf(reference, cwd)];
  const image = readArchive(path);
  return withCacheLock(cache, (draft) => {
    removeTree(draft);
    fs.mkdirSync(draft);
    const result =
      useImage(cache, image.id) ??
      addImage(cache, draft, image, (root) => {
        showProgress(`Unpacking ${path}`);
        const from = `${writeLayout(image, draft)}:${layoutTag}`;
        const args = ['raw', 'unpack', '--rootless', '--image', from, root];
        const { ok, problem } = run(findTool('umoci')!, args);
        if (!ok) throw new ImageError(problem);
      });
    removeTree(draft);
    return result;
  });
}

export const settingsOfImage = (reference: string | URL, cwd: string): ImageSettings | undefined =>
  readArchive(pathOf(reference, cwd)).settings;
