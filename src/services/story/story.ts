/** Collects the steps that lead to one violation of a service. They become its evidence. */

import type { Micros } from '../../base/ids.ts';
import { anyOf } from '../../base/patterns.ts';
import { microsToMs } from '../../base/time.ts';
import type { BaseFinding } from '../../harness/check/check.ts';
import { readText } from '../../node-runtime/loader/package-files.ts';
import type { SourceSite } from '../../node-runtime/probe/probe.ts';
import { longWaitUs } from '../observed/code-log.ts';
import type { Disturbance } from '../observed/disturbance.ts';
import { handledErrors, handlingsOf, isOfMessage } from '../observed/handlings.ts';
import type { ServiceProcess, ServiceProcesses } from '../observed/processes.ts';
import { briefError } from './brief.ts';
import { isMarked, type ProcessFacts, type SourceExcerpt, type StoryStep } from './steps.ts';

/** What a story needs to know about its trial. */
export interface Scene {
  /** Source paths in stories are relative to it, if they are below it. */
  readonly sourceRoot: string | null;
  readonly processes?: ServiceProcesses;
  now(): Micros;
  /** The faults so far that were in effect at some time in this span. */
  disturbances(fromUs: Micros, toUs: Micros): Disturbance[];
}

interface Where {
  readonly machine: string;
  readonly atUs: Micros;
  readonly site?: SourceSite | null | undefined;
}

/** Most need an instrumented run, and must not move the time of a failure. */
const untimed = anyOf(
  /^(no-output|throw|catch|await|last-call|last-line|keep-alive|branch|detach)$/,
  /^(remember|recall|pass|discard|defer|log|setting|set-up)$/,
);
const linesAround = 2;
const outputWithinUs = 5_000_000;
const reactsWithinUs = 1_000_000;
const mostColumns = 400;

type Notes = Pick<
  StoryStep,
  | 'isMatch'
  | 'batch'
  | 'isOfOther'
  | 'doneFor'
  | 'isOfLibrary'
  | 'by'
  | 'isNeeded'
  | 'isAmongOthers'
  | 'releasedBy'
  | 'isAfterRollback'
>;

/** Two parts of a story can add one event with different details. */
const identityOf = (step: StoryStep): string =>
  /^(produce|receive|throw|await|sql-commit)$/.test(step.did)
    ? JSON.stringify(step, ['did', 'machine', 'atUs', 'partition', 'offset', 'transaction']) +
      (step.did === 'receive' ? '' : step.site?.line)
    : JSON.stringify(step);

export class Story {
  readonly #context: Scene;
  #steps: StoryStep[] = [];
  readonly #notes = new Map<StoryStep, Notes>();
  readonly #details = new Set<StoryStep>();
  #cause: StoryStep | undefined;
  #mark: 'isCause' | 'isEnd' = 'isCause';

  constructor(context: Scene) {
    this.#context = context;
  }

  add<Facts extends { readonly did: string } = ProcessFacts>(
    { machine, atUs, site }: Where,
    facts: NoInfer<Facts>,
  ): StoryStep {
    const step: StoryStep = { is: 'service', atUs, machine, ...facts, ...(site ? { site } : {}) };
    const identity = identityOf(step);
    const same = this.#steps.find((one) => one.atUs === atUs && identityOf(one) === identity);
    if (same === undefined) this.#steps.push(step);
    return same ? Object.assign(same, site && { site }) : step;
  }

