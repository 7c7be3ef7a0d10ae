/** AlterUserScramCredentials. The log gets a verifier, not the salted password of the request. */

import type { MetadataRecord } from '../../metadata/records.ts';
import type { alterUserScramCredentialsApi } from '../../protocol/apis/51-alter-user-scram-credentials.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { RequestOf, ResponseInput } from '../../protocol/schema.ts';
import {
  isScramMechanism,
  maxIterations,
  minIterations,
  verifierOf,
} from '../../security/sasl/scram-keys.ts';
import { type Decision, excessive, isExcessive } from '../decision.ts';
import type { Tenure } from '../tenure.ts';

type Api = typeof alterUserScramCredentialsApi;
type Change = RequestOf<Api>['deletions'][number] | RequestOf<Api>['upsertions'][number];
type Problem = readonly [code: number, message: string];

function changeProblem({ image, security }: Tenure, change: Change): Problem | null {
  const { name, mechanism } = change;
  if (name === '') return [errorCode.unacceptableCredential, 'Username must not be empty'];
  if (!isScramMechanism(mechanism))
    return [errorCode.unsupportedSaslMechanism, 'Unknown SCRAM mechanism'];
  if ('iterations' in change) {
    const isValid = change.iterations >= minIterations && change.iterations <= maxIterations;
    return isValid
      ? null
      : [
          errorCode.unacceptableCredential,
          `Iterations must be ${minIterations} to ${maxIterations}.`,
        ];
  }
  // Deleting it would only bring the configured password back.
  if (security.users.some((user) => user.name === name)) {
    return [errorCode.policyViolation, 'The user is in the configuration. Remove it there.'];
  }
  const exists = image.security.credential(name, mechanism) !== undefined;
  return exists ? null : [errorCode.resourceNotFound, 'The user has no such credential.'];
}

const recordOf = (change: Change): MetadataRecord =>
  'iterations' in change
    ? {
        type: 'scram-credential',
        body: { name: change.name, ...verifierOf(change.saltedPassword, change) },
      }
    : { type: 'remove-scram-credential', body: change };

export function alterCredentials(
  tenure: Tenure,
  { deletions, upsertions }: RequestOf<Api>,
): Decision<ResponseInput<Api>> {
  const changes = [...deletions, ...upsertions];
  const problems = new Map<string, Problem | null>();
  const twice: Problem = [errorCode.duplicateResource, 'A request can change a user only once.'];
  for (const change of changes) {
    const known = problems.get(change.name);
    if (isExcessive(changes)) problems.set(change.name, [excessive.code, excessive.message]);
    else
      problems.set(
        change.name,
        known === undefined ? changeProblem(tenure, change) : (known ?? twice),
      );
  }
  const results = [...problems].map(([user, problem]) => ({
    user,
    errorCode: problem?.[0] ?? errorCode.none,
    errorMessage: problem?.[1] ?? null,
  }));
  return {
    records: changes.filter(({ name }) => problems.get(name) === null).map(recordOf),
    response: { results },
  };
}
