/** Reads types and doc comments from the sources with the TypeScript compiler. Needs Node. */
import { join, resolve } from 'node:path';
import { API, type Checker, type Symbol as Name, SymbolFlags, type Type } from 'typescript/sync';

export const root = resolve(import.meta.dirname, '../../..');

export class Sources {
  readonly #api = new API({ cwd: root });
  readonly #config = join(root, 'tsconfig.build.json');
  readonly #project = this.#api
    .createSnapshot({ openProjects: [this.#config] })
    .getConfiguredProject(this.#config)!;

  get checker(): Checker {
    return this.#project.checker;
  }

  exportsOf(path: string): readonly Name[] {
    const file = this.#project.program.getSourceFile(join(root, path))!;
    return this.checker.getExportsOfModule(this.checker.getSymbolAtLocation(file)!);
  }

  /** Follows a re-export to its declaration. */
  original(name: Name): Name {
    return (name.flags & SymbolFlags.Alias) === 0 ? name : this.checker.getAliasedSymbol(name);
  }

  exportedType(path: string, name: string): Type {
    const exported = this.exportsOf(path).find((one) => one.name === name)!;
    return this.checker.getDeclaredTypeOfSymbol(this.original(exported));
  }

  comment(name: Name): string {
    return this.checker.getDocumentationCommentOfSymbol(name).replaceAll(/\s+/g, ' ');
  }

  /** The doc comment of a nested field. In `path`, `*` is any element of an array or a record. */
  commentAt(type: Type, [step, ...rest]: readonly string[]): string {
    const { checker } = this;
    const members = type.isUnionType() ? type.getTypes()! : [type];
    const comments = members.flatMap((member) => {
      if (step === '*') {
        const elements = checker.getIndexInfosOfType(member).map(({ valueType }) => valueType);
        return elements.map((element) => this.commentAt(element, rest));
      }
      const field = checker.getPropertyOfType(member, step!);
      if (field === undefined) return [];
      if (rest.length === 0) return [this.comment(field)];
      return [this.commentAt(checker.getTypeOfSymbol(field)!, rest)];
    });
    return comments.find((comment) => comment !== '') ?? '';
  }

  close(): void {
    this.#api.close();
  }
}
