/** The HTTP routes of a real process: from its OpenAPI document, or else from sample requests. */

import type { DraftService } from '../draft.ts';
import { fields, parseJson } from '../read/repository.ts';
import type { Session } from '../run/session.ts';
import { openApiRequests, type Request } from '../samples/documents.ts';
import { pathOf } from '../samples/samples.ts';

const documents = [
  '/openapi.json',
  '/v3/api-docs',
  '/v2/api-docs',
  '/swagger/doc.json',
  '/q/openapi?format=json',
];
/** In real time, each attempt counts, so a GET is tried only if its name suggests an effect. */
const hasEffect = /send|publish|produce|create|emit|post|push|message/i;

/** Null if the port does not speak HTTP. `documented` are the samples in the project's files. */
export async function realRequestsOf(
  session: Session,
  service: DraftService,
  address: string,
  documented: readonly Request[],
): Promise<Request[] | null> {
  const context =
    /context-path[=:] *['"]?(\/[\w/-]+)/.exec(session.sourceOf(service))?.[1]?.replace(/\/$/, '') ??
    '';
  let served: Request[] = [];
  for (const path of documents) {
    const { response } = await session.request(`http://${address}${context}${path}`, {
      method: 'GET',
    });
    if (response === null) return null;
    served = openApiRequests(fields(parseJson(response.body).value));
    if (served.length > 0) break;
  }
  const own = served.map((one) => ({
    ...one,
    method: one.method.toUpperCase(),
    path: pathOf(one.path) + (/.\/$/.test(one.path) ? '/' : ''),
  }));
  const isKnown = ({ method, path }: Request): boolean =>
    own.some((one) => one.method === method && one.path === path);
  return documented
    .filter((one) => own.length === 0 || isKnown(one))
    .concat(own)
    .filter(({ method, path }) => method !== 'GET' || hasEffect.test(path));
}
