/** Parses the Prisma schema language, without validating it. */

/** A string, a number or a name, a list, or a call. An attribute is a call too. */
export interface Value {
  readonly is: 'string' | 'word' | 'list' | 'call';
  /** The string's content, the word, or the name of the call. */
  readonly text: string;
  /** The items of a list, or the arguments without a name. */
  readonly items: readonly Value[];
  readonly named: Readonly<Record<string, Value>>;
}

/** A field of a model, a value of an enum, or a setting of a datasource. */
export interface Field {
  readonly name: string;
  readonly type: Value | undefined;
  readonly arity: 'required' | 'optional' | 'list';
  readonly attributes: readonly Value[];
}

export interface Block {
  readonly kind: string;
  readonly name: string;
  readonly fields: readonly Field[];
  readonly attributes: readonly Value[];
}

const token = /\/\/.*|\/\*[\s\S]*?\*\/|"(?:[^"\\\n]|\\.)*"|@{0,2}[\p{L}\w.-]+|\n|\S/gu;
const word = /^@{0,2}[\p{L}\w.-]+$/u;

/** Throws an Error that names the line. */
export function parseSchema(text: string): Block[] {
  const tokens = [...text.matchAll(token)].filter(([one]) => !/^\/[/*]/.test(one));
  let at = 0;
  const peek = (ahead = 0): string => tokens[at + ahead]?.[0] ?? '';
  const accept = (expected: string): boolean => peek() === expected && ++at > 0;
  const skipLines = (): void => {
    while (accept('\n'));
  };
  const fail = (): never => {
    const line = text.slice(0, tokens[at]?.index).split('\n').length;
    throw new Error(`line ${line}: unexpected ${JSON.stringify(peek() || 'end of file')}`);
  };
  const name = (): string => (word.test(peek()) ? tokens[at++]![0] : fail());

  function itemsUntil(end: string): Pick<Value, 'items' | 'named'> {
    const [items, named] = [[] as Value[], {} as Record<string, Value>];
    for (skipLines(); !accept(end); skipLines()) {
      if (peek(1) === ':') {
        const key = name();
        at++;
        named[key] = value();
      } else items.push(value());
      skipLines();
      accept(',');
    }
    return { items, named };
  }

  function value(): Value {
    const none = { items: [], named: {} };
    if (/^".*"$/.test(peek())) return { is: 'string', text: JSON.parse(tokens[at++]![0]), ...none };
    if (accept('[')) return { is: 'list', text: '', ...itemsUntil(']') };
    const text = name();
    return accept('(') ? { is: 'call', text, ...itemsUntil(')') } : { is: 'word', text, ...none };
  }

  function field(): Field {
    const own = name();
    accept('=');
    const type = /^[@\n}]/.test(peek()) ? undefined : value();
    const arity = accept('?') ? 'optional' : accept('[') && accept(']') ? 'list' : 'required';
    const attributes: Value[] = [];
    while (/^@[^@]/.test(peek())) attributes.push(value());
    return { name: own, type, arity, attributes };
  }

  const blocks: Block[] = [];
  for (skipLines(); at < tokens.length; skipLines()) {
    const block = { kind: name(), name: name(), fields: [] as Field[], attributes: [] as Value[] };
    if (!accept('{')) fail();
    for (skipLines(); !accept('}'); skipLines()) {
      if (peek().startsWith('@@')) block.attributes.push(value());
      else block.fields.push(field());
    }
    blocks.push(block);
  }
  return blocks;
}

export const attributeOf = (owner: Block | Field, name: string): Value | undefined =>
  owner.attributes.find(({ text }) => text === name);

/** An argument that can be given first, or by its name. */
export const firstArgument = (call: Value | undefined, name: string): Value | undefined =>
  call?.items[0] ?? call?.named[name];

/** The fields in a list. A single one needs no brackets. */
export const namesOf = (list: Value | undefined): string[] =>
  (list?.is === 'list' ? list.items : list ? [list] : []).map(({ text }) => text);
