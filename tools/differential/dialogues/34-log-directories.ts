/** AlterReplicaLogDirs, DescribeLogDirs. */
import { alterReplicaLogDirsApi } from '../../../src/kafka/protocol/apis/34-alter-replica-log-dirs.ts';
import { describeLogDirsApi } from '../../../src/kafka/protocol/apis/35-describe-log-dirs.ts';
import { Group, versionsOf } from '../dialogue.ts';

export function logDirectories(): Group {
  const g = new Group('AlterReplicaLogDirs, DescribeLogDirs');
  const { name } = g.topic('ld', { partitions: 1, replicas: [1, 2] });
  for (const v of versionsOf(alterReplicaLogDirsApi)) {
    const moves = (what: string, path: string, topic: string, partitions: number[]): void =>
      g.ask(alterReplicaLogDirsApi, v, what, {
        dirs: [{ path, topics: [{ name: topic, partitions }] }],
      });
    moves('to no directory', '/none', name, [0]);
    moves('an unknown partition', '/none', name, [7]);
    moves('an unknown topic', '/none', 'ld-none', [0]);
    moves('no partitions', '/none', name, []);
    g.ask(alterReplicaLogDirsApi, v, 'no directories', { dirs: [] });
  }
  for (const v of versionsOf(describeLogDirsApi)) {
    const describes = (what: string, topics: { topic: string; partitions: number[] }[]): void =>
      g.ask(describeLogDirsApi, v, what, { topics });
    describes('one partition', [{ topic: name, partitions: [0] }]);
    describes('an unknown partition', [{ topic: name, partitions: [7] }]);
    describes('an unknown topic', [{ topic: 'ld-none', partitions: [0] }]);
    describes('no topics', []);
  }
  return g;
}
