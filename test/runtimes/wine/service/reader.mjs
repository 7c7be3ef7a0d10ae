import assert from 'node:assert';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

for (const path of [
  'service/settings.json',
  join(import.meta.dirname, 'settings.json'),
  new URL('./settings.json', import.meta.url),
  process.env.SETTINGS,
])
  assert.equal(JSON.parse(readFileSync(path, 'utf8')).currency, 'EUR');
setInterval(() => {}, 1_000);
