/**
 * The types of a checkout's entry points, as a graph of names: exports, members, parameters, results
 * and string literals. It shows what disappeared, and which members became required. It does not
 * show that a type changed its meaning; the program of each release does that.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  API,
  type Project,
  SignatureKind,
  SymbolFlags,
  type Type,
  TypeFlags,
  type TypeReference,
} from 'typescript/sync';
import { type Shapes, shapesOf } from './shapes.ts';

/** Node 0 is the package. An edge is the index of another node, or -1 for a leaf. */
export type TypeGraph = {
  literals?: string[];
  edges?: Record<string, number>;
  /** The members that an implementation may omit. Recorded since 0.8.0. */
  optional?: string[];
}[];

type Edges = Map<string, Type[]>;

/** Steps from an export, such as result, member, element, member. */
const mostDepth = 5;
const containers = /^(Readonly)?(Array|Map|Set)$|^Promise$|Itera(ble|tor)$/;

/** The source file of each entry point, by its import name. */
export function entryPoints(root: string): Record<string, string> {
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const entries = Object.entries<string | { default: string }>(exports).flatMap(([key, value]) => {
    const file = typeof value === 'string' ? value : value.default;
    const source = join(root, file.replace('./dist/', '').replace(/\.js$/, '.ts'));
    return source.endsWith('.ts') ? [[key.replace('.', 'ordeal'), source]] : [];
  });
  return Object.fromEntries(entries);
}

export class Types {
  readonly #folder = mkdtempSync(join(tmpdir(), 'ordeal-types-'));
  readonly #api = new API({ cwd: this.#folder });
  readonly #entries: Record<string, string>;
  readonly #project: Project;

