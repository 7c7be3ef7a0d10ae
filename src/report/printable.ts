/** Text of a service or a record must not control the terminal or the CI system that shows it. */

// biome-ignore lint/suspicious/noControlCharactersInRegex: it finds them in order to remove them
const colors = /\u001b\[[0-9;]*m/g;
// biome-ignore lint/suspicious/noControlCharactersInRegex: it finds them in order to escape them
const controls = /[\u0000-\u0008\u000a-\u001f\u007f-\u009f\u2028\u2029\u202a-\u202e\u2066-\u2069]/g;

/** One line: colors are removed, and other control characters and CI commands are escaped. */
export function printable(text: string): string {
  return text
    .replace(colors, '')
    .replace(controls, (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, '0')}`)
    .replace(/^(\s*)::/, '$1: :')
    .replace(/##(?=\[|vso\[|teamcity\[)/g, '# #');
}
