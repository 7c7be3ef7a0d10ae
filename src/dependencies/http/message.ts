/** HTTP messages as a scenario's callbacks see them. */

/** A response that the load received. */
export interface HttpResponse {
  readonly status: number;
  /** Names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}
