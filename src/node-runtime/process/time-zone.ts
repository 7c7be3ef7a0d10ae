/** Local time of a process: the IANA zone in `TZ`, or UTC. The real machine's zone never counts. */

import { localesOf } from './locale.ts';
import type { Realm } from './realm.ts';

const dayMs = 86_400_000;
const formats = new Map<string, Intl.DateTimeFormat>();

export function formatOf(locale: unknown, options: object): Intl.DateTimeFormat {
  const key = JSON.stringify([locale, options]);
  let format = formats.get(key);
  if (format === undefined) {
    format = new Intl.DateTimeFormat(localesOf(locale), options);
    formats.set(key, format);
  }
  return format;
}

/** The zone that `TZ` names: an IANA zone, or whole hours as in `JST-9`. Otherwise UTC. */
export function zoneOf(variable: string | undefined, realm: Realm): string {
  const name = variable?.replace(/^:?(\/usr\/share\/zoneinfo\/|\/etc\/localtime$)?/, '') || 'UTC';
  const [, sign, hours] = /^[A-Z]{3,4}([+-]?)(\d\d?)$/.exec(name) ?? [];
  const timeZone = hours === undefined ? name : `Etc/GMT${sign || '+'}${Number(hours)}`;
  try {
    if (timeZone !== 'UTC') formatOf(undefined, { timeZone });
    return timeZone;
  } catch {
    realm.warnIgnored(`TZ=${variable}`, 'local time is UTC; name a zone such as Asia/Tokyo');
    return 'UTC';
  }
}

export function zoneName(timeZone: string, ms: number, timeZoneName: string): string {
  const parts = formatOf(undefined, { timeZone, timeZoneName }).formatToParts(ms);
  return parts.find(({ type }) => type === 'timeZoneName')?.value ?? timeZone;
}

/** Local time minus UTC at an instant, in milliseconds. */
export function offsetMs(timeZone: string, ms: number): number {
  if (timeZone === 'UTC' || !(Math.abs(ms) <= 8.64e15)) return 0;
  const text = zoneName(timeZone, ms, 'longOffset');
  const [, sign, h = 0, m = 0, s = 0] = /(\D)(\d+):(\d+)(?::(\d+))?/.exec(text) ?? [];
  return (sign === '+' ? 1000 : -1000) * (Number(h) * 3600 + Number(m) * 60 + Number(s));
}

/** A local time that is skipped or repeated takes the offset from before the change. */
export function instantOf(timeZone: string, localMs: number): number {
  const offsets = [-dayMs, dayMs].map((shift) => offsetMs(timeZone, localMs + shift));
  const fitting = offsets.find((offset) => offsetMs(timeZone, localMs - offset) === offset);
  return localMs - (fitting ?? offsets[0]!);
}

/** `Intl` with the process's locale, zone and clock as defaults. */
export function simulatedIntl(nowMs: () => number, zone: () => string): object {
  const intl = Object.create(Object.prototype, Object.getOwnPropertyDescriptors(Intl));
  for (const name of Object.getOwnPropertyNames(Intl)) {
    const Real = intl[name];
    if (!('supportedLocalesOf' in Real)) continue;
    const make = ([locales, options]: unknown[], target: typeof Real): object => {
      const locale = localesOf(locales);
      if (name !== 'DateTimeFormat') return Reflect.construct(Real, [locale, options], target);
      const given = options as Intl.DateTimeFormatOptions | undefined;
      const zoned = { ...given, timeZone: given?.timeZone ?? zone() };
      const made = Reflect.construct(Real, [locale, zoned], target) as Intl.DateTimeFormat;
      for (const method of ['format', 'formatToParts'] as const) {
        const real = made[method].bind(made);
        const value = (date: number | Date = nowMs()): unknown => real(date);
        Object.defineProperty(made, method, { value, configurable: true });
      }
      return made;
    };
    intl[name] = new Proxy(Real, {
      apply: (_, __, values) => make(values, Real),
      construct: (_, values, target) => make(values, target),
    });
  }
  return intl;
}
