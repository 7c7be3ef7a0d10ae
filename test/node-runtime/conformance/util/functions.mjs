import assert from 'node:assert/strict';
import { Console } from 'node:console';
import { EventEmitter, on } from 'node:events';
import { getCallSites, markPromiseAsHandled } from 'node:util';

function pay() {
  const [site] = getCallSites();
  console.log(site.functionName, site.lineNumber, site.scriptName.endsWith('/functions.mjs'));
}
pay();
markPromiseAsHandled(Promise.reject(new Error('handled')));
try {
  assert.deepEqual({ a: 1 }, { a: '1' });
} catch (error) {
  console.log(error.code, error instanceof assert.AssertionError, error.message.includes('\u001b'));
}
const fail = () => {
  throw Object.assign(new Error('failed'), { status: 1 });
};
for (const check of [
  () => assert.equal('one text', 'two texts'),
  () => assert.throws(fail, { status: 2 }),
  () => assert.rejects(async () => fail(), { status: 2 }),
  () => new assert.Assert().deepStrictEqual([1], [2]),
  () =>
    Promise.reject(
      new assert.AssertionError({ actual: [1], expected: [2], operator: 'deepStrictEqual' }),
    ),
])
  console.log(
    await Promise.try(check).catch((error) => `${error.code} ${error.message.includes('\u001b')}`),
  );
const own = new Console({
  stdout: process.stdout,
  groupIndentation: 4,
  inspectOptions: { depth: 0 },
});
own.group();
own.log({ a: { b: 1 } });

const source = Object.assign(new EventEmitter(), {
  pause: () => console.log('pause'),
  resume: () => console.log('resume'),
});
const events = on(source, 'data', { highWaterMark: 1 });
for (const value of [1, 2]) source.emit('data', value);
for (const _ of [1, 2]) console.log((await events.next()).value.join());

process.unref(setTimeout(() => console.log('never'), 30_000));
globalThis.kept = { name: 'kept' };
process.finalization.register(globalThis.kept, ({ name }, event) => console.log(name, event));
console.log(Object.keys(process.threadCpuUsage()).join(), process.features.typescript);
