/** `ordeal control`: a client of the control API of a running `serve`. */
import { tokenVariable } from '../../live/control/access.ts';
import { printable, printableLines } from '../../report/printable.ts';
import { exitCode, UsageError } from '../../sweep/exit.ts';
import { wholeNumber } from '../serve/flags.ts';

export interface ControlFlags {
  readonly url: string;
  /** False with `--no-rebalance`. */
  readonly rebalance: boolean;
}

type Call = readonly [method: string, path: string, body?: object];

function callOf(action: string, broker: string | undefined, { rebalance }: ControlFlags): Call {
  const id =
    broker === undefined
      ? undefined
      : wholeNumber('broker', broker.replace(/^b/, ''), 0, 2 ** 31 - 1);
  if (action === 'add-broker') return ['POST', '/brokers', { id, rebalance }];
  if (!rebalance) throw new UsageError('--no-rebalance applies only to add-broker');
  if (action === 'remove-broker' && id !== undefined) return ['DELETE', `/brokers/b${id}`];
  if (action === 'state' && id === undefined) return ['GET', '/state'];
  throw new UsageError('expected state, add-broker [broker] or remove-broker <broker>');
}

/** Prints the state of the cluster after the action, as JSON. */
export async function control(
  action: string,
  broker: string | undefined,
  flags: ControlFlags,
): Promise<number> {
  const [method, path, body] = callOf(action, broker, flags);
  if (!/^https?:\/\//.test(flags.url) || !URL.canParse(flags.url)) {
    throw new UsageError('--url: expected an address such as http://127.0.0.1:9099');
  }
  const token = process.env[tokenVariable];
  const unreachable = (): never => {
    throw new UsageError(
      `--url: no control API responds at ${printable(flags.url)}: start ordeal serve --control`,
    );
  };
  const response = await fetch(new URL(path, flags.url), {
    method,
    redirect: 'error',
    headers: token ? { authorization: `Bearer ${token}` } : {},
    ...(body && { body: JSON.stringify(body) }),
  }).catch(unreachable);
  const result = (await response.json().catch(unreachable)) as { readonly error?: string } | null;
  if (response.ok) {
    process.stdout.write(`${printableLines(JSON.stringify(result, null, 2))}\n`);
    return exitCode.ok;
  }
  if (response.status === 401) throw new UsageError(`set ${tokenVariable} to the server's token`);
  const message = printable(String(result?.error));
  if (response.status !== 408 && response.status < 500) throw new UsageError(message);
  process.stderr.write(`ordeal: ${message}\n`);
  return response.status === 408 ? exitCode.inconclusive : exitCode.internal;
}
