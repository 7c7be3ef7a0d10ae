/** Requests and responses, as the callbacks of a scenario see them. */

import * as z from 'zod';

/** A request as it was sent. Header names are in lower case. */
export interface HttpCall {
  readonly method: string;
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** A response that the load received. Header names are in lower case. */
export interface HttpResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** The default is status 200 with the body `{}`. A body that is not a string is sent as JSON. */
export interface StubResponse {
  readonly status?: number | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly body?: unknown;
}

/** Only a call with a 2xx status is an output of a flow. */
export type Respond = (call: HttpCall) => StubResponse;

export const urlSchema = z.url({
  protocol: /^https?$/,
  error: 'expected a URL such as http://bank/charges',
});
