/** Observes a real server that has `server.protocol`, across its restarts. */

import type { DependencyTrial, RunningDependency } from '../context/dependency.ts';
import type { OwnMachine } from '../context/machines.ts';
import { LoginError } from '../servers/login.ts';
import { Front, type FrontParts } from './front.ts';

/**
 * How long Ordeal waits before it logs in to the server again after a rejection. A rejected login
 * is slow, but worth retrying, because a start-up script may still create the account.
 */
const retryUs = 3_000_000;

export async function observed(
  server: RunningDependency,
  trial: DependencyTrial,
  { port, protocol, login = {} }: NonNullable<OwnMachine['server']>,
): Promise<RunningDependency> {
  let front: Front | undefined;
  let initialized: Promise<void> | undefined;
  let rejected: { readonly error: LoginError; readonly untilUs: number } | undefined;
  const line: Front['line'] = (...values) => {
    if (rejected && trial.context.now() < rejected.untilUs) return Promise.reject(rejected.error);
    const opened = front!.line(...values);
    opened.catch((error) => {
      if (error instanceof LoginError) rejected = { error, untilUs: trial.context.now() + retryUs };
    });
    return opened;
  };
  const reader = await protocol!.dependency.attach!(trial, { login, line });
  const initialize = (): Promise<void> => {
    initialized ??= reader.initialize();
    return initialized;
  };
  const parts: FrontParts = { trial, reader, port, commits: [], initialize };
  // Extend the reader itself instead of wrapping it: code that lists the calls to this server looks
  // up what the reader has recorded on the returned object.
  return Object.assign(reader, {
    program(host) {
      const own = new Front(host, parts);
      const running = server.program(own.host);
      front = own;
      return {
        stop() {
          own.stop();
          running.stop();
        },
      };
    },
    isReady: () => server.isReady() && front?.whyNotReady === null,
    whyNotReady: () =>
      server.isReady() ? `Ordeal cannot use it: ${front!.whyNotReady}` : server.whyNotReady!(),
    finish(done) {
      const onFailure = ({ message }: Error): void =>
        trial.giveUp(`${trial.name} could not be read at the end: ${message}`);
      void front!
        .read()
        .then(() => reader.conclude(), onFailure)
        .then(done);
    },
  } satisfies RunningDependency);
}
