/** An error response. The first three digits of Confluent's `error_code` are the HTTP status. */
export class RegistryError extends Error {
  override readonly name = 'RegistryError';
  readonly code: number;

  constructor(code: number, message: string) {
    super(message);
    this.code = code;
  }

  get status(): number {
    return Number(String(this.code).slice(0, 3));
  }
}

/** For what the real registry does and this one does not. */
export const refused = (what: string, remedy: string): RegistryError =>
  new RegistryError(
    501,
    `ERR_ORDEAL_REFUSED: schemaRegistry() does not support ${what}: ${remedy}`,
  );

export const useRealRegistry = 'test this part against a real registry';

/** The engine words its own errors, so their text would make digests differ between runtimes. */
export function reasonOf(error: unknown): string {
  const { name, message } = error as Error;
  if (name === 'Error' || error instanceof RegistryError) return message;
  return name === 'SyntaxError' ? 'it is not valid JSON' : 'it is malformed';
}
