/**
 * The reporters of one sweep, and where what they say goes: standard output, a file of the folder
 * of results, or one that the user named. With `json` on it nothing else reaches standard output.
 */
import { appendFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { blobReporter, type Files } from '../report/blob.ts';
import { ctrfReporter } from '../report/ctrf.ts';
import { dotReporter } from '../report/dot.ts';
import { githubReporter } from '../report/github.ts';
import type { PageAssets } from '../report/html/document.ts';
import { htmlReporter, type PageOf } from '../report/html/sweep-page.ts';
import { jsonReporter } from '../report/json.ts';
import { junitReporter } from '../report/junit.ts';
import type { Replayed, Reporter, Reproduce, SweepEnd, SweepStart } from '../report/reporter.ts';
import { summaryReporter } from '../report/summary.ts';
import { terminalReporter } from '../report/terminal.ts';
import type { RunRecord } from '../trial/runner/result.ts';
import { UsageError } from './exit.ts';
import { latest, saveLatest } from './output.ts';
import { indexName, pagesFrom } from './pages/failure-file.ts';
import { problemOf } from './problem.ts';
import { type ReporterName, reporterNames } from './reporter-names.ts';
import { Firsts } from './triage/firsts.ts';
import { filesOfFailure, storeFolder } from './triage/store.ts';
import { writeAside } from './write-aside.ts';

/** What some reporters need beside results. */
interface Means {
  readonly assets: PageAssets | null;
  /** The pages of trials, seen from the reporter's own file. */
  readonly pageOf: PageOf;
  /** What the store has of a failure. */
  storeOf(id: string): Files;
}

interface Kind {
  create(reproduce: Reproduce, means: Means): Reporter;
  /** Its file below `latest`; standard output without one. */
  readonly file?: string;
}

const kinds: Readonly<Record<ReporterName, Kind>> = {
  default: { create: (reproduce) => terminalReporter({ verbose: false, reproduce }) },
  verbose: { create: (reproduce) => terminalReporter({ verbose: true, reproduce }) },
  dot: { create: dotReporter },
  json: { create: jsonReporter },
  junit: { create: junitReporter, file: 'junit.xml' },
  github: { create: githubReporter },
  ctrf: { create: ctrfReporter, file: 'ctrf.json' },
  blob: {
    create: (reproduce, { storeOf }) => blobReporter(reproduce, storeOf),
    file: 'blob.json',
  },
  html: {
    create: (reproduce, { assets, pageOf }) => htmlReporter(reproduce, pageOf, assets!),
    file: indexName,
  },
};

/** `junit` or `junit=build/junit.xml`. */
export interface OutputOf {
  readonly name: ReporterName;
  /** Null for its usual place. */
  readonly file: string | null;
}

const isReporter = (name: string): name is ReporterName => Object.hasOwn(kinds, name);

/** Each once; in a GitHub workflow annotations are added. Throws a UsageError. */
export function chosenReporters(asked: readonly string[]): OutputOf[] {
  const chosen = new Map<string, OutputOf>();
  for (const text of asked) {
    const at = text.indexOf('=');
    const name = at < 0 ? text : text.slice(0, at);
    const file = at < 0 ? null : text.slice(at + 1);
    if (!isReporter(name))
      throw new UsageError(
        `--reporter: unknown reporter "${name}": expected one of ${reporterNames.join(', ')}`,
      );
    if (file === '') throw new UsageError(`--reporter: ${text} has no file name after =`);
    chosen.set(text, { name, file });
  }
  const all = [...chosen.values()];
  const isJson = all.some(({ name, file }) => name === 'json' && file === null);
  const annotates = process.env.GITHUB_ACTIONS === 'true' && !isJson;
  return annotates && !chosen.has('github') ? [...all, { name: 'github', file: null }] : all;
}

interface Entry {
  readonly reporter: Reporter;
  readonly stream: NodeJS.WritableStream;
  /** Below `latest`; null where it is none of those. */
  readonly file: string | null;
  /** Where the user wants it. */
  readonly path: string | null;
  /** What is to stand in the file. */
  text: string;
}

export class Reports {
  readonly #entries: readonly Entry[];
  readonly #results: Reporter;
  readonly #summary = summaryReporter();
  readonly #firsts = new Firsts();
  readonly #directory: string;

  /** `assets` are needed where `html` is among them. */
  constructor(
    reporters: readonly OutputOf[],
    directory: string,
    reproduce: Reproduce,
    assets: PageAssets | null = null,
  ) {
    this.#directory = directory;
    this.#results = jsonReporter(reproduce);
    const isJson = reporters.some(({ name, file }) => name === 'json' && file === null);
    const others = isJson ? process.stderr : process.stdout;
    this.#entries = reporters.map(({ name, file: path }) => {
      const { create, file }: Kind = kinds[name];
      const stream = name === 'json' ? process.stdout : others;
      const folder = path === null ? join(directory, latest) : dirname(path);
      const reporter = create(reproduce, {
        assets,
        pageOf: pagesFrom(folder, directory),
        storeOf: (id) => filesOfFailure(storeFolder(directory), id),
      });
      return { reporter, stream, file: file ?? null, path, text: '' };
    });
  }

  begin(start: SweepStart): void {
    this.#results.begin(start);
    this.#say((reporter) => reporter.begin(start));
  }

  replayed(known: readonly Replayed[]): void {
    if (known.length > 0) this.#say((reporter) => reporter.replayed?.(known) ?? '');
  }

  record(record: RunRecord): void {
    const like = this.#firsts.before(record);
    this.#say((reporter) => reporter.record(record, like));
  }

  /**
   * Writes the files first, so that they are there when the end is said; it is said all the same
   * where they could not be kept. Returns why; null when they are.
   */
  end(end: SweepEnd): string | null {
    const said = this.#entries.map(({ reporter }) => reporter.end(end));
    const files: Record<string, string> = { 'results.json': this.#results.end(end) };
    const problems: (string | null)[] = [];
    for (const [index, { file, path, text }] of this.#entries.entries()) {
      const whole = text + said[index];
      if (path !== null) problems.push(writeAt(path, whole));
      else if (file !== null) files[file] = whole;
    }
    problems.push(saveLatest(this.#directory, files), this.#tellWorkflow(end));
    for (const [index, { file, path, stream }] of this.#entries.entries()) {
      if (file === null && path === null) stream.write(said[index]!);
    }
    return problems.find((problem) => problem !== null) ?? null;
  }

  /** GitHub shows what is appended to this file on the page of the workflow's run. */
  #tellWorkflow(end: SweepEnd): string | null {
    const file = process.env.GITHUB_STEP_SUMMARY;
    if (process.env.GITHUB_ACTIONS !== 'true' || file === undefined || file === '') return null;
    try {
      appendFileSync(file, this.#summary.end(end));
      return null;
    } catch (error) {
      return problemOf(error);
    }
  }

  #say(speak: (reporter: Reporter) => string): void {
    for (const entry of this.#entries) {
      const text = speak(entry.reporter);
      if (entry.file !== null || entry.path !== null) entry.text += text;
      else if (text !== '') entry.stream.write(text);
    }
  }
}

const writeAt = (path: string, text: string): string | null =>
  writeAside(dirname(resolve(path)), { [basename(path)]: text });
