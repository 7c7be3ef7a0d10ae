/**
 * What `results.json` and the JSON reporter hold, for programs that read them. Published as JSON
 * Schema in `docs/results.schema.json`. A field is renamed or removed only with a new `formatVersion`.
 */
import * as z from 'zod';
import { toolchainSchema } from '../services/commands/toolchain.ts';

const count = z.int().min(0);
const fact = z.union([
  z.string(),
  z.number(),
  z.boolean(),
  z.null(),
  z.array(z.union([z.string(), z.number()])),
]);

const fault = z
  .looseObject({
    id: count.describe('index in the plan'),
    kind: z.string(),
    at: z
      .number()
      .describe('virtual milliseconds since the start of the trial; -1 if the fault never fired'),
    beganAt: z
      .number()
      .optional()
      .describe('for a pair that ends a process, the time of its first fault; `at` is the second'),
    target: z.string(),
    affected: z.array(z.looseObject({ machine: z.string(), effect: z.record(z.string(), count) })),
    skipped: z.string().nullable().describe('why the fault was skipped'),
    tookEffect: z.boolean(),
    mixPart: z.string().optional().describe('its part of the service mix'),
    effect: z.string().describe('description of the effect; starts with `none: ` if it had none'),
    targetText: z.string().describe('the target, and the machines that it resolved to'),
  })
  .describe('the outcome of one fault of the plan');

const violation = z.looseObject({
  property: z.string(),
  message: z.string().describe('one-sentence description of the violation'),
  at: z.number().describe('virtual milliseconds since the start of the trial'),
  about: z.record(z.string(), fact),
  evidence: z.array(z.looseObject({ is: z.string() })),
  evidenceText: z.array(z.string()).describe('the evidence as lines of text'),
  brokeWith: z.array(z.string()).describe('properties that were violated as a consequence'),
  knownFinding: z.string().optional().describe('the known bug of Apache Kafka that has caused it'),
});

const exercised = z.looseObject({
  times: count.describe('how often the property could have been violated'),
  guaranteed: count.describe('how many of those times it was also guaranteed'),
  skipped: z
    .record(z.string(), count)
    .optional()
    .describe('by excuse, the cases that a check could not decide'),
});

const anomalies = z.looseObject({
  property: z.string(),
  kind: z.enum(['allowed', 'excused']),
  rule: z.string().describe('the setting that allows them, or the name of the excuse'),
  count,
  first: z.looseObject({ at: z.number(), about: z.record(z.string(), fact), message: z.string() }),
});

/** The sums of a sweep. */
export const checkedSchema = z.looseObject({
  exercised: z.record(
    z.string(),
    exercised.extend({
      trials: count.describe('trials that exercised it while it was guaranteed'),
    }),
  ),
  anomalies: z.array(anomalies.extend({ trials: count, scenario: z.string(), seed: z.string() })),
});

