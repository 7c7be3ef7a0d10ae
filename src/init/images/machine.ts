/** The fields of the machine that runs a container. */

import { relative } from '../../base/paths.ts';
import { machineSchema } from '../../services/context/machines.ts';
import { withoutPlaceholders } from '../../services/declared/command-fields.ts';
import type { Fields } from '../read/repository.ts';
import { mapLeaves } from '../template.ts';
import { urlOf } from '../write/scenario-text.ts';
import { consoleAddresses } from './addresses.ts';
import type { Container } from './container.ts';
import { countOf, type Drafting } from './drafting.ts';
import { isJob } from './kinds.ts';
import { emptyFoldersOf, mountsOf } from './mounts.ts';
import { isAwaited } from './roles.ts';
import { serverOf } from './server.ts';

const unitsMs = { h: 3_600_000, m: 60_000, s: 1_000, ms: 1, us: 0.001 };

/** Values are plain data or slots. */
export function machineOf(drafting: Drafting, container: Container): Fields {
  const { root, roles, names, order, notes } = drafting;
  const { name, service, image, cwd, env, replicas } = container;
  const role = roles.get(container)!;
  /** Lists the Compose key if the field does not take its value. */
  const field = (to: keyof typeof machineSchema.shape, key: string, value: unknown): Fields => {
    if (value === undefined) return {};
    const escaped = mapLeaves(value, literal);
    const { error } = machineSchema.shape[to].safeParse(escaped);
    if (error) notes.unused(name, key, `A machine's ${to} cannot have this value.`);
    return error ? {} : { [to]: escaped };
  };
  const ofService: typeof field = (to, key, value) => {
    if (role === 'service') return field(to, key, value);
    if (value !== undefined) notes.unused(name, key, 'A server or a set-up job does not use it.');
    return {};
  };
  if (role === 'setUp' && service.healthcheck)
    notes.unused(name, 'healthcheck', 'A set-up job runs to its end.');
  if (service.image?.endsWith(':'))
    notes.todo('An image whose tag is empty has the tag latest in the draft.');
  const mounts = mountsOf(drafting, container);
  const scaleKey = service.deploy?.replicas ? 'deploy.replicas' : 'scale';
  if (role === 'service' && replicas > countOf(container, role))
    notes.todo(`${name} has ${countOf(container, role)} instances, the most that it can have.`);
  const runsOnce =
    role === 'service' && (isJob(container) || isAwaited(container, [...roles.keys()]));
  const restart = service.restart?.replace('unless-stopped', 'always').replace(/:\d+$/, '');
  const isEmptied = service.entrypoint !== undefined && service.command?.length === 0;
  return {
    image,
    cwd: urlOf(root, cwd),
    ...field('entrypoint', 'entrypoint', service.entrypoint),
    ...field('command', 'command', isEmptied ? undefined : service.command),
    ...field('workdir', 'working_dir', service.working_dir || undefined),
    ...field('volumes', 'volumes', emptyFoldersOf(drafting, container)),
    ...field('user', 'user', service.user || undefined),
    ...field('stopSignal', 'stop_signal', service.stop_signal),
    ...ofService('stopWithinMs', 'stop_grace_period', millisecondsOf(service.stop_grace_period)),
    ...ofService('count', scaleKey, replicas > 1 ? countOf(container, 'service') : undefined),
    ...(runsOnce && { restart: 'on-failure', mayIdle: true }),
    ...ofService('restart', 'restart', restart),
    ...field('healthCheck', 'healthcheck', role === 'setUp' ? undefined : healthCheckOf(container)),
    dependsOn: order.get(container)!.map((one) => names.get(one)),
    ...(role === 'server'
      ? { server: serverOf(drafting, container, mounts) }
      : { defaultEnv: false }),
    ...(role === 'setUp' && { setUp: true }),
    ...(role !== 'server' && { mayNotReach: consoleAddresses(drafting, container) }),
    mounts: Object.fromEntries([...mounts].map(([at, path]) => [at, relative(cwd, path) || '.'])),
    env: mapLeaves(env, literal),
  };
}

const literal = (leaf: unknown): unknown =>
  typeof leaf === 'string' ? withoutPlaceholders(leaf) : leaf;

function healthCheckOf({ service: { healthcheck } }: Container): string[] | false | undefined {
  const [form, ...words] = healthcheck?.test ?? [];
  if (form === 'NONE' || /^true$/i.test(healthcheck?.disable ?? '')) return false;
  if (form === undefined) return undefined;
  return form === 'CMD' ? words : ['/bin/sh', '-c', ...words];
}

/** Reads `1m30s`. Any other text gives NaN. */
function millisecondsOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  let total = 0;
  const rest = text.replace(/(\d{1,9}(?:\.\d{1,9})?)(ms|us|[hms])/g, (_, number, unit) => {
    total += Number(number) * unitsMs[unit as keyof typeof unitsMs];
    return '';
  });
  return rest === '' ? Math.round(total) : Number.NaN;
}
