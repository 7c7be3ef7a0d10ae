/**
 * A program that sends records, at a steady mean rate or as a script has them, and writes into the
 * history what became of each.
 */
import type { Micros, WallMs } from '../../base/ids.ts';
import { microsPerSecond, msToMicros } from '../../base/time.ts';
import { Zipf } from '../../base/zipf.ts';
import type { Host, Program } from '../../host/host.ts';
import type { Address } from '../../host/network.ts';
import type { RandomStream } from '../../host/random.ts';
import { KafkaClient } from '../../kafka/client/client.ts';
import type { ClientError } from '../../kafka/client/errors.ts';
import type { Producer } from '../../kafka/client/produce/producer.ts';
import type { ProducerOptions } from '../../kafka/client/produce/producer-types.ts';
import { type ClientRules, clientRules } from '../../kafka/client/rules.ts';
import { errorCode, errorName } from '../../kafka/protocol/errors.ts';
import type { ProducerActor } from '../activities/actors.ts';
import { activityKindOf } from '../activities/registry.ts';
import type { ScriptedRecord, TransactionWorkload, Workload } from '../config/workload.ts';
import { clientRulesOf } from '../config/wrong-client-rules.ts';
import type { History, Send, Shape } from '../history/history.ts';
import { type ActivityShare, Performer } from './performer.ts';
import { SequenceProbe } from './probe/sequence-probe.ts';
import { TransactionProbe } from './probe/transaction-probe.ts';
import { Transacting } from './transacting.ts';
import { contentOf } from './values.ts';

export interface ProducerRole {
  readonly index: number;
  readonly workload: Workload;
  /** Where to send to at present; never empty. */
  readonly topics: () => readonly string[];
  readonly bootstrap: readonly Address[];
  /** In place of the right ones and of those that the workload names. */
  readonly rules: Partial<ClientRules>;
  readonly history: History;
  /** Virtual time of the world: a machine's own clocks may be wrong. */
  readonly now: () => Micros;
  /** True from the moment when no more records are to be sent. */
  readonly finished: () => boolean;
  /** True while none are to be sent. */
  readonly idle: () => boolean;
  /** True from the moment when healing begins. */
  readonly isHealing: () => boolean;
  /** When chaos begins, virtual. */
  readonly beganUs: Micros;
  /** Null where the plan has no activities. */
  readonly active: ActivityShare | null;
}

/** `stop` waits for what is under way, then exits with 0. */
export function producerProgram(role: ProducerRole): Program {
  const numbers = { incarnations: 0, processes: 0 };
  return (host) => {
    const process = numbers.processes++;
    if (process > 0) {
      role.history.abandonPending(role.index, role.now());
      role.history.transactions.abandon(`p${role.index}`, role.now());
    }
    const writer = new Writer(host, role, () => numbers.incarnations++);
    writer.act(process);
    startProbes(host, role);
    const { script } = role.workload;
    const act = { step: () => writer.sendSteadily(), end: () => writer.finish() };
    if (script !== undefined) sendScripted(host, role, script, writer);
    else every(host, meanIntervalUs(role.workload), role.finished, act);
    return { stop: () => writer.close(() => host.exit(0, 'all records are answered')) };
  };
}

function startProbes(host: Host, role: ProducerRole): void {
  const { bootstrap, index, isHealing, topics, workload } = role;
  if (index === 1 && workload.sequenceProbeEveryMs !== undefined)
    new SequenceProbe(host, role, workload.sequenceProbeEveryMs);
  const everyMs = workload.transactions ? workload.transactions.probeEveryMs : undefined;
  if (everyMs === undefined) return;
  const groups = (workload.groups ?? []).map(({ name }) => name);
  const id = `p${index}-probe`;
  new TransactionProbe(host, { id, bootstrap, everyMs, topics, groups, isHealing });
}

/** The longest that a transaction waits for its coordinator. */
const longestCallMs = 10_000;

/** One process of a producer. */
class Writer {
  readonly #host: Host;
  readonly #role: ProducerRole;
  readonly #client: KafkaClient;
  readonly #random: RandomStream;
  readonly #keys: Keys;
  /** Null if all keys are equally likely. */
  readonly #skewedKeys: Zipf | null;
  readonly #nextIncarnation: () => number;
  #incarnation: number;
  #producer: Producer;
  /** Null where it writes no transactions. */
  readonly #transacting: Transacting | null;
  /** How many silences are in force. */
  #silences = 0;
  #isClosing = false;

