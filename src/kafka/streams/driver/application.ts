/** Runs a topology: one session after another, until it is closed or meets an error that stays. */
import { msToMicros } from '../../../base/time.ts';
import type { Host } from '../../../host/host.ts';
import { KafkaClient } from '../../client/client.ts';
import { ClientError } from '../../client/errors.ts';
import { type ClientRules, clientRules } from '../../client/rules.ts';
import { errorName } from '../../protocol/errors.ts';
import type { DropReason, Topology } from '../contract.ts';
import { type Settings, type StreamsConfig, StreamsError, settingsOf } from './config.ts';
import type { Instance } from './instance.ts';
import { Session } from './session.ts';

/** Where an application runs: on this computer, or on a simulated machine. */
export interface Place {
  readonly host: Host;
  /** Its folder on the host's disk. */
  readonly folder: string;
  readonly rules?: Partial<ClientRules>;
  warn(message: string): void;
  /** Called when the application has ended. */
  release(): void;
}

type OpenPlace = (config: StreamsConfig) => Place | Promise<Place>;

const retryAfterUs = msToMicros(250);
const closeWithinUs = msToMicros(15_000);

export class StreamsApplication {
  /** How many records this process has ignored, by reason. A reprocessed record counts again. */
  readonly dropped: Record<DropReason, number> = {
    late: 0,
    'null-key': 0,
    'null-value': 0,
    undecodable: 0,
  };
  readonly #topology: Topology;
  readonly #settings: Settings;
  readonly #open: OpenPlace;
  #running: Promise<void> | null = null;
  #isClosed = false;
  #stop: () => void = () => {};

  constructor(topology: Topology, config: StreamsConfig, open: OpenPlace) {
    if (!Array.isArray(topology?.subtopologies))
      throw new StreamsError('topology: pass the result of builder.build()');
    this.#topology = topology;
    this.#settings = settingsOf(config);
    this.#open = open;
  }

  /**
   * Processes records until `close`. It recovers from failures of brokers and the network. It rejects
   * with what an operator throws, and with errors that a retry cannot fix.
   */
  run(): Promise<void> {
    this.#running ??= this.#run();
    return this.#running;
  }

  /**
   * Commits and leaves the group. What cannot be committed within 15 s is processed again later.
   */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#stop();
    await this.#running?.catch(() => {});
  }

  async #run(): Promise<void> {
    const place = await this.#open(this.#settings);
    try {
      const instance = this.#instanceOf(place, await processIdOf(place));
      while (!this.#isClosed) {
        await this.#runSession(instance).catch((error: unknown) => {
          if (!mayPass(error)) throw error;
          instance.warn(`${error.message}; continuing from the last commit`);
          return new Promise<void>((resolve) => place.host.timers.after(retryAfterUs, resolve));
        });
      }
    } finally {
      place.release();
    }
  }

  async #runSession(instance: Instance): Promise<void> {
    const { host, id: clientId, rules } = instance;
    const bootstrap = this.#settings.brokers.map((text) => {
      const colon = text.lastIndexOf(':');
      return { host: text.slice(0, colon), port: Number(text.slice(colon + 1)) };
    });
    const client = new KafkaClient({ host, clientId, bootstrap, rules, requestTimeoutMs: 10_000 });
    const session = new Session(instance, client);
    this.#stop = () => {
      session.stop();
      host.timers.after(closeWithinUs, () =>
        session.fail(new ClientError('timeout', 'closing timed out')),
      );
    };
    await session.run().finally(() => client.close());
  }

  #instanceOf(place: Place, processId: string): Instance {
    const settings = this.#settings;
    const warn = (message: string): void => place.warn(`${settings.applicationId}: ${message}`);
    return {
      ...{ host: place.host, folder: place.folder, topology: this.#topology, settings, warn },
      rules: { ...clientRules, ...place.rules },
      id: `${settings.applicationId}-${processId}`,
      written: new Map(),
      dropped: (reason, record) => {
        const count = ++this.dropped[reason];
        const { topic, partition, offset } = record;
        if (settings.onDropped !== undefined) settings.onDropped(reason, record);
        else if (/^10*$/.test(String(count)))
          warn(`ignored offset ${offset} of ${topic}-${partition} (${reason}, ${count} so far)`);
      },
    };
  }
}

function mayPass(error: unknown): error is ClientError {
  if (!(error instanceof ClientError)) return false;
  const lasting = [
    /AUTHORIZATION|TOO_LARGE|POLICY|INCONSISTENT_GROUP/,
    /INVALID_(TOPIC|RECORD|TIMESTAMP|CONFIG|SESSION|TRANSACTION_TIMEOUT)/,
  ];
  const kinds = ['unsupported-version', 'record-too-large', 'buffer-full', 'corrupt-records'];
  return !kinds.includes(error.kind) && !lasting.some((one) => one.test(errorName(error.code)));
}

/** It is kept as the name of a folder, which cannot be torn. */
async function processIdOf({ host: { disk, random }, folder }: Place): Promise<string> {
  const [known] = disk.list(`${folder}/id`);
  if (known !== undefined) return known;
  const stream = random.stream('streams');
  const id = Array.from({ length: 16 }, () => stream.int(36).toString(36)).join('');
  disk.makeDirectory(`${folder}/id/${id}`);
  for (const path of ['', folder, `${folder}/id`]) await disk.syncDirectory(path);
  return id;
}
