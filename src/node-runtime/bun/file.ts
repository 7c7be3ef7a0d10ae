/** `Bun.file` and `Bun.write`, on the simulated node:fs. */
import type * as Fs from 'node:fs';
import { dirname, extname, fileURLToPath } from '../../base/paths.ts';
import { viewOf } from '../modules/arguments.ts';
import type { ModuleContext } from '../modules/context.ts';

type Target = string | number;
type Data = string | ArrayBufferView | ArrayBuffer;
type Content = Data | Blob | Response | Content[] | AsyncIterable<Data>;

const utf8 = ';charset=utf-8';
const types: Readonly<Record<string, string>> = {
  ...{ '.json': `application/json${utf8}`, '.txt': `text/plain${utf8}`, '.csv': 'text/csv' },
  ...{ '.html': `text/html${utf8}`, '.css': `text/css${utf8}`, '.js': `text/javascript${utf8}` },
  ...{ '.png': 'image/png', '.jpg': 'image/jpeg', '.svg': 'image/svg+xml' },
};

const targetOf = (given: Target | URL): Target =>
  given instanceof URL ? fileURLToPath(given) : given;

function bytesOf(data: Data): Uint8Array {
  if (ArrayBuffer.isView(data)) return viewOf(data);
  return data instanceof ArrayBuffer ? new Uint8Array(data) : Buffer.from(String(data));
}

const isData = (content: Content): content is Data =>
  !Array.isArray(content) &&
  !['arrayBuffer', Symbol.asyncIterator].some((key) => key in Object(content));

async function collect(content: Content): Promise<Uint8Array> {
  if (isData(content)) return bytesOf(content);
  if ('arrayBuffer' in content) return bytesOf(await content.arrayBuffer());
  const parts: Uint8Array[] = [];
  for await (const part of content) parts.push(await collect(part));
  return Buffer.concat(parts);
}

/** A Blob, so that it can be the body of a Response. Every read goes to the disk. */
export class BunFile extends Blob {
  readonly #context: ModuleContext;
  readonly #fs: typeof Fs;
  readonly #target: Target;
  readonly #ranges: readonly (readonly [number?, number?])[];

  constructor(
    context: ModuleContext,
    given: Target | URL,
    type?: string,
    ranges: readonly (readonly [number?, number?])[] = [],
  ) {
    super([]);
    const target = targetOf(given);
    if (typeof target !== 'string' && typeof target !== 'number') {
      throw new TypeError('Expected file path string or file descriptor');
    }
    this.#context = context;
    this.#fs = context.module('fs') as typeof Fs;
    this.#target = target;
    this.#ranges = ranges;
    Object.defineProperties(this, {
      name: { value: typeof target === 'string' ? target : undefined },
      type: { value: type ?? types[extname(String(target))] ?? 'application/octet-stream' },
      size: { get: () => this.#size() },
      lastModified: { get: () => this.#stats()?.mtimeMs ?? 0 },
    });
  }

  override async bytes(): Promise<Uint8Array<ArrayBuffer>> {
    await this.#context.realm.passed();
    return new Uint8Array(this.#read());
  }

  override text = async (): Promise<string> => new TextDecoder().decode(await this.bytes());
  override arrayBuffer = async (): Promise<ArrayBuffer> => (await this.bytes()).buffer;
  json = async (): Promise<unknown> => JSON.parse(await this.text());
  exists = async (): Promise<boolean> => this.#stats()?.isDirectory() === false;
  stat = (): Promise<Fs.Stats> => this.#fs.promises.stat(this.#target as string);
  unlink = (): Promise<void> => this.#fs.promises.unlink(this.#target as string);
  delete = this.unlink;

  override slice(start?: number, end?: number, type = this.type): Blob {
    return new BunFile(this.#context, this.#target, type, [...this.#ranges, [start!, end!]]);
  }

  override stream(): ReturnType<Blob['stream']> {
    const { ReadableStream } = this.#context.module(
      'stream/web',
    ) as typeof import('node:stream/web');
    const pull = async (controller: ReadableStreamDefaultController): Promise<void> => {
      const bytes = await this.bytes();
      if (bytes.length > 0) controller.enqueue(bytes);
      controller.close();
    };
    return new ReadableStream({ pull }, { highWaterMark: 0 });
  }

  async write(data: Content, { createPath = true } = {}): Promise<number> {
    if (data === undefined || data === null) {
      throw new TypeError('Bun.write(pathOrFdOrBlob, blob) expects a Blob-y thing to write');
    }
    const bytes = isData(data) ? bytesOf(data) : await collect(data);
    const target = this.#target;
    if (createPath && typeof target === 'string') {
      this.#fs.mkdirSync(dirname(target), { recursive: true });
    }
    this.#fs.writeFileSync(target, bytes);
    await this.#context.realm.passed();
    return bytes.length;
  }

  /** As in Bun, it writes from the start of the file and does not truncate it. */
  writer({ highWaterMark = 4096 } = {}): object {
    const [fs, target] = [this.#fs, this.#target];
    const flags = fs.constants.O_WRONLY | fs.constants.O_CREAT;
    const descriptor = typeof target === 'number' ? target : fs.openSync(target, flags);
    let pending = Buffer.alloc(0);
    let isOpen = true;
    const flush = (): number => {
      const bytes = pending;
      pending = Buffer.alloc(0);
      return bytes.length === 0 ? 0 : fs.writeSync(descriptor, bytes);
    };
    const write = (data: Data): number => {
      const bytes = bytesOf(data);
      if (pending.length === 0) this.#context.realm.later(flush);
      pending = Buffer.concat([pending, bytes]);
      if (pending.length >= highWaterMark) flush();
      return bytes.length;
    };
    const end = (): number => {
      const count = flush();
      if (isOpen && descriptor !== target) fs.closeSync(descriptor);
      isOpen = false;
      return count;
    };
    return { write, flush, end, ref() {}, unref() {} };
  }

  #read(): Buffer {
    const whole = this.#fs.readFileSync(this.#target);
    return this.#ranges.reduce((bytes, [start, end]) => bytes.subarray(start, end), whole);
  }

  #stats(): Fs.Stats | undefined {
    const target = this.#target;
    if (typeof target === 'number') return this.#fs.fstatSync(target);
    return this.#fs.statSync(target, { throwIfNoEntry: false });
  }

  #size(): number {
    const size = this.#stats()?.size ?? 0;
    return size === 0 || this.#ranges.length === 0 ? size : this.#read().length;
  }
}
