/** Properties of transactions and their coordinator. */

import { fromLostLog } from '../groups/properties.ts';
import { diagnostic, fromLoss, guarantee } from '../property.ts';

type OfValue = { value: number; partition: string; offset: number; transaction: string };

export const abortedRead = guarantee({
  name: 'aborted-read',
  sentence: 'a consumer read a value from an aborted transaction (G1a)',
  risk: 'a transaction with records is aborted',
  appliesWhen: 'committed-records-only',
  say: (c: OfValue) =>
    `value ${c.value} was read at offset ${c.offset} of ${c.partition}, although its ` +
    `transaction (${c.transaction}) was aborted`,
});

export const precommittedRead = guarantee({
  name: 'precommitted-read',
  // Transactions that read from one another in a circle cannot all have ended before that.
  sentence:
    'a consumer read a value before the commit of its transaction was requested (includes ' +
    'G1c cycles)',
  risk: 'a record of an open transaction is replicated',
  appliesWhen: 'committed-records-only',
  say: (c: OfValue) =>
    `value ${c.value} was read at offset ${c.offset} of ${c.partition}, while its transaction ` +
    `(${c.transaction}) was open`,
});

export const tornTransaction = guarantee({
  name: 'torn-transaction',
  sentence: "only some of a transaction's records were read",
  risk: 'a transaction with records in several partitions ends',
  appliesWhen: 'committed-records-only',
  follows: fromLoss,
  say: (c: { transaction: string; read: number; missing: number }) =>
    `in transaction ${c.transaction}, value ${c.read} was read but value ${c.missing} never was`,
});

export const oneOutcome = guarantee({
  name: 'transaction-has-one-outcome',
  sentence: 'a partition stored both a COMMIT and an ABORT marker for one transaction',
  risk: 'a partition stores a marker',
  appliesWhen: 'committed-stays',
  follows: [...fromLoss, 'torn-transaction'],
  spansScopes: true,
  say: (c: { partition: string; producerId: number; committedAt: number; abortedAt: number }) =>
    `${c.partition} committed a transaction of producer ${c.producerId} at offset ${c.committedAt}, and aborted it at offset ${c.abortedAt}`,
});

export const writeCycle = guarantee({
  name: 'write-cycle',
  sentence:
    "a transaction's records precede those of a transaction that ended before it began (G0)",
  risk: 'two transactions write to one partition, one after the other',
  appliesWhen: 'committed-stays',
  follows: fromLoss,
  say: (c: { partition: string; first: number; second: number; offset: number; later: number }) =>
    `value ${c.second} is at offset ${c.offset} of ${c.partition}, before value ${c.first} ` +
    `at offset ${c.later}, whose transaction ended before the other began`,
});

export const exactlyOnce = guarantee({
  name: 'exactly-once',
  sentence: 'an input record of a transactional pipeline has several results, or none',
  risk: 'a transaction with results fails, or a partition changes owner',
  appliesWhen: 'results-once',
  follows: fromLoss,
  say: (c: { group: string; partition: string; offset: number; results: number }) =>
    `offset ${c.offset} of ${c.partition} has ${c.results} results from group ${c.group}`,
});

export const lastStableOffsetProgresses = guarantee({
  name: 'last-stable-offset-progresses',
  dependsOn: 'time',
  sentence: 'after healing, a hanging transaction blocked read_committed consumers',
  risk: 'a transaction is not ended by its producer',
  appliesWhen: 'committed-stays',
  say: (c: { partition: string; stable: number; end: number }) =>
    `read_committed consumers cannot read past offset ${c.stable} of ${c.partition}, which ` +
    `ends at ${c.end}`,
});

export const stableOffsets = diagnostic({
  name: 'stable-offsets',
  sentence: 'an offset was returned as stable while a pending transaction was about to change it',
  risk: 'stable offsets are requested for a partition with a transactional commit',
  say: (c: { group: string; partition: string; told: number; offset: number }) =>
    `group ${c.group} received offset ${c.told} of ${c.partition} as stable while a ` +
    `transaction was committing ${c.offset}`,
});

export const legalTransactionTransitions = diagnostic({
  name: 'legal-transaction-transitions',
  headline: 'A transaction makes an illegal state transition',
  sentence:
    'a transactional id made an illegal state transition, lost a partition before its ' +
    'markers were written, or had its epoch decrease',
  risk: 'a coordinator loads a transactional id',
  appliesWhen: 'committed-stays',
  follows: fromLostLog,
  say: (c: { transactionalId: string; before: string; now: string }) =>
    `${c.transactionalId} went from ${c.before} to ${c.now}`,
});

export const completesAfterMarkers = diagnostic({
  name: 'completes-after-markers',
  headline: 'A transaction ends without its marker',
  sentence: 'a coordinator completed a transaction before every partition had a replicated marker',
  risk: 'a transaction with partitions is completed',
  appliesWhen: 'committed-stays',
  follows: fromLostLog,
  say: (c: { transactionalId: string; partition: string; producer: string }) =>
    `${c.transactionalId} is complete, but ${c.partition} has no marker for producer ` +
    `${c.producer}`,
});

