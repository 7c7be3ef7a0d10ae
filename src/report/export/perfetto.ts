/**
 * A trace as Chrome and Perfetto read it: a process for each machine, with what state it is in, its
 * requests, arrows for messages, and counters for high watermarks and lag; one more for phases and
 * faults. https://docs.google.com/document/d/1CvAClvFfyA5R-PhYUmn5OOQtYMH4h6I0nSsKchNAySU
 */
import type { TraceRecord } from '../../harness/trace/record.ts';
import { ClusterState } from '../cluster/state.ts';
import { traceInWords } from '../trace.ts';
import { endsOf, type Rpc } from './exchange.ts';

/** An event of the format, as far as it is used here. */
export interface PerfettoEvent {
  readonly ph: 'M' | 'B' | 'E' | 'X' | 'b' | 'e' | 's' | 'f' | 'i' | 'C';
  readonly name: string;
  readonly pid: number;
  readonly tid: number;
  /** Microseconds. */
  readonly ts: number;
  readonly [field: string]: unknown;
}

const trialPid = 1;
const threads = { state: 1, messages: 2, events: 3 } as const;

/** Gives the events of each record, and at the end those that close what is open. */
export class Perfetto {
  readonly #pids = new Map<string, number>();
  readonly #cluster = new ClusterState();
  readonly #flows = new Map<string, number>();
  /** What each machine is doing, by its pid: to be ended before the next begins. */
  readonly #states = new Map<number, string>();
  #nextFlow = 1;
  #lastUs = 0;

  begin(): PerfettoEvent[] {
    return this.#named('trial', trialPid);
  }

  of(record: TraceRecord): PerfettoEvent[] {
    this.#cluster.apply(record);
    this.#lastUs = record.atUs;
    const { machine, atUs: ts } = record;
    const made = machine === '' || this.#pids.has(machine) ? [] : this.#machine(machine);
    const pid = this.#pids.get(machine) ?? trialPid;
    switch (record.is) {
      case 'process':
        return [...made, ...this.#state(pid, ts, record.change)];
      case 'phase':
        return this.#state(trialPid, ts, record.phase);
      case 'fault':
        return faultEvents(record, ts);
      case 'rpc':
        return [...made, ...this.#rpc(record, pid)];
      case 'observation':
        return [...made, ...this.#observed(record, pid)];
      case 'log':
      case 'note': {
        const name = traceInWords(record);
        return [...made, { ph: 'i', s: 't', name, pid, tid: threads.events, ts }];
      }
      default:
        return made;
    }
  }

  end(): PerfettoEvent[] {
    return [...this.#states].map(([pid, name]) => this.#ended(pid, name, this.#lastUs));
  }

  #machine(name: string): PerfettoEvent[] {
    const pid = trialPid + 1 + this.#pids.size;
    this.#pids.set(name, pid);
    return this.#named(name, pid);
  }

  #named(name: string, pid: number): PerfettoEvent[] {
    const about = { ph: 'M', pid, ts: 0 } as const;
    return [
      { ...about, name: 'process_name', tid: 0, args: { name } },
      ...Object.entries(threads).map(([thread, tid]) => ({
        ...about,
        name: 'thread_name',
        tid,
        args: { name: thread },
      })),
    ];
  }

  #state(pid: number, ts: number, change: string): PerfettoEvent[] {
    const name = change === 'start' || change === 'resume' ? 'up' : change;
    const before = this.#states.get(pid);
    const ended = before === undefined ? [] : [this.#ended(pid, before, ts)];
    this.#states.set(pid, name);
    return [...ended, { ph: 'B', name, pid, tid: threads.state, ts }];
  }

  #ended(pid: number, name: string, ts: number): PerfettoEvent {
    return { ph: 'E', name, pid, tid: threads.state, ts };
  }

  /** A slice from question to answer on either side, and an arrow for each message. */
  #rpc(record: Rpc, pid: number): PerfettoEvent[] {
    const { step, api: name, atUs: ts, errors, failure } = record;
    const { key } = endsOf(record);
    const place = { name, pid, tid: threads.messages, ts };
    const isSent = step === 'asked' || step === 'answered';
    const isBegun = step === 'asked' || step === 'received';
    const trouble = failure ?? errors.join(', ');
    const args = trouble === '' ? {} : { args: { trouble } };
    const slice = { ph: isBegun ? 'b' : 'e', cat: 'rpc', id: `${pid} ${key}`, ...place, ...args };
    const events: PerfettoEvent[] = [slice as PerfettoEvent];
    const flowKey = `${key} ${step === 'asked' || step === 'received' ? 'request' : 'answer'}`;
    if (isSent) this.#flows.set(flowKey, this.#nextFlow++);
    const id = this.#flows.get(flowKey);
    if (id === undefined || step === 'failed') return events;
    if (!isSent) this.#flows.delete(flowKey);
    events.push({ ...place, ph: 'X', dur: 1 });
    events.push({
      ...place,
      ph: isSent ? 's' : 'f',
      cat: 'message',
      id,
      ...(!isSent && { bp: 'e' }),
    });
    return events;
  }

  #observed(record: Extract<TraceRecord, { is: 'observation' }>, pid: number): PerfettoEvent[] {
    const { observation: seen, atUs: ts, machine } = record;
    const partition = String(seen.partition ?? '');
    const counter = (name: string, value: number): PerfettoEvent => {
      return { ph: 'C', name: `${name} ${partition}`, pid, tid: 0, ts, args: { value } };
    };
    if (seen.kind === 'high-watermark')
      return [counter('high watermark', seen.highWatermark as number)];
    if (seen.kind === 'batch-appended') {
      const replicas = this.#cluster.partitions.get(partition)?.replicas;
      const leader = [...(replicas?.values() ?? [])].find(({ role }) => role === 'leader');
      const own = replicas?.get(machine);
      if (leader === undefined || own === undefined || own === leader) return [];
      return [counter('lag', Math.max(0, leader.end - own.end))];
    }
    if (!roles.has(seen.kind)) return [];
    return [{ ph: 'i', s: 't', name: traceInWords(record), pid, tid: threads.events, ts }];
  }
}

const roles = new Set(['leader-started', 'follower-started', 'quorum-state', 'log-truncated']);

function faultEvents(
  { step, id, kind, target }: Extract<TraceRecord, { is: 'fault' }>,
  ts: number,
): PerfettoEvent[] {
  if (step === 'skipped') return [];
  const name = `${kind} ${target}`;
  const ph = step === 'begins' ? 'b' : 'e';
  return [{ ph, name, cat: 'fault', id: String(id), pid: trialPid, tid: threads.events, ts }];
}
