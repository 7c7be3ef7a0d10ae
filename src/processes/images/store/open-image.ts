/** Turns the name or the path of an image into a folder and settings. */

import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { projectCache } from '../../../base/project-cache.ts';
import { addFileEntry } from '../../../node-runtime/loader/disk-cache.ts';
import { useContainer } from '../../container/host.ts';
import { findProgram } from '../../launch.ts';
import { type Image, ImageError, type ImageSettings } from '../image.ts';
import { type ArchivedImage, readArchive } from './archive.ts';
import { addImage, cacheFolder, useImage } from './cache.ts';
import { exportImage, loadImage } from './containers.ts';
import { withDraft } from './draft.ts';
import { findImage, pullImage, runningEngines } from './engine.ts';
import { writeLayout } from './layout.ts';
import { printable, showProgress } from './tools.ts';
import { unpackLayout } from './umoci.ts';

/** Asking an engine takes 30 ms or more. */
const idsOfNames = projectCache<string>();

/**
 * `reference` is a name, or a path from `cwd`. The image stays in the cache until this process
 * ends. Throws ImageError.
 */
export function openImage(reference: string | URL, cwd: string): Image {
  return explained(reference, () => {
    if (process.platform !== 'linux') throw new ImageError(`images need Linux: ${useContainer}`);
    const path = pathOf(reference, cwd);
    return path === undefined ? openName(String(reference)) : openArchive(path);
  });
}

/** Pulls and unpacks nothing. Undefined if the image is not at hand. Throws ImageError. */
export function settingsOfImage(reference: string | URL, cwd: string): ImageSettings | undefined {
  return explained(reference, () => {
    const path = pathOf(reference, cwd);
    if (path === undefined) return findImage(String(reference))?.settings;
    return fs.existsSync(path) ? readArchive(path).settings : undefined;
  });
}

/** Undefined for a name. */
function pathOf(reference: string | URL, cwd: string): string | undefined {
  const text = String(reference);
  if (text.startsWith('file:/')) return fileURLToPath(text);
  if (!text.includes('://')) {
    if (/^[./]|\.(tar|tar\.gz|tgz)$/.test(text)) return resolve(cwd, text);
    if (/^[a-z0-9][\w.:/@-]{0,500}$/i.test(text)) return undefined;
  }
  throw new ImageError(
    `${JSON.stringify(text.slice(0, 200))} is neither the name of an image nor a path: ` +
      'write it like postgres:17 or ./service.tar',
  );
}

function openName(name: string): Image {
  const cache = cacheFolder();
  const id = idsOfNames.get(name) ?? findImage(name)?.id;
  const image =
    (id && useImage(cache, id)) ||
    withDraft(cache, (draft) => {
      const found = findImage(name) ?? pullImage(name);
      const unpack = (root: string): void => {
        showProgress(`Unpacking ${name} into ${cache}`);
        exportImage(found.engine, found.id, draft, root);
      };
      return useImage(cache, found.id) ?? addImage(draft, found, unpack);
    });
  idsOfNames.set(name, image.id);
  return image;
}

function openArchive(path: string): Image {
  if (!fs.existsSync(path))
    throw new ImageError(`${path} does not exist: correct the path, or save the image there`);
  const cache = cacheFolder();
  const index = join(path, 'index.json');
  const { size, mtimeMs, ctimeMs, ino } = fs.statSync(fs.existsSync(index) ? index : path);
  const state = `${size} ${Math.floor(mtimeMs)} ${Math.floor(ctimeMs)} ${ino} `;
  /** Holds the state in which the archive was last read, and the id. */
  const note = join(cache, `${createHash('sha256').update(path).digest('hex')}.archive`);
  const useNoted = (): Image | undefined => {
    const text = fs.existsSync(note) ? fs.readFileSync(note, 'utf8') : '';
    return text.startsWith(state) ? useImage(cache, text.slice(state.length)) : undefined;
  };
  const unpack = (draft: string): Image => {
    const found = readArchive(path);
    const image =
      useImage(cache, found.id) ??
      addImage(draft, found, (root) => {
        showProgress(`Unpacking ${path} into ${cache}`);
        flatten(path, found, draft, root);
      });
    addFileEntry(note, Buffer.from(state + image.id));
    return image;
  };
  return useNoted() ?? withDraft(cache, (draft) => useNoted() ?? unpack(draft));
}

function flatten(path: string, image: ArchivedImage, draft: string, root: string): void {
  const umoci = findProgram('umoci', '/');
  if (umoci === undefined) {
    const [engine] = runningEngines(`${path} needs a program that unpacks it`, 'install umoci');
    const id = loadImage(engine!, image.id, draft, writeLayout(image, draft));
    exportImage(engine!, id, draft, root);
  } else unpackLayout(umoci, writeLayout(image, draft), root);
}

/** Gives each error a remedy. */
function explained<T>(reference: string | URL, work: () => T): T {
  try {
    return work();
  } catch (cause) {
    const { message, code } = cause as NodeJS.ErrnoException;
    if (cause instanceof ImageError) throw new ImageError(printable(message));
    let [problem, remedy] = ['is damaged or cannot be unpacked', 'build, pull or save it again'];
    if (/no space left|ENOSPC|EDQUOT|quota exceeded/i.test(message)) {
      problem = 'does not fit on the disk';
      remedy = 'free some space, or set XDG_CACHE_HOME to a folder on a larger disk';
    } else if (code === 'EACCES')
      [problem, remedy] = ['cannot be opened', 'correct the permissions'];
    const text = `${reference} ${problem} (${message.slice(-600)}): ${remedy}`;
    throw new ImageError(printable(text), { cause });
  }
}
