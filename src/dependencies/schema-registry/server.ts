/**
 * The registry's machine in one trial. It handles one request at a time, and a change is durable
 * before any client or the load can see it.
 */
import { DiskError } from '../../host/disk.ts';
import type { Host, RunningProgram } from '../../host/host.ts';
import type { RunningDependency } from '../../services/context/dependency.ts';
import { type OnRequest, serveHttp } from './http.ts';
import type { Registry } from './registry.ts';
import { type RestRequest, type RestResponse, respond } from './respond.ts';
import { read, save } from './state-file.ts';
import { wireCodec } from './wire-format.ts';

export const port = 8081;

/** `declared` is the content of a new disk. `onRefused` gets the message of each 501 response. */
export function registryServer(
  declared: Registry,
  onRefused: (message: string) => void,
): RunningDependency {
  let durable = declared;
  let isListening = false;

  async function handle(host: Host, request: RestRequest): Promise<RestResponse> {
    const before = JSON.stringify(durable.state);
    const draft = durable.restored(before);
    const response = respond(draft, request);
    const { status, body } = response;
    const after = JSON.stringify(draft.state);
    if (after !== before) await save(host.disk, after);
    durable = draft;
    host.log('info', `${request.method} ${request.url} ${status === 200 ? status : body}`);
    if (status === 501) onRefused(JSON.parse(body).message);
    return response;
  }

  function program(host: Host): RunningProgram {
    isListening = false;
    let queue: Promise<void> = Promise.resolve();
    let hasFailed = false;
    const enqueue = (task: () => Promise<void>): void => {
      queue = queue
        .then(() => (hasFailed ? undefined : task()))
        .catch((error: unknown) => {
          if (!(error instanceof DiskError)) throw error;
          hasFailed = true;
          host.exit(1, error.message);
        });
    };
    const onRequest: OnRequest = (request, reply) =>
      enqueue(async () => reply(await handle(host, request)));
    enqueue(async () => {
      const json = read(host.disk) ?? JSON.stringify(declared.state);
      // The last process may have crashed between its rename and the sync of the directory.
      await save(host.disk, json);
      durable = declared.restored(json);
      host.network.listen(
        port,
        (connection) => serveHttp(connection, onRequest),
        (error) => {
          isListening = error === null;
        },
      );
    });
    return { stop: () => enqueue(async () => host.exit(0, 'asked to stop')) };
  }

  return { program, isReady: () => isListening, codec: wireCodec(() => durable) };
}
