/** The architecture of this host. Undefined if the supervisor has no port to it. */
export const architecture = (): 'x86-64' | 'arm64' | undefined =>
  process.arch === 'x64' ? 'x86-64' : process.arch === 'arm64' ? 'arm64' : undefined;
