/**
 * `npm run bench`, or `deno run -A bench/main.ts`, or `bun bench/main.ts`: what the parts cost, and
 * how fast the reference scenario is. Each part runs in a process of its own, so that none meets
 * what another left in the heap or in the compiler. Numbers inform, they never fail: the machine
 * may be busy.
 *
 *   --quick      shows that all of it runs: very little of everything
 *   --seeds N    so many seeds of the reference scenario; 200 show that memory does not grow
 *   --only PARTS some, with commas between them: kernel, codec, rpc, log, storage, groups,
 *                transactions, checkers, reference, grouped, size, sweep, trace, page, foreign,
 *                database, phases, load, large
 *   --against C  compares the working tree with commit C. Then --only takes the names in
 *                against/measurements.ts, and --seeds is the number of trials in each measurement
 *                (default: 1)
 *   --pairs N    with --against: how often each side is measured (default: 5)
 *   --checkout D with --against: keeps the checkout of C in directory D, and reuses it
 *   --scenario F with --against: measures only the CPU of Ordeal's own process, for the scenario
 *                file F and the plans of --plan
 *   --plan P     a plan that commit C has saved; it can be repeated
 *   -- WORDS     with --against: measures the CPU of all processes of `ordeal WORDS`, in the
 *                current directory
 */
import { fork } from 'node:child_process';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { engineFlags } from '../src/sweep/workers/engine-flags.ts';
import { compare, resolveCommit } from './against/compare.ts';
import { measurements } from './against/measurements.ts';
import { benchCheckers } from './checkers.ts';
import { benchCodec, benchRpc } from './codec.ts';
import { benchDatabase } from './database.ts';
import { benchForeign } from './foreign.ts';
import { benchGroups } from './groups.ts';
import { benchKernel } from './kernel.ts';
import { benchLog } from './log.ts';
import { benchPage } from './page.ts';
import { benchPhases } from './phases.ts';
import { benchGrouped, benchReference } from './reference.ts';
import { type BenchRow, print } from './row.ts';
import { benchLoad, benchSize } from './size.ts';
import { benchStorage } from './storage.ts';
import { benchSweep } from './sweep.ts';
import { benchTrace } from './trace.ts';
import { benchTransactions } from './transactions.ts';

interface Size {
  readonly share: number;
  readonly seeds: number;
}

interface Part {
  readonly title: string;
  readonly run: (size: Size) => Promise<BenchRow[]>;
}

const parts: Readonly<Record<string, Part>> = {
  kernel: {
    title: `Kernel: events through the scheduler, 100 pending; raw echoes between machines`,
    run: ({ share }) => benchKernel(share),
  },
  codec: {
    title: `Codec: one message, generated code; Fetch has two partitions, Produce one of 1 KiB`,
    run: async ({ share }) => benchCodec(200_000 * share),
  },
  rpc: {
    title: `Requests: encoded, sent, decoded, answered, decoded; one connection, five in flight`,
    run: ({ share }) => benchRpc(200_000 * share),
  },
  log: {
    title: `Log: append and read back one batch of one record, on the simulated disk`,
    run: ({ share }) => benchLog(share),
  },
  storage: {
    title: `Storage: batches of 16 keyed records of 1 KB, on the simulated disk and on real files`,
    run: ({ share }) => benchStorage(share),
  },
  groups: {
    title: `Groups: rebalances with our client, fail-over, commits; three brokers`,
    run: ({ share }) => benchGroups(share),
  },
  transactions: {
    title: `Transactions: open ones, one beside its produces, fail-over; three brokers`,
    run: ({ share }) => benchTransactions(share),
  },
  checkers: {
    title: `Checkers: the decision of a long history, half sends and half records read`,
    run: async ({ share }) => benchCheckers(share),
  },
  reference: {
    title: `Reference scenario: three brokers, 50 records/s, a fault every 10 s, all checkers`,
    run: ({ seeds }) => benchReference(seeds),
  },
  grouped: {
    title: `Reference scenario with its three consumers in a group, beside the plain one`,
    run: ({ seeds }) => benchGrouped(Math.ceil(seeds / 3)),
  },
  phases: {
    title: `Phases: mean wall time and virtual time of a trial`,
    run: ({ seeds }) => benchPhases(Math.ceil(seeds / 6)),
  },
  size: {
    title: `Size: 3 to 100 brokers with ten partitions each, 50 records/s, one crash, all checkers`,
    run: ({ share }) => benchSize(share),
  },
  load: {
    title: `Load: the README's example at 1,000 records/s, a hundred times its usual load`,
    run: ({ share }) => benchLoad(share, 1_000, 0),
  },
  large: {
    title: `Large records: the README's example with records of 900 KB, ten a second`,
    run: ({ share }) => benchLoad(share, 10, 900_000),
  },
  sweep: {
    title: `Sweep: the command over the reference scenario, and how soon it answers`,
    run: ({ seeds }) => benchSweep(seeds),
  },
  trace: {
    title: `Trace: the reference scenario, shortened, with everything that happens in a file`,
    run: ({ share }) => benchTrace(Math.ceil(12 * share)),
  },
  page: {
    title: `Page: a failure of 200,000 events, written and opened in Chromium, if that is there`,
    run: ({ share }) => benchPage(share),
  },
  database: {
    title: `Database: NestJS, TypeORM and PostgreSQL, with 60 virtual seconds of faults`,
    run: ({ seeds }) => benchDatabase(Math.ceil(seeds / 6)),
  },
  foreign: {
    title: `Foreign code: Kafka clients from npm on a cluster of three, 30 records/s`,
    run: ({ share }) => benchForeign(share),
  },
};

