import { traceSorts, traceVersion } from '../../../src/harness/trace/record.ts';
import { resultsSchema } from '../../../src/report/results-schema.ts';
import { fieldsOf } from './fields.ts';
import { code, glossary, type Parts, table } from './markdown.ts';

export const formatsParts = (): Parts => ({
  results: table(
    ['field', 'values'],
    fieldsOf(resultsSchema, (name) => name.includes('.') || name === 'coverage').map(
      ({ name, type }) => [code(name), type],
    ),
  ),
  'trace-header': code(`{"is":"trace","version":${traceVersion},"scenario":…,"seed":…}`),
  'trace-kinds': glossary('`is`', Object.entries(traceSorts)),
});
