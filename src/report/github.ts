import type { SourceSite } from '../node-runtime/probe/probe.ts';
import { isMarked } from '../services/story/steps.ts';
import { hasSuspicions, suspicionLines } from './checked-note.ts';
import { problemsOf } from './outcome.ts';
import { printable } from './printable.ts';
import type { Difference, Reporter, Reproduce } from './reporter.ts';
import { stepsOf } from './services.ts';
import { snapshotNotices } from './snapshots.ts';
import { evidenceLine, violationInWords } from './text/words.ts';

/**
 * GitHub workflow commands: an annotation for each thing that went wrong or was not the same.
 * GitHub shows ten of a step, so that what is like another one is left to the page of the run.
 */
export function githubReporter(reproduce: Reproduce): Reporter {
  return {
    begin: () => '',
    record(record, like) {
      if (like !== null || (record.verdict === 'pass' && !hasSuspicions(record))) return '';
      const again = `reproduce: ${reproduce(record)}`;
      if (record.verdict === 'pass')
        return annotation(
          titled('suspicion', record),
          [...suspicionLines(record), again],
          undefined,
          'warning',
        );
      const firsts = record.violations.filter(
        ({ property }, index, all) => all.findIndex((one) => one.property === property) === index,
      );
      const messages = firsts.map((violation) => [
        violation.property,
        violationInWords(violation),
        ...violation.evidence.map(evidenceLine),
        again,
      ]);
      if (record.reason !== null) messages.push([record.verdict, record.reason, again]);
      const sites = firsts.map((one) => stepsOf(one).find(isMarked)?.site);
      return messages
        .map(([title, ...lines], at) => annotation(titled(title!, record), lines, sites[at]))
        .join('');
    },
    end(end) {
      const differences = (end.differences ?? []).map((one) =>
        annotation(titled('not deterministic', one), [one.message]),
      );
      const problems = problemsOf(end).map(({ kind, message }) => annotation(kind, [message]));
      const untested = [...snapshotNotices(end).values()].map((lines) =>
        annotation('no real starts', lines, undefined, 'warning'),
      );
      return [...differences, ...problems, ...untested].join('');
    },
  };
}

const titled = (title: string, { scenario, seed }: Pick<Difference, 'scenario' | 'seed'>): string =>
  `${title} (${scenario}, seed ${seed})`;

function annotation(
  title: string,
  lines: readonly string[],
  site?: SourceSite,
  level = 'error',
): string {
  const name = encoded(printable(title), /[%,:]/g);
  const place = site
    ? `file=${encoded(printable(site.file), /[%,:]/g)},line=${Number(site.line)},`
    : '';
  const text = lines.flatMap((line) => line.split(/\r?\n/)).map(printable);
  return `::${level} ${place}title=${name}::${encoded(text.join('\n'), /[%\r\n]/g)}\n`;
}

/** A command is one line, and its properties end at `,` and `:`; what may not be is `%XX`. */
function encoded(text: string, what: RegExp): string {
  return text.replace(
    what,
    (character) => `%${character.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`,
  );
}