const partFlag = '--part';

async function main(): Promise<void> {
  const { values, positionals: command } = parseArgs({
    allowPositionals: true,
    options: {
      quick: { type: 'boolean', default: false },
      seeds: { type: 'string' },
      only: { type: 'string' },
      against: { type: 'string' },
      pairs: { type: 'string', default: '5' },
      checkout: { type: 'string' },
      scenario: { type: 'string' },
      plan: { type: 'string', multiple: true },
      part: { type: 'string' },
    },
  });
  const seeds = Number(values.seeds ?? (values.quick || values.against !== undefined ? 1 : 30));
  if (!Number.isInteger(seeds) || seeds < 1) usage('--seeds: expected a whole number from 1');
  const size: Size = { share: values.quick ? 0.02 : 1, seeds };
  if (values.part !== undefined) {
    const rows = await parts[values.part]!.run(size);
    // Not before the rows are on their way: Deno would drop them.
    process.send!(rows, () => process.disconnect!());
    return;
  }
  const { scenario, plan: plans } = values;
  if ((scenario || plans) && !(scenario && plans && values.against && !values.only))
    usage('--scenario and --plan need each other and --against, and exclude --only');
  if (command.length > 0 && (!values.against || values.only || scenario))
    usage('a command needs --against, and excludes --only and --scenario');
  const known = Object.keys(values.against === undefined ? parts : measurements);
  const wanted = values.only?.split(',') ?? known;
  const unknown = wanted.find((name) => !known.includes(name));
  if (unknown !== undefined)
    usage(`--only: there is no part "${unknown}": take some of ${known.join(', ')}`);
  if (values.against !== undefined) {
    if (values.quick) usage('--quick does not apply to --against: use --only');
    const pairs = Number(values.pairs);
    if (!Number.isInteger(pairs) || pairs < 1) usage('--pairs: expected a whole number from 1');
    const commit =
      resolveCommit(values.against) ??
      usage(`--against: "${values.against}" is not a commit: see git log`);
    console.log(`${runtime()}, against ${commit.slice(0, 8)}`);
    const saved =
      scenario && plans
        ? { scenario: resolve(scenario), plans: plans.map((one) => resolve(one)) }
        : undefined;
    return compare(commit, wanted, { pairs, seeds, checkout: values.checkout, saved, command });
  }
  console.log(`${runtime()}; a target stands beside its number`);
  for (const [name, part] of Object.entries(parts)) {
    if (!wanted.includes(name)) continue;
    print(part.title, await apart(name, values.quick, seeds));
  }
}

function usage(message: string): never {
  console.error(message);
  process.exit(64);
}

/** Runs one part in a new process of this very file. */
function apart(part: string, quick: boolean, seeds: number): Promise<BenchRow[]> {
  const args = [partFlag, part, '--seeds', String(seeds), ...(quick ? ['--quick'] : [])];
  return new Promise((done, reject) => {
    let rows: BenchRow[] | null = null;
    const child = fork(fileURLToPath(import.meta.url), args, engineFlags());
    child.on('message', (message) => {
      rows = message as BenchRow[];
    });
    child.on('exit', (code) => {
      if (rows === null) reject(new Error(`the part ${part} ended with ${code ?? 'a signal'}`));
      else done(rows);
    });
  });
}

function runtime(): string {
  const { deno, bun, node } = process.versions as Record<string, string | undefined>;
  if (deno !== undefined) return `Deno ${deno}`;
  return bun !== undefined ? `Bun ${bun}` : `Node ${node}`;
}

await main();
