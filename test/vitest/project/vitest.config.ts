import { defineConfig } from 'vitest/config';

/** A project of a user, whose tests are run by a test. Ordeal is not its code: Node loads it. */
export default defineConfig({
  test: {
    root: import.meta.dirname,
    include: ['*.trials.ts'],
    attachmentsDir: process.env.ATTACHMENTS!,
    execArgv: ['--import', 'tsx'],
    server: { deps: { external: [/\/src\//] } },
  },
});
