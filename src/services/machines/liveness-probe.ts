/**
 * Probes a process as the kubelet does. The probes come from a machine outside the topology, which
 * no fault can reach.
 */

import { msToMicros } from '../../base/time.ts';
import type { Host, Program } from '../../host/host.ts';
import type { LivenessProbe } from '../declared/probe-fields.ts';
import type { HostSubscriber } from '../effects/intercept.ts';

/** No machine of a scenario can have an underscore in its name. */
export const proberOf = (machine: string): string => `probe_${machine}`;

/** Hides the connections of probes from a subscriber. */
export const withoutProbes = (subscriber: HostSubscriber): HostSubscriber => ({
  ...subscriber,
  accept: (next, connection) =>
    connection.peer.startsWith(proberOf('')) ? {} : (subscriber.accept?.(next, connection) ?? {}),
});

interface Probed {
  readonly machine: string;
  /** The process has ended, or is being stopped. */
  isOver(): boolean;
  onPass(): void;
  /** Called at most once, with the last failure. */
  onThreshold(failure: string): void;
}

/** Probes one process. It must start when that process does. */
export function probing(probe: LivenessProbe, target: Probed): Program {
  const { initialDelayMs = 0, periodMs = 10_000, failureThreshold = 3, path, port } = probe;
  const what = `${path === undefined ? 'a connection' : `GET ${path}`} on port ${port}`;
  return (host) => {
    const startUs = host.clock.monotonicUs();
    const ageUs = (): number => host.clock.monotonicUs() - startUs;
    let countsFromUs = msToMicros(probe.startUpWithinMs ?? 0);
    let failures = 0;
    const send = (): void => {
      if (target.isOver()) return;
      const sentUs = ageUs();
      attempt(host, target.machine, probe, (failure) => {
        if (target.isOver()) return;
        if (failure === null) {
          [failures, countsFromUs] = [0, 0];
          target.onPass();
        } else if (sentUs >= countsFromUs) failures++;
        if (failures === failureThreshold) target.onThreshold(`${what} ${failure}`);
        else host.timers.after(sentUs + msToMicros(periodMs) - ageUs(), send);
      });
    };
    // The kubelet's first probe comes at any time in the period that follows the delay.
    host.timers.after(msToMicros(Math.max(initialDelayMs, periodMs)), send);
    return { stop() {} };
  };
}

/** Calls `done` once, with null if the probe passes. */
function attempt(
  host: Host,
  machine: string,
  { port, path, headers = {}, timeoutMs = 1_000 }: LivenessProbe,
  done: (failure: string | null) => void,
): void {
  let isDone = false;
  let response = '';
  const settle = (failure: string | null): void => {
    if (!isDone) done(failure);
    isDone = true;
  };
  const connection = host.network.connect(
    { host: machine, port },
    {
      onOpen() {
        if (path !== undefined) return;
        settle(null);
        connection.close();
      },
      // It stays open after the status, so that the server can write the body.
      onData(bytes) {
        if (isDone) return;
        response += Buffer.from(bytes).toString('latin1');
        const status = /^HTTP\/1\.[01] ([2-9]\d\d)/m.exec(response)?.[1];
        if (status !== undefined) settle(Number(status) < 400 ? null : `got status ${status}`);
      },
      onClose: (reason) => settle(reason === 'refused' ? 'was refused' : 'got no HTTP response'),
    },
  );
  host.timers.after(msToMicros(timeoutMs), () => {
    settle(`timed out after ${timeoutMs} ms`);
    connection.close();
  });
  if (path === undefined) return;
  const all = new Map([
    ['host', `${machine}:${port}`],
    ['user-agent', 'kube-probe/1.30'],
    ['accept', '*/*'],
    ['connection', 'close'],
  ]);
  for (const [name, value] of Object.entries(headers)) all.set(name.toLowerCase(), value);
  const lines = [...all].map(([name, value]) => `${name}: ${value}\r\n`).join('');
  connection.write(new TextEncoder().encode(`GET ${path} HTTP/1.1\r\n${lines}\r\n`));
}
