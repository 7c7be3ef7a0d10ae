/**
 * A waiting task of asyncio is on no thread's stack, so the interpreter runs a script. Two functions
 * of its C API do that in every version, where the layout of its memory changes with each.
 */

import { readdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { isReadable, upFrom } from '../files/root.ts';
import { addressOf } from './elf.ts';
import type { Mapping } from './isolated-program.ts';
import { marker, printedStacks, type Runtime } from './runtime.ts';

const scriptOf = (isOwnOnly: boolean): string => `def ordeal_stacks():
    import gc, sys
    describe = lambda f: {'name': '%s.%s' % (f.f_globals.get('__name__'), f.f_code.co_name),
                          'path': f.f_code.co_filename, 'line': f.f_lineno or 0}
    stacks = []
    for frame in ${isOwnOnly ? '[sys._getframe()]' : 'sys._current_frames().values()'}:
        stacks.append([])
        while frame:
            if frame.f_code.co_filename != '<string>':
                stacks[-1].append(describe(frame))
            frame = frame.f_back
    Task = ${isOwnOnly ? '()' : "getattr(sys.modules.get('asyncio'), 'Task', ())"}
    for task in [one for one in gc.get_objects() if issubclass(type(one), Task)]:
        stacks.append([])
        call = task._coro
        while getattr(call, 'cr_frame', None):
            stacks[-1].insert(0, describe(call.cr_frame))
            call = call.cr_await
    import json, os
    os.write(1, ('${marker}%s\\n' % json.dumps(stacks)).encode())
ordeal_stacks()
`;

/** The threads get this long to come to rest, so that none holds a lock of the allocator. */
const restsWithinUs = 2_000;

const isInterpreter = ({ path }: Mapping): boolean =>
  /\/(lib)?python[\d.]*\w?(\.so[\d.]*)?$/.test(path);

/** `pip install --target` can put libraries into any folder of the project. */
const hasPackages = (folder: string): boolean =>
  isReadable(folder) && readdirSync(folder).some((name) => name.endsWith('.dist-info'));

export const python: Runtime = {
  runs: ({ mappings }) => mappings.some(isInterpreter),

  stacksOf({ program, pid, thread, mappings, bytesOf }) {
    const [takeLock, run] = ['PyGILState_Ensure', 'PyRun_SimpleString'].map(
      (name) =>
        mappings
          .filter(isInterpreter)
          .flatMap((one) => addressOf(name, bytesOf(one), one.address) ?? [])[0],
    );
    if (takeLock === undefined || run === undefined) return [];
    if (thread === undefined) program.readUntil(null, 0, restsWithinUs);
    const functions = new Uint8Array(BigUint64Array.of(takeLock, run).buffer);
    const script = Buffer.from(`${scriptOf(thread !== undefined)}\0`);
    program.send('execute', thread ?? pid, 0, Buffer.concat([functions, script]));
    return printedStacks(program);
  },

  fileOf({ path }, sources) {
    const installed = /\/(?:site|dist)-packages\/(.*)/.exec(path)?.[1];
    if (installed) return sources.originalOf(path, installed);
    const file = sources.at(path);
    return file && !upFrom(dirname(file)).some(hasPackages) ? file : undefined;
  },
};
