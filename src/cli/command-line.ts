/**
 * The command line: reads flags, calls one command, turns its outcome into an exit code. A command
 * is loaded when it is called: `run` needs a quarter of all modules, and is ready sooner.
 */

import { Command, CommanderError, Option } from 'commander';
import { traceSorts } from '../harness/trace/record.ts';
import { NewerFormatError } from '../stored/version.ts';
import { packageVersion } from '../sweep/about.ts';
import { exitCode, UsageError } from '../sweep/exit.ts';
import { reporterNames } from '../sweep/results/reporter-names.ts';
import type { RunFlags } from '../sweep/run/settings.ts';
import type { AuditFlags } from './commands/audit.ts';
import type { BugsFlags } from './commands/bugs.ts';
import type { ControlFlags } from './commands/control.ts';
import type { ExplainFlags } from './commands/explain.ts';
import type { ExploreFlags } from './commands/explore.ts';
import type { HuntFlags } from './commands/hunt.ts';
import type { MergeFlags } from './commands/merge.ts';
import type { PlayFlags } from './commands/play.ts';
import type { ReplayFlags } from './commands/replay.ts';
import type { ReportFlags } from './commands/report.ts';
import type { ShrinkFlags } from './commands/shrink.ts';
import type { TraceFlags } from './commands/trace.ts';
import type { TriageFlags } from './commands/triage.ts';
import type { WorkerFlags } from './commands/worker.ts';
import { addContainerFlag, RanInContainer } from './container/flag.ts';
import { addFirstSteps } from './first-steps.ts';
import { arrangeHelp } from './help.ts';
import { collect, type Done, single } from './options.ts';
import type { ServeFlags } from './serve/flags.ts';

/** The command tree. The CLI reference is generated from it. */
export function program(done: Done): Command {
  const ordeal = new Command('ordeal')
    .description(
      'Deterministic simulation testing for Kafka services: seeded faults, checks and exact ' +
        'replays.',
    )
    .version(packageVersion())
    .addHelpText('after', afterHelp)
    .exitOverride();
  addFirstSteps(ordeal, done);
  addTrials(ordeal, done);
  addReplay(ordeal, done);
  addShrink(ordeal, done);
  addTriage(ordeal, done);
  addPlay(ordeal, done);
  addExplain(ordeal, done);
  addTrace(ordeal, done);
  addSearches(ordeal, done);
  addAudit(ordeal, done);
  addCluster(ordeal, done);
  addControl(ordeal, done);
  addWorker(ordeal, done);
  addContainerFlag(ordeal);
  arrangeHelp(ordeal);
  return ordeal;
}

const afterHelp = `
A scenario describes a cluster, your services, load and faults. A trial runs it with one seed,
and on the virtual clock that seed replays the run. Start with: ordeal init

Exit codes: 0 pass, 1 property violated, 2 inconclusive, 3 not deterministic, 64 usage error,
70 internal error, 130 interrupted.`;

const reporterHelp = `output format, optionally to a file; can be repeated: ${reporterNames.join(', ')}`;

const outputDir = (): Option =>
  single('--output-dir <directory>', 'directory for results (default: reports)');

const strict = (more = ''): Option =>
  new Option(
    '--strict',
    `fail on suspicions too: violated diagnostics and missed deadlines${more}`,
  );

const complete = (): Option =>
  new Option('--complete', 'make a gap inconclusive, although the scenario has complete: false');

const noComplete = (): Option =>
  new Option('--no-complete', 'let a trial pass although it has left something unchecked');

const onApacheKafka = (): Option =>
  single(
    '--kafka <release>',
    'run on real Apache Kafka brokers: a version, a distribution or a folder of jars, or FROM:TO for an upgrade',
  );

