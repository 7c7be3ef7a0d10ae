/** `ordeal play`: a cluster under virtual time in a browser, to be hit by hand. */
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { playPage } from '../../report/html/play-page.ts';
import { headlineOf, violationInWords } from '../../report/text/words.ts';
import { exitCode, UsageError } from '../../sweep/exit.ts';
import { interruption } from '../../sweep/interruption.ts';
import { planName, runFolder } from '../../sweep/results/output.ts';
import { pageAssets } from '../../sweep/results/pages/assets.ts';
import { reproduceCommand } from '../../sweep/results/reproduce.ts';
import { seedsOf } from '../../sweep/seeds.ts';
import { describe } from '../../sweep/workers/describe.ts';
import type { PlayMove, PlayNews } from '../../sweep/workers/play-session.ts';
import { Workers } from '../../sweep/workers/workers.ts';
import { type PageMove, servePlay } from '../play-server.ts';

export interface PlayFlags {
  readonly seed: string;
  readonly port: string;
  readonly outputDir?: string;
}

export async function play(asked: string, flags: PlayFlags): Promise<number> {
  const seed = seedsOf({ seed: [flags.seed] })[0]!;
  if (!/^\d{1,5}$/.test(flags.port) || Number(flags.port) > 65_535)
    throw new UsageError(`--port: "${flags.port}" is not a port: use 0 to 65535`);
  const workers = new Workers(1);
  const interrupt = interruption();
  try {
    const { file, name } = await describe(workers, asked);
    const folder = join(runFolder(flags.outputDir ?? 'reports', name, seed), 'play');
    const begun = await workers.request('play', { begin: { scenario: file, seed } });
    // A page that is opened again, or by a second one who watches, begins with all of it.
    const records = [...begun.records];
    const ask = async (next: PlayMove): Promise<PlayNews> => {
      const news = await workers.request('play', next);
      for (const record of news.records) records.push(record);
      return news;
    };
    const assets = await pageAssets();
    const move = async (wanted: PageMove): Promise<object> => {
      if (!('decide' in wanted)) return ask(wanted);
      const { result, ...news } = await ask({ decide: folder });
      const [violation] = result!.violations;
      const said = violation === undefined ? 'No property was violated.' : headlineOf(violation);
      const details = violation === undefined ? '' : violationInWords(violation);
      const again = reproduceCommand(asked, seed, join(folder, planName), flags.outputDir ?? null);
      return { ...news, over: { said, details, again, digest: result!.digest } };
    };
    const page = (key: string): string => playPage({ scenario: name, seed, key, records, assets });
    const server = await servePlay({ page, move }, Number(flags.port));
    const { port } = server.address() as AddressInfo;
    process.stdout.write(
      `play ${name} seed ${seed}: http://127.0.0.1:${port}/ (press Ctrl-C to stop)\n`,
    );
    await new Promise((done) => interrupt.signal.addEventListener('abort', done, { once: true }));
    server.closeAllConnections();
    server.close();
    return exitCode.ok;
  } finally {
    workers.kill();
    interrupt.release();
  }
}
