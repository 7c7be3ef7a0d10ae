/**
 * Reads the traces of commit 2ca8315d (`trace.tsv`). They have no header, and each line is an event
 * number, seconds, a machine and text, separated by tabs. The text is converted to the record of
 * version 1 that it stands for. That release traced no requests, disk calls or phases.
 */
import type { Json } from './json.ts';

const lineShape = /^(\d{1,15})\t(\d{1,9})\.(\d{6})\t([^\t]*)\t(.*)$/s;

export const isTabSeparated = (line: string): boolean => lineShape.test(line);

export class TabSeparatedTrace {
  #last: Json | null = null;
  /** The machine on which the current event runs. */
  #machine = '';
  #faults = 0;
  /**
   * The active faults, keyed by `<kind> on <machines>`, because the trace line for the end of a
   * fault identifies it only by that text.
   */
  readonly #inForce = new Map<string, { id: number; target: string }[]>();

  /**
   * Converts one line to a trace record. Returns null if the line does not have the expected
   * format. Throws a SyntaxError if the JSON of an `observed` line is damaged.
   */
  recordOf(line: string): Json | null {
    const last = this.#last;
    const parts = lineShape.exec(line);
    // A line without the usual columns continues a log message, whose line breaks were not escaped.
    if (parts === null)
      return last?.is === 'log' && line !== '' ? { ...last, message: line } : null;
    const [event, machine, text] = [Number(parts[1]), parts[4]!, parts[5]!];
    const begins = event !== last?.event;
    if (begins) this.#machine = machine;
    const fact = this.#factOf(text, begins);
    const atUs = Number(parts[2]) * 1_000_000 + Number(parts[3]);
    const observer =
      fact.is === 'observation' && (this.#machine || `b${(fact.observation as Json).node}`);
    this.#last = { event, atUs, machine: observer || machine, ...fact };
    return this.#last;
  }

  #factOf(text: string, beginsEvent: boolean): Json {
    if (text.startsWith('observed {'))
      return { is: 'observation', observation: JSON.parse(text.slice('observed '.length)) };
    if (text === 'starts') return { is: 'process', change: 'start' };
    if (text.startsWith('exits with '))
      return { is: 'process', change: 'exit', detail: text.slice('exits with '.length) };
    const colon = text.indexOf(': ');
    const [label, detail] = [text.slice(0, Math.max(0, colon)), text.slice(colon + 2)];
    if (label === 'debug' || label === 'info' || label === 'warn' || label === 'error')
      return { is: 'log', level: label, message: detail };
    const fault = this.#faultOf(label, detail);
    if (fault !== null) return fault;
    if (beginsEvent || colon < 0) return { is: 'event', kind: 'other', what: text };
    return { is: 'note', label, detail };
  }

  /**
   * Parses a line about a fault that starts, ends or is skipped; null for any other line. Faults
   * get their ids in the order in which they first appear.
   */
  #faultOf(label: string, detail: string): Json | null {
    if (!label.startsWith('fault') || detail.length > 1_000) return null;
    const started = label === 'fault' && /^(\S+) on (.+) \((.*)\) for (\d+) ms$/.exec(detail);
    if (started) {
      const [kind, target, struck] = [started[1]!, started[2]!, started[3]!];
      const [id, key] = [this.#faults++, `${kind} on ${struck}`];
      this.#inForce.set(key, [...(this.#inForce.get(key) ?? []).slice(-100), { id, target }]);
      const [machines, durationMs] = [struck.split(', '), Number(started[4])];
      return { is: 'fault', step: 'strikes', id, kind, target, machines, durationMs };
    }
    const ended = label === 'fault ends' && this.#inForce.get(detail)?.shift();
    if (ended) {
      const [kind = '', struck = ''] = detail.split(' on ');
      return { is: 'fault', step: 'ends', ...ended, kind, machines: struck.split(', ') };
    }
    const skipped = label === 'fault withheld' && /^(\S+) on (.+?): (.*)$/.exec(detail);
    if (!skipped) return null;
    const [kind, target, withheld] = [skipped[1]!, skipped[2]!, skipped[3]!];
    return { is: 'fault', step: 'withheld', id: this.#faults++, kind, target, withheld };
  }
}
