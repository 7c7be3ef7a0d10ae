/** JSON Schema. Values are not validated, which is also the default of Confluent's serializers. */
import { compact, sortedJson } from '../../../services/load/json-text.ts';
import type { Imports, ParsedSchema } from './format.ts';
import { jsonProblems } from './json-compatibility.ts';
import { type JsonNode, linkSchema } from './json-nodes.ts';

export function jsonFormat(text: string, imports: Imports): ParsedSchema<JsonNode> {
  const model = linkSchema(text, imports);
  return {
    model,
    text: compact(text),
    identity: (normalize) => (normalize ? sortedJson(JSON.parse(text)) : compact(text)),
    problemsReading: (writer) => jsonProblems(writer.model, model),
    encode: (value) => new TextEncoder().encode(JSON.stringify(value)),
    decode(bytes) {
      const json = new TextDecoder().decode(bytes);
      JSON.parse(json);
      return json;
    },
  };
}
