/** The source files of a real process's project, on the host. */

import { readdirSync, readFileSync } from 'node:fs';
import { basename, join, relative, resolve } from 'node:path';
import type { InstanceFiles } from '../files/instance-files.ts';
import { isPlainFile, isReadable, isWithin } from '../files/root.ts';
import { ImageFiles } from '../images/image-files.ts';

const foreign =
  /(^|\/)(\.[^/]*|node_modules|vendor|(site|dist)-packages|python\d\.\d+|[^/]+@v\d[^/]*)(\/|$)/;
const mostEntries = 100_000;

export class Sources {
  /** A file of an image that differs from each of the project's files of that name. */
  outdated: string | undefined;
  /** A file of the project whose lines a loader has moved. */
  rewritten: string | undefined;
  readonly #files: InstanceFiles | ImageFiles;
  #all: string[] | undefined;

  constructor(files: InstanceFiles | ImageFiles) {
    this.#files = files;
  }

  /** An image has copies of the sources, or a program that was built from copies. */
  get areCopied(): boolean {
    return this.#files instanceof ImageFiles;
  }

  /** `path` is as the process sees it. */
  at(path: string): string | undefined {
    const file = resolve(this.#files.hostCwd, this.#files.onHost(path));
    if (this.has(file)) return file;
    if (!this.areCopied || foreign.test(path) || !isPlainFile(file)) return undefined;
    const original = this.originalOf(path, basename(path));
    if (original === undefined && this.endingIn(basename(path)).length > 0) this.outdated ??= path;
    return original;
  }

  /** `file` is a path of the host. */
  has(file: string): boolean {
    const { project } = this.#files;
    return (
      isWithin(file, project) &&
      !foreign.test(relative(project, file)) &&
      isPlainFile(file) &&
      isReadable(file)
    );
  }

  /** Those in the process's directory, if it has any. */
  endingIn(end: string): string[] {
    this.#all ??= filesIn(this.#files.project);
    const all = this.#all.filter((file) => file.endsWith(`/${end}`));
    const near = all.filter((file) => isWithin(file, this.#files.hostCwd));
    return near.length > 0 ? near : all;
  }

  /** The file of which an installer or an image has put an equal copy at `path`. */
  originalOf(path: string, end: string): string | undefined {
    const copy = this.#files.onHost(path);
    return this.endingIn(end).find(
      (file) => isReadable(copy) && readFileSync(file).equals(readFileSync(copy)),
    );
  }
}

/** The shallowest first. */
function filesIn(project: string): string[] {
  const [folders, files] = [[project], [] as string[]];
  for (const folder of folders) {
    if (folders.length + files.length > mostEntries) break;
    for (const entry of isReadable(folder) ? readdirSync(folder, { withFileTypes: true }) : [])
      if (!foreign.test(entry.name))
        (entry.isDirectory() ? folders : files).push(join(folder, entry.name));
  }
  return files;
}
