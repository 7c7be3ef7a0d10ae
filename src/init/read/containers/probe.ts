/** The liveness probe of a Kubernetes container. */
import {
  type LivenessProbe,
  livenessProbeSchema,
} from '../../../services/declared/probe-fields.ts';
import { type Fields, fields, list, type Repository, string } from '../repository.ts';

/** Kubernetes takes 0 for the default. */
const count = (value: unknown): number | undefined => Number(value) || undefined;
const ms = (seconds: unknown): number | undefined => count(Number(seconds) * 1000);

/** A string says why a scenario cannot have the probe. */
export function probeOf(
  { secrets }: Repository,
  container: Fields,
): LivenessProbe | string | undefined {
  if (!container.livenessProbe) return undefined;
  const probe = fields(container.livenessProbe);
  if (probe.exec || probe.grpc) return `Ordeal runs no ${probe.exec ? 'exec' : 'grpc'} probe`;
  const { port, path, httpHeaders, scheme } = fields(probe.httpGet ?? probe.tcpSocket);
  if (scheme === 'HTTPS') return 'Ordeal runs no HTTPS probe';
  const named = list(container.ports)
    .map(fields)
    .find(({ name }) => name === port);
  const headers = list(httpHeaders)
    .map(fields)
    .map(({ name, value }) => [string(name), string(value)]);
  const values = Object.entries({
    port: Number(named?.containerPort ?? port),
    path: probe.httpGet && secrets.hide('', string(path).replace(/^\/?/, '/')),
    headers: headers.length > 0 ? secrets.hideAll(Object.fromEntries(headers)) : undefined,
    initialDelayMs: ms(probe.initialDelaySeconds),
    periodMs: ms(probe.periodSeconds),
    timeoutMs: ms(probe.timeoutSeconds),
    failureThreshold: count(probe.failureThreshold),
    startUpWithinMs: container.startupProbe && allowanceMs(fields(container.startupProbe)),
  }).filter(([, value]) => value !== undefined);
  const { data, error } = livenessProbeSchema.safeParse(Object.fromEntries(values));
  return data ?? `its ${String(error.issues[0]!.path[0])} could not be read`;
}

const allowanceMs = ({ initialDelaySeconds, periodSeconds, failureThreshold }: Fields): number =>
  (ms(initialDelaySeconds) ?? 0) + (count(failureThreshold) ?? 3) * (ms(periodSeconds) ?? 10_000);
