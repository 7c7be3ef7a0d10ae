/** The responses of real servers, stored beside the plan of a failure. */
import { existsSync } from 'node:fs';
import { gunzipSync, gzipSync } from 'node:zlib';
import * as z from 'zod';
import type { ServerRunner } from '../../services/context/real-server.ts';
import { readFormatVersion } from '../../stored/version.ts';
import type { Redact } from '../credentials.ts';
import { UsageError } from '../exit.ts';
import { problemOf } from '../files/problem.ts';
import { readLimited } from '../files/read-limited.ts';

type Recorded = ServerRunner['recorded'];

const version = 1;
const mostMiB = 32;
const schema = z.record(z.string(), z.array(z.tuple([z.int(), z.string()])));

/** `plan.responses.json` for `plan.json`. */
export const responsesBeside = (plan: string): string =>
  `${plan.replace(/\.json$/, '')}.responses.json`;

/** Undefined if a response holds a credential: a replay could not use it redacted. */
export function responsesText(responses: Recorded, redact: Redact): string | undefined {
  if (responses === undefined) return undefined;
  const results = new Set(Object.values(responses).flatMap((all) => all.map(([, one]) => one)));
  for (const result of results)
    if (JSON.stringify(redact(JSON.parse(result))) !== result) return undefined;
  const gzip = gzipSync(JSON.stringify(responses)).toString('base64');
  return gzip.length < (mostMiB - 1) << 20 ? `${JSON.stringify({ version, gzip })}\n` : undefined;
}

/** The file to write beside a plan, if there is a text. */
export const responsesFile = (plan: string, text: string | undefined): Record<string, string> =>
  text === undefined ? {} : { [responsesBeside(plan)]: text };

/** Those beside the first plan that has any. Throws a UsageError. */
export function readResponses(plans: readonly string[]): Recorded {
  const path = plans.map(responsesBeside).find((one) => existsSync(one));
  if (path === undefined) return undefined;
  try {
    const stored = JSON.parse(readLimited(path, mostMiB));
    readFormatVersion(stored, 'the file', version);
    const text = gunzipSync(Buffer.from(stored.gzip, 'base64'), { maxOutputLength: 400 << 20 });
    return schema.parse(JSON.parse(text.toString()));
  } catch (error) {
    const problem = error instanceof z.ZodError ? 'it holds no responses' : problemOf(error);
    throw new UsageError(`${path}: ${problem}. Remove the file to replay against the real server`);
  }
}
