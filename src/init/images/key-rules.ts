/** Which keys of a Compose file the draft uses, and why it does not use the others. */

import { anyOf } from '../../base/patterns.ts';

/** The key is used with all that is in it, or its own keys decide. Any other text is a reason. */
export const [used, inside] = ['used', 'inside'];

/** A path has a space between its keys, and `*` in the place of a list index or a name. */
export type Rules = readonly (readonly [path: RegExp, outcome: string])[];

const extension = 'It is an extension. Its anchors apply where they are used.';
export const oneNetwork = 'All machines share one simulated network.';

const common: Rules = [
  [
    /^(image|hostname|container_name|profiles|links|(ports|expose) \* (target|published|protocol))$/,
    used,
  ],
  [/^(env_file \* (path|required|values)|networks \* (aliases|ipv4_address))$/, used],
  [/^(extends|(ports|expose|env_file|networks)( \*)?)$/, inside],
  [/(^| )x-[^ ]*$/, extension],
];

export const ofMachine: Rules = [
  ...common,
  [
    anyOf(
      /^build (context|dockerfile|dockerfile_inline|target|args)$/,
      /^(dockerfile|command|entrypoint|environment|working_dir|user|restart|scale)$/,
      /^(stop_signal|stop_grace_period|healthcheck (test|disable)|deploy replicas)$/,
      /^(depends_on \* condition|(volumes|secrets|configs) \* (type|source|sourcePath|target))$/,
    ),
    used,
  ],
  [/^build \w+$/, 'Only the command that builds the image uses it.'],
  [/^(build|healthcheck|deploy|(depends_on|volumes|secrets|configs)( \*)?)$/, inside],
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

export const readFromKafka = anyOf(
  /^KAFKA_(CFG_)?((ADVERTISED_)?LISTENERS|AUTO_CREATE_TOPICS_ENABLE|NUM_PARTITIONS)$/,
  /^KAFKA_(ADVERTISED_(HOST_NAME|PORT)|CREATE_TOPICS(_SEPARATOR)?)$/,
  /^(ZOOKEEPER_CLIENT_PORT|SCHEMA_REGISTRY_LISTENERS)$/,
);
export const replaced =
  "Ordeal's own cluster or schema registry takes its place, with its addresses and topics.";

export const ofReplaced: Rules = [...common, [/^environment$/, used], [/./, replaced]];

export const ofTopLevel: Rules = [
  [/^(name|(secrets|configs) \* file)$/, used],
  [/^(secrets|configs)( \*)?$/, inside],
  [/^(secrets|configs) \* (content|environment|external|name)$/, 'Only a file can be mounted.'],
  [/^version$/, 'Compose itself ignores it.'],
  [/^networks$/, oneNetwork],
  [/^volumes$/, "A machine's files last through its restarts."],
  [/(^| )x-[^ ]*$/, extension],
];
