/** Counts the records that a share group gave up. A `flow` decides if they needed an output. */

import type { KafkaContext } from '../context.ts';
import type { Reader } from './readers.ts';

export function noteArchived({ observer, findings, logs }: KafkaContext, reader: Reader): void {
  const { group, service, partitions, isShared } = reader;
  for (const partition of isShared ? partitions : []) {
    const share = observer.shares.of(group!, partition);
    for (const { offset } of logs()(partition).records) {
      const completion = share.completionOf(offset);
      const record = `offset ${offset} of ${partition}`;
      if (completion?.is === 'archival') {
        const message = `${record} reached the delivery limit of share group ${group}`;
        findings.warnings.add('delivery-limit-reached', service, message);
      } else if (completion?.acknowledgement?.type === 'reject')
        findings.warnings.add(
          'record-rejected',
          service,
          `${completion.machine} rejected ${record}`,
        );
    }
  }
}
