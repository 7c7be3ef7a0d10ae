/**
 * Compares the digests of the same seeds on Node, Deno and Bun, with all three on the path: `npx
 * tsx test/runtimes/compare-digests.ts [first..last]` runs some scenarios, two with foreign clients,
 * and the traffic of such clients in a world of their own; with a folder in place of the range it
 * reads what runs have left there (`--reporter json=<folder>/node.json`, and so on). Ends with 1
 * when any differ, and then names the first event in which a seed differs from Node's.
 */
import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

const root = resolve(import.meta.dirname, '../..');
const given = process.argv[2] ?? '1..3';
const folder = existsSync(given) ? given : null;
const scenarios = ['chaos', 'reference', 'swarm', 'kafkajs-chaos', 'platformatic-chaos'];
const runtimes: Readonly<Record<string, readonly string[]>> = {
  node: [process.execPath, 'bin/ordeal.js'],
  deno: ['deno', 'run', '-A', 'bin/ordeal.js'],
  bun: ['bun', 'bin/ordeal.js'],
};

const foreignTraffic = 'test/node-runtime/clients/digests.ts';
const scripts: Readonly<Record<string, readonly string[]>> = {
  node: [process.execPath, '--import', 'tsx'],
  deno: ['deno', 'run', '-A'],
  bun: ['bun'],
};

interface Run {
  readonly scenario: string;
  readonly seed: string;
  readonly verdict: string;
  readonly digest: string;
}

const output = mkdtempSync(join(tmpdir(), 'ordeal-digests-'));
try {
  const failures = [await compareAll(), folder === null ? await compareForeign() : 0];
  process.exitCode = failures.some((code) => code !== 0) ? 1 : 0;
} finally {
  rmSync(output, { recursive: true, force: true });
}

async function compareAll(): Promise<number> {
  const [reference, ...others] = Object.keys(runtimes) as [string, ...string[]];
  const expected = await runsOf(reference);
  const differing = new Map<Run, string>();
  for (const runtime of others) {
    const runs = await runsOf(runtime);
    // The other runtimes may have run a sample of the scenarios.
    if (runs.length === 0) throw new Error(`${runtime} has no runs`);
    say(`${runtime}: ${runs.length} of the ${expected.length} runs of ${reference}`);
    for (const run of runs) {
      const same = expected.find((one) => one.scenario === run.scenario && one.seed === run.seed);
      if (same?.digest === run.digest && same.verdict === run.verdict) continue;
      differing.set(run, runtime);
      const there = same === undefined ? 'nothing' : told(same);
      say(`${run.scenario} seed ${run.seed}: ${reference} ${there}, ${runtime} ${told(run)}`);
    }
  }
  const [first] = differing;
  if (first !== undefined) say(await firstDifference(first[0], [reference, first[1]]));
  const names = Object.keys(runtimes).join(', ');
  say(`on ${names}: ${differing.size} runs differ`);
  return expected.length > 0 && differing.size + countUnpinned(expected) === 0 ? 0 : 1;
}

/** A change that is meant to alter trials must update `test/golden/scenarios.json`. */
function countUnpinned(runs: readonly Run[]): number {
  const pinned = JSON.parse(readFileSync(join(root, 'test/golden/scenarios.json'), 'utf8'));
  const changed = runs.filter(
    (run) => ['1', '2'].includes(run.seed) && pinned[`${run.scenario} ${run.seed}`] !== told(run),
  );
  for (const run of changed) say(`not as pinned: "${run.scenario} ${run.seed}": "${told(run)}"`);
  return changed.length;
}

/** What foreign clients do under the simulation; a line for each client and seed. */
async function compareForeign(): Promise<number> {
  const lines: Record<string, string> = {};
  for (const [runtime, [command, ...before]] of Object.entries(scripts)) {
    const { stdout, stderr } = await execute(command!, [...before, foreignTraffic, '1', '2']);
    if (stdout === '') throw new Error(`${runtime} printed no digests; it said:\n${stderr}`);
    lines[runtime] = stdout;
  }
  const differing = Object.keys(lines).filter((runtime) => lines[runtime] !== lines.node);
  for (const runtime of differing) say(`${runtime}:\n${lines[runtime]}node:\n${lines.node}`);
  say(`foreign clients on ${Object.keys(lines).join(', ')}: ${differing.length} differ`);
  return differing.length;
}

function told({ digest, verdict }: Run): string {
  return `${digest} ${verdict}`;
}

function say(line: string): void {
  process.stdout.write(`${line}\n`);
}

/** In the order of scenarios and seeds. */
async function runsOf(runtime: string): Promise<Run[]> {
  if (folder === null) return runOn(runtime);
  return (JSON.parse(readFileSync(join(folder, `${runtime}.json`), 'utf8')) as { runs: Run[] })
    .runs;
}

async function runOn(runtime: string): Promise<Run[]> {
  const flags = ['--seeds', given, '--reporter', 'json', '-j', '2'];
  const { stdout, stderr } = await ordeal(runtime, ['run', ...scenarios, ...flags]);
  try {
    return (JSON.parse(stdout) as { runs: Run[] }).runs;
  } catch {
    throw new Error(`${runtime} printed no document of runs; it said:\n${stderr}`);
  }
}

/** Replays a seed on two runtimes and compares their traces line by line. */
async function firstDifference(run: Run, names: readonly [string, string]): Promise<string> {
  const traces: string[][] = [];
  for (const name of names) {
    const trace = join(output, `${name}.tsv`);
    await ordeal(name, ['replay', run.scenario, '--seed', run.seed, '--trace', trace]);
    traces.push(readFileSync(trace, 'utf8').split('\n'));
  }
  const [here, there] = traces as [string[], string[]];
  const at = here.findIndex((line, index) => line !== there[index]);
  if (at === -1) return 'their traces are the same';
  const lines = names.map((name, index) => `  ${name}: ${traces[index]![at] ?? '(ended)'}`);
  return [`first difference, in line ${at + 1} of the trace:`, ...lines].join('\n');
}

/** Whatever the exit code: a broken property prints its document all the same. */
function ordeal(runtime: string, words: string[]): Promise<{ stdout: string; stderr: string }> {
  const [command, ...before] = runtimes[runtime]!;
  return execute(command!, [...before, ...words, '--output-dir', join(output, runtime)]);
}

function execute(command: string, words: string[]): Promise<{ stdout: string; stderr: string }> {
  return new Promise((done) => {
    execFile(command, words, { cwd: root, maxBuffer: 1 << 28 }, (_, stdout, stderr) =>
      done({ stdout, stderr }),
    );
  });
}
