/**
 * The last filter before standard output and standard error. Text of a service can end up in any
 * message, so every string is escaped here, whichever command writes it.
 */
import { withHostPaths } from '../processes/container/host.ts';
import { printableLines } from '../report/printable.ts';

/** Progress lines start with this on a terminal. */
const clearLine = '\r\u001b[K';

export function escapeOutput(stream: Pick<NodeJS.WriteStream, 'write' | 'isTTY'>): void {
  const write = stream.write.bind(stream) as (...words: unknown[]) => boolean;
  stream.write = (chunk: unknown, ...rest: unknown[]): boolean => {
    if (typeof chunk !== 'string') return write(chunk, ...rest);
    const kept = stream.isTTY && chunk.startsWith(clearLine) ? clearLine : '';
    return write(kept + printableLines(withHostPaths(chunk.slice(kept.length))), ...rest);
  };
}

/** Marks text that contains control sequences or CI commands on purpose. Bytes are not filtered. */
export const verbatim = (text: string): Uint8Array => Buffer.from(withHostPaths(text));
