/** Go prints all goroutines when it aborts, also from a stripped binary. */

import { readFileSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import type { Runtime } from './runtime.ts';

/** Many services catch SIGQUIT. */
const sigabrt = 6;
/** The `go` statement that created a goroutine counts as its outermost frame. */
const frame = /^(\S+(?=\([^()\n]*\)$)|created by).*\n\t(.+?):(\d+)/gm;
const isBusy = /^[^\n[]*\[(running|runnable|syscall)/;

export const go: Runtime = {
  runs: ({ mappings, bytesOf }) => bytesOf(mappings[0]!).includes('\xff Go buildinf:', 0, 'latin1'),

  stacksOf({ program, pid, thread }) {
    // The stack of a goroutine that runs on another thread is not printed.
    program.send(thread === undefined ? 'signal' : 'signal_thread', thread ?? pid, sigabrt);
    const [, ...all] = program.readUntil(/^rflags /m).split(/^goroutine \d+ /m);
    const goroutines = thread === undefined ? all : all.filter((text) => isBusy.test(text));
    return goroutines.map((text) =>
      [...text.matchAll(frame)]
        .map(([, name, path, line]) => ({
          name: name!,
          path: path!,
          line: Number(line),
        }))
        .filter(({ name }) => !/\.gowrap\d+$/.test(name)),
    );
  },

  fileOf({ name, path }, sources) {
    if (isAbsolute(path) && !sources.areCopied) return sources.at(path);
    return sources
      .endingIn('go.mod')
      .flatMap((file) => {
        const module = /^module\s+"?([^\s"]+)/m.exec(readFileSync(file, 'utf8'))?.[1];
        // With -trimpath, a path starts with the name of its module.
        if (path.startsWith(`${module}/`)) return join(dirname(file), path.slice(module!.length));
        // An image was built in a folder of its own. The name of a function has its package.
        const isOwn = ['main.', `${module}.`, `${module}/`].some((one) => name.startsWith(one));
        return isOwn && sources.areCopied
          ? endsOf(path).map((end) => join(dirname(file), end))
          : [];
      })
      .find((file) => sources.has(file));
  },
};

/** The longest first. */
const endsOf = (path: string): string[] =>
  path.split('/').map((_, at, all) => all.slice(at).join('/'));
