/**
 * Runs the engine's commands with which the image store in the container gets an `image` by its
 * name. It runs no other command, so the container cannot start anything on the host.
 */

import { spawn } from 'node:child_process';
import { closeSync, openSync, writeFileSync } from 'node:fs';
import { join, parse } from 'node:path';
import * as z from 'zod';
import { receiveMessages } from '../../processes/container/messages.ts';
import { exportFlags } from '../../processes/images/store/containers.ts';

const [image, container] = [/[a-z0-9][\w.:/@-]*/.source, /ordeal-export-[0-9a-f-]{36}/.source];
const allowed = [
  'info',
  `image inspect -- ${image}`,
  `pull --platform linux/\\w+ -- ${image}`,
  `create --name ${container} ${exportFlags} sha256:[0-9a-f]{64}`,
  `(export|rm --force --volumes) ${container}`,
].map((pattern) => new RegExp(`^${pattern}$`, 'i'));
const request = z.object({ id: z.uuid(), engine: z.string(), command: z.string() });

/**
 * bin/container/engine.js sends the requests, and reads the files ID.out, ID.err and ID.code-N.
 * `onCreate` gets each container that is created. Returns a function that stops it.
 */
export function relayEngines(
  folder: string,
  engines: readonly string[],
  onCreate: (engine: string, name: string) => void,
): () => void {
  const stopped = new AbortController();
  const stop = receiveMessages(folder, (text) => {
    const { id, engine: name, command } = request.parse(JSON.parse(text));
    const path = (ending: string): string => join(folder, `${id}.${ending}`);
    const files = ['out', 'err'].map((ending) => openSync(path(ending), 'wx'));
    const end = (code: number | null): void => {
      for (const file of files) closeSync(file);
      if (stopped.signal.aborted) return;
      closeSync(openSync(path(`code-${code ?? 1}`), 'wx'));
    };
    const engine = engines.find((one) => parse(one).name === name);
    const args = command.split(' ');
    if (engine === undefined || !allowed.some((one) => one.test(command))) {
      writeFileSync(
        files[1]!,
        'the host only exports images. For archives, add umoci to the image',
      );
      return end(1);
    }
    if (args[0] === 'create') onCreate(engine, args[2]!);
    spawn(engine, args, { stdio: ['ignore', ...files], signal: stopped.signal })
      .on('error', () => {})
      .on('close', end);
  });
  return () => {
    stop();
    stopped.abort();
  };
}
