/**
 * Observes how the services read one input. A field that user code asks for, and that the input
 * lacks, is supplied at once, so that one input shows most of what its handler needs.
 */

import { isUserFile } from '../../node-runtime/source/sites.ts';
import { callerFrames } from '../../node-runtime/source/stacks.ts';
import { type Fields, isFields } from '../read/repository.ts';
import { filled, type Path, valueAt, withValue } from '../template.ts';

/** A record has only a body. A field that is present and undefined is left out on purpose. */
export interface InputTemplate {
  readonly body?: unknown;
  readonly query?: Fields;
  readonly headers?: Fields;
}

export interface Vocabulary {
  /** Whether the project's code has this word. Packages probe objects for many others. */
  has(word: string): boolean;
  sampleFor(field: string): unknown;
}

/** The field by which a body is recognised after a service has passed it on. */
export const traced = { reference: 'ordeal-sample' };

const protocol = /^(then|to[A-Z]\w*|length|[$_].*|.*\s.*)$/s;
const ofArrays = /^(map|flatMap|forEach|reduce|filter|every|some|find|join|entries|0)$/;
const samplesByType: Fields = { number: 1, string: '1', boolean: true, object: {} };
const proxies = new WeakSet<object>();

/** A value that `structuredClone` accepts. */
export const plain = (value: unknown): unknown =>
  proxies.has(value as object) ? JSON.parse(JSON.stringify(value)) : value;

export class Reads {
  input: InputTemplate;
  /** The fields that were read and had a value, the latest last. */
  readonly read: Path[] = [];
  /** The fields that a package, such as a validator, asked for in vain. */
  readonly missed: Path[] = [];
  /** Other values with which the code compared a field. */
  readonly expected: [Path, unknown][] = [];
  /** A service has parsed the body. */
  wasParsed = false;
  readonly #text: string | undefined;
  readonly #vocabulary: Vocabulary;
  readonly #open = new Map<unknown, Path>();
  #left: unknown;

  constructor(input: InputTemplate, vocabulary: Vocabulary) {
    this.input = input;
    this.#text = JSON.stringify(filled(input.body, 0));
    this.#vocabulary = vocabulary;
  }

  /** Returns what `JSON.parse` is to return. */
  parsed(text: string, value: unknown): unknown {
    const isOwn = text === this.#text || text === JSON.stringify(filled(this.input.body, 0));
    this.wasParsed ||= isOwn;
    const find = (one: unknown): unknown => {
      if (!isFields(one)) return one;
      if (one.reference === traced.reference) return this.watched(one, ['body']);
      return Object.fromEntries(Object.entries(one).map(([name, inner]) => [name, find(inner)]));
    };
    if (isOwn) return this.watched(value, ['body']);
    return text.includes(traced.reference) ? find(value) : value;
  }

  watched(value: unknown, path: Path): unknown {
    if (typeof value !== 'object' || value === null || proxies.has(value)) return value;
    if (!Object.isExtensible(value) || ArrayBuffer.isView(value) || value instanceof Date)
      return value;
    return this.#proxy(value, (name) => {
      const target = value as Fields;
      if (typeof name === 'symbol') return Reflect.get(target, name);
      const at = [...path, name];
      if (!(name in target) && !protocol.test(name) && !Array.isArray(value))
        this.#supply(target, at);
      if (!Object.hasOwn(target, name) || Object.isFrozen(target)) return target[name];
      if (valueAt(this.input, at) !== undefined && name !== 'length') this.read.push(at);
      return this.watched(target[name], at);
    });
  }

  compare(value: unknown, isRight: boolean): void {
    if (!isRight) this.#left = value;
    else if (!this.#expect(this.#left, value)) this.#expect(value, this.#left);
  }

  #supply(target: Fields, path: Path): void {
    const name = path.at(-1)!;
    const parent = valueAt(this.input, path.slice(0, -1));
    if (!this.#vocabulary.has(name) || !isFields(parent) || Object.hasOwn(parent, name)) return;
    const isOwn = isUserFile(callerFrames()[0]?.file ?? '/node_modules/');
    // A header can switch on a check, so it is only tried after a rejection.
    if (path[0] === 'headers' && !isOwn) return;
    if (path[0] === 'headers' || !(isOwn || path[0] === 'query'))
      return void this.missed.push(path);
    const sample = this.#vocabulary.sampleFor(name);
    this.input = withValue(this.input, path, sample);
    const value = filled(sample, 0);
    if (path[0] === 'query') target[name] = String(value);
    else
      target[name] =
        typeof sample === 'string' && /sample/.test(sample) ? this.#undecided(sample, path) : value;
  }

  /** Text that becomes an array or an object when the code uses it as one. */
  #undecided(sample: string, path: Path): object {
    let other: Fields | undefined;
    const open = this.#proxy({}, (name) => {
      if (other === undefined) {
        if (name === 'toJSON' || name === Symbol.toPrimitive) return () => sample;
        const isArray = name === Symbol.iterator || ofArrays.test(String(name));
        const member: unknown = Reflect.get(Object(sample), name);
        if (!isArray && typeof member === 'function') return member.bind(sample);
        const isField =
          typeof name === 'string' && !protocol.test(name) && this.#vocabulary.has(name);
        if (!isArray && !isField) return member;
        this.input = withValue(this.input, path, isArray ? [sample] : {});
        other = this.watched(
          isArray ? [this.#undecided(sample, [...path, '0'])] : {},
          path,
        ) as Fields;
      }
      if (name === 'toJSON') return () => other;
      const member = other[name as string];
      return typeof member === 'function' ? member.bind(other) : member;
    });
    this.#open.set(open, path);
    return open;
  }

  #proxy(target: object, get: (name: string | symbol) => unknown): object {
    const proxy = new Proxy(target, { get: (_, name) => get(name) });
    proxies.add(proxy);
    return proxy;
  }

  /** Returns whether `actual` is the value, or the type, of a field that was just read. */
  #expect(actual: unknown, other: unknown): boolean {
    const latest = this.read.slice(-20).reverse();
    const valueIn = (path: Path): unknown => filled(valueAt(this.input, path), 0);
    const isType = [actual, other].every(
      (one) => typeof one === 'string' && Object.hasOwn(samplesByType, one),
    );
    const path = isType
      ? latest.find((one) => typeof valueIn(one) === actual)
      : (this.#open.get(actual) ?? latest.find((one) => valueIn(one) === actual));
    if (path === undefined || actual === other || proxies.has(other as object)) return false;
    const wanted = isType ? samplesByType[other as string] : firstOf(other);
    const isUsable = isType || (/^(string|number|boolean)$/.test(typeof wanted) && wanted !== '');
    if (isUsable && this.expected.length < 100) this.expected.push([path, wanted]);
    return true;
  }
}

/** The first item or key of something in which a value is looked up, or else the value itself. */
function firstOf(value: unknown): unknown {
  if (value instanceof Map || value instanceof Set) return value.keys().next().value;
  return Array.isArray(value) ? value[0] : isFields(value) ? Object.keys(value)[0] : value;
}