  constructor(host: Host, role: ProducerRole, nextIncarnation: () => number) {
    const { bootstrap, index, workload } = role;
    const rules = { ...clientRules, ...role.rules, ...clientRulesOf(workload.wrongRules) };
    this.#host = host;
    this.#role = role;
    const { versionsBack } = workload;
    const clientId = `p${index}`;
    this.#client = new KafkaClient({ host, clientId, bootstrap, rules, versionsBack });
    this.#nextIncarnation = nextIncarnation;
    this.#incarnation = nextIncarnation();
    this.#producer = this.#open();
    this.#transacting = workload.transactions ? this.#transact(workload.transactions) : null;
    this.#random = host.random.stream('workload');
    this.#keys = new Keys(`p${index}-`);
    const { keySkew = 0, keysPerProducer } = workload;
    this.#skewedKeys = keySkew > 0 ? new Zipf(keysPerProducer, keySkew) : null;
  }

  /** Takes up its share of the plan. */
  act(process: number): void {
    const { active, index, history, now } = this.#role;
    if (active === null) return;
    const performer = new Performer(this.#host, { name: `p${index}`, history, now }, process);
    const actor = this.#actor(performer);
    performer.begin(active, (activity) => activityKindOf(activity).run(activity, actor));
  }

  sendSteadily(): void {
    if (this.#silences === 0 && !this.#role.idle()) this.#send(null);
  }

  /** Nothing more is sent: what is open of a transaction ends. */
  finish(): void {
    void this.#transacting?.end();
  }

  sendScripted({ topic, key }: ScriptedRecord): void {
    this.#sendTo(topic, key, null);
  }

  close(done: () => void): void {
    this.#isClosing = true;
    this.#transacting?.close();
    this.#producer.close(() => {
      this.#client.close();
      done();
    });
  }

