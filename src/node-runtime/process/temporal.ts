/** `Temporal`: the engine's own, whose `Now` reads the machine's clock and the process's zone. */
import { refusing } from '../runtimes/unsupported.ts';

type Zone = string | Temporal.ZonedDateTime;

export function simulatedTemporal(nowMs: () => number, zone: () => string): unknown {
  if (!('Temporal' in globalThis))
    return refusing(
      'Temporal',
      'the runtime that runs Ordeal was built without it; use an official build',
    );
  const instant = (): Temporal.Instant =>
    Temporal.Instant.fromEpochMilliseconds(Math.floor(nowMs()));
  const zoned = (given: Zone = zone()): Temporal.ZonedDateTime =>
    instant().toZonedDateTimeISO(given);
  const Now = {
    instant,
    timeZoneId: () => zoned().timeZoneId,
    zonedDateTimeISO: zoned,
    plainDateTimeISO: (given?: Zone) => zoned(given).toPlainDateTime(),
    plainDateISO: (given?: Zone) => zoned(given).toPlainDate(),
    plainTimeISO: (given?: Zone) => zoned(given).toPlainTime(),
  };
  const copy = (of: object, members: object): object =>
    Object.assign(Object.create(Object.prototype, Object.getOwnPropertyDescriptors(of)), members);
  return copy(Temporal, { Now: copy(Temporal.Now, Now) });
}
