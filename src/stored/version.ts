/** Thrown for stored data that a later release of Ordeal wrote. Such data must not be changed. */
export class NewerFormatError extends Error {
  constructor(what: string, found: number, supported: number) {
    super(
      `${what} has format version ${found}, and this release of Ordeal reads versions up to ` +
        `${supported}. Upgrade Ordeal to open it.`,
    );
    this.name = 'NewerFormatError';
  }
}

/**
 * Returns the `version` field of stored JSON, or undefined if it was written without one.
 * `what` names the file in errors. Throws if the version is above `supported` or not a version.
 */
export function readFormatVersion(
  stored: unknown,
  what: string,
  supported: number,
): number | undefined {
  if (typeof stored !== 'object' || stored === null || !('version' in stored)) return undefined;
  const { version } = stored;
  if (typeof version !== 'number' || !Number.isInteger(version) || version < 0)
    throw new Error(`${what}: "version" must be a whole number. Restore the original value.`);
  if (version > supported) throw new NewerFormatError(what, version, supported);
  return version;
}
