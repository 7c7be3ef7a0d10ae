/** Reads large files line by line, in bounded memory. Errors name the file and the limit. */
import { closeSync, createReadStream, fstatSync, openSync, readSync } from 'node:fs';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { UsageError } from '../exit.ts';

export interface LineLimits {
  /** Of the whole file, after decompression. */
  readonly fileBytes: number;
  readonly lineBytes: number;
}

export const mebibyte = 1024 * 1024;

export function sizeText(bytes: number): string {
  if (bytes % (1024 * mebibyte) === 0) return `${bytes / (1024 * mebibyte)} GiB`;
  return bytes % mebibyte === 0 ? `${bytes / mebibyte} MiB` : `${bytes} bytes`;
}

/** Lines without their line breaks. Throws a UsageError past a limit, or a file system error. */
export function* fileLines(path: string, limits: LineLimits): Generator<string> {
  const handle = openSync(path, 'r');
  try {
    if (fstatSync(handle).size > limits.fileBytes) throw tooLarge(path, limits);
    const splitter = new Splitter(path, limits);
    const chunk = Buffer.allocUnsafe(mebibyte);
    for (;;) {
      const read = readSync(handle, chunk, 0, chunk.length, null);
      if (read === 0) break;
      yield* splitter.push(chunk.subarray(0, read));
    }
    yield* splitter.end();
  } finally {
    closeSync(handle);
  }
}

/**
 * The lines of a gzip file, in batches. It is decompressed twice: first only to measure it, so that
 * a file past the limit is refused before the caller has stored any of it.
 */
export async function* gzipLines(path: string, limits: LineLimits): AsyncGenerator<string[]> {
  let bytes = 0;
  for await (const chunk of gunzipped(path)) {
    bytes += chunk.length;
    if (bytes > limits.fileBytes) throw tooLarge(path, limits, ' when decompressed');
  }
  const splitter = new Splitter(path, limits);
  for await (const chunk of gunzipped(path)) yield [...splitter.push(chunk)];
  yield splitter.end();
}

/** An error of either stream surfaces in the loop that reads the result. */
const gunzipped = (path: string): AsyncIterable<Buffer> =>
  pipeline(
    createReadStream(path, { highWaterMark: 16 * 1024 }),
    createGunzip({ chunkSize: 256 * 1024 }),
    () => {},
  );

const tooLarge = (path: string, { fileBytes }: LineLimits, when = ''): UsageError =>
  new UsageError(
    `${path}: the file exceeds the limit of ${sizeText(fileBytes)}${when}: check that it is the ` +
      'right file, or shorten the trial',
  );

class Splitter {
  readonly #path: string;
  readonly #limits: LineLimits;
  /** The unfinished line. */
  #pieces: Buffer[] = [];
  #pieceBytes = 0;
  #bytes = 0;
  #lines = 0;

  constructor(path: string, limits: LineLimits) {
    this.#path = path;
    this.#limits = limits;
  }

  /** Each line is decoded by itself: a slice of a longer string would keep all of that alive. */
  *push(chunk: Buffer): Generator<string> {
    this.#bytes += chunk.length;
    if (this.#bytes > this.#limits.fileBytes) throw tooLarge(this.#path, this.#limits);
    let start = 0;
    for (let end = chunk.indexOf(10); end >= 0; end = chunk.indexOf(10, start)) {
      this.#checkLength(end - start);
      const line =
        this.#pieceBytes === 0
          ? chunk.toString('utf8', start, end)
          : this.#joined(chunk.subarray(start, end));
      this.#lines++;
      yield line.endsWith('\r') ? line.slice(0, -1) : line;
      start = end + 1;
    }
    if (start === chunk.length) return;
    this.#checkLength(chunk.length - start);
    this.#pieces.push(Buffer.from(chunk.subarray(start)));
    this.#pieceBytes += chunk.length - start;
  }

  end(): string[] {
    return this.#pieceBytes === 0 ? [] : [this.#joined(Buffer.alloc(0))];
  }

  #joined(last: Buffer): string {
    const line = Buffer.concat([...this.#pieces, last]).toString();
    this.#pieces = [];
    this.#pieceBytes = 0;
    return line;
  }

  #checkLength(more: number): void {
    const { lineBytes } = this.#limits;
    if (this.#pieceBytes + more <= lineBytes) return;
    throw new UsageError(
      `${this.#path}: line ${this.#lines + 1} exceeds the limit of ${sizeText(lineBytes)}: ` +
        'check that it is the right file',
    );
  }
}