  /** `programs` are files that import the checkout at `root` by its name. */
  constructor(root: string, programs: readonly string[]) {
    this.#entries = entryPoints(root);
    const paths = Object.entries(this.#entries).map(([name, file]) => [name, [file]]);
    const compilerOptions = {
      paths: Object.fromEntries(paths),
      typeRoots: [join(root, 'node_modules/@types')],
    };
    const files = [...Object.values(this.#entries), ...programs];
    const config = join(this.#folder, 'tsconfig.json');
    const base = join(root, 'tsconfig.json');
    writeFileSync(config, JSON.stringify({ extends: base, compilerOptions, files, include: [] }));
    this.#project = this.#api.createSnapshot({ openProjects: [config] }).getProjects()[0]!;
  }

  close(): void {
    this.#api.close();
    rmSync(this.#folder, { recursive: true });
  }

  errorsIn(file: string): string[] {
    const text = readFileSync(file, 'utf8');
    return this.#project.program
      .getSemanticDiagnostics(file)
      .map((one) => `line ${text.slice(0, one.pos).split('\n').length}: ${one.text}`);
  }

  shapes(): Shapes {
    return shapesOf(this.#project.checker, this.#exports());
  }

  record(): TypeGraph {
    const queue = [
      { depth: 0, types: [] as Type[], literals: [] as string[], edges: this.#exports() },
    ];
    const known = new Map<string, number>();
    const indexOf = (types: Type[], depth: number): number => {
      const key = keyOf(types);
      if (known.has(key) || depth > mostDepth) return known.get(key) ?? -1;
      const node = { depth, types, literals: literalsOf(types), edges: this.#edges(types) };
      known.set(key, node.literals.length + node.edges.size === 0 ? -1 : queue.push(node) - 1);
      return known.get(key)!;
    };
    const graph: TypeGraph = [];
    for (const { depth, types, literals, edges } of queue) {
      const required = this.#required(types);
      const optional = [...edges.keys()].filter(
        (one) => one[0] === '.' && required?.includes(one) === false,
      );
      const named = [...edges].map(([name, types]) => [name, indexOf(types, depth + 1)]);
      graph.push({
        ...(literals.length === 0 ? {} : { literals }),
        ...(named.length === 0 ? {} : { edges: Object.fromEntries(named) }),
        ...(optional.length === 0 ? {} : { optional }),
      });
    }
    return graph;
  }

  /**
   * The paths of `graph` that this checkout lacks, such as `ordeal: type Plan.faults[0].atMs`, and
   * the members that it newly requires, such as `ordeal: type Dependency.port is required`.
   */
  breaksOf(graph: TypeGraph): string[] {
    const breaks: string[] = [];
    const queue = [{ index: 0, path: '', types: [] as Type[] }];
    const visited = new Set<string>();
    for (const { index, path, types } of queue) {
      const { literals = [], edges = {}, optional = [] } = graph[index]!;
      if (types.some(({ flags }) => flags & TypeFlags.Any)) continue;
      const takesAny = types.some(({ flags }) => flags & TypeFlags.String);
      const present = literalsOf(types);
      for (const literal of takesAny ? [] : literals)
        if (!present.includes(literal)) breaks.push(`${path} '${literal}'`);
      const today = index === 0 ? this.#exports() : this.#edges(types);
      const omitted = [...today.keys()].filter((one) => !(one in edges) || optional.includes(one));
      for (const name of (omitted.length > 0 && this.#required(types)) || [])
        if (omitted.includes(name)) breaks.push(`${path}${name} is required`);
      for (const [name, next] of Object.entries(edges)) {
        const found = today.get(name);
        const key = `${next} ${keyOf(found ?? [])}`;
        if (found === undefined) breaks.push(`${path}${name}`);
        else if (next >= 0 && !visited.has(key)) {
          visited.add(key);
          queue.push({ index: next, path: `${path}${name}`, types: found });
        }
      }
    }
    return breaks;
  }

  /**
   * The members that every alternative requires. Null if a user cannot implement the type, because
   * it is or holds an instance of a class.
   */
  #required(types: readonly Type[]): string[] | null {
    const { checker } = this.#project;
    const objects = types.filter((type) => type.isObjectType() || type.isIntersectionType());
    const members = objects.map((type) =>
      checker.getPropertiesOfType(type).filter(({ flags }) => !(flags & SymbolFlags.Optional)),
    );
    const held = members.flat().map((member) => checker.getTypeOfSymbol(member));
    if ([...objects, ...held].some(isInstance)) return null;
    const [first = [], ...others] = members.map((all) => all.map(({ name }) => `.${name}`));
    return first.filter((name) => others.every((other) => other.includes(name)));
  }

  #exports(): Edges {
    const { checker, program } = this.#project;
    const edges: Edges = new Map();
    for (const [entry, file] of Object.entries(this.#entries)) {
      const module = checker.getSymbolAtLocation(program.getSourceFile(file)!)!;
      for (const exported of checker.getExportsOfModule(module)) {
        const isAlias = exported.flags & SymbolFlags.Alias;
        const symbol = isAlias ? checker.getAliasedSymbol(exported) : exported;
        if (symbol.flags & SymbolFlags.Value)
          add(edges, `${entry}: value ${exported.name}`, checker.getTypeOfSymbol(symbol));
        if (symbol.flags & SymbolFlags.Type)
          add(edges, `${entry}: type ${exported.name}`, checker.getDeclaredTypeOfSymbol(symbol));
      }
    }
    return edges;
  }

  /** A union has the edges of all of its alternatives. Members from libraries are left out. */
  #edges(types: readonly Type[]): Edges {
    const { checker } = this.#project;
    const edges: Edges = new Map();
    for (const type of types) {
      if (!type.isObjectType() && !type.isIntersectionType()) continue;
      if (containers.test(type.getSymbol()?.name ?? '') || checker.isTupleType(type)) {
        for (const element of checker.getTypeArguments(type as TypeReference))
          add(edges, '[]', element);
        continue;
      }
      for (const member of checker.getPropertiesOfType(type)) {
        const isForeign = member.declarations[0]?.path.includes('/node_modules/');
        if (isForeign || /[#@]/.test(member.name)) continue;
        add(edges, `.${member.name}`, checker.getTypeOfSymbol(member));
      }
      for (const { valueType } of checker.getIndexInfosOfType(type)) add(edges, '[]', valueType);
      for (const kind of [SignatureKind.Call, SignatureKind.Construct])
        for (const signature of checker.getSignaturesOfType(type, kind)) {
          add(edges, '()', checker.getReturnTypeOfSignature(signature));
          for (const [at, parameter] of signature.getParameters().entries())
            add(edges, `(argument ${at + 1})`, checker.getTypeOfSymbol(parameter));
        }
    }
    return edges;
  }
}

function add(edges: Edges, name: string, type: Type | undefined): void {
  const alternatives = type?.isUnionType() ? type.getTypes() : type ? [type] : [];
  edges.set(name, [...new Set([...(edges.get(name) ?? []), ...alternatives])]);
}

const isInstance = (type: Type | undefined): boolean =>
  ((type?.getSymbol()?.flags ?? 0) & SymbolFlags.Class) !== 0;

const keyOf = (types: readonly Type[]): string =>
  types
    .filter(({ flags }) => !(flags & (TypeFlags.Undefined | TypeFlags.Null)))
    .map(({ id }) => id)
    .sort()
    .join();

const literalsOf = (types: readonly Type[]): string[] =>
  types.flatMap((type) => (type.isStringLiteralType() ? [type.value] : [])).sort();
