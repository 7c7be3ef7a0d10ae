/** HTTP in the observed history and in stories. */

import type { Micros } from '../../base/ids.ts';
import type { EventOrigin } from '../../services/observed/effects.ts';
import type { Attempt } from './load.ts';

/** A request to a stub, or to the recording endpoint of a flow. */
export interface HttpEvent extends EventOrigin {
  readonly is: 'http';
  readonly method: string;
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  readonly status: number;
}

/** A request of the load has ended. The origin is the process that it was sent to. */
export interface RequestEvent extends EventOrigin, Attempt {
  readonly is: 'request';
  /** When the process wrote its response; -1 if it had not. */
  readonly respondedUs: Micros;
}

export type HttpFacts =
  /** `status` is null if the client got no response. */
  {
    readonly did: 'respond';
    readonly record: string;
    readonly request: string;
    readonly status: number | null;
  };
