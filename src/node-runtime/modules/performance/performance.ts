/** node:perf_hooks, with the global `performance`, on the machine's clock. */
import { checkType } from '../arguments.ts';
import type { MakeModule } from '../context.ts';
import { refuseOptions } from '../refusals.ts';
import * as classes from './entries.ts';
import { eventLoopDelay } from './event-loop-delay.ts';
import { observerClass, type Timeline } from './observer.ts';

const { PerformanceEntry, PerformanceMeasure, PerformanceObserverEntryList } = classes;
type Entry = classes.PerformanceEntry;
type Point = string | number | undefined;
interface Span {
  readonly start?: Point;
  readonly end?: Point;
  readonly duration?: number;
  readonly detail?: unknown;
}

export const makePerformanceHooks: MakeModule = (context) => {
  const { nowMs, timeOrigin } = context.uptime;
  const timeline: Timeline = { entries: [], observers: new Set() };
  const publish = (entry: Entry): Entry => {
    if (entry.entryType !== 'function') timeline.entries.push(entry);
    for (const receive of timeline.observers) receive(entry);
    return entry;
  };
  const list = () => new PerformanceObserverEntryList(timeline.entries);
  const clear = (type: string) => (name?: string) => {
    timeline.entries = timeline.entries.filter(
      (entry) => entry.entryType !== type || (name !== undefined && entry.name !== name),
    );
  };
  class PerformanceMark extends PerformanceEntry {
    constructor(name: string, options?: { startTime?: number; detail?: unknown }) {
      super(name, 'mark', options?.startTime ?? nowMs(), 0, options?.detail);
    }
  }
  class Performance extends EventTarget {}
  const members = Object.assign(Performance.prototype, {
    timeOrigin,
    now: nowMs,
    mark: (name: string, options?: object) => publish(new PerformanceMark(name, options)),
    measure(name: string, start?: Point | Span, end?: Point): Entry {
      const span = typeof start === 'object' ? { end, ...start } : { start, end };
      return publish(measured(name, span, timeline, nowMs()));
    },
    clearMarks: clear('mark'),
    clearMeasures: clear('measure'),
    getEntries: () => list().getEntries(),
    getEntriesByName: (name: string, type?: string) => list().getEntriesByName(name, type),
    getEntriesByType: (type: string) => list().getEntriesByType(type),
    eventLoopUtilization: () => ({ idle: 0, active: 0, utilization: 0 }),
    timerify: (run: () => unknown) => timed(run, nowMs, publish),
    markResourceTiming() {},
    setResourceTimingBufferSize() {},
    clearResourceTimings() {},
    // The process starts at once.
    nodeTiming: {
      nodeStart: 0,
      v8Start: 0,
      environment: 0,
      loopStart: 0,
      bootstrapComplete: 0,
      loopExit: -1,
      idleTime: 0,
    },
    toJSON: () => ({ timeOrigin }),
  });
  const performance = new Performance();
  return {
    ...{ ...classes, performance, Performance, PerformanceMark, constants: {} },
    PerformanceObserver: observerClass(context.realm, timeline),
    monitorEventLoopDelay(options: { resolution?: number } = {}) {
      refuseOptions('monitorEventLoopDelay', options, { samplePerIteration: 'use resolution' });
      return eventLoopDelay(context, options.resolution ?? 10);
    },
    eventLoopUtilization: members.eventLoopUtilization,
    timerify: members.timerify,
  };
};

function measured(name: string, span: Span, { entries }: Timeline, nowMs: number): Entry {
  const [start, end] = [span.start, span.end].map((point) => {
    if (typeof point !== 'string') return point;
    if (/^(nodeStart|v8Start|environment|loopStart|bootstrapComplete)$/.test(point)) return 0;
    const mark = entries.findLast((one) => one.entryType === 'mark' && one.name === point);
    if (mark !== undefined) return mark.startTime;
    throw new DOMException(`The "${point}" performance mark has not been set`, 'SyntaxError');
  });
  const { duration, detail } = span;
  const to = end ?? (start === undefined || duration === undefined ? nowMs : start + duration);
  const from = start ?? (duration === undefined ? 0 : to - duration);
  return new PerformanceMeasure(name, 'measure', from, to - from, detail);
}

function timed(run: () => unknown, nowMs: () => number, publish: (entry: Entry) => void): unknown {
  checkType('fn', run, 'function');
  return function timerified(this: unknown, ...values: unknown[]): unknown {
    const start = nowMs();
    const end = (): void =>
      publish(new PerformanceEntry(run.name, 'function', start, nowMs() - start, values));
    const result = new.target ? Reflect.construct(run, values) : Reflect.apply(run, this, values);
    if (result instanceof Promise) return result.finally(end);
    end();
    return result;
  };
}