export const changeHasCause = diagnostic({
  name: 'transaction-change-has-cause',
  headline: 'A transaction changes without a cause',
  sentence:
    'a coordinator opened, ended or fenced a transaction without a matching request, or gave it ' +
    'the wrong epoch',
  risk: 'the state of a transactional id changes',
  appliesWhen: 'committed-stays',
  follows: fromLostLog,
  say: (c: { transactionalId: string; before: string; now: string; problem: string }) =>
    `${c.transactionalId} went from ${c.before} to ${c.now}, but ${c.problem}`,
});

type OffSchedule = {
  transactionalId: string;
  is: string;
  ms: number;
  /** The transaction's age by the coordinator's own record, if that has reached the timeout. */
  storedOpenMs?: number;
};

export const timesOutOnTime = diagnostic({
  name: 'transaction-times-out-on-time',
  dependsOn: 'time',
  headline: 'A transaction times out early or late',
  sentence:
    'a coordinator aborted a transaction before its timeout, or left it open for more than a ' +
    'cleanup interval after it',
  risk: 'a transaction times out',
  appliesWhen: 'committed-stays',
  follows: fromLostLog,
  say: (c: OffSchedule) =>
    c.is === 'early'
      ? `the transaction of ${c.transactionalId} was aborted ${c.ms} ms before its timeout`
      : `the transaction of ${c.transactionalId} is still open ${c.ms} ms after its timeout`,
});

export const expiresOnTime = diagnostic({
  name: 'transactional-id-expires-on-time',
  dependsOn: 'time',
  headline: 'A transactional id expires early or late',
  sentence:
    'a coordinator forgot a transactional id before `transactional.id.expiration.ms`, or kept it ' +
    'for more than a cleanup interval after that',
  risk: 'a transactional id expires',
  appliesWhen: 'committed-stays',
  follows: fromLostLog,
  say: (c: OffSchedule) =>
    c.is === 'early'
      ? `${c.transactionalId} was forgotten ${c.ms} ms before it expired`
      : `${c.transactionalId} is still known ${c.ms} ms after it expired`,
});

type Response = {
  api: string;
  node: number;
  transactionalId: string;
  action: string;
  producerId: number;
  producerEpoch: number;
  error: string;
  state: string;
};

const formatResponse = (c: Response): string =>
  `node ${c.node} returned ${c.error} for ${c.api} (${c.action}) of producer ${c.producerId} in ` +
  `epoch ${c.producerEpoch}, although ${c.transactionalId} is ${c.state}`;

export const successIsTrue = diagnostic({
  name: 'transaction-request-applied',
  headline: 'A transaction request succeeds without its effect',
  sentence:
    'a coordinator accepted a request of a fenced producer, or returned success before the ' +
    "request's effect was replicated",
  risk: 'a request to a transaction coordinator succeeds',
  appliesWhen: 'committed-stays',
  follows: fromLostLog,
  say: formatResponse,
});

export const errorHasCause = diagnostic({
  name: 'transaction-error-has-cause',
  headline: 'A transactional producer is rejected without a cause',
  sentence:
    'a transactional producer was fenced or got an error that the state of its transaction does ' +
    'not explain',
  risk: 'a request of a transactional producer is rejected',
  appliesWhen: 'committed-stays',
  follows: fromLostLog,
  say: formatResponse,
});

export const markerAsDecided = diagnostic({
  name: 'marker-matches-decision',
  headline: 'A marker differs from the decision',
  sentence:
    'a coordinator sent a marker whose outcome, epochs or protocol differ from the replicated ' +
    'decision',
  risk: 'a coordinator sends a marker',
  say: (c: {
    node: number;
    outcome: string;
    producerId: number;
    producerEpoch: number;
    coordinatorEpoch: number;
    protocol: number;
    state: string;
    /** The transaction protocol that the coordinator's record stores. */
    decidedIn?: number | null;
  }) =>
    `node ${c.node} sent a marker (${c.outcome}, protocol ${c.protocol}) for producer ` +
    `${c.producerId} in epoch ${c.producerEpoch}, but its decision in coordinator epoch ` +
    `${c.coordinatorEpoch} is ${c.state}`,
});

export const writesInTransaction = diagnostic({
  name: 'appends-in-open-transaction',
  headline: 'A leader appends outside the open transaction',
  sentence:
    'a leader appended records of a fenced or ended transaction, or a marker that ends a later ' +
    'transaction',
  risk: 'a leader appends a transactional batch or a marker',
  appliesWhen: 'committed-stays',
  follows: fromLoss,
  say: (c: {
    node: number;
    partition: string;
    offset: number;
    producerId: number;
    producerEpoch: number;
    problem: string;
  }) =>
    `node ${c.node} appended offset ${c.offset} of ${c.partition} for producer ${c.producerId} ` +
    `in epoch ${c.producerEpoch}, but ${c.problem}`,
});

