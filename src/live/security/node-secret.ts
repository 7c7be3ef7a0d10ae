/** The secret with which the nodes of one data directory authenticate to each other. */
import { randomBytes, randomUUID } from 'node:crypto';
import { linkSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { RefusalError } from '../../kafka/refusal.ts';
import type { Layout } from '../layout.ts';

const secretFileName = 'node.secret';

/** Creates the file if the cluster needs a secret and none is set. Only its owner can read it. */
export function withNodeSecret<L extends Pick<Layout, 'security'>>(
  layout: L,
  directory: string,
): L {
  const { security } = layout;
  if (!security?.needsSecret || security.nodeSecret !== undefined) return layout;
  const path = join(directory, secretFileName);
  const draft = `${path}.${randomUUID()}`;
  writeFileSync(draft, randomBytes(32).toString('hex'), { mode: 0o600, flush: true });
  try {
    // Nodes may start at the same time. A link fails if the file exists, and is never half written.
    linkSync(draft, path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  } finally {
    rmSync(draft);
  }
  const nodeSecret = readFileSync(path, 'utf8');
  if (!/^[\da-f]{64}$/.test(nodeSecret)) {
    throw new RefusalError(`${path} is damaged: stop all nodes and delete it`);
  }
  return { ...layout, security: { ...security, nodeSecret } };
}
