/**
 * The reporters of one sweep, and where what they say goes: standard output, a file of the folder
 * of results, or one that the user named. With `json` on it nothing else reaches standard output.
 */

import { appendFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { blobReporter, type Files } from '../../report/blob.ts';
import { ctrfReporter } from '../../report/ctrf.ts';
import { dotReporter } from '../../report/dot.ts';
import { githubReporter } from '../../report/github.ts';
import type { PageAssets } from '../../report/html/document.ts';
import { htmlReporter, type PageOf } from '../../report/html/sweep-page.ts';
import { jsonReporter } from '../../report/json.ts';
import { junitReporter } from '../../report/junit.ts';
import { lcovFile } from '../../report/lcov.ts';
import { mutedIn } from '../../report/outcome.ts';
import type {
  CommandFor,
  Replayed,
  Reporter,
  Reproduce,
  SweepEnd,
  SweepStart,
} from '../../report/reporter.ts';
import { summaryReporter } from '../../report/summary.ts';
import { terminalReporter } from '../../report/terminal.ts';
import type { RunRecord } from '../../trial/run/result.ts';
import { UsageError } from '../exit.ts';
import { problemOf } from '../files/problem.ts';
import { writeAside } from '../files/write-aside.ts';
import { verbatim } from '../safe-output.ts';
import { Firsts } from '../triage/firsts.ts';
import { filesOfFailure, storeFolder } from '../triage/store.ts';
import { latest, saveLatest } from './output.ts';
import { indexName, pagesFrom } from './pages/failure-file.ts';
import { type ReporterName, reporterNames } from './reporter-names.ts';

/** What some reporters need beside results. */
interface Means {
  readonly assets: PageAssets | null;
  readonly commandFor: CommandFor | undefined;
  /** The pages of trials, seen from the reporter's own file. */
  readonly pageOf: PageOf;
  /** What the store has of a failure. */
  storeOf(id: string): Files;
}

interface Kind {
  create(reproduce: Reproduce, means: Means): Reporter;
  /** Its file below `latest`; standard output without one. */
  readonly file?: string;
  /** It writes CI commands on purpose, and escapes the text inside them itself. */
  readonly isTrusted?: true;
}

/** Holds back the trials until the end of the sweep, when it is known which failures are muted. */
function afterTriage(reporter: Reporter): Reporter {
  return {
    ...reporter,
    record: () => '',
    end(end) {
      const isMuted = mutedIn(end);
      const firsts = new Firsts();
      const counted = end.records.filter((record) => !isMuted(record));
      const texts = counted.map((record) => reporter.record(record, firsts.before(record)));
      return texts.join('') + reporter.end(end);
    },
  };
}

const kinds: Readonly<Record<ReporterName, Kind>> = {
  default: {
    create: (reproduce, { commandFor }) =>
      terminalReporter({ verbose: false, reproduce, commandFor }),
  },
  verbose: { create: (reproduce) => terminalReporter({ verbose: true, reproduce }) },
  dot: { create: (reproduce, { commandFor }) => dotReporter(reproduce, commandFor) },
  json: { create: jsonReporter },
  junit: { create: junitReporter, file: 'junit.xml' },
  github: { create: (reproduce) => afterTriage(githubReporter(reproduce)), isTrusted: true },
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
  print(text: string): void;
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
    commandFor?: CommandFor,
  ) {
    this.#directory = directory;
    this.#results = jsonReporter(reproduce);
    const isJson = reporters.some(({ name, file }) => name === 'json' && file === null);
    const others = isJson ? process.stderr : process.stdout;
    this.#entries = reporters.map(({ name, file: path }) => {
      const { create, file, isTrusted }: Kind = kinds[name];
      const stream = name === 'json' ? process.stdout : others;
      const folder = path === null ? join(directory, latest) : dirname(path);
      const reporter = create(reproduce, {
        assets,
        commandFor,
        pageOf: pagesFrom(folder, directory),
        storeOf: (id) => filesOfFailure(storeFolder(directory), id),
      });
      const print = (text: string): void => void stream.write(isTrusted ? verbatim(text) : text);
      return { reporter, print, file: file ?? null, path, text: '' };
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
   * Writes the files, then prints the end. A file that cannot be written is an error of the sweep,
   * so the other files are written again with that error. `others` are more files for `latest`.
   * Returns the end as it was reported, and the first write error.
   */
  end(given: SweepEnd, others: Files = {}): { end: SweepEnd; problem: string | null } {
    const unwritten = this.#write(given, others);
    const unsummarized = this.#tellWorkflow(withWriteError(given, unwritten));
    const problem = unwritten ?? unsummarized;
    const end = withWriteError(given, problem);
    if (problem !== null) this.#write(end, others);
    for (const { file, path, reporter, print } of this.#entries) {
      if (file === null && path === null) print(reporter.end(end));
    }
    return { end, problem };
  }

  #write(end: SweepEnd, others: Files): string | null {
    const files: Record<string, string> = {
      ...others,
      ...lcovFile(end.coverage),
      'results.json': this.#results.end(end),
    };
    const problems: (string | null)[] = [];
    for (const { file, path, text, reporter } of this.#entries) {
      if (path === null && file !== null) files[file] = text + reporter.end(end);
    }
    // First, because it empties `latest`, where the user may have asked for a report.
    problems.push(saveLatest(this.#directory, files));
    for (const { path, text, reporter } of this.#entries) {
      if (path !== null) problems.push(writeAt(path, text + reporter.end(end)));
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
      else if (text !== '') entry.print(text);
    }
  }
}

function withWriteError(end: SweepEnd, problem: string | null): SweepEnd {
  if (problem === null) return end;
  const error = { kind: 'error', message: `could not save the results: ${problem}` } as const;
  return { ...end, problems: [...(end.problems ?? []), error] };
}

const writeAt = (path: string, text: string): string | null =>
  writeAside(dirname(resolve(path)), { [basename(path)]: text });