export const lsoAdvances = diagnostic({
  name: 'lso-advances',
  headline: 'The last stable offset stays behind',
  sentence: 'a broker returned a last stable offset below the oldest undecided transaction',
  risk: 'a fetch returns a last stable offset below the high watermark',
  appliesWhen: 'committed-stays',
  follows: fromLoss,
  say: (c: { node: number; partition: string; lastStableOffset: number; expected: number }) =>
    `node ${c.node} returned ${c.lastStableOffset} as the last stable offset of ${c.partition}, ` +
    `although all transactions below ${c.expected} have replicated markers`,
});

export const offsetsWithCommit = diagnostic({
  name: 'offsets-commit-with-transaction',
  headline: 'Offsets take effect without their transaction',
  sentence: 'an offset took effect although its transaction was open or aborted',
  risk: 'an offset that was sent in a transaction takes effect',
  appliesWhen: 'groups-stay',
  follows: fromLostLog,
  say: (c: { group: string; partition: string; offset: number; outcome: string }) =>
    `offset ${c.offset} of ${c.partition} took effect for group ${c.group}, although its ` +
    `transaction is ${c.outcome}`,
});

export const preparedCompletes = guarantee({
  name: 'prepared-transaction-completes',
  dependsOn: 'time',
  headline: 'A decided transaction never completes',
  sentence: 'after healing, a transaction stayed in PrepareCommit or PrepareAbort',
  risk: 'a transactional id exists at the end of a trial',
  appliesWhen: 'committed-stays',
  say: (c: { transactionalId: string; status: string; ms: number }) =>
    `${c.transactionalId} is still in ${c.status} after ${c.ms} ms on a healthy cluster`,
});

export const producerProgresses = guarantee({
  name: 'transactional-producer-progresses',
  dependsOn: 'time',
  headline: 'A transactional producer is stuck',
  sentence: 'after healing, a producer could not initialize, or its commit or abort never returned',
  risk: 'a producer uses transactions',
  follows: ['prepared-transaction-completes'],
  say: (c: { by: string; call: string; ms: number }) =>
    `${c.by} still waits for ${c.call} after ${c.ms} ms on a healthy cluster`,
});

export const retriesErrors = diagnostic({
  name: 'transaction-retries-errors',
  dependsOn: 'time',
  headline: 'A transaction fails on a retriable error',
  sentence: "a transaction failed on a coordinator's retriable error long before its deadline",
  risk: 'a transaction fails with an error',
  say: (c: { transaction: string; error: string; ms: number }) =>
    `transaction ${c.transaction} failed with ${c.error} after only ${c.ms} ms`,
});

export const stateIsKept = diagnostic({
  name: 'transaction-state-kept',
  headline: 'A coordinator has the wrong state for a transaction',
  sentence:
    'a coordinator stored, loaded or described a transactional id with a wrong timeout, time, ' +
    'epoch or set of partitions',
  risk: 'the state of a transactional id is changed, loaded or described',
  appliesWhen: 'committed-stays',
  follows: fromLostLog,
  say: (c: {
    transactionalId: string;
    node: number;
    field: string;
    found: string;
    expected: string;
  }) =>
    `node ${c.node} has ${c.field} "${c.found}" for ${c.transactionalId} instead of ` +
    `"${c.expected}"`,
});

export const offsetsTakeEffect = diagnostic({
  name: 'transaction-offsets-take-effect',
  headline: 'An offset of a committed transaction is lost or out of order',
  sentence: 'an offset of a committed transaction did not take effect, or replaced a later offset',
  risk: 'a transaction with offsets commits',
  appliesWhen: 'groups-stay',
  follows: fromLostLog,
  say: (c: { node: number; group: string; partition: string; problem: string }) =>
    `on node ${c.node}, the offset of ${c.partition} that a transaction committed for group ` +
    `${c.group} ${c.problem}`,
});

export const endsCleanly = diagnostic({
  name: 'producer-ends-transaction-cleanly',
  headline: 'A producer ends a transaction incorrectly',
  sentence:
    'a producer committed a transaction with unacknowledged records or offsets, or reused the ' +
    'epoch of an aborted one',
  risk: 'a built-in producer ends a transaction',
  say: (c: { transactionalId: string; problem: string }) => `${c.transactionalId} ${c.problem}`,
});

export const oldCoordinatorFenced = diagnostic({
  name: 'old-coordinator-fenced',
  headline: 'A leader accepts a marker from a former coordinator',
  sentence: 'a leader accepted a marker with an older coordinator epoch than one it had accepted',
  risk: 'a marker arrives after one from a later coordinator',
  say: (c: {
    node: number;
    partition: string;
    producerId: number;
    coordinatorEpoch: number;
    highest: number;
  }) =>
    `node ${c.node} accepted a marker of coordinator epoch ${c.coordinatorEpoch} for producer ` +
    `${c.producerId} in ${c.partition}, after one of epoch ${c.highest}`,
});
