import { describe, expect, it } from 'vitest';
import { withSettings } from '../../src/explain/settings/settings.ts';
import { stepInWords } from '../../src/report/text/service-words.ts';
import { writePackage } from '../node-runtime/stage.ts';

const step = (did, more) => ({ is: 'service', did, atUs: 1, machine: 'app', ...more });
const commit = step('commit', { group: 'g', partition: 'a-0', offset: 1, isOfLibrary: true });

/** The sentences of a story of a real process whose project has these files. */
function told(cause, steps, files, command = ['./app']) {
  const cwd = writePackage(files);
  const processes = { on: () => [{ service: 'app' }] };
  const context = {
    machines: { app: { cwd, command } },
    sourceRoot: cwd,
    processes,
    effects: {},
    declared: new Map(),
  };
  const violation = { about: { service: 'app', cause }, evidence: steps };
  return withSettings(violation, context).evidence.map(stepInWords);
}

const linesFor = (cause, files, command) => told(cause, [step('start')], files, command).slice(1);

describe('the setting behind a cause', () => {
  it.each([
    ['acks-zero', 'app.properties', 'acks=0'],
    ['acks-zero', 'Main.java', 'props.put(ProducerConfig.ACKS_CONFIG, "0");'],
    ['acks-zero', 'main.go', 'config.Producer.RequiredAcks = sarama.NoResponse'],
    ['acks-zero', 'app.py', 'acks=int(os.environ.get("ACKS", -1))'],
    ['acks-zero', '.env', 'KAFKA_ACKS=0'],
    ['reset-to-latest', 'app.yml', 'auto-offset-reset: latest'],
    ['reset-to-latest', 'app.py', 'c = Consumer({"auto.offset.reset": reset, "debug": True})'],
    ['started-at-end', 'main.go', 'consumer.ConsumePartition(topic, 0, sarama.OffsetNewest)'],
    ['started-at-end', 'Main.java', 'consumer.seekToEnd(partitions);'],
    ['different-partitions', 'main.go', 'Balancer: &kafka.RoundRobin{},'],
    ['aborted-input', 'app.py', 'isolation_level="read_uncommitted",'],
  ])('%s is found in %s: %s', (cause, file, line) => {
    const [found, ...others] = linesFor(cause, { [file]: `\n${line}` });
    expect([found.split(': ').slice(1).join(': '), others]).toEqual([`${line} (${file}:2)`, []]);
  });

  it('is not a harmless value, a comment, a test, a library or another word', () => {
    const files = {
      'app.py': 'Producer(acks="all")\n# acks=0\ncallbacks = packs',
      'test_app.py': 'acks=0',
      'vendor/library.py': 'acks=0',
      'README.md': 'acks=0',
    };
    expect(linesFor('acks-zero', files)).toEqual([
      "a search for acks finds no setting, so the client's default may apply",
    ]);
  });

  it('is not taken from another program in the same folder', () => {
    const files = { 'app.py': 'acks=0', 'other.py': 'acks=1' };
    expect(linesFor('acks-zero', files, ['python3', 'app.py'])).toEqual([
      'a search for acks finds: acks=0 (app.py:1)',
    ]);
  });

  it('shows no password from its line', () => {
    const files = { 'app.py': 'Producer(acks=0, sasl_plain_password="hunter2hunter2")' };
    expect(linesFor('acks-zero', files).join()).toMatch(/finds: Producer\(acks=0(?!.*hunter2)/);
  });

  it('shows only a plain value from a file of variables', () => {
    const files = { '.env.production': 'ACKS_HOOK=https://hooks.test/T01/x9Qz' };
    expect(linesFor('acks-zero', files).join()).toContain('finds: ACKS_HOOK=… (');
  });

  it('includes the isolation level in the search only if a duplicate has an aborted copy', () => {
    const write = { record: 'o1', partition: 'a-0', offset: 1, acks: 'all', isAcknowledged: true };
    const found = (fate) =>
      told('repeated-on-the-way', [step('produce', { ...write, fate })], { 'app.py': '' }).slice(1);
    expect(found('aborted')).toEqual([expect.stringContaining('a search for the isolation level')]);
    expect(found('committed')).toEqual([]);
  });

  it('is not searched for another cause', () => {
    expect(linesFor('dropped', { 'app.py': 'acks=0' })).toEqual([]);
  });
});

describe('a commit for which no stack shows a commit call', () => {
  const unknown = 'whether its code or its client library makes this commit is unknown';
  const timed = [{ ...commit, everyMs: 5_000 }];

  it("is the library's if the project has no commit call", () => {
    const files = { 'app.py': 'enable_auto_commit=True\ndb.commit()' };
    expect(told('ended-before-output', timed, files)).toEqual([
      expect.stringContaining('its client library makes this commit, as it does every 5 s'),
      'a search for automatic commits finds: enable_auto_commit=True (app.py:1)',
    ]);
  });

  it.each([
    'kafka_conn.commit(message)',
    'ctx.commit()',
    'commit_offsets(batch)',
    'pool.submit(consumer.commit)',
    'enable_auto_commit=False',
  ])('is not attributed to the library if the project has %s', (line) => {
    const [commit] = told('ended-before-output', timed, { 'app.py': line });
    expect(commit).toContain(unknown);
  });

  it('is not attributed to the library if a source file was too large to search', () => {
    const large = `consumer.commit_async()\n${'x = 1\n'.repeat(50_000)}`;
    const [commit] = told('ended-before-output', timed, { 'app.py': 'run()', 'large.py': large });
    expect(commit).toContain(unknown);
  });

  it('is not attributed to the library if the project has an asynchronous commit call', () => {
    const files = { 'app.py': 'enable_auto_commit=False\nconsumer.commit_async()' };
    expect(told('ended-before-output', timed, files)).toEqual([
      expect.stringContaining(`as it does every 5 s; ${unknown}`),
      'a search for calls that commit or mark an offset finds: consumer.commit_async() (app.py:2)',
    ]);
  });
});
