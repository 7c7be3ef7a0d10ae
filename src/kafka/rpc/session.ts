/**
 * The peer of a connection, shared by all its requests. Only `principal` is verified; the client
 * chooses its id and software name.
 */
import type { Micros } from '../../base/ids.ts';
import type { Access } from '../security/acl/model.ts';

export const anonymous = 'User:ANONYMOUS';

export interface Session {
  /** Names the connection among all that its node has had: `broker-17`. */
  readonly connectionId: string;
  /** Rises with each connection that its listener accepts. */
  readonly ordinal: number;
  /** The role of the listener: `broker` or `controller`. */
  readonly listener: string;
  /** The listener's name in `listeners`. */
  readonly listenerName: string;
  /** `User:alice`. */
  readonly principal: string;
  /** What the principal may do; null if nothing restricts it. */
  readonly access: Access | null;
  /** The size of the request that is being handled. */
  readonly requestBytes: number;
  /** Holds back the connection's next request. Call it before responding. */
  mute(durationUs: Micros): void;
  /** Called when the connection closes. It is null from then on. */
  readonly closeListeners?: Set<() => void> | null;
  /** Name of the sender, `host:port`. */
  readonly peer: string;
  /** As the request that is being handled says. */
  readonly clientId: string | null;
  /** As ApiVersions said (KIP-511); empty before that. */
  readonly softwareName: string;
  readonly softwareVersion: string;
  /** ApiVersions has told. */
  nameSoftware(name: string, version: string): void;
}

export class ConnectionSession implements Session {
  readonly connectionId: string;
  readonly ordinal: number;
  readonly listener: string;
  readonly peer: string;
  readonly listenerName: string;
  clientId: string | null = null;
  principal: string = anonymous;
  access: Access | null = null;
  requestBytes = 0;
  closeListeners: Set<() => void> | null = new Set();
  onMute: ((durationUs: Micros) => void) | null = null;
  #softwareName = '';
  #softwareVersion = '';

  constructor(listener: string, ordinal: number, peer: string, listenerName = 'PLAINTEXT') {
    this.listenerName = listenerName;
    this.connectionId = `${listener}-${ordinal}`;
    this.ordinal = ordinal;
    this.listener = listener;
    this.peer = peer;
  }

  get softwareName(): string {
    return this.#softwareName;
  }
  get softwareVersion(): string {
    return this.#softwareVersion;
  }

  mute(durationUs: Micros): void {
    this.onMute?.(durationUs);
  }

  nameSoftware(name: string, version: string): void {
    this.#softwareName = name;
    this.#softwareVersion = version;
  }
}

/** The host of a peer, without its port. */
export const hostOf = ({ peer }: Session): string => {
  const colon = peer.lastIndexOf(':');
  return colon < 0 ? peer : peer.slice(0, colon);
};
