/**
 * Finds the changes of public types that can break a user's program.
 *
 * The direction of a value matters. What users read must not become optional, and what they supply
 * must not need more. They read an exported value, and each parameter reverses the direction. An
 * exported type has both directions. New alternatives of a union are allowed.
 */
import type { Shape, Shapes, Union } from './shapes.ts';
import { Successors } from './successors.ts';

interface Place {
  readonly path: string;
  readonly before: Union;
  readonly after: Union;
  readonly isRead: boolean;
}

const absent = ['undefined', 'null'];

/** Each change with its shortest path, such as `ordeal: type Plan.seed became any`. */
export function shapeChanges(released: Shapes, current: Shapes): string[] {
  const changes = new Set<string>();
  const compared = new Set<string>();
  const places: Place[] = [];
  const successors = new Successors(released, current);

  function compareUnions({ path, before, after, isRead }: Place): void {
    const gained = (name: string): boolean => after.includes(name) && !before.includes(name);
    const wasOpen = before.includes('any') || before.includes('unknown');
    if (gained('any')) changes.add(`${path} became any`);
    if (isRead && gained('unknown') && !before.includes('void'))
      changes.add(`${path} became unknown`);
    if (after.includes('any') || after.includes('unknown')) return;
    if (isRead && (wasOpen || before.includes('void'))) return;
    if (isRead && absent.some(gained)) changes.add(`${path} became optional`);
    for (const one of before) {
      if (typeof one === 'string') {
        const isKept = after.includes(one) || after.includes(widened(one));
        if (!isKept && !(isRead && absent.includes(one)))
          changes.add(`${path} became narrower: it lost ${one}`);
        continue;
      }
      const shape = released[one]!;
      const match = successors.of(one, after, isRead);
      const key = `${one} ${match} ${isRead}`;
      if (match === undefined) changes.add(`${path} became narrower: it lost ${shape.kind}`);
      else if (!compared.has(key)) compareShapes(path, shape, current[match]!, isRead);
      compared.add(key);
    }
  }

  function compareShapes(path: string, before: Shape, after: Shape, isRead: boolean): void {
    // Only Ordeal makes the instances of a class.
    if (before.kind === 'class' && !isRead) return;
    for (const step of Object.keys({ ...before.parts, ...after.parts })) {
      const [was, is] = [before.parts[step], after.parts[step]];
      const part = { path: path + step, isRead: isRead !== step.startsWith('(argument') };
      const [wasRequired, isRequired] = [requires(before, step), requires(after, step)];
      if (is === undefined) changes.add(`${part.path} is gone`);
      else if (part.isRead && wasRequired && !isRequired)
        changes.add(`${part.path} became optional`);
      else if (!part.isRead && isRequired && !wasRequired)
        changes.add(`${part.path} became required`);
      if (was === undefined || is === undefined) continue;
      // Skip `undefined`: a change from optional to required is already reported.
      const kept = isRequired && !wasRequired ? was.filter((one) => one !== 'undefined') : was;
      places.push({ ...part, before: kept, after: is });
    }
  }

  for (const [path, before] of Object.entries(released[0]!.parts)) {
    const after = current[0]!.parts[path];
    if (after === undefined) changes.add(`${path} is gone`);
    else places.push({ path, before, after, isRead: true });
    if (after && path.includes(': type ')) places.push({ path, before, after, isRead: false });
  }
  for (const place of places) compareUnions(place);
  return [...changes];
}

const requires = ({ parts, optional }: Shape, step: string): boolean =>
  step in parts && !optional.includes(step);

const widened = (name: string): string =>
  /^["`]/.test(name) ? 'string' : /^-?\d/.test(name) ? 'number' : name;
