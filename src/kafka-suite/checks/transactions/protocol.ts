/**
 * Verifies the transaction protocol between producers, coordinators and leaders, by passing events
 * to the checks that share the coordinators' model. It does not verify what consumers read.
 */
import type { EventHandlers } from '../../../harness/check/channel.ts';
import type { KafkaEvents, RpcMessage } from '../../model/events.ts';
import type { CheckContext } from '../definition.ts';
import { transactionalAppends } from './appends.ts';
import { checkChange } from './coordinator/changes.ts';
import { Deadlines } from './coordinator/deadlines.ts';
import { Decisions } from './coordinator/decisions.ts';
import { Leaderships } from './coordinator/leaderships.ts';
import { CoordinatorModel } from './coordinator/model.ts';
import { coordinatorApis } from './coordinator/requests.ts';
import { checkResponse } from './coordinator/responses.ts';
import { checkStored, describedTransactions } from './coordinator/stored.ts';
import { checkMarkers, checkOffsetCommit, checkProduce } from './leader-requests.ts';

/** Each event goes to these in order. */
export function protocolHandlers(context: CheckContext): EventHandlers<KafkaEvents>[] {
  const { report, logs } = context;
  const leaderships = new Leaderships(context);
  const model = new CoordinatorModel(leaderships);
  const deadlines = new Deadlines(context, leaderships);
  const decisions = new Decisions();
  const responded = (message: RpcMessage): void => {
    for (const exchange of model.responded(message)) {
      decisions.responded(exchange, message.atUs);
      checkResponse(exchange, message.atUs, report);
    }
  };
  const exchanges = coordinatorApis.flatMap((api) => [
    [`receive ${api}`, (message: RpcMessage) => model.received(message)],
    [`response ${api}`, responded],
  ]);
  const coordinators: EventHandlers<KafkaEvents> = {
    'node started': ({ node }) => model.restarted(node),
    'log-directory-offline': ({ observation }) => deadlines.suspend(observation.node),
    transaction(seen) {
      const { state, change } = model.observed(seen);
      decisions.observed(state, seen);
      if (change !== null) checkChange(change, report);
      checkStored(seen, state, change, report);
    },
    'response Fetch'({ node, atUs, answer }) {
      // Only a broker has fetch sessions. A controller on its node can outlive it.
      if ((answer as { readonly sessionId?: number }).sessionId) deadlines.sample(node!, atUs);
    },
    'request WriteTxnMarkers': (message) => checkMarkers(message, decisions, report),
    'response Produce': (message) => checkProduce(message, decisions, report),
    'response TxnOffsetCommit': (message) => checkOffsetCommit(message, decisions, report),
  };
  return [
    leaderships.on,
    { ...coordinators, ...Object.fromEntries(exchanges) },
    describedTransactions(report),
    transactionalAppends(logs, decisions, report),
  ];
}
