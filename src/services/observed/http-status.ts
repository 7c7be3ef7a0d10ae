const statusLine = /^HTTP\/1\.[01] ([1-5]\d\d)/;

/** The HTTP status code at the start of `bytes`. Undefined if they do not begin a response. */
export function statusIn(bytes: Uint8Array): number | undefined {
  const [, status] = statusLine.exec(String.fromCharCode(...bytes.subarray(0, 12))) ?? [];
  return status === undefined ? undefined : Number(status);
}
