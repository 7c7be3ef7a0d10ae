/** Decodes a user's data file: UTF-8 or, as Windows PowerShell writes it, UTF-16. */

/** A lone surrogate, which valid text does not have. */
const invalid = '\udcff';

/**
 * Drops a byte order mark. Invalid bytes are marked for `checkEncoding`, so that a caller can
 * tolerate them in a comment.
 */
export function decodeText(bytes: Uint8Array): string {
  const [first, second] = bytes;
  const isBigEndian = (first === 0xfe && second === 0xff) || (first === 0 && second !== 0);
  const isLittleEndian = (first === 0xff && second === 0xfe) || (first !== 0 && second === 0);
  if (bytes.length > 0 && bytes.length % 2 === 0 && (isBigEndian || isLittleEndian)) {
    const copy = Buffer.from(bytes);
    return (isBigEndian ? copy.swap16() : copy).toString('utf16le').replace(/^\ufeff/, '');
  }
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch {
    return new TextDecoder().decode(bytes).replaceAll('\ufffd', invalid);
  }
}

export const isMisencoded = (text: string): boolean => /[\0\p{Cs}]/u.test(text);

/** Returns a part of a decoded file, or throws an Error that starts with `what`. */
export function checkEncoding(text: string, what: string): string {
  if (isMisencoded(text))
    throw new Error(`${what} is not valid UTF-8: save the file in that encoding`);
  return text;
}
