/** The source of the scenario that `init` has drafted. */

import { relative, resolve } from '../../base/paths.ts';
import { signsOf } from '../../dependencies/registry.ts';
import { packageAround } from '../../node-runtime/loader/resolve.ts';
import {
  type Draft,
  type DraftFlow,
  type DraftLoad,
  type DraftServer,
  type DraftService,
  databaseOptions,
  isLeftOut,
  usableName,
} from '../draft.ts';
import type { UnknownServer } from '../read/project.ts';
import { namedTopics } from '../read/topics.ts';
import { keyOf, quoted, Slot, written } from '../template.ts';
import { leftOutOf } from './inventory.ts';

type FileOf = (path: string) => Slot;

const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);
export const commented = (lines: readonly string[]): string[] => lines.map((line) => `// ${line}`);
export const todo = (text: string): string => `// TODO: ${text}`;

/** Nothing if there are no lines. */
export const block = (open: string, lines: readonly string[], close: string): string[] =>
  lines.length === 0 ? [] : [open, ...indented(lines), close];

/** Undefined values and empty lists are left out. */
export const fields = (values: object): string[] =>
  Object.entries(values)
    .filter(([, value]) => value !== undefined && written(value) !== '[]')
    .map(([name, value]) => `${keyOf(name)}: ${written(value)},`);

