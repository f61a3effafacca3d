// The producers of the model test. Each notes its writes and their outcomes in `Stage.writes`.
import { isRetriable, KafkaError, type KafkaErrorCode, kafkaErrorName } from "@moldau/base";
import { createProducer, createTransactionalProducer, type Producer, type TransactionalProducer } from "@moldau/client";
import {
  ApiKey,
  readInitProducerIdResponse,
  readProduceResponse,
  writeInitProducerIdRequest,
  writeProduceRequest,
} from "@moldau/protocol";
import { buildBatch } from "@moldau/record-batch";
import type { TopicPartition } from "../clients/client";
import { check, describeWrite, type Transaction, type Write } from "./model";
import type { Site } from "./site";
import { type Stage, TIMEOUT_MS } from "./stage";

/** The topics of the applications. `late` is created while the mirror runs. */
export const TOPICS = ["plain", "compacted", "late"];
const PAUSE_MS = 350;
const OUTSTANDING_MAX = 12;

const produce = {
  key: ApiKey.Produce,
  name: "Produce",
  min: 11,
  max: 11,
  write: writeProduceRequest,
  read: readProduceResponse,
};
const initProducerId = {
  key: ApiKey.InitProducerId,
  name: "InitProducerId",
  min: 4,
  max: 4,
  write: writeInitProducerIdRequest,
  read: readInitProducerIdResponse,
};

export function newWrite(
  stage: Stage,
  site: Site,
  at: TopicPartition & Pick<Write, "producer" | "transaction">,
): Write {
  const { writes, random, nowMs } = stage;
  const value = `${site.name}${writes.length}`;
  writes.push({ ...at, value, key: `k${random.below(20)}`, site: site.name, keeper: site.name, sentMs: nowMs });
  return writes.at(-1)!;
}

/** Sends one request, and returns its error code. Without `identity`, the write is not idempotent. */
export async function sendOnce(
  stage: Stage,
  site: Site,
  write: Write,
  identity?: { producerId: number; producerEpoch: number; baseSequence: number },
): Promise<KafkaErrorCode> {
  const { topic, partition, key, value, sentMs } = write;
  const nodeId = site.stateOf(write)?.leader ?? -1;
  if (nodeId < 0) return KafkaError.LEADER_NOT_AVAILABLE;
  const record = {
    key: Buffer.from(key),
    value: Buffer.from(value),
    timestamp: Date.now() - Math.floor(stage.nowMs - sentMs),
  };
  const topicData = [
    { name: topic, partitionData: [{ index: partition, records: buildBatch({ records: [record], ...identity }) }] },
  ];
  const response = await site.client
    .request({ nodeId, connection: identity ? 1 : 0, timeoutMs: 5_000 }, produce, {
      acks: -1,
      timeoutMs: 3_000,
      topicData,
    })
    .catch(() => undefined);
  const result = response?.responses[0]!.partitionResponses[0];
  if (result?.errorCode === KafkaError.NONE) write.ack = { offset: result.baseOffset, atMs: stage.nowMs };
  return (result?.errorCode ?? KafkaError.NETWORK_EXCEPTION) as KafkaErrorCode;
}

/** Writes new records until `count` are acknowledged. */
export async function writeRecords(stage: Stage, site: Site, at: TopicPartition, count: number): Promise<void> {
  for (let i = 0; i < count; i++) {
    const send = async () => (await sendOnce(stage, site, newWrite(stage, site, at))) === KafkaError.NONE;
    await stage.until(`a write to ${at.topic} of ${site.name}`, send);
  }
}

/** An application that writes to random partitions until it is stopped. */
export abstract class Writer {
  readonly writes: Write[] = [];
  /** Set when errors are expected, because its cluster is dead or becomes a mirror. */
  mayFail = false;
  protected isStopping = false;
  protected outstanding = 0;
  #hasEnded = false;
  #resume: (() => void) | undefined;

