export class NameServer {
  /** The name that was resolved to `ip`, or else `ip`. */
  nameOf(ip: string): string;
  /** Null for a malformed query. */
  respond(query: Uint8Array): Uint8Array | null;
}
