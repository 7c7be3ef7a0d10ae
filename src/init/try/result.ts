/** What `ordeal try` asks a worker, and what it prints with `--json`. */

export interface TryRequest {
  readonly scenario: string;
  /** The topic or the URL. */
  readonly input?: string | undefined;
  /** The bytes of `--sample`, in Base64. */
  readonly sample?: string | undefined;
}

export interface TriedService {
  readonly name: string;
  readonly started: boolean;
  /** Why it exited, or the last error that it logged if it did not start. */
  readonly error: string | null;
  /** What it needed and the scenario does not provide. */
  readonly lacks: string | null;
}

export interface TriedEffect {
  readonly afterMs: number;
  readonly service: string;
  /** Such as `topic payments`. For a read or a failed call, the server. */
  readonly to: string;
  readonly text: string;
  readonly outcome: 'kept' | 'rejected' | 'undone' | 'unknown';
  /** The server's reply to a call, with its error. */
  readonly reply: string | null;
  readonly site: { readonly file: string; readonly line: number } | null;
  /** How often it happened. The other fields are those of the first time. */
  count: number;
  /** False if nothing but its time ties it to the input. */
  readonly ofInput: boolean;
  /** The checks that would notice its loss. Null if it stored nothing. */
  readonly checks: readonly string[] | null;
}

export interface TryResult {
  readonly scenario: string;
  readonly handled: boolean;
  /** Why the input was not handled. */
  readonly reason: string | null;
  /** Whatever else made the trial inconclusive. */
  readonly unchecked: readonly string[];
  readonly services: readonly TriedService[];
  /** Null if it was not sent. */
  readonly input: {
    readonly to: string;
    readonly key: string | null;
    readonly value: string | null;
    readonly response: { readonly status: number; readonly body: string } | null;
  } | null;
  readonly effects: readonly TriedEffect[];
  /** What the services printed after the input, and before it if they did not start. */
  readonly log: readonly { readonly service: string; readonly text: string }[];
  /** Source text for `expect`. */
  readonly suggestions: readonly string[];
}
