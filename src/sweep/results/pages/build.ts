/** Puts script and style of the pages where a package has them: a step of `npm run build`. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../self.ts';
import { pageAssets } from './assets.ts';

const folder = join(packageRoot, 'dist/src/report/browser');
const { script, style } = await pageAssets();
mkdirSync(folder, { recursive: true });
writeFileSync(join(folder, 'page.js'), script);
writeFileSync(join(folder, 'page.css'), style);
