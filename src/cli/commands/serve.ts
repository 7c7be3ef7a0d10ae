/**
 * `ordeal serve`: a real cluster. The parent starts a process for each node and prints where it is;
 * an interrupt or SIGTERM stops all of them cleanly. With `--node` this process is that node
 * itself, so that one that was killed can be started again by hand.
 */
import { ordersOfParent } from '../../live/machines/child-process.ts';
import { SettingError } from '../../live/settings/given.ts';
import { printable } from '../../report/printable.ts';
import { UsageError } from '../../sweep/exit.ts';
import { serveAll } from '../serve/all-nodes.ts';
import type { ServeFlags } from '../serve/flags.ts';
import { serveOne } from '../serve/one-node.ts';
import { prepare } from '../serve/prepare.ts';
import { controlOptions, serveUnderControl } from '../serve/under-control.ts';

export async function serve(flags: ServeFlags): Promise<number> {
  if (flags.ofParent) {
    const orders = await ordersOfParent();
    const given = flags.underControl ? orders : null;
    return serveOne(orders.layout, flags.data!, Number(flags.node), given);
  }
  if (flags.node !== undefined && flags.control !== undefined) {
    throw new UsageError('--control cannot be combined with --node');
  }
  const control = flags.control === undefined ? null : controlOptions(flags.control, flags.host);
  const { cluster, node, warnings } = await prepare(flags, process.env).catch((error: unknown) => {
    throw error instanceof SettingError ? new UsageError(printable(error.message)) : error;
  });
  for (const warning of warnings) process.stderr.write(`warning: ${printable(warning)}\n`);
  if (node !== null) return serveOne(cluster, cluster.directory, node, null);
  return control === null ? serveAll(cluster, flags) : serveUnderControl(cluster, control);
}
