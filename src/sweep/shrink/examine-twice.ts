/** Proves that the smallest plan repeats. A shrink may have no output folder, so it uses TMPDIR. */

import { randomUUID } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { firstDifferenceText, keepEvidence } from '../results/difference.ts';
import type { TrialRunner } from '../trial/request.ts';
import { type Examined, examine, type Subject } from './examine.ts';

/** Throws if the two runs have different digests. */
export async function examineTwice(runner: TrialRunner, subject: Subject): Promise<Examined> {
  const parent = join(tmpdir(), `ordeal-shrink-${randomUUID()}`);
  const runIn = async (
    folder: string,
  ): Promise<{ folder: string; digest: string; examined: Examined }> => {
    const examined = await examine(runner, { ...subject, files: { folder, keeps: 'all' } });
    return { folder, digest: examined.record.digest, examined };
  };
  try {
    const [one, other] = await Promise.all([runIn(join(parent, '1')), runIn(join(parent, '2'))]);
    if (one.digest === other.digest) return one.examined;
    throw new Error(
      `the smallest plan is not deterministic: digest ${one.digest}, then ${other.digest}. ` +
        `${firstDifferenceText(one, other)} ${keepEvidence(`${parent}-kept`, one, other)}`,
    );
  } finally {
    if (existsSync(parent)) rmSync(parent, { recursive: true });
  }
}
