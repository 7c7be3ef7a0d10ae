import { traceSorts, traceVersion } from '../../../src/harness/trace/record.ts';
import { resultsSchema } from '../../../src/report/results-schema.ts';
import { fieldsOf, fieldTable } from './fields.ts';
import { code, glossary, type Parts } from './markdown.ts';

/** Fields whose parts only the JSON Schema lists. */
const leaves = ['problems', 'differences', 'checked', 'coverage'];

export const formatsParts = (): Parts => ({
  results: fieldTable(
    fieldsOf(resultsSchema, (name) => name.includes('.') || leaves.includes(name)).map((field) => ({
      ...field,
      fallback: '',
    })),
    ({ description }) => description,
  ),
  'trace-header': code(`{"is":"trace","version":${traceVersion},"scenario":…,"seed":…}`),
  'trace-kinds': glossary('`is`', Object.entries(traceSorts)),
});
