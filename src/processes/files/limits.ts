/** Where this host has given an instance other files than a trial should have. */

import type { FileLimit } from '../../services/commands/runner.ts';
import { remedyFor } from '../doctor/remedy.ts';
import { layerFolder, untried } from '../layer-folder.ts';
import type { Root } from './root.ts';

export function* limitsOf(service: string, { uncovered }: Root): Iterable<FileLimit> {
  const { path, flaw } = layerFolder();
  if (flaw !== null && flaw !== untried) {
    const message = `the trial's files are in ${path}, which ${flaw}: ${remedyFor(`${path} ${flaw}`)}`;
    yield { rule: 'temporary-files', about: path, message };
  }
  if (uncovered.length > 0) {
    const message = `what ${service} writes to ${uncovered.join(', ')} outlasts the trial, because no overlay could cover that`;
    yield { rule: 'host-file-exposed', about: service, message };
  }
}
