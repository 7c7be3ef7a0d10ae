/** Helpers for the places where Windows differs from POSIX. */

export const isWindows = (): boolean => process.platform === 'win32';

const busyCodes: readonly unknown[] = ['EPERM', 'EACCES', 'EBUSY'];
const mostAttempts = 8;

/**
 * On Windows a rename or a removal fails while a virus scanner or an indexer has the file open.
 * Retries for up to 1.3 s there, and blocks meanwhile.
 */
export function retrying(action: () => void): void {
  for (let attempt = 1; ; attempt++) {
    try {
      action();
      return;
    } catch (error) {
      const isBusy = isWindows() && busyCodes.includes((error as NodeJS.ErrnoException).code);
      if (!isBusy || attempt === mostAttempts) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5 << attempt);
    }
  }
}
