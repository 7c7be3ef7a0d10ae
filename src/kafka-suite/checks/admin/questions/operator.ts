/**
 * An operator who looks at a cluster at rest with the tools that there are. What he is told may lag
 * for a moment; he asks again until it is so, or the time is up.
 */
import type { Micros, NodeId } from '../../../../base/ids.ts';
import { secondsToMicros } from '../../../../base/time.ts';
import type { Host, Program } from '../../../../host/host.ts';
import type { Address } from '../../../../host/network.ts';
import { AdminCall } from '../../../../kafka/client/admin/admin-call.ts';
import { GroupAdmin } from '../../../../kafka/client/admin/group-admin.ts';
import { type ClientParts, clientParts } from '../../../../kafka/client/client-parts.ts';
import { endpointOf } from '../../../../kafka/client/connect/connection-pool.ts';
import type { Api, RequestInput } from '../../../../kafka/protocol/schema.ts';
import type { Asker, Difference, Question, Truth } from './question.ts';

export interface OperatorsLook {
  readonly questions: readonly Question[];
  readonly brokers: readonly { readonly id: NodeId; readonly address: Address }[];
  readonly truth: Truth;
  /** A broker went on telling what is not so. */
  readonly onWrong: (difference: Difference) => void;
  /** All is asked (null), or why not. */
  readonly onDone: (problem: string | null) => void;
}

/** Answers settle, and applications come to the end of what there is to read. */
export const settleWithinUs: Micros = secondsToMicros(60);
const againUs: Micros = secondsToMicros(1);
const answerWithinMs = 30_000;

export function operatorsLook({ questions, brokers, truth, onWrong, onDone }: OperatorsLook) {
  const program: Program = (host) => {
    const bootstrap = brokers.map(({ address }) => address);
    const parts = clientParts({ host, clientId: 'operator', bootstrap });
    const asker = askerOf(parts, brokers);
    const end = (problem: string | null): void => {
      parts.updater.close();
      parts.control.close();
      onDone(problem);
      host.exit(0, 'done');
    };
    const look = async (): Promise<void> => {
      for (const question of questions) {
        for (const wrong of await settled(host, () => question(asker, truth))) onWrong(wrong);
      }
    };
    look().then(
      () => end(null),
      (error: Error) => end(error.message),
    );
    return { stop: () => host.exit(0, 'asked to stop') };
  };
  return program;
}

/** What is still wrong when the time is up. */
async function settled(
  { clock, timers }: Host,
  ask: () => Promise<readonly Difference[]>,
): Promise<readonly Difference[]> {
  const deadlineUs = clock.monotonicUs() + settleWithinUs;
  for (;;) {
    const wrong = await ask();
    if (wrong.length === 0 || clock.monotonicUs() > deadlineUs) return wrong;
    await new Promise<void>((resolve) => {
      timers.after(againUs, resolve);
    });
  }
}

function askerOf(parts: ClientParts, brokers: OperatorsLook['brokers']): Asker {
  const addresses = new Map(brokers.map(({ id, address }) => [id, address]));
  return {
    brokers: [...addresses.keys()],
    groupAdmin: new GroupAdmin(parts),
    async ask<A extends Api>(broker: NodeId, api: A, body: RequestInput<A>, version?: number) {
      const call = new AdminCall(
        parts,
        `${api.name} of broker ${broker}`,
        answerWithinMs,
        undefined,
      );
      for (;;) {
        const { response } = await call.ask(api, body, endpointOf(addresses.get(broker)!), version);
        if (response !== null) return response;
        await call.pause();
      }
    },
  };
}
