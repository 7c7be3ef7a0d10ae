/** What the security code of a node works with. */
import type { Host } from '../../host/host.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { hostOf, type Session } from '../rpc/session.ts';
import type { SecurityConfig } from './config.ts';

export interface SecurityContext {
  readonly host: Host;
  readonly security: SecurityConfig;
  readonly image: MetadataImage;
}

/** Tells the operator, or the result of a trial, why a client was rejected. */
export function logRejection(
  { host, security }: SecurityContext,
  session: Session,
  what: string,
): void {
  host.log('warn', `${session.peer} ${what}`, session.peer);
  security.trial?.rejected(hostOf(session), what);
}
