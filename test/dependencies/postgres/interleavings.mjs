import { report } from 'ordeal/process';
import { outcomes } from '../../../tools/postgres/run.mjs';

for await (const line of outcomes({})) report('line', { line });