const run = z.looseObject({
  scenario: z.string().describe("the scenario's name"),
  seed: z.string().describe('the seed, as text'),
  verdict: z.enum(['pass', 'fail', 'inconclusive']).describe('the outcome of the trial'),
  reason: z.string().optional().describe('explains a verdict that the violations do not explain'),
  digest: z.string().describe('hash of all events; the same for the same seed and code'),
  virtualMs: count.describe('the length of the trial in virtual time'),
  wallMs: count.describe('the real time that it took'),
  events: count.describe('the number of simulated events'),
  operations: z
    .looseObject({ produced: count, acknowledged: count, consumed: count })
    .describe('the numbers of records `produced`, `acknowledged` and `consumed`'),
  points: z.record(z.string(), count).describe('how often each delay point fired'),
  injections: z
    .record(z.string(), z.object({ planned: count, affected: count, effective: count }))
    .describe('fault counts by kind'),
  faults: z
    .array(fault)
    .describe(
      'what each fault did; empty in later passing runs of a long sweep, unless --keep all is set',
    ),
  violations: z
    .array(violation)
    .describe('the violated properties, each with its message and evidence'),
  suspicions: z
    .array(violation)
    .optional()
    .describe('violated diagnostics and missed deadlines; they fail only a strict run'),
  strict: z.literal(true).optional().describe('set if the run may pass without --strict'),
  gaps: z
    .array(
      z.looseObject({
        name: z.string(),
        outcome: z.string().optional(),
        subject: z.string().optional(),
        entry: z.string().optional().describe('its entry in acceptGaps, if not name:subject'),
        message: z.string(),
        remedy: z.string(),
        accepted: z.boolean(),
      }),
    )
    .optional()
    .describe(
      'unless complete is false: what the run did not check, and whether the scenario accepts that',
    ),
  incomplete: z.literal(true).optional().describe('set if only its gaps kept the run from passing'),
  acceptGaps: z
    .array(z.string())
    .optional()
    .describe("with incomplete: the scenario's acceptGaps with which the run would pass"),
  notChecked: z
    .array(z.string())
    .optional()
    .describe('the guarantees of its workload and services that it never exercised'),
  expected: z.string().nullable().describe('the property that the scenario expects to be violated'),
  exercised: z
    .record(z.string(), exercised)
    .optional()
    .describe(
      'by property; omitted from later passing runs of a long sweep, unless --keep all is set',
    ),
  anomalies: z
    .array(anomalies)
    .optional()
    .describe(
      'what checks saw but allowed or excused; only allowed losses where `exercised` is omitted',
    ),
  failedChecks: z
    .array(z.looseObject({ check: z.string(), properties: z.array(z.string()), error: z.string() }))
    .optional()
    .describe('checks that threw; their properties are inconclusive'),
  cluster: z.literal(false).optional().describe('set if the scenario runs without Kafka'),
  inexact: z.string().optional().describe('why it ran in real time, or why a replay may differ'),
  snapshots: z.literal(true).optional().describe('set if a JVM started from a snapshot'),
  toolchain: toolchainSchema.optional().describe('what real processes used of the host'),
  realTime: z
    .literal(true)
    .optional()
    .describe('set if it ran real processes in real time, and does not replay exactly'),
  apacheKafka: z
    .looseObject({
      version: z.string(),
      notChecked: z.array(z.string()),
      notInjected: z.array(z.string()),
      upgrade: z.looseObject({ version: z.string(), steps: z.array(z.string()) }).optional(),
    })
    .optional()
    .describe('set by --kafka, with the properties, faults and triggers that need the simulation'),
  bug: z.string().optional().describe('set by --bug: the id of the injected bug'),
  partitionLoad: z
    .array(z.looseObject({ topic: z.string(), skewed: z.boolean(), records: z.array(count) }))
    .optional()
    .describe(
      'acknowledged records by topic and partition index; omitted from later passing runs of a long sweep',
    ),
  processes: z
    .array(z.looseObject({ machine: z.string(), started: count, output: z.array(z.string()) }))
    .optional()
    .describe('the starts, exits, traffic and last output of each machine of a service'),
  warnings: z
    .array(
      z.looseObject({
        rule: z.string(),
        kind: z.enum(['allowed', 'excused', 'warning']),
        class: z.enum(['allowed', 'advice', 'not-checked']).optional(),
        outcome: z.string().optional().describe('what its rule means, such as set-aside'),
        subject: z.string().describe('the service or flow'),
        count,
        message: z.string().describe('the first case, in one sentence'),
      }),
    )
    .optional()
    .describe('anomalies of services that fail no trial'),
  needsFault: z
    .boolean()
    .optional()
    .describe('false if a service also fails on the same inputs without faults'),
  chaosEndedAt: z
    .number()
    .optional()
    .describe('the virtual time in ms at which a lost record ended chaos, before the last fault'),
  found: z
    .looseObject({ checked: z.int(), leftOut: z.array(z.string()) })
    .optional()
    .describe('how many inputs the scenario checks, and the names in its leftOut'),
  regression: z
    .looseObject({ trials: z.int(), held: z.int() })
    .optional()
    .describe(
      "the trials of a service's regression, and those in which its situation occurred and held",
    ),
  effects: z
    .array(
      z.looseObject({
        service: z.string(),
        operation: z.string(),
        faults: z.array(z.string()),
        place: z.string().optional(),
        applicable: z.array(z.string()).optional(),
        isSampled: z.boolean().optional(),
      }),
    )
    .optional()
    .describe('the effects of services, with the faults that were aimed at each'),
  recoveries: z
    .looseObject({ count, longestMs: z.number() })
    .optional()
    .describe('how often the services worked again after a fault, and the longest wait for it'),
  standIns: z
    .array(z.looseObject({ name: z.string(), message: z.string() }))
    .optional()
    .describe('what ran in place of a real part, and how it differs'),
  next: z
    .object({ reproduce: z.string(), shrink: z.string().optional() })
    .optional()
    .describe('follow-up commands for a run that did not pass'),
});

