/** Corrects a request body from the error with which a service rejected it. */
import { formats } from '../samples/values.ts';

/** Applies what the usual validators say about the top-level fields of a body. */
export function repaired(
  body: unknown,
  error: string,
  sampleFor: (field: string) => unknown,
): unknown {
  if (Array.isArray(body)) return body;
  const fields: Record<string, unknown> = { ...(body as object) };
  const text = error.slice(0, 4_000).replace(/[\\"']|&quot;|&#39;/g, '');
  const each = (pattern: RegExp, change: (name: string, more: string) => unknown): void => {
    for (const [, name, more = ''] of text.matchAll(pattern)) fields[name!] = change(name!, more);
  };
  const present = (name: string): unknown => fields[name] ?? sampleFor(name);
  each(/\b([a-z]\w*) (?:is required|should not be empty|must be)/g, present);
  each(/(?:required property |path:\[?|null value in column )(\w+)/g, present);
  each(/(\w+) must be an? (?:number|integer|positive)/g, () => 1);
  each(/(\w+) must be a string/g, (name) =>
    typeof fields[name] === 'number' ? String(fields[name]) : present(name),
  );
  each(/(\w+) must be a (?:valid )?[GU]UID/g, () => formats.uuid);
  each(/(\w+) must be one of(?: the following values)?:? \[?([\w-]+)/g, (_, first) => first);
  each(/(\w+) (?:should not exist|is not allowed)/g, () => undefined);
  return fields;
}