function addTrials(ordeal: Command, done: Done): void {
  ordeal
    .command('run')
    .description('run scenarios on one or more seeds and check the results')
    .argument(
      '[scenario...]',
      'scenario files or built-in scenario names (default: those in scenarios/, or else the built-in ones, and the regressions)',
    )
    .addOption(
      new Option('--built-in', "run the built-in scenarios instead of the project's own").conflicts(
        ['lastFailed', 'resume'],
      ),
    )
    .option(
      '--seed <seed>',
      'run this seed; can be repeated (default: seeds 1 to 10 for a scenario with services, or in scenarios/ if none is named; otherwise seed 1)',
      collect,
    )
    .addOption(single('--seeds <first..last>', 'run a range of seeds, such as 1..100'))
    .addOption(single('--runs <count>', 'run seeds 1 to <count>'))
    .addOption(
      single('--budget <amount>', 'stop after a time (10m, 90s) or a number of trials (500t)'),
    )
    .addOption(single('--shard <i/n>', 'run shard i of n (i starts at 1)'))
    .option('--last-failed', 'rerun only the trials that did not pass last time')
    .option('--resume', 'continue an interrupted run')
    .option('--watch', 'rerun when a file in the current directory changes')
    .addOption(
      single(
        '-j, --workers <count>',
        'number of worker processes (default: one per core, or by load for real processes)',
      ),
    )
    .addOption(single('--bail <count>', 'stop after <count> failures'))
    .addOption(strict())
    .addOption(complete())
    .addOption(noComplete())
    .option('--verify', 'check determinism: run each seed again in another process and compare')
    .option(
      '--coverage',
      'print which properties, faults and code paths the run exercised, and write latest/lcov.info for your services',
    )
    .addOption(
      single('--keep <which>', 'which trials keep their files: all, failed (default) or none'),
    )
    .option('--no-shrink', 'do not minimize the plans of new failures')
    .addOption(
      single(
        '--queue <address>',
        'distribute trials to `ordeal worker` processes through Redis, such as redis://host:6379',
      ),
    )
    .addOption(onApacheKafka().conflicts(['queue', 'coverage']))
    .addOption(
      single(
        '--bug <id>',
        'inject a bug (see `ordeal bugs`); current-kafka imitates the known bugs of Apache Kafka',
      ).conflicts(['kafka', 'queue']),
    )
    .option('--reporter <name[=file]>', reporterHelp, collect)
    .addOption(outputDir())
    .action(async (names: string[], flags: RunFlags) => {
      const { run } = await import('./commands/run.ts');
      done(await run(names, flags));
    });
}

function addWorker(ordeal: Command, done: Done): void {
  ordeal
    .command('worker')
    .description('run trials from a Redis queue that `ordeal run --queue` fills, until interrupted')
    .addOption(
      single('--queue <address>', 'Redis address, such as redis://host:6379').makeOptionMandatory(),
    )
    .addOption(
      single('-j, --workers <count>', 'number of worker processes (default: one per core)'),
    )
    .action(async (flags: WorkerFlags) => {
      const { worker } = await import('./commands/worker.ts');
      done(await worker(flags));
    });
}

function addReplay(ordeal: Command, done: Done): void {
  ordeal
    .command('replay')
    .description('rerun one seed with tracing and write its report')
    .argument('<scenario>', 'scenario file or built-in scenario name')
    .addOption(single('--seed <seed>', 'seed to run').makeOptionMandatory())
    .addOption(
      single(
        '--plan <file>',
        'use this plan (faults and workload as JSON) instead of generating one from the seed',
      ),
    )
    .addOption(single('--trace <file>', 'write the event trace to this file'))
    .option(
      '--verify',
      'check determinism: run again without tracing in another process and compare',
    )
    .option('--logs', 'print what the services wrote to stdout and stderr, with time and machine')
    .option('--inspect', 'print the cluster state at the end, or at --until')
    .option('--step', 'step through the trace one event at a time, from the start or from --until')
    .option(
      '--debug',
      'wait for a debugger, then run the trial so that it stops at your breakpoints',
    )
    .addOption(single('--until <seconds>', 'virtual time for --inspect and --step'))
    .addOption(single('--bug <id>', 'inject a historical bug (see `ordeal bugs`)'))
    .addOption(strict(' (default with --bug, except current-kafka with services)'))
    .addOption(complete())
    .addOption(noComplete())
    .addOption(onApacheKafka().conflicts(['bug', 'debug']))
    .addOption(outputDir())
    .action(async (name: string, flags: ReplayFlags) => {
      const { replay } = await import('./commands/replay.ts');
      done(await replay(name, flags));
    });
}