  #open(): Producer {
    const { acks, idempotent } = this.#role.workload;
    return this.#client.producer({ acks, idempotent, ...this.#options() });
  }

  #transact(transactions: TransactionWorkload): Transacting {
    const { history, index, isHealing, now, workload } = this.#role;
    const { protocol: transactionProtocol, timeoutMs: transactionTimeoutMs } = transactions;
    const maxBlockMs = longestCallMs;
    const own = { transactionTimeoutMs, transactionProtocol };
    const options = { ...this.#options(), ...own, maxBlockMs };
    return new Transacting({
      host: this.#host,
      history,
      now,
      by: `p${index}`,
      isHealing,
      retriesForUs: msToMicros(Math.min(maxBlockMs, workload.deliveryTimeoutMs)),
      workload: transactions,
      newProducer: (transactionalId) =>
        this.#client.transactionalProducer({ ...options, transactionalId }),
    });
  }

  #options(): ProducerOptions {
    const { workload, active } = this.#role;
    const { maxInFlight, lingerMs, compression } = workload;
    const { requestTimeoutMs, deliveryTimeoutMs } = workload;
    return {
      maxInFlight,
      lingerMs,
      compression,
      requestTimeoutMs,
      deliveryTimeoutMs,
      // A topic that is gone again before it was known is waited for no longer than an answer.
      ...(active === null ? {} : { maxBlockMs: Math.min(60_000, deliveryTimeoutMs) }),
    };
  }

  #send(recordBytes: number | null): void {
    const { topics, workload } = this.#role;
    const random = this.#random;
    const names = topics();
    const topic = names[random.int(names.length)]!;
    const number = this.#skewedKeys?.generate(random) ?? random.int(workload.keysPerProducer);
    this.#sendTo(topic, this.#chance(workload.nullKeysPerMille) ? null : number, recordBytes);
  }

  #sendTo(topic: string, key: number | null, recordBytes: number | null): void {
    const { history, index: producer, now, workload } = this.#role;
    const transaction = this.#transacting === null ? null : this.#transacting.open;
    // Between two transactions.
    if (this.#transacting !== null && transaction === null) return;
    const send = history.invokeSend(
      {
        producer,
        incarnation: this.#incarnation,
        topic,
        key: key === null ? null : this.#keys.text(key),
        acks: workload.acks,
        invokedUs: now(),
      },
      transaction,
    );
    const shape = this.#shape(recordBytes ?? workload.recordBytes);
    history.shapes[send.value] = shape;
    const { headers, value } = contentOf(send.value, shape);
    const bytes = key === null ? null : this.#keys.bytes(key);
    const timestamp = this.#eventTime();
    const record = { topic, key: bytes, value, headers, timestamp };
    if (this.#transacting !== null) {
      this.#transacting.send(send, record);
      return;
    }
    this.#producer.send(record, (error, receipt) => {
      if (error === null) {
        // A broker that has the batch already answers with the newest time in it (as Kafka's does).
        history.received(send, now(), receipt!, Math.min(timestamp, receipt!.timestamp));
      } else fail(this.#role, send, error);
    });
  }

  /** Generated only where the workload has such records. */
  #chance(perMille: number | undefined): boolean {
    return perMille !== undefined && perMille > 0 && this.#random.int(1000) < perMille;
  }

  #eventTime(): WallMs {
    const { backdatedMs = 0 } = this.#role.workload;
    return this.#host.clock.wallMs() - (backdatedMs > 0 ? this.#random.int(backdatedMs + 1) : 0);
  }

  #shape(sizeBytes: number): Shape {
    const { workload } = this.#role;
    const isNull = this.#chance(workload.nullValuesPerMille);
    return { valueBytes: isNull ? -1 : sizeBytes, headers: workload.headers ?? 0 };
  }

  #actor(performer: Performer): ProducerActor {
    return {
      ...performer.actor(this.#client.admin()),
      silent: () => {
        this.#silences++;
      },
      loud: () => {
        this.#silences--;
      },
      send: (recordBytes) => {
        if (!this.#role.finished()) this.#send(recordBytes);
      },
      renew: () => {
        // Nobody would wait for what a new one is given.
        if (this.#isClosing) return;
        this.#transacting?.renew();
        this.#producer.close();
        this.#incarnation = this.#nextIncarnation();
        this.#producer = this.#open();
      },
    };
  }
}

function fail(role: ProducerRole, send: Send, error: ClientError): void {
  const outcome = error.outcome === 'failed' ? 'fail' : 'info';
  const cause = error.code === errorCode.none ? error.kind : errorName(error.code);
  role.history.failSend(send, role.now(), outcome, { error: error.message, cause });
}

function meanIntervalUs(workload: Workload): Micros {
  return Math.floor((microsPerSecond * workload.producers) / workload.recordsPerSecond);
}

/** What a former process had still to send when it ended is not sent late. */
function sendScripted(
  host: Host,
  { index, beganUs, now, finished, workload }: ProducerRole,
  script: readonly ScriptedRecord[],
  writer: Writer,
): void {
  for (const record of script) {
    const waitUs = beganUs + msToMicros(record.atMs) - now();
    if (record.by !== `p${index}` || waitUs < 0) continue;
    host.timers.after(waitUs, () => {
      if (!finished()) writer.sendScripted(record);
    });
  }
  // Its last records need not fill a transaction.
  const act = { step: () => {}, end: () => writer.finish() };
  if (workload.transactions) every(host, msToMicros(500), finished, act);
}

/**
 * Acts again and again, between half and one and a half times the mean interval apart, until
 * finished.
 */
function every(
  host: Host,
  meanUs: Micros,
  finished: () => boolean,
  act: { readonly step: () => void; readonly end: () => void },
): void {
  const random = host.random.stream('pace');
  const step = (): void => {
    if (finished()) {
      act.end();
      return;
    }
    act.step();
    host.timers.after(Math.floor(meanUs / 2) + random.int(meanUs + 1), step);
  };
  host.timers.after(random.int(meanUs + 1), step);
}

/** A producer's keys by number, each made when it is first used. */
class Keys {
  readonly #prefix: string;
  readonly #texts: string[] = [];
  readonly #bytes: Uint8Array[] = [];

  constructor(prefix: string) {
    this.#prefix = prefix;
  }

  text(key: number): string {
    this.#texts[key] ??= `${this.#prefix}${key}`;
    return this.#texts[key];
  }

  bytes(key: number): Uint8Array {
    this.#bytes[key] ??= asciiBytes(this.text(key));
    return this.#bytes[key];
  }
}

function asciiBytes(text: string): Uint8Array {
  return Uint8Array.from(text, (character) => character.charCodeAt(0));
}
