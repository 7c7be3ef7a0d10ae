/** Plain states for the rules of waiting. All times are in seconds. */

export const us = (seconds) => seconds * 1e6;
export const range = (from, to, step = 1) =>
  Array.from({ length: Math.floor((to - from) / step) + 1 }, (_, n) => from + n * step);

export const billing = { service: 'billing', machine: 'billing1' };

/** An input at `at`, with its output at `servedAt` if it has one. */
export const input = (at, servedAt, more = {}) => ({
  atUs: us(at),
  served: servedAt === undefined ? undefined : { machine: 'billing1', atUs: us(servedAt) },
  isRequired: true,
  ...more,
});
export const served = (ats) => ats.map((at) => input(at, at));
export const unserved = (ats, more) => ats.map((at) => input(at, undefined, more));

export const flowLane = (...inputs) => ({
  kind: 'flow',
  name: 'orders-0 to payments',
  inputs: inputs.flat(),
});
export const route = (...inputs) => ({
  kind: 'route',
  name: 'GET /a on billing',
  inputs: inputs.flat(),
});

/** `commits` are pairs of a time and an offset. */
export const partition = ({
  unpassed = Infinity,
  unfetched = Infinity,
  uncommitted = Infinity,
  lastInput = 0,
  commits = [],
  ...more
}) => ({
  ...billing,
  name: 'orders-0',
  reader: 'group billing',
  unpassedUs: us(unpassed),
  unfetchedUs: us(unfetched),
  uncommittedUs: us(uncommitted),
  lastInputUs: us(lastInput),
  commits: commits.map(([at, offset]) => ({ atUs: us(at), offset })),
  mayBeUnknown: false,
  ...more,
});
