export const fault = (kind, atMs) => ({ kind, target: 'probe', atMs, durationMs: 100 });

/**
 * Runs Probe.java from `cwd`, and restarts it three times. Each process adds what it has seen to
 * `seen`, which `check` then gets.
 */
export function probeScenario(cwd, { features = '', settings = () => 'a', check, ...fields } = {}) {
  const seen = [];
  const program = (host, { report, always }) => {
    seen.length = 0;
    report('started');
    const onLine = (connection, line) => {
      if (line === 'settings') return connection.write(Buffer.from(`${settings(seen)}\n`));
      const pairs = line
        .slice(1, -1)
        .split(', ')
        .map((one) => one.split('='));
      seen.push({ ...Object.fromEntries(pairs), atMs: host.clock.wallMs() });
      if (check) always('the check of the test', check(seen));
    };
    const accept = (connection) => {
      let rest = '';
      const onData = (bytes) => {
        const lines = (rest + Buffer.from(bytes)).split('\n');
        rest = lines.pop();
        for (const line of lines) onLine(connection, line);
      };
      return { onData, onClose() {} };
    };
    host.network.listen(7000, accept, () => {});
    return { stop: () => host.exit(0, 'done') };
  };
  // DRBG lists that folder for entropy, so the probe's own temporary files go elsewhere.
  const command = ['java', '-Djava.io.tmpdir=/ordeal/tmp', 'Probe'];
  const env = { DATA: '{{scratch}}', FEATURES: features };
  const scenario = {
    name: 'probe',
    description: 'What a restored process sees.',
    cluster: false,
    acceptGaps: ['loss-not-checked'],
    machines: {
      driver: { program },
      probe: { command, cwd, env, mayIdle: true },
    },
    phases: { warmUpMs: 2_000, chaosMs: 60_000, calmMs: 0 },
    faults: {
      script: [fault('crash', 1_000), fault('crash', 21_000), fault('power-loss', 41_000)],
    },
    ...fields,
  };
  return { scenario, seen };
}
