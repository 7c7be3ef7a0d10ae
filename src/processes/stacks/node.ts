/**
 * A function that awaits is on no stack. SIGUSR1 starts Node's inspector, whose snapshot of the heap
 * has each such function, without its callers.
 */

import { readFileSync } from 'node:fs';
import { type Frame, marker, printedStacks, type Runtime } from './runtime.ts';

const sigusr1 = 10;
/** Below the id of every connection that the simulation has opened. */
const firstConnection = -(2 ** 30);
/** A line counts as unmoved if it and the lines before it are those of the file. */
const comparedLines = 5;
const mostColumns = 500;

const script = `(async (require) => {
  const session = new (require('inspector').Session)();
  session.connect();
  const post = (name, given) =>
    new Promise((done) => session.post(name, given, (_, one) => done(one ?? {})));
  const [urls, texts, chunks, stacks] = [new Map(), new Map(), [], new Map([['', []]])];
  session.on('Debugger.scriptParsed', ({ params }) => urls.set(params.scriptId, params.url));
  session.on('HeapProfiler.addHeapSnapshotChunk', ({ params }) => chunks.push(params.chunk));
  await post('Debugger.enable');
  await post('HeapProfiler.takeHeapSnapshot');
  const { snapshot: { meta }, nodes, strings } = JSON.parse(chunks.join(''));
  for (let at = 0; at < nodes.length; at += meta.node_fields.length) {
    if (meta.node_types[0][nodes[at]] !== 'object' || strings[nodes[at + 1]] !== 'Generator') continue;
    const { result } = await post('HeapProfiler.getObjectByHeapObjectId', { objectId: String(nodes[at + 2]) });
    const { internalProperties = [] } = await post('Runtime.getProperties', { ...result, ownProperties: true });
    const field = (name) => internalProperties.find((one) => one.name === name)?.value.value;
    const place = field('[[GeneratorState]]') === 'suspended' && field('[[GeneratorLocation]]');
    const url = urls.get(place?.scriptId) ?? '';
    if (!url.startsWith('file:') && !url.startsWith('/')) continue;
    const [{ scriptId }, line] = [place, place.lineNumber + 1];
    if (!texts.has(scriptId))
      texts.set(scriptId, (await post('Debugger.getScriptSource', { scriptId })).scriptSource.split('\\n'));
    const path = url.startsWith('/') ? url : require('url').fileURLToPath(url);
    const running = texts.get(scriptId).slice(Math.max(0, line - ${comparedLines}), line)
      .map((one) => one.slice(0, ${mostColumns}));
    stacks.set(scriptId + ':' + line, [{ name: '', path, line, running }]);
  }
  process._rawDebug('${marker}' + JSON.stringify([...stacks.values()]));
})(require)`;

/** The inspector interrupts a busy loop, so this runs on top of the loop's stack. */
const runningScript = `process._rawDebug('${marker}' + JSON.stringify([
  require('util').getCallSites(50).filter((one) => /^(file:|\\/)/.test(one.scriptName)).map((one) => ({
    name: one.functionName,
    path: one.scriptName.startsWith('/') ? one.scriptName : require('url').fileURLToPath(one.scriptName),
    line: one.lineNumber,
  }))]))`;

/** A text frame of RFC 6455, with a 16-bit length and a mask of zeros. */
const frameOf = (text: string): Buffer =>
  Buffer.from([0x81, 0xfe, text.length >> 8, text.length & 0xff, 0, 0, 0, 0, ...Buffer.from(text)]);

export const node: Runtime = {
  runs: ({ mappings }) => mappings.some(({ path }) => /\/(node|libnode\.so[\d.]*)$/.test(path)),

  stacksOf({ program, pid, thread }) {
    const address = /ws:\/\/[\d.]+:(\d+)(\/\S+)\n/;
    program.send('signal', pid, sigusr1);
    const [, port, path] = address.exec(program.readUntil(address)) ?? [];
    if (path === undefined) return [];
    const connection = firstConnection - pid;
    const upgrade = [
      `GET ${path} HTTP/1.1`,
      'Host: localhost',
      'Connection: Upgrade',
      'Upgrade: websocket',
      `Sec-WebSocket-Key: ${Buffer.alloc(16).toString('base64')}`,
    ];
    program.send('accept', connection, Number(port));
    program.send('data', connection, 0, Buffer.from(`${upgrade.join('\r\n')}\r\n\r\n`));
    program.readUntil(/\r\n\r\n/, connection);
    const expression = thread === undefined ? script : runningScript;
    const params = { expression, includeCommandLineAPI: true };
    const request = JSON.stringify({ id: 1, method: 'Runtime.evaluate', params });
    program.send('data', connection, 0, frameOf(request));
    return printedStacks(program);
  },

  fileOf(frame, sources) {
    const file = sources.at(frame.path);
    if (file === undefined || keepsLines(frame, readFileSync(file, 'utf8'))) return file;
    sources.rewritten ??= frame.path;
    return undefined;
  },
};

/**
 * Whether the code that ran has the lines of its file. Node's type stripping only removes words
 * from a line. A loader such as tsx prints the code anew, and so moves words to other lines.
 */
export function keepsLines({ line, running = [] }: Frame, source: string): boolean {
  const written = source.split('\n').slice(line - running.length, line);
  const wordsOf = (text: string): string[] => text.match(/[\w$]+/g) ?? [];
  return running.every((text, at) => {
    const rest = wordsOf(written[at]?.slice(0, mostColumns) ?? '');
    // Each word must be found after the last one.
    return wordsOf(text).every((word) => rest.splice(0, rest.indexOf(word) + 1).length > 0);
  });
}
