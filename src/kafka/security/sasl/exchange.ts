/** The server side of one SASL exchange: it takes the client's tokens and says what follows. */
import type { WallMs } from '../../../base/ids.ts';

export type Step =
  | {
      readonly kind: 'challenge';
      readonly token: Uint8Array;
      /** Why the exchange will fail, for the log: some clients disconnect at this point. */
      readonly rejection?: string;
    }
  | {
      readonly kind: 'success';
      readonly token: Uint8Array;
      readonly user: string;
      readonly expiresAtMs?: WallMs;
    }
  | {
      readonly kind: 'failure';
      /** For the broker's log. It holds no secret. */
      readonly reason: string;
      /** For the client. If absent, the client learns only that its credentials are invalid. */
      readonly message?: string;
    };

export type Exchange = (token: Uint8Array) => Step | Promise<Step>;

export const noToken: Uint8Array = new Uint8Array(0);

export const otherAuthorizationId: Step = {
  kind: 'failure',
  reason: 'its authorization id differs from its user name',
  message:
    'Authentication failed: Client requested an authorization id that is different from username',
};
