/** The single PostgreSQL backend: protocol messages in, protocol messages out, synchronously. */
import { joinBytes } from '../../../base/bytes.ts';
import { errorOf, type Message, query, rowsOf, SqlError, splitMessages } from '../wire.ts';
import type { Started, WasmModule } from './pglite.ts';

type CFunction = (...values: number[]) => number;

/** The exit status by which PGlite's build reports an ERROR to its caller. */
const errorStatus = 100;
const errorLevel = 21;
const commitEvent = 0;

/** PostgreSQL exited, or its code trapped. The instance cannot be used again. */
export class EngineDown extends Error {}

export class Engine {
  readonly module: WasmModule;
  /** PostgreSQL's C functions. */
  readonly c: Readonly<Record<string, CFunction>>;
  /** Called when a transaction ends. `wrote`: it changed or locked a row. */
  onTransactionEnd: (isCommitted: boolean, wrote: boolean) => void = () => {};
  readonly dispose: Started['dispose'];
  readonly #exports: Started['exports'];
  #input: Uint8Array = new Uint8Array(0);
  #output: Uint8Array[] = [];

  constructor({ module, exports, dispose }: Started) {
    this.dispose = dispose;
    this.module = module;
    this.#exports = exports;
    this.c = exports as Engine['c'];
    const read = (address: number, most: number): number => {
      const bytes = this.#input.subarray(0, most);
      module.HEAPU8.set(bytes, address);
      this.#input = this.#input.subarray(bytes.length);
      return bytes.length;
    };
    const write = (address: number, length: number): number => {
      this.#output.push(module.HEAPU8.slice(address, address + length));
      return length;
    };
    this.c.pgl_set_rw_cbs!(module.addFunction(read, 'iii'), module.addFunction(write, 'iii'));
    this.#watchTransactions();
    // The first message is preceded by a ReadyForQuery and the initial parameters.
    this.execute(query(''));
  }

  get memory(): DataView {
    return new DataView(this.module.HEAPU8.buffer);
  }

  addressOf(variable: string): number {
    return (this.#exports[variable] as { value: number }).value;
  }

  functionAt(pointer: number): (address: number) => bigint {
    const table = this.#exports.__indirect_function_table as { get: Engine['functionAt'] };
    return table.get(pointer);
  }

  /** Handles one message. Throws EngineDown. */
  execute(message: Message): Message[] {
    const { c, module } = this;
    this.#input = message;
    this.#output = [];
    const stack = module.stackSave();
    try {
      c.PostgresMainLoopOnce!();
    } catch (error) {
      if ((error as { status?: number }).status !== errorStatus) {
        const said = errorOf(splitMessages(joinBytes(this.#output)).messages);
        throw new EngineDown(said?.message ?? 'the backend stopped', { cause: error });
      }
      module.stackRestore(stack);
      c.PostgresMainLongJmp!();
    }
    c.PostgresSendReadyForQueryIfNecessary!();
    c.pgl_pq_flush!();
    return splitMessages(joinBytes(this.#output)).messages;
  }

  /** Returns the rows as text. Throws SqlError. */
  query(sql: string): (string | null)[][] {
    const responses = this.execute(query(sql));
    const error = errorOf(responses);
    if (error !== null) throw error;
    return rowsOf(responses);
  }

  /** The current value of a setting, in its base unit; null if there is no such setting. */
  setting(name: string): string | null {
    const { c, module } = this;
    const stack = module.stackSave();
    const value = c.GetConfigOption!(module.stringToUTF8OnStack(name), 1, 0);
    module.stackRestore(stack);
    return value === 0 ? null : module.UTF8ToString(value);
  }

  /** Makes a C function of `callback`. An SqlError that it throws fails the current statement. */
  callback(signature: string, callback: (...values: number[]) => unknown): number {
    return this.module.addFunction((...values) => {
      try {
        return callback(...values);
      } catch (error) {
        if (!(error instanceof SqlError)) throw error;
        return this.#raise(error);
      }
    }, signature);
  }

  /** Writes a shutdown checkpoint, so that the next start needs no recovery. */
  shutDown(): void {
    this.c.pgl_setPGliteActive!(0);
    this.c.pgl_run_atexit_funcs!();
  }

  #raise({ code, message }: SqlError): void {
    const { c, module } = this;
    c.errstart!(errorLevel, 0);
    c.errcode!([...code].reduce((all, one, at) => all | ((one.charCodeAt(0) - 48) << (6 * at)), 0));
    c.errmsg_internal!(module.stringToUTF8OnStack(message.replaceAll('%', '%%')), 0);
    c.errfinish!(0, 0, 0);
  }

  #watchTransactions(): void {
    const { c } = this;
    let nextId = c.ReadNextFullTransactionId!();
    const onEvent = (event: number): void => {
      // Higher numbers are for prepared transactions, or precede the end.
      if (event > 2) return;
      const before = nextId;
      nextId = c.ReadNextFullTransactionId!();
      this.onTransactionEnd(event === commitEvent, nextId !== before);
    };
    c.RegisterXactCallback!(this.module.addFunction(onEvent, 'vii'), 0);
  }
}