function addShrink(ordeal: Command, done: Done): void {
  ordeal
    .command('shrink')
    .description('minimize a failure: find the smallest plan that fails in the same way')
    .argument('<scenario>', 'result directory of a failed trial, or a scenario with --seed')
    .addOption(single('--seed <seed>', 'failing seed'))
    .addOption(single('--plan <file>', "start from this plan file instead of the seed's plan"))
    .addOption(single('--bug <id>', 'inject a historical bug (see `ordeal bugs`)'))
    .addOption(strict(' (default with --bug, except current-kafka with services)'))
    .addOption(
      single('-j, --workers <count>', 'number of worker processes (default: one per core)'),
    )
    .addOption(onApacheKafka().conflicts('bug'))
    .addOption(single('--runs <count>', 'maximum number of plans to try').default('1000'))
    .addOption(
      single(
        '--budget <time>',
        'time limit, such as 90s (default: 2m of search, and time to confirm)',
      ),
    )
    .addOption(outputDir())
    .action(async (name: string, flags: ShrinkFlags) => {
      const { shrink } = await import('./commands/shrink.ts');
      done(await shrink(name, flags));
    });
}

function addTriage(ordeal: Command, done: Done): void {
  ordeal
    .command('triage')
    .description('list, mute or unmute the failures that earlier runs found')
    .argument('[failure...]', 'failure ids (default: all)')
    .addOption(single('--mute <reason>', 'mute these failures, so that they no longer fail a run'))
    .option('--unmute', 'unmute these failures')
    .addOption(outputDir())
    .action(async (ids: string[], flags: TriageFlags) => {
      const { triage } = await import('./commands/triage.ts');
      done(triage(ids, flags));
    });
}

function addPlay(ordeal: Command, done: Done): void {
  ordeal
    .command('play')
    .description('watch a simulated cluster in a browser and inject faults manually')
    .argument('[scenario]', 'scenario file or built-in scenario name', 'steady')
    .addOption(single('--seed <seed>', 'seed to run').default('1'))
    .addOption(single('--port <port>', 'port on 127.0.0.1; 0 picks a free port').default('0'))
    .addOption(outputDir())
    .action(async (name: string, flags: PlayFlags) => {
      const { play } = await import('./commands/play.ts');
      done(await play(name, flags));
    });
}

function addExplain(ordeal: Command, done: Done): void {
  ordeal
    .command('explain')
    .description(
      'find which faults and settings a failure depends on, and when it became inevitable',
    )
    .argument('<result>', 'result directory of a failed trial, or a scenario with --seed')
    .addOption(single('--seed <seed>', 'failing seed, when <result> is a scenario'))
    .addOption(single('--bug <id>', 'inject a historical bug (see `ordeal bugs`)'))
    .addOption(strict(' (default with --bug, except current-kafka with services)'))
    .addOption(onApacheKafka().conflicts('bug'))
    .addOption(
      single('--budget <time>', 'stop and print the findings after this time').default('60s'),
    )
    .addOption(
      single('--futures <count>', 'random continuations to try from each point in time').default(
        '8',
      ),
    )
    .addOption(
      single('-j, --workers <count>', 'number of worker processes (default: one per core)'),
    )
    .addOption(outputDir())
    .action(async (asked: string, flags: ExplainFlags) => {
      const { explain } = await import('./commands/explain.ts');
      done(await explain(asked, flags));
    });
}

function addTrace(ordeal: Command, done: Done): void {
  ordeal
    .command('report')
    .description('write an HTML report for each failed trial and a summary page')
    .argument('[directory]', 'result directory of a run or of one trial', 'reports')
    .addOption(single('--pages <count>', 'maximum number of trials that get a page').default('20'))
    .addOption(
      single(
        '--merge <directory>',
        'merge the shard results (blob reporter files) in this directory',
      ),
    )
    .option(
      '--reporter <name[=file]>',
      'with --merge: a reporter, as for `ordeal run`; can be repeated',
      collect,
    )
    .addOption(outputDir())
    .action(async (directory: string, { merge: blobs, ...flags }: ReportFlags & MergeFlags) => {
      const { report } = await import('./commands/report.ts');
      const { merge } = await import('./commands/merge.ts');
      const from = directory === 'reports' ? (flags.outputDir ?? directory) : directory;
      done(blobs === undefined ? await report(from, flags) : await merge(blobs, flags));
    });

  ordeal
    .command('trace')
    .description('print, filter or export a trace')
    .argument('<file>', 'trace.jsonl or history.jsonl.gz from a result directory')
    .addOption(
      single(
        '--only <kinds>',
        `print only these kinds of event, separated by commas: ${Object.keys(traceSorts).join(', ')}`,
      ),
    )
    .addOption(single('--machine <name>', 'print only events that involve this machine'))
    .addOption(single('--from <seconds>', 'start at this virtual time'))
    .addOption(single('--until <seconds>', 'stop at this virtual time'))
    .addOption(
      single('--to <format>', 'export a trace as perfetto or shiviz, or a history as json or edn'),
    )
    .action(async (file: string, flags: TraceFlags) => {
      const { trace } = await import('./commands/trace.ts');
      done(await trace(file, flags));
    });
}

