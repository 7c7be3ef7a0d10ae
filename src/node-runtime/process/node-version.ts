/** The Node version that a process reports. The available APIs do not depend on it. */
export const defaultNodeVersion = '26.15.1';

/** By major version: V8's version, the ABI number of addons and the LTS name. */
const releases: Readonly<Record<string, readonly [string, string, string?]>> = {
  18: ['10.2.154.26', '108', 'Hydrogen'],
  19: ['10.8.168.25', '111'],
  20: ['11.3.244.8-node.30', '115', 'Iron'],
  21: ['11.8.172.17', '120'],
  22: ['12.4.254.21', '127', 'Jod'],
  23: ['12.9.202.28', '131'],
  24: ['13.6.233.10', '137', 'Krypton'],
  25: ['14.1.146.11', '141'],
  26: ['14.6.202.34-node.59', '147', 'Lithium'],
};
const newest = releases[26]!;
/** Those of Node 26, whatever version the process reports. */
const libraries = {
  uv: '1.52.1',
  napi: '10',
  openssl: '3.5.10',
  icu: '78.3',
  unicode: '17.0',
  undici: '8.14.1',
};

export const nodeVersionPattern = /^v?(1[89]|[2-9]\d)(?:\.(\d{1,3})\.(\d{1,3}))?$/;
export const nodeVersionAdvice =
  "expected a Node version of 18 or later, such as '22.12.0' or '22'";

/** `process.version`, `versions` and `release`. A major version alone stands for `major.99.0`. */
export function versionMembers(given: string = defaultNodeVersion): Record<string, unknown> {
  const [, major, minor = '99', patch = '0'] = nodeVersionPattern.exec(given) ?? [];
  if (major === undefined) throw new Error(`nodeVersion: ${nodeVersionAdvice}, got '${given}'`);
  const node = `${major}.${minor}.${patch}`;
  const [v8, modules] = releases[major] ?? newest;
  const lts = releases[major]?.[2];
  return {
    version: `v${node}`,
    versions: { node, v8, modules, ...libraries },
    release: { name: 'node', ...(lts === undefined ? {} : { lts }) },
  };
}
