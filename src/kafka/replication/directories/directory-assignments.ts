/**
 * Tells the controller in which log directory this broker keeps a replica, where the metadata says
 * otherwise (KIP-858). One request is under way at a time; what comes meanwhile, and what was not
 * answered, goes with the next.
 */
import type { BrokerEpoch, NodeId, Uuid } from '../../../base/ids.ts';
import { mark } from '../../../base/mark.ts';
import { msToMicros } from '../../../base/time.ts';
import type { Host } from '../../../host/host.ts';
import type { Timer } from '../../../host/timers.ts';
import { errorCode } from '../../protocol/errors.ts';
import type {
  AssignDirectoriesAnswer,
  AssignDirectoriesRequestInput,
  ControllerLink,
} from '../contract.ts';

export interface DirectoryAssignmentsOptions {
  readonly host: Host;
  readonly node: NodeId;
  readonly brokerEpoch: () => BrokerEpoch;
  readonly controller: ControllerLink;
}

interface Assignment {
  readonly topicId: Uuid;
  readonly index: number;
  readonly directory: Uuid;
  /** Whether the controller has taken note. */
  readonly onAnswered: ((isTaken: boolean) => void) | null;
}

const retryBackoffUs = msToMicros(500);
/** In one request, as Kafka has it. */
const most = 2250;

export class DirectoryAssignments {
  readonly #options: DirectoryAssignmentsOptions;
  readonly #wanted = new Map<string, Assignment>();
  #isSending = false;
  #timer: Timer | null = null;
  #isClosed = false;

  constructor(options: DirectoryAssignmentsOptions) {
    this.#options = options;
  }

  /** Takes the place of what was wanted before for this replica. */
  want(
    topicId: Uuid,
    index: number,
    directory: Uuid,
    onAnswered: Assignment['onAnswered'] = null,
  ): void {
    const key = keyOf(topicId, index);
    if (onAnswered === null && this.#wanted.get(key)?.directory === directory) return;
    this.#wanted.set(key, { topicId, index, directory, onAnswered });
    if (!this.#isSending && this.#timer === null) this.#sendAfter(0);
  }

  forget(topicId: Uuid, index: number): void {
    this.#wanted.delete(keyOf(topicId, index));
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#wanted.clear();
  }

  #sendAfter(delayUs: number): void {
    if (this.#isClosed) return;
    this.#timer = this.#options.host.timers.after(delayUs, () => {
      this.#timer = null;
      this.#send();
    });
  }

  #send(): void {
    const sent = [...this.#wanted].slice(0, most);
    if (sent.length === 0) return;
    const { brokerEpoch, controller, node } = this.#options;
    mark('directory-assigned');
    this.#isSending = true;
    const request = requestOf(
      node,
      brokerEpoch(),
      sent.map(([, assignment]) => assignment),
    );
    controller.assignDirectories(request, (answer) => {
      this.#isSending = false;
      if (this.#isClosed) return;
      const isAnswered = answer !== null && answer.errorCode === errorCode.none;
      if (isAnswered) this.#onAnswer(sent, answer);
      if (this.#wanted.size > 0) this.#sendAfter(isAnswered ? 0 : retryBackoffUs);
    });
  }

  #onAnswer(
    sent: readonly (readonly [string, Assignment])[],
    answer: AssignDirectoriesAnswer,
  ): void {
    const codes = new Map<string, number>();
    for (const { topics } of answer.directories) {
      for (const { topicId, partitions } of topics) {
        for (const { errorCode: code, partitionIndex } of partitions) {
          codes.set(keyOf(topicId, partitionIndex), code);
        }
      }
    }
    for (const [key, assignment] of sent) {
      if (this.#wanted.get(key) !== assignment) continue;
      this.#wanted.delete(key);
      assignment.onAnswered?.(codes.get(key) === errorCode.none);
    }
  }
}

const keyOf = (topicId: Uuid, index: number): string => `${topicId}:${index}`;

function requestOf(
  brokerId: NodeId,
  brokerEpoch: BrokerEpoch,
  assignments: readonly Assignment[],
): AssignDirectoriesRequestInput {
  const directories = new Map<Uuid, Map<Uuid, { partitionIndex: number }[]>>();
  for (const { directory, index, topicId } of assignments) {
    const topics = directories.get(directory) ?? new Map<Uuid, { partitionIndex: number }[]>();
    directories.set(directory, topics);
    const partitions = topics.get(topicId) ?? [];
    topics.set(topicId, partitions);
    partitions.push({ partitionIndex: index });
  }
  return {
    brokerId,
    brokerEpoch,
    directories: [...directories].map(([id, topics]) => ({
      id,
      topics: [...topics].map(([topicId, partitions]) => ({ topicId, partitions })),
    })),
  };
}
