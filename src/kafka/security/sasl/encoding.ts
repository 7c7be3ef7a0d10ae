/** The text encodings of SASL tokens. */
const encoder = new TextEncoder();
const decoder = new TextDecoder();

export const utf8 = (text: string): Uint8Array => encoder.encode(text);
export const textOf = (bytes: Uint8Array): string => decoder.decode(bytes);

export const toBase64 = (bytes: Uint8Array): string =>
  btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));

/** Accepts both alphabets. Returns null if the text is not base64. */
export function fromBase64(text: string): Uint8Array | null {
  try {
    const binary = atob(text.replaceAll('-', '+').replaceAll('_', '/'));
    return Uint8Array.from(binary, (character) => character.charCodeAt(0));
  } catch {
    return null;
  }
}

/** Quotes a client's text for a log line: bounded, and without control characters. */
export const quoted = (text: string): string =>
  JSON.stringify(text.slice(0, 200)).replace(/\p{C}/gu, '?');
