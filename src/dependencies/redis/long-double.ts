/**
 * The arithmetic of INCRBYFLOAT and HINCRBYFLOAT. Redis adds in `long double`, which has a 64-bit
 * significand on x86-64, and prints 17 decimals. So 0.1 + 0.2 is 0.3.
 */

/** A numerator and a positive denominator. */
type Fraction = readonly [bigint, bigint];

const decimal = /^([+-]?)(?=\.?\d)(\d*)\.?(\d*)(?:e([+-]?\d+))?$/i;
const decimals = 17;
const mostExponent = 4932;

const powerOfTen = (exponent: number): bigint => BigInt(`1${'0'.repeat(Math.max(0, exponent))}`);
const abs = (value: bigint): bigint => (value < 0n ? -value : value);
const bits = (value: bigint): number => abs(value).toString(2).length;
const isFiniteFraction = ([top, bottom]: Fraction): boolean => abs(top) < bottom << 16_384n;

/** Rounds half to even. */
function divide(top: bigint, bottom: bigint): bigint {
  const [whole, twiceRest] = [abs(top) / bottom, (abs(top) % bottom) * 2n];
  const rounded = whole + (twiceRest === bottom ? whole & 1n : BigInt(twiceRest > bottom));
  return top < 0n ? -rounded : rounded;
}

function nearest(top: bigint, bottom: bigint): Fraction {
  let shift = BigInt(64 - bits(top) + bits(bottom));
  const scale = (): Fraction => (shift < 0n ? [top, bottom << -shift] : [top << shift, bottom]);
  if (bits(scale()[0] / scale()[1]) > 64) shift--;
  const significand = divide(...scale());
  return shift < 0n ? [significand << -shift, 1n] : [significand, 1n << shift];
}

/** Null if the text is not a decimal number in range. */
export function parseLongDouble(text: string): Fraction | 'infinite' | null {
  if (/^[+-]?inf(inity)?$/i.test(text)) return 'infinite';
  const [, sign, whole, fraction = '', power = '0'] = decimal.exec(text) ?? [];
  if (sign === undefined || text.length > 5119 || Math.abs(Number(power)) > mostExponent)
    return null;
  const exponent = Number(power) - fraction.length;
  const digits = BigInt(`${sign}0${whole}${fraction}`);
  const value = nearest(digits * powerOfTen(exponent), powerOfTen(-exponent));
  return isFiniteFraction(value) ? value : null;
}

/** The sum as Redis stores it. Null if it is not finite. */
export function addLongDoubles(a: Fraction | 'infinite', b: Fraction | 'infinite'): string | null {
  if (a === 'infinite' || b === 'infinite') return null;
  const sum = nearest(a[0] * b[1] + b[0] * a[1], a[1] * b[1]);
  if (!isFiniteFraction(sum)) return null;
  const scaled = divide(sum[0] * powerOfTen(decimals), sum[1]);
  const digits = String(abs(scaled)).padStart(decimals + 1, '0');
  const fraction = `.${digits.slice(-decimals)}`.replace(/\.?0*$/, '');
  return `${scaled < 0n ? '-' : ''}${digits.slice(0, -decimals)}${fraction}`;
}
