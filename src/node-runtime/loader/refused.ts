/**
 * What a simulated machine does not have. The error names the call and says what to do; it is an
 * exception of the foreign code, which may catch it as it catches a missing feature of a platform.
 */
export class RefusedError extends Error {
  /** Set by the process whose event is running, so that a refusal is seen even if it is caught. */
  static observer: ((error: RefusedError) => void) | null = null;
  override readonly name = 'RefusedError';
  readonly code = 'ERR_ORDEAL_REFUSED';
  readonly call: string;

  constructor(call: string, advice: string) {
    super(messageOf(call, advice));
    this.call = call;
    RefusedError.observer?.(this);
  }
}

export const addonAdvice =
  'use a package that is JavaScript or WebAssembly only, or run the service as a real process';

export const refusalWords = 'is not part of the simulated machine';

const messageOf = (call: string, advice: string): string => `${call} ${refusalWords}: ${advice}`;

export const addonMessage = (addon: string): string => messageOf(addon, addonAdvice);

/** The import check shows `problem` after the line of the import. */
export function refusedImport(what: string, advice: string): Error {
  const error = new RefusedError(what, advice);
  return Object.assign(error, { problem: `${error.message}.` });
}
