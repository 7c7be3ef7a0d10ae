/** The Prometheus text format, version 0.0.4. */
import { families, type Scrape } from './families.ts';

export const metricsType = 'text/plain; version=0.0.4; charset=utf-8';

const escaped = (value: string | number): string =>
  String(value).replace(/[\\"]/g, '\\$&').replace(/\n/g, '\\n');

export function metricsText(scrape: Scrape): string {
  const lines = families.flatMap(({ name, help, series }) => [
    `# HELP ${name} ${help}`,
    `# TYPE ${name} ${name.endsWith('_total') ? 'counter' : 'gauge'}`,
    ...series(scrape).map(([labels, value]) => {
      const pairs = Object.entries(labels).map(([label, text]) => `${label}="${escaped(text)}"`);
      return `${name}${pairs.length === 0 ? '' : `{${pairs.join(',')}}`} ${value}`;
    }),
  ]);
  return `${lines.join('\n')}\n`;
}
