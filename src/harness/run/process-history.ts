/** What processes of the scenario's own said and how they ended. */

import type { Micros } from '../../base/ids.ts';

/** Facts for reports, as plain data. */
export type Facts = Readonly<Record<string, unknown>>;

export interface ProcessReport {
  readonly id: number;
  /** The machine's name. */
  readonly by: string;
  readonly kind: string;
  readonly atUs: Micros;
  readonly facts: Facts;
}

/** A process exited, by itself or on request. */
export interface ProcessEnd {
  readonly machine: string;
  readonly atUs: Micros;
  readonly code: number;
  readonly reason: string;
}

/** Kept of each machine: its last words tell most. */
const mostLines = 20;
const mostCharacters = 500;

export class ProcessHistory {
  readonly reports: ProcessReport[] = [];
  readonly ends: ProcessEnd[] = [];
  /** The last lines of output of each machine. */
  readonly output = new Map<string, string[]>();

  report(from: Omit<ProcessReport, 'id'>): void {
    this.reports.push({ id: this.reports.length, ...from });
  }

  said(machine: string, text: string): void {
    const lines = this.output.get(machine) ?? [];
    this.output.set(machine, lines);
    for (const line of text.trimEnd().split('\n')) lines.push(line.slice(0, mostCharacters));
    if (lines.length > mostLines) lines.splice(0, lines.length - mostLines);
  }
}

/** A copy without what only its process knows. */
export const plainFacts = (facts: object): Facts => JSON.parse(JSON.stringify(facts)) as Facts;
