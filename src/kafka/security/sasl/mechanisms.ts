/** Starts the exchange of a mechanism, with the users that a node knows. */

import type { Host } from '../../../host/host.ts';
import { secretStream } from '../../../host/random.ts';
import type { SaslMechanism, SaslSettings, Verifier } from '../config.ts';
import type { SecurityContext } from '../context.ts';
import type { Exchange } from './exchange.ts';
import { bearerExchange } from './oauth-bearer.ts';
import { plainExchange } from './plain.ts';
import { type ScramUser, scramExchange } from './scram.ts';
import {
  isPasswordOf,
  minIterations,
  nodeSalting,
  passwordVerifier,
  randomBytes,
  scramMechanisms,
  verifierOf,
} from './scram-keys.ts';

export const credentialOf = (
  { image, security }: Omit<SecurityContext, 'host'>,
  name: string,
  mechanism: number,
): Verifier | undefined =>
  image.security.credential(name, mechanism) ??
  security.users.find((user) => user.name === name && user.mechanism === mechanism);

const known = (verifier: Verifier | undefined): ScramUser | undefined =>
  verifier && { ...verifier, verifier: () => verifier };

export function startExchange(
  context: SecurityContext,
  sasl: SaslSettings,
  name: SaslMechanism,
): Exchange {
  const { host, security } = context;
  const saltedPassword = security.trial?.saltedPassword;
  const acceptsAny = saltedPassword !== undefined;
  if (name === 'OAUTHBEARER') {
    return bearerExchange({ settings: sasl.tokens, acceptsAny, nowMs: () => host.clock.wallMs() });
  }
  if (name === 'PLAIN') {
    return plainExchange((user, password) => {
      if (acceptsAny) return true;
      const verifier =
        sasl.plainUsers.find((one) => one.name === user) ??
        credentialOf(context, user, 1) ??
        credentialOf(context, user, 2);
      return verifier !== undefined && isPasswordOf(verifier, password);
    });
  }
  const mechanism = scramMechanisms[name];
  const random = host.random.stream(secretStream);
  if (saltedPassword === undefined) {
    return scramExchange((user) => known(credentialOf(context, user, mechanism)), random);
  }
  // The client checks the server's signature, so the server needs the key of its password.
  return scramExchange(() => {
    const salting = { mechanism, salt: randomBytes(random, 16), iterations: minIterations };
    const verifier = (): Verifier | string => {
      const salted = saltedPassword(salting.salt);
      return salted === undefined ? unseenKey : verifierOf(salted, salting);
    };
    return { ...salting, verifier };
  }, random);
}

const unseenKey =
  'its SCRAM key was not derived by node:crypto: list the user and password in the ' +
  "scenario's security.users";

export function startNodeExchange(host: Host, secret: string): Exchange {
  const user = known(passwordVerifier(secret, nodeSalting));
  return scramExchange(() => user, host.random.stream(secretStream));
}
