import { fileURLToPath } from 'node:url';
import { scenario } from 'ordeal';

const SETTINGS: string = fileURLToPath(new URL('../service/settings.json', import.meta.url));

export default scenario({
  name: 'absolute-path',
  description: 'A service requires a module by a path of the host.',
  machines: {
    loader: {
      entry: new URL('../service/loader.cjs', import.meta.url),
      env: { SETTINGS },
      mayIdle: true,
    },
  },
  phases: { warmUpMs: 1_000, chaosMs: 0, calmMs: 0 },
  acceptGaps: ['loss-not-checked'],
});
