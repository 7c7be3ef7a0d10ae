import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { generatedPositionFor, originalPositionFor, TraceMap } from '@jridgewell/trace-mapping';
import { WebSocket } from 'undici';
import { expect, it, onTestFinished } from 'vitest';
import { writePackage } from './stage.ts';

const root = join(import.meta.dirname, '../..');
const files = {
  'main.ts': `import { double } from "./double.mjs";
interface Order {
  amount: number;
}
enum Fee { Flat = 1 }
const order: Order = { amount: double(20) + Fee.Flat };
console.log(order.amount);
debugger;
setInterval(() => {}, 1000);`,
  'double.mjs': 'export function double(amount) {\n  return amount * 2;\n}',
  'debugged.mjs': `import { scenario } from 'ordeal';
    export default scenario({
      name: 'debugged',
      description: 'A service runs under a debugger.',
      workload: { producers: 0, consumers: 0 },
      machines: { app: { entry: new URL('main.ts', import.meta.url) } },
      phases: { chaosMs: 1000, calmMs: 1000 },
    });`,
};

interface Location {
  readonly scriptId: string;
  readonly lineNumber: number;
  readonly columnNumber: number;
}

interface Pause {
  readonly reason: string;
  readonly data: { scriptId: string; url: string; sourceMapURL: string };
  readonly callFrames: [{ callFrameId: string; location: Location }];
}

/** A debugger as editors are: it sets breakpoints through the source map before a script runs. */
async function debug(address: string, folder: string, stops: string[]): Promise<void> {
  const socket = new WebSocket(address);
  await once(socket, 'open');
  const responses: ((result: { result?: { value: unknown } }) => void)[] = [];
  const send = (method: string, params: object = {}) =>
    new Promise<{ result?: { value: unknown } }>((resolve) => {
      socket.send(JSON.stringify({ id: responses.push(resolve), method, params }));
    });
  const maps = new Map<string, TraceMap>();
  const onPause = async ({ reason, data, callFrames: [top] }: Pause): Promise<void> => {
    if (reason !== 'instrumentation') {
      const { scriptId, lineNumber, columnNumber: column } = top.location;
      const [map, line] = [maps.get(scriptId), lineNumber + 1];
      const at = map ? originalPositionFor(map, { line, column }) : { source: 'double.mjs', line };
      const expression = map ? 'order.amount' : 'amount';
      const { result } = await send('Debugger.evaluateOnCallFrame', { ...top, expression });
      stops.push(`${at.source?.replace(`${folder}/`, '')}:${at.line} ${result?.value}`);
    } else if (data.url.includes('main.ts')) {
      const map = new TraceMap(Buffer.from(data.sourceMapURL.split(',')[1]!, 'base64').toString());
      maps.set(data.scriptId, map);
      const at = generatedPositionFor(map, { source: join(folder, 'main.ts'), line: 7, column: 0 });
      const place = { lineNumber: at.line! - 1, columnNumber: at.column };
      await send('Debugger.setBreakpoint', { location: { scriptId: data.scriptId, ...place } });
    }
    void send('Debugger.resume');
  };
  socket.addEventListener('message', ({ data }) => {
    const { id, result, method, params } = JSON.parse(data);
    if (method === 'Debugger.paused') void onPause(params);
    else if (id !== undefined) responses[id - 1]?.(result ?? {});
  });
  await send('Debugger.enable');
  const instrumentation = 'beforeScriptWithSourceMapExecution';
  await send('Debugger.setInstrumentationBreakpoint', { instrumentation });
  await send('Debugger.setBreakpointByUrl', { url: join(folder, 'double.mjs'), lineNumber: 1 });
  await send('Runtime.runIfWaitingForDebugger');
}

const isNode = !('Bun' in globalThis || 'Deno' in globalThis);

it.runIf(isNode)('replay --debug stops at breakpoints in the sources of a service', async () => {
  const folder = writePackage(files);
  const command = ['replay', 'debugged.mjs', '--seed', '1', '--debug'];
  const child = spawn(process.execPath, [join(root, 'bin/ordeal.js'), ...command], { cwd: folder });
  onTestFinished(() => void child.kill());
  const closed = once(child, 'close');
  let output = '';
  const address = await new Promise<string>((resolve, reject) => {
    void closed.then(() => reject(new Error(output)));
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk) => {
        output += chunk;
        const found = /(ws:\/\/127\.0\.0\.1:\S+)\s/.exec(output)?.[1];
        if (found !== undefined) resolve(found);
      });
    }
  });
  const stops: string[] = [];
  await debug(address, folder, stops);
  await closed;
  expect(stops).toEqual(['double.mjs:2 20', 'main.ts:7 41', 'main.ts:8 41']);
  expect(output).toMatch(/^Waiting for a debugger on .*debugged seed 1: /s);
});
