// env: TZ=Asia/Tokyo
const before = Date.now();
const now = Temporal.Now.zonedDateTimeISO();
console.log(Temporal.Now.timeZoneId(), now.offset, Math.abs(now.epochMilliseconds - before) < 5000);
console.log(Temporal.Now.zonedDateTimeISO('Europe/Paris').timeZoneId, `${Temporal.Now}`);
await new Promise((resolve) => setTimeout(resolve, 20));
console.log(Temporal.Now.instant().since(now.toInstant()).total('milliseconds') >= 15);
for (const name of ['plainDateTimeISO', 'plainDateISO', 'plainTimeISO'])
  console.log(Temporal.Now[name]()[Symbol.toStringTag]);

const date = new Date(1e12);
const instant = date.toTemporalInstant();
console.log(instant.toLocaleString(), '|', [instant, 1234.5, null].toLocaleString());
console.log(instant.toZonedDateTimeISO('UTC').toPlainDate().toLocaleString());
console.log(date.toLocaleString('default', { month: 'long' }), date.toLocaleDateString([]));
console.log(new Intl.NumberFormat('default').format(1234.5), (1234.5).toLocaleString([]));
console.log(
  'i'.toLocaleUpperCase(),
  'i'.toLocaleUpperCase('tr'),
  Float64Array.of(1e4).toLocaleString(),
);
console.log((1234.5).toLocaleString?.(), Object.create(null).toLocaleString?.());
// This time does not exist in São Paulo, which is the real zone in one run of the digests.
console.log(Temporal.PlainDateTime.from('2017-10-15T00:30').toLocaleString());