function addSearches(ordeal: Command, done: Done): void {
  addExplore(ordeal, done);
  ordeal
    .command('hunt')
    .description('search for failures by mutating plans that reached new coverage')
    .argument(
      '[scenario...]',
      'scenario files or built-in scenario names (default: those in scenarios/, or else swarm)',
    )
    .option('--built-in', "search swarm instead of the project's own scenarios")
    .addOption(strict(' (default for swarm)'))
    .addOption(complete())
    .addOption(noComplete())
    .addOption(
      single(
        '--budget <amount>',
        'stop after a time (10m, 90s) or a number of trials (500t)',
      ).default('10m'),
    )
    .addOption(single('--seed <seed>', 'seed of the search'))
    .addOption(
      single('-j, --workers <count>', 'number of worker processes (default: one per core)'),
    )
    .option(
      '--coverage',
      'print which properties, faults and code paths the search exercised, and write latest/lcov.info for your services',
    )
    .option(
      '--until-stable',
      'stop early when the last half of the trials, and at least 32, reached no new coverage (of your own code, if it has branches)',
    )
    .option('--no-shrink', 'do not minimize the plans of new failures')
    .addOption(
      single(
        '--corpus <dir>',
        'load starting plans from this directory and save new ones there (default: start from ' +
          'the built-in corpus)',
      ),
    )
    .addOption(new Option('--kafka [release]').hideHelp())
    .addOption(outputDir())
    .action(async (names: string[], flags: HuntFlags) => {
      const { hunt } = await import('./commands/hunt.ts');
      done(await hunt(names, flags));
    });

  ordeal
    .command('bugs')
    .description('list the historical Kafka bugs that can be injected, or search for them')
    .argument('[id...]', 'bug ids (default: all)')
    .option('--hunt', 'inject each bug and search for it, with random seeds and with guided search')
    .addOption(
      single('--trials <count>', 'maximum trials per bug and search method').default('300'),
    )
    .addOption(single('--seed <seed>', 'seed of the search'))
    .addOption(
      single('-j, --workers <count>', 'number of worker processes (default: one per core)'),
    )
    .option('--no-shrink', 'do not minimize the failing plans')
    .addOption(single('--page <file>', 'write the results to this Markdown file'))
    .addOption(outputDir())
    .action(async (ids: string[], flags: BugsFlags) => {
      const { bugs } = await import('./commands/bugs.ts');
      done(await bugs(ids, flags));
    });
}

function addAudit(ordeal: Command, done: Done): void {
  ordeal
    .command('audit')
    .description('test which guarantees a Kafka configuration keeps under which faults')
    .argument(
      '[file...]',
      'properties files, files of KAFKA_* variables, or kafka-topics --describe output',
    )
    .option('--set <name=value>', 'override a setting; can be repeated', collect)
    .addOption(single('--topic <name>', 'which of the described topics to audit'))
    .option(
      '--require <cells>',
      'exit with 1 if one of these cells breaks, or 2 if it is untested: all, <guarantee>, ' +
        '<guarantee>:<fault> or all:<fault>, separated by commas (default: no-loss under the ' +
        'faults of one broker)',
      collect,
    )
    .option(
      '--guarantees <list>',
      'only these of no-loss, order, no-duplicates, offsets-durable, at-least-once, available',
      collect,
    )
    .option(
      '--faults <list>',
      'only these of broker-crash, isolated-leader, power-loss-broker, power-loss-rack, ' +
        'power-loss-all, lost-disk, consumer-crash, consumer-pause',
      collect,
    )
    .addOption(single('--rounds <count>', 'trials for each situation of a fault').default('2'))
    .option('--no-shrink', 'do not minimize the plans of cells that break')
    .option('--json', 'print the result as JSON')
    .addOption(
      single('-j, --workers <count>', 'number of worker processes (default: one per core)'),
    )
    .addOption(outputDir())
    .action(async (files: string[], flags: AuditFlags) => {
      const { audit } = await import('./commands/audit.ts');
      done(await audit(files, flags));
    });
}

