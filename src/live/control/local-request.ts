import type { IncomingMessage } from 'node:http';

/**
 * Whether the Host header names this computer. A web page that reaches a loopback server by DNS
 * rebinding sends its own name. Any port is accepted, so that forwarded ports work.
 */
export const hasLoopbackHost = ({ headers }: IncomingMessage): boolean =>
  /^(127(\.\d{1,3}){3}|localhost|\[::1\])(:\d{1,5})?$/i.test(headers.host ?? '');
