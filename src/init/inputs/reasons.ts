/** Says why each route that was tried would be left out of the load. */

import { describeOutcome, isFulfilled } from '../../dependencies/registry.ts';
import { addObstacle, type Draft } from '../draft.ts';
import { captureRequest } from '../steps.ts';
import type { Requests } from './requests.ts';
import { logsIn, onlyReads, signsUp } from './routes.ts';
import type { Candidate } from './series.ts';

export const isHashed = ({ target, source }: Candidate['load']): boolean =>
  signsUp.test(target) && /password/i.test(source);

export function explainRoutes(
  draft: Draft,
  requests: Requests,
  candidates: readonly Candidate[],
): void {
  for (const { request } of requests.tried) {
    const { method, path } = request;
    const [name, outcome] = [`${method} ${path}`, requests.lastOutcomeOf(request)];
    const status = outcome.response?.status;
    // A path that was only guessed is no route.
    if ((status === 404 || status === 405) && !(name in draft.reasons)) continue;
    const sent = candidates.find((one) => one.name === name);
    const reasons: [applies: unknown, why: string][] = [
      [method === 'GET', onlyReads],
      [
        !isFulfilled(outcome),
        status ? `it responded ${status} to the samples` : 'it did not respond',
      ],
      [logsIn.test(path), 'it logs in'],
      [!sent, 'it got no series of samples'],
      [!sent?.writes && sent?.error, 'it accepted the samples, logged an error and wrote nothing'],
      [!sent?.writes, 'it accepted the samples and wrote nothing'],
      [sent && isHashed(sent.load), 'it hashes a password, which takes real time'],
      [true, 'another method of its URL has the load'],
    ];
    draft.reasons[name] = reasons.find(([applies]) => applies)![1];
    const error = status! >= 500 ? describeOutcome(outcome) : !sent?.writes && sent?.error;
    // Without a load of requests, the rejected ones are reported already.
    if (error && method !== 'GET' && (sent || draft.loads.some(({ kind }) => kind === 'http')))
      addObstacle(
        draft,
        new URL(path).hostname,
        `${name}: ${draft.reasons[name]}: ${error}`,
        `That is a bug, or the sample is wrong. ${captureRequest}`,
      );
  }
}
