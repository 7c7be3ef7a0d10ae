import { inspect } from 'node:util';

/** The name and message of whatever was thrown. Values that are not errors are named by type. */
export function factsOf(error: unknown): { name: string; message: string } {
  try {
    const { name, message } = Object(error) as { name?: unknown; message?: unknown };
    if (typeof name === 'string' && typeof message === 'string') return { name, message };
    return { name: typeof error, message: typeof error === 'string' ? error : inspect(error) };
  } catch {
    // A getter of the thrown object threw.
    return { name: typeof error, message: '' };
  }
}

export function textOf(error: unknown): string {
  const { name, message } = factsOf(error);
  return `${name}: ${message}`;
}
