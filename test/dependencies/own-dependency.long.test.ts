import { expect, it } from 'vitest';
import respondFirst from '../../examples/own-dependency/respond-first.ts';
import welcome from '../../examples/own-dependency/welcome.ts';
import { scenario, trial } from '../../src/index.ts';
import { causeOf } from '../../src/kafka-services/steps.ts';
import { SimRandom } from '../../src/sim/random.ts';
import { runTrial } from '../../src/sweep/trial/steps.ts';
import { generatePlan } from '../../src/trial/generate/plan.ts';

const crash = { kind: 'crash', target: 'api', when: { event: 'http-response' }, durationMs: 100 };

it('passes a flow that ends in the dependency, and finds the lost mail at its line', async () => {
  expect((await trial(welcome, { complete: true })).result).toMatchObject({
    verdict: 'pass',
    standIns: [{ name: 'mail' }],
  });
  const [{ about, evidence }] = (await trial({ ...respondFirst, faults: { script: [crash] } }))
    .result.violations;
  expect(about).toMatchObject({ cause: 'accepted-without-output', to: 'mail' });
  expect(causeOf(evidence).site.text).toContain('writeHead(202)');
});

it('makes its requests fault points', async () => {
  const short = scenario({ ...respondFirst, faults: {}, phases: { chaosMs: 2_000 } });
  const { survey, result } = await runTrial(short, '1', { findsPoints: true });
  expect(result.verdict).toBe('pass');
  const { point } = survey.points.find((one) => one.point.operation === 'send mail');
  const script = [
    { kind: 'at-point', target: 'api', point, action: 'fatal-error', durationMs: 2_000 },
  ];
  const { violations } = (await trial({ ...short, faults: { script } })).result;
  expect(violations).toMatchObject([{ property: 'flow-at-least-once', about: { count: 1 } }]);
});

const withMail = (mail) => ({ ...welcome, machines: { api: welcome.machines.api, ...mail } });

it('refuses an end in a machine that has none', async () => {
  expect(() => scenario(withMail({}))).toThrow('expect.0: "mail" is not a dependency');
  const { dependency } = welcome.machines.mail;
  const create = async (given) => ({ ...(await dependency.create(given)), end: undefined });
  const mail = { dependency: { ...dependency, create } };
  await expect(trial(withMail({ mail }))).rejects.toThrow('no flow can end in mail');
});

it('isolates a check that throws, and runs the others', async () => {
  const { dependency } = welcome.machines.mail;
  const end = () => ({ entries: () => JSON.parse('') });
  const create = async (given) => ({ ...(await dependency.create(given)), end });
  const { result } = await trial(withMail({ mail: { dependency: { ...dependency, create } } }));
  expect(result).toMatchObject({
    verdict: 'inconclusive',
    failedChecks: [{ check: 'flow http://api:3000/users -> mail' }],
  });
  expect(JSON.stringify(result.exercised)).toContain('service-stops');
});

it('is cut off from its service by the default mix, also beside a cluster', async () => {
  const given = scenario({ ...welcome, cluster: {}, topics: undefined });
  const cut = Array.from({ length: 100 }, (_, at) => String(at + 1))
    .flatMap((seed) => generatePlan(given, seed, new SimRandom(seed)).faults)
    .find(({ kind, target }) => kind === 'isolate' && target === 'mail');
  const script = [{ ...cut, atMs: 0, durationMs: 4_000 }];
  const { result } = await trial({ ...given, faults: { script }, phases: { chaosMs: 4_000 } });
  expect(result.warnings).toContainEqual(
    expect.objectContaining({ message: expect.stringContaining('status 503') }),
  );
});
