/** An error as Node makes them, with its code. */
export function codedError(
  code: string,
  message: string,
  more: object = {},
  Kind: new (message: string) => Error = Error,
): Error & { code: string } {
  return Object.assign(new Kind(message), { code, ...more });
}
