/** The tables of scenarios/apache/README.md. */
import { basename } from 'node:path';
import fixedBugs from '../../../scenarios/apache/fixed-bugs.json' with { type: 'json' };
import { kafkaFindings, pageOfFinding } from '../../../src/kafka-suite/bugs/findings.ts';
import { code, type Parts, table } from './markdown.ts';

/** Each row begins with the finding's rank. */
const rowsOf = (wanted: string): string[][] =>
  kafkaFindings.flatMap(({ id, grade, title, upstream, harm, needs, plan }, at) => {
    const link = `[${title}](findings/${basename(pageOfFinding(id)!)})${upstream ? ` (${upstream})` : ''}`;
    return grade === wanted ? [[String(at + 1), link, harm, needs, plan]] : [];
  });

const ranked = ['rank', 'finding', 'harm', 'it needs', 'plan'];

export const kafkaFindingsParts = (): Parts => ({
  serious: table(ranked, rowsOf('serious')),
  minor: table(ranked, rowsOf('minor')),
  designed: table(
    ['finding', 'effect', 'it needs', 'plan'],
    rowsOf('designed').map((row) => row.slice(1)),
  ),
  fixed: table(
    ['scenario', 'subject', 'affected', 'fixed', 'faults', 'what Kafka does', 'property'],
    fixedBugs.map(({ id, subject, affected, fixed, faults, behaviour, property }) => {
      const link = `[KAFKA-${id}](kafka-${id}.ts)`;
      return [link, subject, affected, fixed, faults, behaviour, code(property)];
    }),
  ),
});
