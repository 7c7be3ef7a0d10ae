/** Host names and addresses on which a live cluster listens. */
import { BlockList, isIP } from 'node:net';
import type { Address } from '../host/network.ts';

export const loopback = '127.0.0.1';
export const allInterfaces = '0.0.0.0';

const loopbacks = new BlockList();
loopbacks.addSubnet('127.0.0.0', 8);
loopbacks.addAddress('::1', 'ipv6');

/** Whether other computers may reach a server bound to `host`. True of any name but localhost. */
export function isBeyondLoopback(host: string): boolean {
  const family = isIP(host);
  if (family === 0) return host.toLowerCase() !== 'localhost';
  return !loopbacks.check(host, family === 4 ? 'ipv4' : 'ipv6');
}

export const isWildcard = (host: string): boolean => isIP(host) !== 0 && /^[0.:]+$/.test(host);

/** Where this computer reaches a server that is bound to `host`. */
export const reachable = (host: string): string => (isWildcard(host) ? loopback : host);

export const isHost = (text: string): boolean =>
  isIP(text) !== 0 || /^\w([\w.-]{0,251}\w)?$/.test(text);

export const addressText = ({ host, port }: Address): string =>
  host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;

/** `host:port`, `[::1]:port` or `:port`, whose host is empty. Null for any other text. */
export function parseAddress(text: string): Address | null {
  const [, inBrackets, plain, digits] = /^(?:\[(.+)\]|([^:]*)):(\d{1,5})$/.exec(text) ?? [];
  const host = inBrackets ?? plain;
  if (host === undefined || Number(digits) > 65_535) return null;
  return host === '' || isHost(host) ? { host, port: Number(digits) } : null;
}
