import { describe, expect, it } from 'vitest';
import abortedWindow from '../../../../scenarios/apache/aborted-share-window.ts';
import deletedGap from '../../../../scenarios/apache/deleted-share-gap.ts';
import lateInitialization from '../../../../scenarios/apache/late-share-initialization.ts';
import chaos from '../../../../scenarios/share-chaos.ts';
import { scenario } from '../../../../src/index.ts';
import * as properties from '../../../../src/kafka-suite/checks/share/properties.ts';
import { allAbilities } from '../../../../src/services/commands/abilities.ts';
import { runTrial } from '../../../../src/sweep/trial/steps.ts';
import { whySimulatedOnly } from '../../../../src/trial/apache/limits.ts';
import { smaller } from '../../../../src/trial/search/shrink/smaller.ts';

describe('trials with share groups', () => {
  it('exercise each property, and have a plan that can be replayed and shrunk', async () => {
    const { result, plan } = await runTrial(chaos, '1');
    expect(result.violations).toEqual([]);
    expect(Object.values(properties).filter(({ name }) => !result.exercised?.[name])).toEqual([]);
    expect((await runTrial(chaos, '1', { plan })).result.digest).toBe(result.digest);
    const counts = [...smaller(plan)].map(({ workload }) => workload.shareGroups?.length ?? 0);
    expect(new Set(counts)).toEqual(new Set([0, 1, 2]));
  });

  it('do not pass if a group gets no record', async () => {
    const idle = scenario({
      name: 'idle',
      description: 'Nobody writes to the topic of the group.',
      cluster: { settings: { offsetsTopicNumPartitions: 1 } },
      topics: [{ name: 'orders' }, { name: 'empty' }],
      phases: { chaosMs: 1_000 },
      workload: {
        producers: 1,
        script: [{ by: 'p1', atMs: 0, topic: 'orders', key: 0 }],
        shareGroups: [{ name: 'jobs', topics: ['empty'] }],
      },
    });
    const { result } = await runTrial(idle, '1');
    expect(result.reason).toMatch(/share group jobs got no record/);
  });

  it('are skipped on Apache Kafka before 4.2, and before 4.3 if a group has its own limits', () => {
    expect(whySimulatedOnly(abortedWindow, allAbilities, '4.1.2')).toMatch(
      /share groups.*from 4.2 on/,
    );
    expect(whySimulatedOnly(abortedWindow, allAbilities, '4.2.0')).toMatch(/KIP-1240/);
    expect(whySimulatedOnly(abortedWindow, allAbilities, '4.3.0')).toBeNull();
  });

  it.each([abortedWindow, deletedGap, lateInitialization])(
    'pass $name, unlike Apache Kafka',
    async (one) => {
      expect((await runTrial(one, '1')).result).toMatchObject({ verdict: 'pass', violations: [] });
    },
  );

  it.each([
    [
      { lockDurationMs: 1_000 },
      /lockDurationMs: 1000 must be between cluster.settings.groupShareMin/,
    ],
    [{ random: true, members: 1 }, /members: random generates it/],
    [{ topics: ['absent'] }, /topics: "absent" is not a topic/],
  ])('reject %j', (fields, message) => {
    const workload = { shareGroups: [{ name: 'jobs', ...fields }] };
    expect(() =>
      scenario({
        name: 'wrong',
        description: 'It has a wrong field.',
        topics: [{ name: 'orders' }],
        workload,
      }),
    ).toThrow(message);
  });
});
