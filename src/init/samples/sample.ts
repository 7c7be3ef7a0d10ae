/** Payloads that a project's services are likely to accept. Plain data, the best first. */
export interface Samples {
  requests: SampleRequest[];
  shapes: SampleShape[];
}

export interface SampleRequest {
  /** Null if the file belongs to no single service. */
  service: string | null;
  /** In upper case. */
  method: string;
  /** It may lack a router's prefix. A parameter is written `:name`. */
  path: string;
  body: unknown;
  /** The file, relative to the root. */
  source: string;
}

/** An object that is not tied to a route. */
export interface SampleShape {
  service: string | null;
  /** The topic if the source names it, or else the name of the type or the file. */
  name: string;
  body: Record<string, unknown>;
  source: string;
}

export type Request = Pick<SampleRequest, 'method' | 'path' | 'body'>;

/** What one file holds. */
export interface Findings {
  readonly requests: Request[];
  /** `isRecord` marks what a consumer is seen to read. */
  readonly shapes: { name: string; body: unknown; isRecord?: boolean }[];
}
