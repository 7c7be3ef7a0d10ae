import { fileURLToPath } from 'node:url';
import { scenario } from 'ordeal';

const SETTINGS: string = fileURLToPath(new URL('../service/settings.json', import.meta.url));

export default scenario({
  name: 'project-files',
  description: 'A service reads a file of its project by each kind of path.',
  machines: {
    reader: {
      entry: new URL('../service/reader.mjs', import.meta.url),
      env: { SETTINGS },
      mayIdle: true,
    },
  },
  phases: { warmUpMs: 1_000, chaosMs: 0, calmMs: 0 },
  acceptGaps: ['loss-not-checked'],
});
