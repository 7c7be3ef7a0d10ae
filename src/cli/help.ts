/** The layout of `--help` and of the CLI reference: commands and options by task, with examples. */
import type { Command, Option } from 'commander';

interface CommandHelp {
  /** One line, for the list of commands. */
  readonly summary: string;
  /** What follows the command's name. */
  readonly example: string;
  /** Flags by heading. Any other flag comes last, under "Options". */
  readonly options?: Readonly<Record<string, string>>;
}

export const tasks: Readonly<Record<string, Readonly<Record<string, CommandHelp>>>> = {
  'Start here': {
    init: {
      summary: "write a scenario for this project's services",
      example: '--entry src/main.ts',
    },
    try: {
      summary: 'send one input without faults and show what it caused',
      example: 'scenarios/orders.ts --sample order.json',
    },
    run: {
      summary: 'run scenarios under faults and check the results',
      example: 'scenarios/orders.ts --runs 20',
      options: {
        'Choose trials': '--seed --seeds --runs --built-in --last-failed --resume --watch',
        'Stop early': '--budget --bail',
        'Run in parallel': '--workers --shard --queue',
        Results: '--reporter --coverage --verify --keep --no-shrink --output-dir',
      },
    },
    replay: {
      summary: 'rerun one seed exactly and write its report',
      example: 'scenarios/orders.ts --seed 7 --logs',
      options: {
        'Choose the trial': '--seed --plan --bug',
        Debug: '--logs --inspect --step --until --debug',
        Results: '--trace --verify --output-dir',
      },
    },
    docs: { summary: 'print a page of the manual', example: 'getting-started' },
    doctor: { summary: 'check what works on this host or in this container', example: '--json' },
  },
  'Find more failures': {
    explore: {
      summary: 'inject a fault at every effect of your services',
      example: 'scenarios/orders.ts --budget 5m',
      options: {
        Search: '--seed --budget --bail',
        'Run in parallel': '--workers --shard --merge --queue',
        Results: '--no-shrink --output-dir',
      },
    },
    hunt: {
      summary: 'run a coverage-guided search',
      example: 'scenarios/orders.ts --budget 30m',
      options: {
        Search: '--budget --until-stable --seed --corpus --built-in --workers',
        Results: '--coverage --no-shrink --output-dir',
      },
    },
    worker: { summary: 'run trials from a Redis queue', example: '--queue redis://localhost:6379' },
  },
  'Understand a failure': {
    report: {
      summary: 'write HTML reports, or merge the results of shards',
      example: '--merge blobs',
    },
    shrink: {
      summary: 'find the smallest plan that still fails',
      example: 'reports/orders/7',
      options: { 'Choose the trial': '--seed --plan --bug', Search: '--runs --budget --workers' },
    },
    explain: {
      summary: 'find the faults and settings that a failure depends on',
      example: 'reports/orders/7',
      options: { 'Choose the trial': '--seed --bug', Search: '--futures --budget --workers' },
    },
    trace: {
      summary: 'print, filter or export a trace',
      example: 'reports/orders/7/replay/trace.jsonl --from 15 --until 16',
      options: { Filter: '--only --machine --from --until' },
    },
    triage: {
      summary: 'list, mute or unmute known failures',
      example: '<failure> --mute "fix in review"',
    },
  },
  'Test Kafka and its settings': {
    audit: {
      summary: 'test which guarantees a configuration keeps',
      example: 'server.properties producer.properties --require no-loss',
      options: {
        Configuration: '--set --topic',
        'Choose trials': '--guarantees --faults --rounds --workers',
        Results: '--require --json --no-shrink --output-dir',
      },
    },
    list: { summary: 'list the built-in scenarios', example: '' },
    play: {
      summary: 'watch a simulated cluster in a browser and inject faults',
      example: 'group-steady',
    },
    bugs: {
      summary: 'list historical Kafka bugs, or search for them',
      example: 'KAFKA-7192 --hunt',
      options: {
        Search: '--hunt --trials --seed --workers',
        Results: '--page --no-shrink --output-dir',
      },
    },
  },
  'Run a live cluster': {
    serve: {
      summary: 'run a Kafka-compatible cluster on real sockets',
      example: '--brokers 3 --control 9099',
      options: {
        Brokers: '--brokers --node-ids --node',
        Network: '--port --host --advertised-host --control',
        Settings: '--config --set --no-env',
        Storage: '--data --log-dirs',
      },
    },
    control: { summary: 'print its state, or add or remove a broker', example: 'add-broker' },
  },
};

/** Applies `tasks` to the finished command tree. */
export function arrangeHelp(ordeal: Command): void {
  const commands = Object.entries(tasks).flatMap(([task, helps]) =>
    Object.entries(helps).map(([name, { summary, example, options = {} }]) => {
      const command = ordeal.commands.find((one) => one.name() === name)!;
      groupOptions(command, options);
      return command
        .helpGroup(`${task}:`)
        .summary(summary)
        .addHelpText('after', `\nExample:\n  ordeal ${name} ${example}`.trimEnd());
    }),
  );
  moveToFront(ordeal.commands, commands);
  ordeal.configureHelp({ subcommandTerm: (command) => command.name() });
  ordeal
    .commandsGroup('Help:')
    .helpCommand('help [command]', "print a command's options and an example");
}

function groupOptions(command: Command, groups: Readonly<Record<string, string>>): void {
  const option = (flag: string): Option => command.options.find(({ long }) => long === flag)!;
  const grouped = Object.entries(groups).flatMap(([heading, flags]) =>
    flags.split(' ').map((flag) => option(flag).helpGroup(`${heading}:`)),
  );
  moveToFront(command.options, grouped);
}

/** Commander prints groups and their items in the order of its own lists. */
function moveToFront<Item>(list: readonly Item[], first: readonly Item[]): void {
  (list as Item[]).splice(0, list.length, ...new Set([...first, ...list]));
}
