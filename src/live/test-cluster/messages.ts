/** What a test's process and that of its cluster say to each other. */
import type { ClusterState } from '../state.ts';

export interface Call {
  readonly call: number;
  /** An operation of the control door, or `start`, or `stop`. */
  readonly does: string;
  readonly input: unknown;
}

export type Answer =
  | { readonly call: number; readonly result: unknown }
  | {
      readonly call: number;
      readonly problem: { readonly name: string; readonly message: string };
    };

export interface Started {
  readonly state: ClusterState;
  readonly warnings: readonly string[];
  readonly directory: string;
  readonly isTemporary: boolean;
  readonly control: string | null;
}
