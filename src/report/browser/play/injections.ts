/** A fault that the user can inject with a click. `kind` is the fault's name in a plan. */
export interface InjectableKind {
  readonly title: string;
  readonly kind: string;
  readonly fields?: object;
}

export const injections: readonly InjectableKind[] = [
  { title: 'Crash', kind: 'crash' },
  { title: 'Isolate', kind: 'isolate' },
  { title: 'Pause', kind: 'pause' },
  { title: 'Slow disk', kind: 'slow-disk', fields: { factor: 100 } },
  { title: 'Power loss', kind: 'power-loss' },
  { title: 'Restart', kind: 'restart' },
  { title: 'Lose a Produce response', kind: 'lost-response', fields: { api: 'Produce' } },
];

export interface Injection {
  readonly kind: string;
  readonly target: string;
  readonly durationMs: number;
  /** For a fault on a network link, the machine at the other end from `target`. */
  readonly to?: string;
}