function addCluster(ordeal: Command, done: Done): void {
  ordeal
    .command('list')
    .description('list the built-in scenarios')
    .action(async () => {
      const { list } = await import('./commands/list.ts');
      process.stdout.write(await list());
      done(exitCode.ok);
    });

  ordeal
    .command('serve')
    .description('run a Kafka-compatible cluster on real sockets until interrupted')
    .addOption(single('--brokers <count>', 'number of brokers (default: 3, or 1 with node.id)'))
    .addOption(single('--node-ids <list>', 'their ids, separated by commas (default: 1,2,3)'))
    .addOption(
      single(
        '--port <port>',
        'port of the first broker; the others use the next ports (default: 9092)',
      ),
    )
    .addOption(single('--host <address>', 'interface to listen on (default: 127.0.0.1)'))
    .addOption(single('--advertised-host <name>', 'host name that clients are told to connect to'))
    .addOption(single('--config <file>', 'broker settings, such as a server.properties'))
    .option('--set <name=value>', 'override a broker setting; can be repeated', collect)
    .option('--no-env', 'ignore the variables KAFKA_* and CLUSTER_ID')
    .addOption(single('--data <directory>', 'data directory (default: log.dirs, or ordeal-data)'))
    .addOption(single('--log-dirs <count>', 'log directories per broker (JBOD)'))
    .addOption(single('--node <id>', 'start only this broker'))
    .addOption(
      single(
        '--control <[host:]port>',
        'serve the HTTP API for faults, brokers, /metrics and /ready (0 picks a free port); ' +
          'beyond loopback it needs ORDEAL_CONTROL_TOKEN',
      ),
    )
    .addOption(new Option('--of-parent').hideHelp())
    .addOption(new Option('--under-control').hideHelp())
    .action(async (flags: ServeFlags) => {
      const { serve } = await import('./commands/serve.ts');
      done(await serve(flags));
    });
}

function addControl(ordeal: Command, done: Done): void {
  ordeal
    .command('control')
    .description('print the state of a running `serve --control`, or add or remove a broker')
    .argument('<action>', 'state, add-broker or remove-broker')
    .argument('[broker]', 'broker name or id, such as b4')
    .addOption(
      single('--url <address>', 'control API; its token is read from ORDEAL_CONTROL_TOKEN').default(
        'http://127.0.0.1:9099',
      ),
    )
    .option('--no-rebalance', 'with add-broker: move no replicas to the new broker')
    .action(async (action: string, broker: string | undefined, flags: ControlFlags) => {
      const { control } = await import('./commands/control.ts');
      done(await control(action, broker, flags));
    });
}

/** Carries out one command and gives its exit code; what went wrong is said on standard error. */
export async function commandLine(words: readonly string[]): Promise<number> {
  let code: number = exitCode.ok;
  try {
    await program((result) => {
      code = result;
    }).parseAsync(words, { from: 'user' });
    return code;
  } catch (error) {
    if (error instanceof RanInContainer) return error.exitCode;
    if (error instanceof CommanderError) return error.exitCode === 0 ? exitCode.ok : exitCode.usage;
    if (error instanceof UsageError || error instanceof NewerFormatError) {
      process.stderr.write(`ordeal: ${error.message}\n`);
      return exitCode.usage;
    }
    process.stderr.write(`ordeal: internal error: ${(error as Error).stack ?? String(error)}\n`);
    return exitCode.internal;
  }
}

function addExplore(ordeal: Command, done: Done): void {
  ordeal
    .command('explore')
    .description("inject a fault at every effect of a scenario's services, then pairs of faults")
    .argument('<scenario>', 'scenario file')
    .addOption(
      single('--budget <amount>', 'stop after a time (default: 10m) or a number of trials (500t)'),
    )
    .addOption(single('--seed <seed>', 'seed of all trials (default: 1)'))
    .addOption(complete())
    .addOption(noComplete())
    .addOption(
      single('-j, --workers <count>', 'number of worker processes (default: one per core)'),
    )
    .addOption(single('--bail <count>', 'stop after <count> failures'))
    .addOption(single('--shard <i/n>', 'run shard i of n (i starts at 1)'))
    .option('--merge <file...>', 'combine the explore.json files of all shards, and run nothing')
    .addOption(
      single('--queue <address>', 'distribute trials to `ordeal worker` processes through Redis'),
    )
    .option('--no-shrink', 'do not minimize the plans of new failures')
    .addOption(outputDir())
    .action(async (name: string, flags: ExploreFlags) => {
      const { explore } = await import('./commands/explore.ts');
      done(await explore(name, flags));
    });
}