  constructor(
    protected readonly stage: Stage,
    readonly site: Site,
  ) {
    stage.stir();
    stage.background(async () => {
      while (!this.isStopping) {
        await this.step();
        if (this.isStopping) break;
        await new Promise<void>((resolve) => {
          this.#resume = resolve;
          void stage.idle(this.pauseMs * (0.5 + stage.random.next())).then(resolve);
        });
      }
      await stage.until("the last responses", () => this.mayFail || this.outstanding === 0);
      this.#hasEnded = true;
    });
  }

  protected get pauseMs(): number {
    return PAUSE_MS;
  }

  protected abstract step(): Promise<void>;

  /** Makes no new writes. Those in progress continue. */
  halt(): void {
    this.isStopping = true;
    this.#resume?.();
  }

  /** Resolves when all writes have an outcome. */
  async stop(): Promise<void> {
    this.halt();
    const pending = () =>
      this.writes
        .filter(({ ack }) => !ack)
        .slice(-3)
        .map(describeWrite)
        .join(", ");
    await this.stage.until(
      () => `a producer of ${this.site.name}: ${pending()}`,
      () => this.#hasEnded && this.outstanding === 0,
    );
  }

  protected next(of: Pick<Write, "producer" | "transaction"> = {}, at = this.anyPartition()): Write {
    this.writes.push(newWrite(this.stage, this.site, { ...at, ...of }));
    return this.writes.at(-1)!;
  }

  /** Applications learn of new topics and partitions after all gateways have. */
  protected anyPartition(): TopicPartition {
    return this.stage.random.pick(this.stage.partitions);
  }

  protected async send(producer: Pick<Producer, "send">, write: Write): Promise<void> {
    const { topic, partition, key, value } = write;
    this.outstanding++;
    try {
      const { offset } = await producer.send({ topic, partition, key, value });
      write.ack = { offset, atMs: this.stage.nowMs };
    } finally {
      this.outstanding--;
    }
  }
}

