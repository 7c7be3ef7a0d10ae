/**
 * Adds a sweep of new `swarm` seeds to the counts that the reference of properties shows:
 *
 *     npx tsx tools/false-alarms/record.ts reports/latest/results.json
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { type Counts, countsFile, readCounts, type Sweep, withSweep } from './counts.ts';

const [file] = process.argv.slice(2);
if (file === undefined) throw new Error('Name the results.json of a sweep.');
const counts: Counts = withSweep(readCounts(), JSON.parse(readFileSync(file, 'utf8')) as Sweep);
writeFileSync(countsFile, `${JSON.stringify(counts, null, 2)}\n`);
