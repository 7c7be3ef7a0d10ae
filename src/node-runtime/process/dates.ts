/**
 * `Date` of a simulated machine: its wall clock, in the process's time zone, so that a date means
 * the same wherever a trial runs. Dates of the runtime count as instances too.
 */
import { formatOf, instantOf, offsetMs, zoneName } from './time-zone.ts';

type Fields = [number, number, number?, number?, number?, number?, number?];

const RealDate = globalThis.Date;
/** What `Date` reads and writes in local time. */
const localNames = [
  ...['Date', 'Day', 'FullYear', 'Hours', 'Milliseconds', 'Minutes', 'Month', 'Seconds'],
];
const days = ['Sun', 'Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat'];
const months = [
  ...['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'],
];
const hasZone = /(?<![a-z])(Z|UTC?|GMT|[ECMP][SD]T)(?![a-z])|:\d\d?(\.\d+)?\s*([ap]m\s*)?[+-]\d/i;
const dateOnly = /^[+-]?\d{4,6}(-\d{2}){0,2}$/;

/** `nowMs`: the machine's wall clock. */
export function simulatedDate(nowMs: () => number, zone: () => string): DateConstructor {
  function SimulatedDate(...values: unknown[]): string | Date {
    if (new.target === undefined) return new Simulated(nowMs()).toString();
    return Reflect.construct(RealDate, [timeOf(values, nowMs, zone)], new.target) as Date;
  }
  const Simulated = SimulatedDate as unknown as DateConstructor;
  Object.defineProperty(Simulated, 'name', { value: 'Date' });
  Object.defineProperty(Simulated, 'length', { value: 7 });
  Object.defineProperty(Simulated, Symbol.hasInstance, {
    value(this: DateConstructor, value: object): boolean {
      if (this === Simulated) return value instanceof RealDate;
      return Object.prototype.isPrototypeOf.call(this.prototype, value);
    },
  });
  const prototype = Object.create(RealDate.prototype) as Date;
  for (const [name, value] of Object.entries(methods(zone))) {
    Object.defineProperty(prototype, name, { value, writable: true, configurable: true });
  }
  Object.defineProperty(prototype, 'constructor', {
    value: Simulated,
    writable: true,
    configurable: true,
  });
  Object.defineProperty(Simulated, 'prototype', { value: prototype });
  Simulated.now = nowMs;
  Simulated.UTC = RealDate.UTC;
  Simulated.parse = (text) => parsed(String(text), zone());
  return Simulated;
}

function timeOf(values: readonly unknown[], nowMs: () => number, zone: () => string): number {
  if (values.length === 0) return nowMs();
  if (values.length > 1) return instantOf(zone(), RealDate.UTC(...(values.map(Number) as Fields)));
  const [value] = values;
  if (value instanceof RealDate) return value.getTime();
  const primitive = typeof value === 'object' && value !== null ? toPrimitive(value) : value;
  return typeof primitive === 'string' ? parsed(primitive, zone()) : Number(primitive);
}

function toPrimitive(value: object): unknown {
  const own = value.valueOf();
  return typeof own === 'object' ? String(value) : own;
}

function parsed(text: string, zone: string): number {
  const trimmed = text.replace(/\([^)]*\)/g, ' ').trim();
  if (hasZone.test(trimmed) || dateOnly.test(trimmed)) return RealDate.parse(trimmed);
  const isIso = /^[+-]?\d{4,6}-\d{2}-\d{2}T/.test(trimmed);
  return instantOf(zone, RealDate.parse(isIso ? `${trimmed}Z` : `${trimmed} UTC`));
}

type Methods = Record<string, (this: Date, ...values: never[]) => unknown>;

/** A date whose UTC fields are the local ones of `date`. */
const shifted = (date: Date, zone: string): Date =>
  new RealDate(date.getTime() + offsetMs(zone, date.getTime()));

function methods(zone: () => string): Methods {
  const real = RealDate.prototype as unknown as Record<string, (...values: number[]) => number>;
  const made: Methods = {};
  for (const name of localNames) {
    const [get, set] = [real[`getUTC${name}`]!, real[`setUTC${name}`]];
    made[`get${name}`] = function () {
      return get.call(shifted(this, zone()));
    };
    if (set === undefined) continue;
    made[`set${name}`] = function (...values: number[]) {
      return this.setTime(instantOf(zone(), set.apply(shifted(this, zone()), values)));
    };
  }
  const text = (make: (date: Date, zone: string, ...values: never[]) => string) =>
    function (this: Date, ...values: never[]): string {
      return Number.isNaN(this.getTime()) ? 'Invalid Date' : make(this, zone(), ...values);
    };
  return {
    ...made,
    getTimezoneOffset() {
      return (this.getTime() - shifted(this, zone()).getTime()) / 60_000;
    },
    getYear() {
      return this.getFullYear() - 1900;
    },
    toString: text((date, zone) => `${dayText(date, zone)} ${timeText(date, zone)}`),
    toDateString: text(dayText),
    toTimeString: text(timeText),
    toLocaleString: text(localeText([dayFields, timeFields])),
    toLocaleDateString: text(localeText([dayFields])),
    toLocaleTimeString: text(localeText([timeFields])),
  };
}

const two = (value: number): string => String(Math.floor(value)).padStart(2, '0');

function dayText(date: Date, zone: string): string {
  const local = shifted(date, zone);
  const [day, month] = [days[local.getUTCDay()], months[local.getUTCMonth()]];
  return `${day} ${month} ${two(local.getUTCDate())} ${local.getUTCFullYear()}`;
}

function timeText(date: Date, zone: string): string {
  const local = shifted(date, zone);
  const time = [local.getUTCHours(), local.getUTCMinutes(), local.getUTCSeconds()].map(two);
  const minutes = (local.getTime() - date.getTime()) / 60_000;
  const offset =
    (minutes < 0 ? '-' : '+') + two(Math.abs(minutes) / 60) + two(Math.abs(minutes) % 60);
  const name = zone === 'UTC' ? 'Coordinated Universal Time' : zoneName(zone, +date, 'long');
  return `${time.join(':')} GMT${offset} (${name})`;
}

/** Three default fields, then the other options that replace the defaults. */
const dayFields = ['year', 'month', 'day', 'weekday', 'dateStyle'];
const timeFields = ['hour', 'minute', 'second', 'dayPeriod', 'fractionalSecondDigits', 'timeStyle'];

const localeText =
  (kinds: string[][]) =>
  (date: Date, zone: string, locale?: unknown, given: Record<string, unknown> = {}): string => {
    const isChosen = kinds.flat().some((name) => given[name] !== undefined);
    const defaults = isChosen ? [] : kinds.flatMap((names) => names.slice(0, 3));
    const fields = Object.fromEntries(defaults.map((name) => [name, 'numeric']));
    const format = formatOf(locale, { ...given, ...fields, timeZone: given.timeZone ?? zone });
    // Versions of ICU differ in the space before AM and PM.
    return format.format(date).replaceAll('\u202f', ' ');
  };

/** `structuredClone`, whose dates belong to the process. */
export function cloneWithDates({ prototype }: DateConstructor): typeof structuredClone {
  return (original, options) => {
    const clone = structuredClone(original, options);
    const parts = new Set<unknown>([clone]);
    for (const part of parts) {
      if (typeof part !== 'object' || part === null || ArrayBuffer.isView(part)) continue;
      if (part instanceof RealDate) Object.setPrototypeOf(part, prototype);
      const isCollection = part instanceof Map || part instanceof Set;
      for (const inner of isCollection ? part : Object.values(part)) parts.add(inner);
    }
    return clone;
  };
}
