/** Values in PostgreSQL's binary format as text. The drivers of Java and Go send most values so. */

const epochMs = 946_684_800_000;

const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

const timestamp = (view: DataView): string =>
  new Date(epochMs + Number(view.getBigInt64(0) / 1000n)).toISOString();

function numeric(view: DataView): string {
  const [weight, scale] = [view.getInt16(2), view.getUint16(6)];
  const group = (nth: number): string =>
    String(nth >= 0 && nth < view.getUint16(0) ? view.getUint16(8 + 2 * nth) : 0).padStart(4, '0');
  const groups = (from: number, length: number): string =>
    Array.from({ length }, (_, nth) => group(from + nth)).join('');
  const whole = groups(0, weight + 1).replace(/^0+/, '') || '0';
  const fraction = groups(weight + 1, Math.ceil(scale / 4)).slice(0, scale);
  const sign = view.getUint16(4);
  return sign > 0x4000 ? 'NaN' : `${sign === 0 ? '' : '-'}${whole}${fraction && `.${fraction}`}`;
}

const byType: Readonly<Record<number, (view: DataView, bytes: Uint8Array) => unknown>> = {
  16: (view) => view.getUint8(0) === 1,
  20: (view) => view.getBigInt64(0),
  21: (view) => view.getInt16(0),
  23: (view) => view.getInt32(0),
  700: (view) => Number(view.getFloat32(0).toPrecision(7)),
  701: (view) => view.getFloat64(0),
  1082: (view) => new Date(epochMs + view.getInt32(0) * 86_400_000).toISOString().slice(0, 10),
  1114: timestamp,
  1184: timestamp,
  1700: numeric,
  2950: (_, bytes) => hexOf(bytes).replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'),
  // jsonb begins with its version.
  3802: (_, bytes) => Buffer.from(bytes.subarray(1)).toString(),
};

/** `type` is an OID. A value of another type is text if it can be, and otherwise `\x` and hex. */
export function binaryAsText(bytes: Uint8Array, type = 0): string {
  try {
    const value = byType[type]?.(new DataView(bytes.buffer, bytes.byteOffset, bytes.length), bytes);
    if (value !== undefined) return String(value);
  } catch {
    // The backend rejects a value of the wrong length.
  }
  const text = Buffer.from(bytes).toString();
  return /[^\P{Cc}\s]|\ufffd/u.test(text) ? `\\x${hexOf(bytes)}` : text;
}
