/** Selects and orders the SQL of a folder of migrations, as the tool that wrote it would. */
import { isDirectory, isFile, namesIn, readText } from '../../node-runtime/loader/package-files.ts';

/** The kind (versioned, baseline, undo or repeatable) and the version. */
const flywayName = /\/(?:([VBU])(\d+(?:[._]\d+)*)|R)__[^/]*$/;
/** Of dbmate, goose, sql-migrate and Play, then of node-pg-migrate. */
const sectionMarker =
  /^\s*--[\s-]*(?:(?:migrate:|\+goose\s+|\+migrate\s+|!)(up|down)s?|(up|down)\s+migration)\b/i;
/** Of tern and MyBatis Migrations, which mark no up section. */
const undoMarker = /^(?:---- create above \/ drop below ----|--\s*\/\/\s*@UNDO\b)/m;
const undoFolder = /\/(?:down|undo|rollbacks?|revert)$/i;

/** Throws an Error if a Drizzle journal is malformed. */
export function migrationFiles(directory: string): string[] {
  const journal = `${directory}/meta/_journal.json`;
  if (isFile(journal)) return drizzleTags(journal).map((tag) => `${directory}/${tag}.sql`);
  if (isFile(`${directory}/sqitch.plan`)) return sqitchFiles(directory);
  const paths = namesIn(directory).map((name) => `${directory}/${name}`);
  // Prisma compares names as text.
  if (isFile(`${directory}/migration_lock.toml`))
    return paths.map((path) => `${path}/migration.sql`).filter(isFile);
  const files = sortedBy(paths, padded).flatMap((path) => {
    if (isDirectory(path)) return undoFolder.test(path) ? [] : migrationFiles(path);
    return /\.sql(\.gz)?$/.test(path) && !isDownFile(path) ? [path] : [];
  });
  return files.some((path) => flywayName.test(path)) ? inFlywayOrder(files) : files;
}

/** Blanks the down sections of a file. Line numbers stay the same. */
export function withoutDownSections(sql: string): string {
  const lines = sql.split('\n');
  const markers = lines.map((line) => sectionMarker.exec(line)?.slice(1).join('').toLowerCase());
  if (!markers.includes('up')) return sql.split(undoMarker, 1)[0]!;
  let section = 'up';
  const kept = lines.map((line, at) => {
    section = markers[at] ?? section;
    return section === 'up' ? line : '';
  });
  return kept.join('\n');
}

function drizzleTags(journal: string): string[] {
  try {
    return JSON.parse(readText(journal)).entries.map(({ tag }: { tag: string }) => tag);
  } catch {
    throw new Error(`${journal} is not a Drizzle journal: repair it, or list the .sql files`);
  }
}

/** The earlier script of a change that was reworked has the name of a later tag. */
function sqitchFiles(directory: string): string[] {
  const names: string[] = readText(`${directory}/sqitch.plan`).match(/^[^\s%#]\S*/gm) ?? [];
  return names.flatMap((name, at) => {
    if (name.startsWith('@')) return [];
    const tags = names.slice(at, names.lastIndexOf(name)).filter((one) => one.startsWith('@'));
    const scriptOf = (tag: string): string => `${directory}/deploy/${name}${tag}.sql`;
    return [tags.map(scriptOf).find(isFile) ?? scriptOf('')];
  });
}

function isDownFile(path: string): boolean {
  const postgrator = /\/\d+\.(do|undo)\.[^/]*$/.exec(path)?.[1];
  if (postgrator !== undefined) return postgrator === 'undo';
  if (/[/.]down\.sql(\.gz)?$/.test(path) || flywayName.exec(path)?.[1] === 'U') return true;
  // `003_scale_down.sql` is a down file only beside `003_scale_up.sql` or `003_scale.sql`.
  const [, stem, sign, ending] =
    /^(.*)([-_.])(?:down|undo|rollback|revert)(\.sql(?:\.gz)?)$/.exec(path) ?? [];
  if (stem === undefined) return false;
  return isFile(`${stem}${sign}up${ending}`) || (/\/\d[^/]*$/.test(stem) && isFile(stem + ending));
}

/** Versions across all subfolders, from the last baseline on, then the repeatable migrations. */
function inFlywayOrder(files: readonly string[]): string[] {
  const first = files.findIndex((path) => flywayName.test(path));
  const sorted = sortedBy(files, (path) => {
    const [name, kind, version] = flywayName.exec(path) ?? [];
    if (name === undefined)
      return files.indexOf(path) < first || /\/beforeMigrate[^/]*$/.test(path) ? '0' : '3';
    if (version === undefined) return `2${name}`;
    return `1${padded(version.replaceAll('_', '.'))}${kind === 'B' ? ' ' : ''}`;
  });
  const baseline = sorted.findLastIndex((path) => flywayName.exec(path)?.[1] === 'B');
  return sorted.filter((path, at) => at >= baseline || !flywayName.test(path));
}

/** Makes numbers compare by value. */
const padded = (name: string): string => name.replace(/\d+/g, (n) => n.padStart(20, '0'));

const sortedBy = (paths: readonly string[], key: (path: string) => string): string[] =>
  paths.toSorted((a, b) => Number(key(a) > key(b)) - Number(key(a) < key(b)));
