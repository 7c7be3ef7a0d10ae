// env: TZ=Europe/Berlin
for (const text of [
  '2026-03-29T02:30',
  '2026-10-25 02:30',
  '2026-01-05 10:00-03',
  '5 Jan 2026 9:00 PST',
]) {
  const date = new Date(text);
  console.log(date.toISOString(), String(date), date.getTimezoneOffset(), date.toLocaleString());
}
console.log(structuredClone({ at: new Date(0) }).at.getHours(), new Date(2026, 6, 1).setHours(5));
