/**
 * Lists each key of a project that the draft does not use. A key that no rule knows is listed too.
 * The readers of mounts and fields list the values that they refuse.
 */

import { anyOf } from '../../base/patterns.ts';
import { isFields } from '../read/repository.ts';
import type { Container } from './container.ts';
import { type Drafting, ofKind } from './drafting.ts';

/** The key is used with all that is in it, or its own keys decide. Any other text is a reason. */
const [used, inside] = ['used', 'inside'];

/** A path has a space between its keys, and `*` in the place of a list index or a name. */
type Rules = readonly (readonly [path: RegExp, outcome: string])[];

const extension = 'It is an extension. Its anchors apply where they are used.';
const oneNetwork = 'All machines share one simulated network.';

const common: Rules = [
  [
    /^(image|hostname|container_name|profiles|links|fileEnv|(ports|expose) \* (target|published|protocol))$/,
    used,
  ],
  [/^(env_file \* (path|required)|networks \* (aliases|ipv4_address))$/, used],
  [/^(extends|(ports|expose|env_file|networks)( \*)?)$/, inside],
  [/(^| )x-[^ ]*$/, extension],
];

const ofMachine: Rules = [
  ...common,
  [
    anyOf(
      /^(build|dockerfile|command|entrypoint|environment|working_dir|user|restart|scale)$/,
      /^(stop_signal|stop_grace_period|healthcheck (test|disable)|deploy replicas)$/,
      /^(depends_on \* condition|(volumes|secrets|configs) \* (type|source|sourcePath|target))$/,
    ),
    used,
  ],
  [/^(healthcheck|deploy|(depends_on|volumes|secrets|configs)( \*)?)$/, inside],
  [
    /^healthcheck (interval|timeout|retries|start_period|start_interval)$/,
    'A health check runs every second, until it first succeeds.',
  ],
  [
    /^(volumes \* (read_only|bind|volume|tmpfs|consistency)|read_only|tmpfs)$/,
    'A machine writes only to its own copy of each file.',
  ],
  [
    /^(secrets|configs) \* (uid|gid|mode)$/,
    'A mounted file keeps the mode that it has on the host.',
  ],
  [/^volumes_from$/, 'Machines cannot share a volume.'],
  [
    /^(deploy resources|mem\w*|cpu\w*|ulimits|shm_size|pids_limit|oom_\w+|blkio_config|storage_opt)$/,
    'Ordeal sets no resource limits.',
  ],
  [
    /^(deploy (restart_policy|mode|placement|update_config|rollback_config|endpoint_mode)|depends_on \* (restart|required))$/,
    'Ordeal starts and restarts the machines.',
  ],
  [
    /^(networks \* \w+|ports \* \w+|network_mode|net|dns\w*|domainname|mac_address|external_links)$/,
    oneNetwork,
  ],
  [/^extra_hosts$/, 'Add the hosts that it needs to addresses or stubs.'],
  [
    /^(privileged|cap_add|cap_drop|security_opt|sysctls|devices|gpus|group_add|pid|ipc|uts|userns_mode|cgroup\w*|runtime|init|isolation)$/,
    "Every machine has Ordeal's own sandbox.",
  ],
  [/^(post_start|pre_stop)$/, 'Hooks do not run.'],
  [
    /^(logging|log_driver|log_opt|(deploy )?labels|label_file|annotations|tty|stdin_open|attach|develop|pull_policy|platform)$/,
    'It concerns only the container engine.',
  ],
];

const readFromKafka = anyOf(
  /^KAFKA_(CFG_)?((ADVERTISED_)?LISTENERS|AUTO_CREATE_TOPICS_ENABLE|NUM_PARTITIONS)$/,
  /^KAFKA_(ADVERTISED_(HOST_NAME|PORT)|CREATE_TOPICS(_SEPARATOR)?)$/,
  /^(ZOOKEEPER_CLIENT_PORT|SCHEMA_REGISTRY_LISTENERS)$/,
);
const replaced =
  "Ordeal's own cluster or schema registry takes its place, with its addresses and topics.";

const ofTopLevel: Rules = [
  [/^(name|(secrets|configs) \* file)$/, used],
  [/^(secrets|configs)( \*)?$/, inside],
  [/^(secrets|configs) \* (content|environment|external|name)$/, 'Only a file can be mounted.'],
  [/^version$/, 'Compose itself ignores it.'],
  [/^networks$/, oneNetwork],
  [/^volumes$/, "A machine's files last through its restarts."],
  [/(^| )x-[^ ]*$/, extension],
];

const byName = /^(networks|depends_on|volumes|secrets|configs)$/;

export function listUnused(drafting: Drafting): void {
  const { project, roles, notes } = drafting;
  const visit = (owner: string, rules: Rules, value: unknown, path: string[]): void => {
    for (const [key, inner] of Object.entries(
      isFields(value) || Array.isArray(value) ? value : {},
    )) {
      const own = [...path, Array.isArray(value) ? '*' : key];
      const shape = own.map((one, at) => (at === 1 && byName.test(own[0]!) ? '*' : one)).join(' ');
      const outcome = rules.find(([pattern]) => pattern.test(shape))?.[1];
      if (outcome === inside) visit(owner, rules, inner, own);
      else if (outcome !== used)
        notes.unused(
          owner,
          own.filter((one) => one !== '*').join('.'),
          outcome ?? 'Ordeal does not know this key.',
        );
    }
  };
  visit('', ofTopLevel, project.rest, []);
  for (const { name, service } of [
    ...roles.keys(),
    ...ofKind(drafting, 'kafka', 'zookeeper', 'registry'),
  ])
    if (Object.values(service.networks ?? {}).some((one) => !one?.aliases && !one?.ipv4_address))
      notes.unused(name, 'networks', oneNetwork);
  for (const one of roles.keys()) {
    listValues(drafting, one);
    visit(one.name, ofMachine, one.service, []);
  }
  for (const { name, service, env } of ofKind(drafting, 'kafka', 'zookeeper', 'registry')) {
    visit(name, [...common, [/^environment$/, used], [/./, replaced]], service, []);
    for (const key of Object.keys({ ...service.environment, ...env }))
      if (!readFromKafka.test(key)) notes.unused(name, `environment.${key}`, replaced);
  }
}

/** The entries of used keys that have no effect. */
function listValues(drafting: Drafting, { name, service, env, needs }: Container): void {
  const { roles, notes } = drafting;
  const there = [...roles.keys(), ...ofKind(drafting, 'kafka', 'zookeeper', 'registry', 'topics')];
  for (const other of needs.filter((one) => !there.some((its) => its.name === one)))
    notes.unused(
      name,
      `${other in (service.depends_on ?? {}) ? 'depends_on' : 'links'}.${other}`,
      'That container is not in the scenario.',
    );
  for (const key of Object.keys(service.environment ?? {}).filter(
    (one) => !Object.hasOwn(env, one),
  ))
    notes.unused(
      name,
      `environment.${key}`,
      'Its value would come from the shell: pass it with --env.',
    );
  if (service.ports?.some(({ published }) => published))
    notes.unused(
      name,
      'ports.published',
      "No port of the host is opened. A load uses the machine's own port.",
    );
  for (const key of ['ports', 'expose'] as const)
    for (const { target, protocol } of service[key] ?? [])
      if ((protocol ?? 'tcp') !== 'tcp')
        notes.unused(name, `${key}.${target}/${protocol}`, 'Only TCP passes between machines.');
}
