/** Vitest runs this before each test file. The next file may share its process. */
import { afterAll, vi } from 'vitest';
import { removeFolders } from './folders.ts';

afterAll(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  vi.useRealTimers();
  removeFolders();
});