/** A path, as a scenario of the project `root` names it. */
export function urlOf(root: string, path: string): Slot {
  const parts = relative(resolve(root, 'scenarios'), path).split(/[\\/]/);
  const url = parts.map((part) => part.replace(/[%#?]/g, encodeURIComponent)).join('/');
  return new Slot(`new URL(${quoted(url)}, import.meta.url)`);
}

/** With `calmMs`, the load runs for that time, and there are no faults. */
export function scenarioText(name: string, draft: Draft, calmMs?: number): string {
  const { servers, services, loads, flows, setUp } = draft;
  const file: FileOf = (path) => urlOf(draft.project.root, path);
  const handled = Object.keys(draft.handled).map(
    (from) => `handled(${written({ from: from.includes('://') ? { http: from } : from })}),`,
  );
  const expected = [...flows.flatMap(flowLines), ...handled];
  const isGone = (key: string): boolean =>
    services.some((one) => one.name === key.split(':')[0] && isLeftOut(draft, one));
  const addresses = Object.entries(draft.addresses).filter(([key]) => !isGone(key));
  const imports = [
    ...(flows.length > 0 ? ['flow'] : []),
    ...(handled.length > 0 ? ['handled'] : []),
    'scenario',
    ...(setUp.length > 0 ? ['type SetUp'] : []),
  ];
  const settings = { 'auto.create.topics.enable': true, 'default.replication.factor': 3 };
  const topics = draft.topics.map((topic) => ({ ...topic, partitions: topic.partitions ?? 3 }));
  const unseen = (names: readonly string[], why: string): string[] =>
    [...new Set(names)]
      .filter((topic) => !topics.some((one) => one.name === topic))
      .map((topic) => `${written({ name: topic })}, ${todo(why)}`);
  const isIdle = draft.reads.length + draft.writes.length + loads.length === 0;
  const topicLines = [
    ...topics.map((topic) => `${written(topic)},`),
    ...unseen(isIdle ? namedTopics(draft.project) : [], 'Only the configuration names this topic.'),
    ...unseen(
      flows.flatMap(({ deadLetter }) => deadLetter?.topic ?? []),
      'This name is a guess.',
    ),
  ];
  const machines = [
    ...servers.flatMap((server) => serverLines(server, file)),
    ...(draft.project.unknownServers ?? []).flatMap(unknownServerLines),
    ...services.flatMap((service) => serviceLines(draft, service, file)),
  ];
  const stubs = draft.stubs
    .toSorted((a, b) => b.url.length - a.url.length)
    .map(({ url, ...response }) => `${quoted(url)}: ${written(response)},`);
  const failed = draft.failedLoads.flatMap(loadLines);
  const groups = (draft.shareGroups ?? []).flatMap((group) => [
    todo("Use your cluster's value. Kafka's default is latest, which skips waiting records."),
    ...fields({ [group]: { 'share.auto.offset.reset': 'earliest' } }),
  ]);
  const body = [
    ...fields({
      name,
      description: `The services of ${name} keep working while machines and networks fail.`,
      cluster: draft.createsTopics ? { settings } : undefined,
    }),
    ...block('topics: [', topicLines, '],'),
    ...block(
      'schemas: [',
      draft.schemas.map((one) => `${written({ ...one, file: file(one.file) })},`),
      '],',
    ),
    ...block('groupConfigs: {', groups, '},'),
    ...block('machines: {', machines, '},'),
    ...block('addresses: {', fields(Object.fromEntries(addresses)), '},'),
    ...block('stubs: {', stubs, '},'),
    ...block('load: [', [...loads.flatMap(loadLines), ...commented(failed)], '],'),
    ...(loads.length === 0 ? withoutLoad : []),
    ...(calmMs === undefined
      ? fields({ faults: loads.length === 0 ? { service: {} } : undefined })
      : fields({ faults: {}, phases: { chaosMs: calmMs, calmMs: 0 } })),
    ...(expected.length === 0
      ? [todo('No input caused a write, so loss is not checked.')]
      : block('expect: [', expected, '],')),
    ...block('leftOut: {', fields(Object.fromEntries(leftOutOf(draft))), '},'),
  ];
  const lines = [
    `import { ${imports.join(', ')} } from 'ordeal';`,
    ...new Set(
      servers.map(
        ({ kind }) =>
          `import { ${kind} } from 'ordeal/${kind.replace(/[A-Z]/g, '-$&').toLowerCase()}';`,
      ),
    ),
    '',
    ...block('const setUp: SetUp = async (send) => {', setUp, '};\n'),
    ...block('export default scenario({', body, '});'),
  ];
  return `${lines.join('\n')}\n`;
}

function serverLines(server: DraftServer, file: FileOf): string[] {
  const options = written(databaseOptions(server, file));
  const advice = signsOf(server)?.todo;
  return [
    ...(advice ? [todo(advice)] : []),
    `${keyOf(server.name)}: ${server.kind}(${options === '{}' ? '' : options}),`,
  ];
}

/** Commented out, because `init` starts no program that it has only guessed. */
function unknownServerLines(server: UnknownServer): string[] {
  const { name, image, command, isInstalled, variables, port } = server;
  const env =
    variables.length > 0 ? Object.fromEntries(variables.map((one) => [one, ''])) : undefined;
  return [
    todo(
      `To run the container ${quoted(image)}, correct this draft and remove its stubs (ordeal docs servers).`,
    ),
    ...(isInstalled
      ? []
      : [todo(`The program ${quoted(command[0]!)} is in no folder of the PATH: install it.`)]),
    ...commented(
      block(`${keyOf(usableName(name))}: {`, fields({ command, env, server: { port } }), '},'),
    ),
  ];
}

function serviceLines(draft: Draft, service: DraftService, file: FileOf): string[] {
  const { name, entry, cwd, args, env, guessed = [], replicas, startUpMs, problem } = service;
  const { command } = service;
  const mounts = Object.entries(service.mounts ?? {}).map(([at, path]) => [
    at,
    relative(cwd, path) || '.',
  ]);
  // A server may keep state in memory, so only a lone consumer gets a second instance.
  const isLoneConsumer =
    draft.services.length === 1 &&
    draft.loads.length > 0 &&
    draft.loads.every(({ kind }) => kind === 'topic');
  const settings = [
    ...fields({
      ...(command ? { command } : { entry: file(entry) }),
      cwd: !command && packageAround(entry)?.directory === cwd ? undefined : file(cwd),
      args,
      defaultEnv: service.defaultEnv,
      setUp: service.isSetup || undefined,
      count: replicas ? Math.min(replicas, 3) : isLoneConsumer ? 2 : undefined,
      startUpMs,
      envFiles: service.envFiles.map(file),
    }),
    ...probeLines(service),
    ...block('mounts: {', fields(Object.fromEntries(mounts)), '},'),
    ...block('env: {', fields(env), '},'),
    // If it did not start, what was read about it may be wrong.
    ...fields({ guessed: problem !== undefined || guessed }),
    ...(service.mayIdle
      ? [`mayIdle: true, ${todo('No load makes this service use a topic.')}`]
      : []),
  ];
  const lines = block(`${keyOf(name)}: {`, settings, '},');
  if (problem === undefined) return lines;
  // The error is the service's own text, which may hold a secret.
  return [
    todo('This did not run. `ordeal init` prints why.'),
    ...(isLeftOut(draft, service) ? commented(lines) : lines),
  ];
}

function probeLines({ livenessProbe, ports, isSetup }: DraftService): string[] {
  if (livenessProbe === undefined || isSetup) return [];
  const leftOut = (why: string): string => todo(`Its liveness probe is left out: ${why}.`);
  if (typeof livenessProbe === 'string') return [leftOut(livenessProbe)];
  const lines = block('livenessProbe: {', fields(livenessProbe), '},');
  if (ports === undefined || ports.includes(livenessProbe.port)) return lines;
  // The port may come from a compose file, or be a guess.
  return [leftOut(`the service listened on ${ports.join(', ') || 'no port'}`), ...commented(lines)];
}

const withoutLoad = [
  todo('No input was found. Add a `load`, unless a service creates the input itself.'),
  'workload: { producers: 0, consumers: 0 },',
];

function loadLines(load: DraftLoad): string[] {
  const { kind, target, method, perSecond, source } = load;
  const parameters = /\bstate\./.test(source) ? 'n, { state }' : 'n';
  const lines = [
    ...fields({
      [kind]: target,
      method: method === 'POST' ? undefined : method,
      perSecond,
      guessed: !load.isCaptured || undefined,
    }),
    ...(load.needsSetUp ? ['setUp,'] : []),
    ...(load.todo === null ? [] : [todo(load.todo)]),
    `${kind === 'http' ? 'request' : 'record'}: (${parameters}) => (${source}),`,
  ];
  return block('{', lines, '},');
}

function flowLines(flow: DraftFlow): string[] {
  const { from, to, id, isOrdered, isShared, deadLetter } = flow;
  // A dead letter may wrap its input in any way, so each of its words may be the id.
  const words = new Slot('(record) => record.value.match(/[\\w@.-]+/g)');
  const went = deadLetter?.malformedTo ? `went to ${deadLetter.malformedTo}` : 'did not go there';
  const lines = [
    `from: ${from},`,
    `to: ${to},`,
    `id: ${id},`,
    ...fields({ order: isOrdered ? 'per-key' : undefined }),
    ...(deadLetter?.isGuess
      ? [todo(`This topic is a guess: a malformed record ${went}. Check deadLetter.`)]
      : []),
    ...fields({
      deadLetter: deadLetter && { topic: deadLetter.topic, id: words },
      sharedOutput: isShared || deadLetter !== undefined || undefined,
    }),
  ];
  return block('flow({', lines, '}),');
}
