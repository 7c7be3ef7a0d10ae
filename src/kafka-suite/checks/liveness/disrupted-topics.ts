/** Explains why sends to a topic can fail although the cluster is healthy. */
import type { Micros } from '../../../base/ids.ts';
import type { Excuse } from '../../../harness/check/excuse.ts';
import { topicOf } from '../../model/incarnations.ts';
import type { ClusterSetting } from '../../run/setting.ts';
import { whyCommittedMayBeLost } from '../given-up.ts';
import { producerStateLost, topicGone } from './excuses.ts';

/** What had happened to the topic by `atUs`; null if nothing had. */
export function whyDisrupted(
  { view, model, guarantees }: Pick<ClusterSetting, 'view' | 'model' | 'guarantees'>,
  topic: string,
  atUs: Micros,
): Excuse | null {
  const partitions = [...model.logs.all].filter(({ partition }) => topicOf(partition) === topic);
  const isGone = partitions.some(
    ({ partition, plainName }) =>
      model.logs.incarnations.isDeleted(partition, atUs) && !view.partitions.has(plainName),
  );
  if (isGone) return topicGone;
  const isUnclean = partitions.some(
    ({ partition }) => whyCommittedMayBeLost(partition, atUs, guarantees, model) !== null,
  );
  return isUnclean ? producerStateLost : null;
}
