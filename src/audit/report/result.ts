/** The result of `ordeal audit`, and the content of `audit.json`. */

export const auditVersion = 1;

export interface ModelledSetting {
  readonly role: string;
  readonly name: string;
  /** A number, a boolean or one of the setting's fixed words. Never free text. */
  readonly value: string | number | boolean;
  /** `server.properties:12`, or `--set`. */
  readonly source: string;
}

/** It has no value, because that may be a secret. */
export interface UnmodelledSetting {
  /** Null for a line that is not a setting. */
  readonly name: string | null;
  readonly source: string;
  /** Null if the audit does not know the setting. */
  readonly reason: string | null;
}

/** A row or a column of the matrix. */
export interface Heading {
  readonly id: string;
  readonly title: string;
}

export interface Remedy {
  /** As `--set` takes them. */
  readonly settings: readonly string[];
  /** With those settings the guarantee held in this many trials, and broke in none. */
  readonly heldIn: number;
}

export interface Breach {
  readonly status: 'breaks';
  /** In how many of the fault's trials. */
  readonly trials: number;
  readonly situation: string;
  readonly property: string;
  readonly message: string;
  /** Of the shrunk plan's trial. */
  readonly digest: string;
  readonly replay: string;
  /** Null if none of the settings that the audit tries prevents it. */
  readonly remedy: Remedy | null;
}

export type Outcome =
  | Breach
  /** `trials` counts only those in which the fault had an effect and the check was exercised. */
  | { readonly status: 'held'; readonly trials: number }
  | { readonly status: 'untested'; readonly reason: string }
  /** The fault does not touch what the guarantee is about, and no trial broke it. */
  | { readonly status: 'not-applicable' };

export type Cell = { readonly guarantee: string; readonly fault: string } & Outcome;

/** What is known before the audit ends: the result of a fault's trials, and then each remedy. */
export type Step =
  | {
      readonly is: 'tried';
      readonly fault: string;
      readonly trials: number;
      readonly broken: readonly string[];
    }
  | { readonly is: 'remedied'; readonly cell: Cell & Breach };

export interface AuditResult {
  readonly version: number;
  readonly guarantees: readonly (Heading & { readonly meaning: string })[];
  readonly faults: readonly Heading[];
  readonly cells: readonly Cell[];
  readonly settings: readonly ModelledSetting[];
  readonly unmodelled: readonly UnmodelledSetting[];
  readonly assumptions: readonly string[];
  /** Trials that count for no cell, because they did not finish or another check failed. */
  readonly warnings: readonly string[];
  /** All trials, including those for shrinking and for remedies. */
  readonly trials: number;
  /** Null if no cell is required. `unmet` lists cells as `guarantee:fault`. */
  readonly required: { readonly unmet: readonly string[] } | null;
}
