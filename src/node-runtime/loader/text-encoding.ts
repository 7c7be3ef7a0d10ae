/** Decodes a user's data file: UTF-8 or, as Windows PowerShell writes it, UTF-16. */

/** A lone surrogate, which valid text does not have. */
const invalid = '\udcff';

/**
 * Drops a byte order mark. Invalid bytes are marked for `checkEncoding`, so that a caller can
 * tolerate them in a comment.
 */
export function decodeText(bytes: Uint8Array): string {
  const encoding = encodingOf(bytes);
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return new TextDecoder(encoding).decode(bytes).replaceAll('\ufffd', invalid);
  }
}

/** Libraries follow only a byte order mark. Without one, an ASCII character shows UTF-16. */
function encodingOf(bytes: Uint8Array): string {
  const [first, second] = bytes;
  if (bytes.length % 2 === 1) return 'utf-8';
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return 'utf-16be';
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  return 'utf-8';
}

export const isMisencoded = (text: string): boolean => /[\0\p{Cs}]/u.test(text);

/** Returns a part of a decoded file, or throws an Error that starts with `what`. */
export function checkEncoding(text: string, what: string): string {
  if (isMisencoded(text))
    throw new Error(`${what} is not valid UTF-8: save the file in that encoding`);
  return text;
}
