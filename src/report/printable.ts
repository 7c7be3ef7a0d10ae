/** Text of a service or a record must not control the terminal or the CI system that shows it. */

// biome-ignore lint/suspicious/noControlCharactersInRegex: it finds them in order to remove them
const colors = /\u001b\[[0-9;]*m/g;
// biome-ignore lint/suspicious/noControlCharactersInRegex: it finds them in order to escape them
const controls = /[\u0000-\u0008\u000a-\u001f\u007f-\u009f\u2028\u2029\u202a-\u202e\u2066-\u2069]/g;

/** One line: colors are removed, and other control characters and CI commands are escaped. */
export const printable = (text: string): string => escaped(text, '# #');

/** As `printable`, for any number of lines. JSON keeps its value, except for passwords in URLs. */
export const printableLines = (text: string): string =>
  text
    .split(/\r?\n/)
    .map((line) => escaped(line, '#\\u0023'))
    .join('\n');

function escaped(line: string, hashes: string): string {
  return withoutSecrets(line.replace(colors, ''))
    .replace(controls, (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, '0')}`)
    .replace(/^(\s*)::/, '$1: :')
    .replace(/##(?=\[|vso\[|teamcity\[)/g, hashes);
}

/** Replaces `user:password@` and `?password=…` in URLs. */
export function withoutSecrets(text: string): string {
  return text
    .replace(/:\/\/[^\s/:"]{0,256}:(?!\d{1,5}\/)[^\s"]{0,1024}@/g, '://***@')
    .replace(
      /([?&](?:password|sentinelPassword|secret|api_?key|access_token)=)[^\s&"'\\]+/gi,
      '$1***',
    );
}