/** The real client's producer, with several requests in flight. */
export class IdempotentWriter extends Writer {
  readonly #name = `producer-${this.stage.writes.length}-${this.site.name}-${this.stage.nowMs}`;
  /** A client that has never reached its cluster gives up early. */
  #hasConnected = false;
  readonly #producer = createProducer({
    onEvent: ({ type }) => void (this.#hasConnected ||= type === "connected"),
    bootstrap: this.site.bootstrap,
    timeoutMs: TIMEOUT_MS,
    compression: this.stage.plan.seed % 3 === 0 ? "gzip" : "none",
    ...(!this.stage.plan.hasDefaults && { lingerMs: 0, batchBytesMax: 1_024 }),
  });

  protected async step(): Promise<void> {
    const { stage } = this;
    const at = this.anyPartition();
    for (let left = 1 + stage.random.below(4); left > 0 && this.outstanding < OUTSTANDING_MAX; left--) {
      const write = this.next({ producer: this.#name }, at);
      this.send(this.#producer, write).catch((error: Error) => {
        if (!this.mayFail && this.#hasConnected)
          stage.violation("mirror-write-failed", `${describeWrite(write)}: ${error.message}`);
      });
      await stage.sleep(stage.random.pick([0, 0, 1, 2]));
    }
  }

  override async stop(): Promise<void> {
    await super.stop();
    await this.#producer.close().catch(() => undefined);
  }
}

/** It has no producer id and never retries, so its records must not be duplicated either. */
export class PlainWriter extends Writer {
  protected async step(): Promise<void> {
    const write = this.next();
    const code = await sendOnce(this.stage, this.site, write);
    write.isRejected = code === KafkaError.POLICY_VIOLATION;
    const isExpected = this.mayFail || code === KafkaError.NONE || isRetriable(code);
    check(isExpected, "mirror-write-failed", `${describeWrite(write)}: ${kafkaErrorName(code)}`);
  }
}

/** Commits most transactions, and aborts the others. */
export class TransactionalWriter extends Writer {
  #producer: TransactionalProducer | undefined;
  #open: Transaction | undefined;
  #leavesOpen = false;

  protected override get pauseMs(): number {
    return 2 * PAUSE_MS;
  }

  protected async step(): Promise<void> {
    await this.begin();
    await this.stage.sleep(this.stage.random.below(PAUSE_MS / 2));
    if (!this.#leavesOpen) await this.end();
  }

  /** Stops with acknowledged records in a transaction that has not ended. */
  async leaveOpen(): Promise<void> {
    await this.stop();
    this.#leavesOpen = true;
    await this.stage.until("an open transaction", () => this.begin());
  }

  private begin(): Promise<boolean> {
    return this.#attempt(async () => {
      const options = { bootstrap: this.site.bootstrap, lingerMs: 0, batchBytesMax: 1_024, timeoutMs: TIMEOUT_MS };
      if (this.#producer === undefined) {
        this.#producer = await this.stage.until("the start of a transactional producer", async () => {
          const started = createTransactionalProducer({
            ...options,
            transactionalId: "payments",
            transactionTimeoutMs: 900_000,
          });
          await started.initTransactions();
          return started;
        });
      }
      const producer = this.#producer;
      await producer.beginTransaction();
      const transaction = (this.#open = { outcome: "unknown", endedMs: Infinity });
      await Promise.all([0, 1].map(() => this.send(producer, this.next({ transaction }))));
    });
  }

  async end(): Promise<void> {
    const transaction = this.#open;
    if (transaction === undefined) return;
    await this.#attempt(async () => {
      const commits = this.stage.random.chance(0.7);
      await (commits ? this.#producer!.commitTransaction() : this.#producer!.abortTransaction());
      transaction.outcome = commits ? "committed" : "aborted";
      transaction.endedMs = this.stage.nowMs;
      this.#open = undefined;
    });
  }

  async #attempt(work: () => Promise<void>): Promise<boolean> {
    try {
      await work();
      return true;
    } catch (error) {
      check(this.mayFail, "mirror-write-failed", `a transaction of ${this.site.name}: ${(error as Error).message}`);
      this.halt();
      this.#open = undefined;
      return false;
    }
  }
}

/** The first producer of its cluster. Those of all clusters have the same id, and count their sequence numbers from 0. */
export class Twin {
  private constructor(
    private readonly stage: Stage,
    private readonly site: Site,
    readonly producerId: number,
  ) {}

  static async start(stage: Stage, site: Site): Promise<Twin> {
    const request = { transactionalId: null, transactionTimeoutMs: -1, producerId: -1, producerEpoch: -1 };
    const { producerId } = await stage.until("a producer id", async () => {
      const response = await site.client.requestAny(initProducerId, request);
      return response.errorCode === KafkaError.NONE && response;
    });
    return new Twin(stage, site, producerId);
  }

  /** Writes three batches to a partition that it has not used. It repeats a batch while the topic rejects local writes. */
  async write(at: TopicPartition, isWritable: () => boolean = () => true): Promise<void> {
    const { stage, site, producerId } = this;
    for (let baseSequence = 0; baseSequence < 3; baseSequence++) {
      const write = newWrite(stage, site, { ...at, producer: `twin-${site.name}` });
      while (write.ack === undefined) {
        const code = await sendOnce(stage, site, write, { producerId, producerEpoch: 0, baseSequence });
        const isExpected = code === KafkaError.NONE || code === KafkaError.POLICY_VIOLATION || isRetriable(code);
        check(
          isExpected,
          "mirror-write-failed",
          `${describeWrite(write)} of producer ${producerId}: ${kafkaErrorName(code)}`,
        );
        if (code !== KafkaError.NONE) await stage.sleep(stage.random.pick([20, 400]));
      }
      check(isWritable(), "mirror-local-write-accepted", describeWrite(write));
    }
  }
}