const failure = z.looseObject({
  id: z.string().describe('the id that `ordeal triage` takes'),
  status: z
    .enum(['new', 'known', 'muted'])
    .describe('whether the store already had it, or has a mute for it'),
  scenario: z.string().describe("the scenario's name"),
  property: z.string().describe('the violated property'),
  shape: z.string().describe('the shape of the evidence, which identifies the failure'),
  story: z
    .string()
    .nullable()
    .describe('kinds and target roles of the faults that the failure needs'),
  seeds: count.describe('number of seeds with this failure in this sweep'),
  first: z.string().describe('the lowest of those seeds'),
  faults: count.describe('number of faults in the smallest plan'),
  records: count
    .nullable()
    .describe('number of records in the smallest plan; null for a steady rate'),
  since: z.string().describe('the commit at which the failure was first seen'),
  reproduce: z.string().describe('the command that replays it'),
});

const replayed = z.looseObject({
  id: z.string().describe("the failure's id"),
  scenario: z.string().describe("the scenario's name"),
  property: z.string().describe('the property that it violated'),
  outcome: z.enum(['still fails', 'fixed', 'no longer reached']).describe('what the replay showed'),
  muted: z.string().nullable().describe('the reason of its mute'),
  isEdited: z.literal(true).optional().describe("set if the scenario's faults have changed since"),
  otherToolchain: z
    .string()
    .optional()
    .describe('why a failure that did not recur may not be fixed'),
  isSuspicion: z.literal(true).optional().describe('set if it fails only with --strict'),
  reproduce: z.string().describe('the command that replays it'),
});

export const resultsSchema = z
  .looseObject({
    version: z.string().describe('the version of Ordeal'),
    formatVersion: count.describe('the version of this format'),
    commit: z.string().describe("the commit of Ordeal's checkout, or else of the project"),
    runtime: z.string().describe('the JavaScript runtime'),
    cut: z.string().nullable().describe('why the sweep stopped early; null if it completed'),
    outcome: z
      .enum(['pass', 'fail', 'inconclusive', 'not deterministic', 'error', 'interrupted'])
      .optional()
      .describe('the result of the whole sweep; it always agrees with the exit code'),
    problems: z
      .array(z.looseObject({ kind: z.string(), message: z.string() }))
      .optional()
      .describe('reasons why the sweep did not pass, other than the verdicts of its runs'),
    runs: z.array(run).describe('one entry per trial'),
    failures: z.array(failure).describe('one entry per distinct failure'),
    replayed: z.array(replayed).describe('known failures whose plans were replayed'),
    idle: z.array(z.string()).describe('fault kinds that never took effect'),
    differences: z
      .array(z.looseObject({ scenario: z.string(), seed: z.string(), message: z.string() }))
      .optional()
      .describe('runs that --verify found to be nondeterministic'),
    checked: checkedSchema.optional().describe('`exercised` and `anomalies`, summed over all runs'),
    coverage: z.looseObject({ trials: count }).optional().describe('what the trials reached'),
  })
  .describe('Results of an Ordeal sweep');

export const resultsJsonSchema = (): object => z.toJSONSchema(resultsSchema);
