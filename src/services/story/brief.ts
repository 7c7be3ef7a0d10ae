/** Shortens a text for a step. */
import { Redactor } from '../redact.ts';

/** An error of several lines, as of Prisma, often has its reason in the last one. */
export function briefError(text: string): string {
  const lines = new Redactor('')
    .text(text)
    .split(/\n\s+at /)[0]!
    .split('\n')
    .filter((one) => one.trim() !== '');
  const whole = brief(lines.join(' '), 160);
  return lines.length > 1 && whole.endsWith('…')
    ? `${whole.slice(0, 80)}… ${brief(lines.at(-1)!, 160)}`
    : whole;
}

/** Redacts first, because a truncated credential may not be recognised. */
export function brief(text: string, most = 100): string {
  const line = new Redactor('').text(text).replace(/\s+/g, ' ').trim();
  return line.length > most ? `${line.slice(0, most)}…` : line;
}
