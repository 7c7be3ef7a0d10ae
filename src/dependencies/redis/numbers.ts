/** Makes js-redis-server compute as Redis does, or refuse by name. It changes one process's copy. */
import type * as Core from 'js-redis-server/core';
import { clamped, respelled } from './arguments.ts';
import { addLongDoubles, parseLongDouble } from './long-double.ts';
import { refuseCommand, withExactNumbers } from './lua.ts';
import { missingCommands } from './missing-commands.ts';

type Refuse = (what: string, command?: string) => never;

const textOf = (bytes: Buffer | string): string => bytes.toString('latin1');
const bytesOf = (text: string): Buffer => Buffer.from(text, 'latin1');

/**
 * Returns the function that the server calls before it listens. `command` is set for a command that
 * the stand-in lacks as a whole.
 */
export function correctNumbers(onRefused: (message: string, command?: string) => void): unknown {
  return (core: typeof Core, executor: Core.CommandExecutor): void => {
    const refuse: Refuse = (what, command) => {
      const message = `ERR_ORDEAL_REFUSED: redis() does not support ${what}: avoid it, or test against a real Redis`;
      onRefused(message, command);
      throw new core.RedisCommandError(message);
    };
    correctArguments(core, executor, refuse);
    correctIncrements(core, executor, refuse);
    correctScripts(core);
  };
}

/** Commands from clients and from scripts both pass through `plan`. */
function correctArguments(core: typeof Core, executor: Core.CommandExecutor, refuse: Refuse): void {
  const plan = executor.plan.bind(executor);
  executor.plan = (command, given) => {
    const name = textOf(command).toLowerCase();
    if (name === refuseCommand) refuse(`${given[0]} in a script`);
    if (missingCommands.has(name)) refuse(`the command ${name.toUpperCase()}`, name);
    const words = respelled(name, given.map(textOf));
    try {
      return plan(command, words.map(bytesOf));
    } catch (error) {
      if (!(error instanceof core.ExpectedIntegerError)) throw error;
      // This throws again unless the size of an integer is the only problem.
      plan(
        command,
        words.map((word) => bytesOf(clamped(word))),
      );
      return refuse(`an integer of more than 53 bits in ${name.toUpperCase()}`);
    }
  };
}

function correctIncrements(
  core: typeof Core,
  executor: Core.CommandExecutor,
  refuse: Refuse,
): void {
  const { t, RedisCommandError } = core;
  const fail = (message: string): never => {
    throw new RedisCommandError(message);
  };
  const parse = (bytes: Buffer | string, problem = 'value is not a valid float') =>
    /^[+-]?0x[\da-f]/i.test(textOf(bytes))
      ? refuse('hexadecimal floats')
      : (parseLongDouble(textOf(bytes)) ?? fail(problem));
  const sum = (...terms: Parameters<typeof addLongDoubles>): Buffer =>
    bytesOf(addLongDoubles(...terms) ?? fail('increment would produce NaN or Infinity'));
  const reply = (value: Buffer) => core.RedisResult.create(core.RedisValue.bulkString(value));

  Object.assign(executor.getCommandDefinition('incrbyfloat')!, {
    execute({ key, amount }: Record<'key' | 'amount', Buffer>, { db }: Core.RedisExecutionContext) {
      if ((db.getType(key) ?? 'string') !== 'string') throw new core.WrongTypeRedisError();
      const value = sum(parse(db.getString(key) ?? '0'), parse(amount));
      db.setString(key, value, { keepTtl: true });
      return reply(value);
    },
  });
  Object.assign(executor.getCommandDefinition('hincrbyfloat')!, {
    schema: t.object({ key: t.key(), field: t.key(), amount: t.key() }),
    execute(
      { key, field, amount }: Record<'key' | 'field' | 'amount', Buffer>,
      { db }: Core.RedisExecutionContext,
    ) {
      const increment = parse(amount);
      if (increment === 'infinite') fail('value is NaN or Infinity');
      return db.updateHash(key, (hash) => {
        const value = sum(
          parse(hash.getField(field)?.value ?? '0', 'hash value is not a float'),
          increment,
        );
        hash.setField(field, value, { forceDirty: true, keepTtl: true });
        return reply(value);
      });
    },
  });
}

function correctScripts({ RedisLuaRuntime: { prototype }, RedisScriptCache }: typeof Core): void {
  const run = prototype.eval;
  prototype.eval = function (script, ...rest) {
    const reply = run.call(this, bytesOf(withExactNumbers(textOf(script))), ...rest);
    const { meta, err } = (reply ?? {}) as { meta?: { line: number }; err?: Buffer };
    if (meta === undefined) return reply;
    // A command fails in the added code on line 1, whichever line has called it.
    const isKnown = meta.line > 1 || !script.includes('\n') || err!.includes('user_script:1:');
    Object.assign(meta, {
      sha: new RedisScriptCache().load(script),
      line: isKnown ? meta.line : '?',
    });
    return reply;
  };
}