  /** The steps that `add` adds are kept until `untilUs`, and do not move the time of the failure. */
  details<T>(add: () => T, notes: Notes = {}, untilUs = Infinity): T {
    const known = new Set(this.#steps);
    const result = add();
    this.#steps = this.#steps.filter((one) => known.has(one) || one.atUs <= untilUs);
    for (const one of this.#steps) if (!known.has(one)) this.#details.add(this.note(one, notes)!);
    return result;
  }

  /** Adds the lines at which a process created and subscribed its clients. Returns the last. */
  clients({ machine, code }: ServiceProcess, kind: 'consumer' | 'producer'): StoryStep | undefined {
    const calls = [...(code.handles?.handlings?.clients[kind] ?? [])].slice(0, 4);
    const steps = calls.map(([site, atUs]) => this.add({ machine, atUs, site }, { did: 'set-up' }));
    // Nothing tells several clients apart.
    return steps.length > 2 ? undefined : steps.at(-1);
  }

  count(dids: RegExp): number {
    return this.#steps.filter(({ did }) => dids.test(did)).length;
  }

  /** A step that has all of these fields. */
  find(fields: object): StoryStep | undefined {
    return this.#steps.find((step) =>
      Object.entries(fields).every(([name, value]) => Reflect.get(step, name) === value),
    );
  }

  /** Marks the first candidate that has a source line as the cause, or else the first of all. */
  blame(...candidates: (StoryStep | undefined)[]): void {
    const steps = candidates.filter((step) => step !== undefined);
    this.#cause = steps.find(({ site }) => site !== undefined) ?? steps[0];
    this.#mark = 'isCause';
  }

  /** Marks the step at which the handling ended, in place of a cause. */
  endAt(step: StoryStep | undefined): void {
    this.#cause = step;
    this.#mark = 'isEnd';
  }

  /** Says how a step belongs to the record. */
  note(step: StoryStep | undefined, notes: Notes): StoryStep | undefined {
    if (step !== undefined) this.#notes.set(step, { ...this.#notes.get(step), ...notes });
    return step;
  }

  /** Puts a step after the others of its instant. */
  moveToEnd(step: StoryStep): void {
    this.#steps.push(...this.#steps.splice(this.#steps.indexOf(step), 1));
  }

  get machines(): string[] {
    return [...new Set(this.#steps.map(({ machine }) => machine))];
  }

  fault(fault: Disturbance, machine = fault.machines[0]!): StoryStep {
    const { kind, fromUs, toUs, site, operation } = fault;
    const durationMs = Math.round(microsToMs(toUs - fromUs));
    return this.add(
      { machine, atUs: fromUs, site },
      { did: 'fault', kind, durationMs, ...(operation && { operation }) },
    );
  }

  /** The SIGTERM of a process, if it came before `toUs`. */
  sigterm(stopped: ServiceProcess, toUs: Micros): StoryStep | undefined {
    const { machine, sigtermUs, probeFailure } = stopped;
    if (sigtermUs === null || sigtermUs > toUs) return undefined;
    return this.add(
      { machine, atUs: sigtermUs },
      { did: 'sigterm', ...(probeFailure && { probeFailure }) },
    );
  }

  /** How a process ended, if it has. */
  end(ended: ServiceProcess): StoryStep | undefined {
    const { machine, end, crash, exitSite } = ended;
    if (end === null) return undefined;
    const { atUs, code } = end;
    this.sigterm(ended, atUs);
    if (code === null) {
      const faults = this.#context.disturbances(atUs - 1_000, atUs + 1_000);
      // The pause that failed a probe may outlast the grace period.
      const canKill = (kind: string): boolean =>
        !ended.probeFailure || /crash|power-loss|wipe/.test(kind);
      const fault = faults.findLast((one) => one.machines.includes(machine) && canKill(one.kind));
      return this.add(
        { machine, atUs, site: fault?.site },
        { did: 'killed', fault: fault?.kind ?? null },
      );
    }
    const error = crash === null ? null : ended.error;
    return this.add({ machine, atUs, site: crash?.site ?? exitSite }, { did: 'exit', code, error });
  }

  /** The first exception that left the code of a process in this span, and how often it recurs. */
  thrown(holder: ServiceProcess, fromUs: Micros, toUs: Micros): StoryStep | undefined {
    const { machine, code } = holder;
    const handled = handledErrors(holder);
    const first = code.thrown.find(
      (one) => one.atUs >= fromUs && one.atUs <= toUs && !handled.has(one.site),
    );
    if (first === undefined) return undefined;
    const { atUs, error, site } = first;
    const times = code.thrown.filter((one) => one.site === site && one.atUs >= fromUs).length;
    return this.add({ machine, atUs, site }, { did: 'throw', error: briefError(error), times });
  }

  /** The last exception in the handling of this message, and how often that line has thrown. */
  thrownFor(holder: ServiceProcess, partition: string, offset: number): StoryStep | undefined {
    const handled = handledErrors(holder);
    const errors = handlingsOf(holder)
      .filter((one) => isOfMessage(one, partition, offset))
      .flatMap(({ works }) =>
        works[0]!.steps.filter(({ did, site }) => did === 'throw' && !handled.has(site)),
      );
    const same = errors.filter(({ site }) => site === errors.at(-1)!.site);
    if (same[0] === undefined) return undefined;
    const { atUs, site, text } = same[0];
    return this.add(
      { machine: holder.machine, atUs, site },
      { did: 'throw', error: briefError(text!), times: same.length },
    );
  }

  /** The longest `await` that began in this span; of nested ones, the innermost. */
  waited({ machine, code }: ServiceProcess, fromUs: Micros, toUs: Micros): StoryStep | undefined {
    // One that has only just begun may well finish.
    const waits = code.waitsBegun(fromUs, Math.min(toUs, this.#context.now() - longWaitUs));
    const length = (wait: { fromUs: Micros; toUs: Micros }): Micros => wait.toUs - wait.fromUs;
    const longest = waits.reduce((most, wait) => Math.max(most, length(wait)), 0);
    const wait = waits.findLast((one) => length(one) >= longest * 0.9);
    if (wait === undefined) return undefined;
    const ms = Number.isFinite(wait.toUs) ? Math.round(microsToMs(length(wait))) : null;
    return this.add({ machine, atUs: wait.fromUs, site: wait.site }, { did: 'await', ms });
  }

  /** The last `await` that a process began since `fromUs` and never finished. */
  unfinished({ machine, code }: ServiceProcess, fromUs: Micros): StoryStep | undefined {
    const waits = code.waitsBegun(fromUs, Number.POSITIVE_INFINITY);
    const wait = waits.findLast(({ toUs }) => !Number.isFinite(toUs));
    if (wait === undefined) return undefined;
    return this.add({ machine, atUs: wait.fromUs, site: wait.site }, { did: 'await', ms: null });
  }

  /** The last lines that a process printed, if they are from `fromUs` or later. */
  output({ machine, output }: ServiceProcess, fromUs: Micros): void {
    // They are shown at the time of the last one.
    const leastUs = Math.max(fromUs, (output.at(-1)?.atUs ?? 0) - outputWithinUs);
    const recent = output.filter(({ atUs }) => atUs >= leastUs);
    const lines = [...new Set(recent.map(({ text }) => text))];
    if (lines.length > 0) this.add({ machine, atUs: recent.at(-1)!.atUs }, { did: 'print', lines });
  }

  /** The time of the last step that still contributes to the failure. */
  get decidedUs(): Micros {
    const events = this.#steps.filter((one) => !untimed.test(one.did) && !this.#details.has(one));
    return Math.max(
      0,
      ...(events.length > 0 ? events : this.#steps.slice(0, 1)).map(({ atUs }) => atUs),
    );
  }

  /** `service` is the one that the violation names. */
  proof(service?: string): BaseFinding['evidence'] {
    this.#outputAround(service);
    return this.steps() as unknown as BaseFinding['evidence'];
  }

  /** In order of time, as a result has them. */
  steps(): StoryStep[] {
    return this.#steps.toSorted((a, b) => a.atUs - b.atUs).map((step) => this.#shown(step));
  }

  /** Adds the output of a real process around the cause, or else around its last work. */
  #outputAround(service: string | undefined): void {
    if (this.find({ did: 'print' })) return;
    const processAt = ({ machine, atUs }: StoryStep): ServiceProcess | undefined =>
      this.#context.processes?.on(machine).findLast((one) => one.startedUs <= atUs);
    const own = this.#steps
      .filter((one) => !/^(no-output|resume|setting)$/.test(one.did) && processAt(one))
      .filter((one) => service === undefined || processAt(one)!.service === service)
      .sort((a, b) => a.atUs - b.atUs);
    const step =
      own.find((one) => one === this.#cause) ??
      own.findLast(({ did }) => /^(receive|call|sql)$/.test(did)) ??
      own.at(-1);
    if (step === undefined) return;
    const { machine, atUs } = step;
    const near =
      processAt(step)!.log?.filter(
        (line) => line.atUs >= atUs - outputWithinUs && line.atUs <= atUs + reactsWithinUs,
      ) ?? [];
    const at = near.findLastIndex((line) => line.atUs <= atUs) + 1;
    const lines = near.slice(Math.max(0, at - 4), at + 3).map(({ text }) => text);
    if (lines.length > 0) this.add({ machine, atUs }, { did: 'print', lines, isAround: true });
  }

  #shown(step: StoryStep): StoryStep {
    const marked = {
      ...step,
      ...this.#notes.get(step),
      ...(step === this.#cause && { [this.#mark]: true }),
    };
    return withSource(marked, this.#context.sourceRoot);
  }
}

/** Makes the paths of a step relative, and gives a marked one its source lines. */
export function withSource(step: StoryStep, sourceRoot: string | null): StoryStep {
  const { site } = step;
  if (site === undefined) return step;
  const root = `${sourceRoot}/`;
  const shown = ({ file, caller, ...rest }: SourceSite): SourceSite => ({
    file: file.startsWith(root) ? file.slice(root.length) : file,
    ...rest,
    ...(caller && { caller: shown(caller) }),
  });
  const excerpt = isMarked(step) ? excerptOf(site) : null;
  return { ...step, site: shown(site), ...(excerpt === null ? {} : { excerpt }) };
}

function excerptOf({ file, line }: SourceSite): SourceExcerpt | null {
  const firstLine = Math.max(1, line - linesAround);
  try {
    const all = readText(file).trimEnd().split(/\r?\n/);
    const lines = all.slice(firstLine - 1, line + linesAround);
    return { firstLine, lines: lines.map((text) => text.slice(0, mostColumns)) };
  } catch {
    // A source map may name a file that was not shipped.
    return null;
  }
}

/** Names a record in a story that has no flow to give it an id. */
export function labelOf(content: { readonly value: string | null } | undefined): string {
  const value = content?.value ?? 'a record without a value';
  return value.length > 60 ? `${value.slice(0, 60)}…` : value;
}
