// Clients that write to a tiered and a compacted topic, with and without transactions, and a group that follows them.
import { createHash } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import {
  createAdmin,
  createConsumer,
  createProducer,
  createTransactionalProducer,
  type IncomingRecord,
  type RecordPlace,
} from "@moldau/client";
import { eventually } from "../../../support/cluster";
import { TIERED } from "../../../support/minio/bucket";

export const GROUP = "billing";
export const EVENTS = { topic: "events", partitions: 3 };
export const STATE = { topic: "state", partitions: 1 };
const SEGMENT_BYTES = String(512 * 1024);
const PADDING = "x".repeat(8000);
const TIMEOUT_MS = 120_000;

export interface Acknowledged extends RecordPlace {
  readonly key: string;
  /** Undefined while the outcome of its transaction is unknown. */
  isCommitted: boolean | undefined;
}

export class Workload {
  /** The records of `EVENTS`. Their keys are unique. */
  readonly acknowledged: Acknowledged[] = [];
  private isStopping = false;
  private running: Promise<unknown> = Promise.resolve();

  constructor(private readonly bootstrap: readonly string[]) {}

  async start(): Promise<void> {
    await using admin = createAdmin({ bootstrap: this.bootstrap });
    const shared = { "segment.bytes": SEGMENT_BYTES, "min.insync.replicas": "2" };
    const compacted = { "cleanup.policy": "compact", "segment.bytes": "16384", "min.cleanable.dirty.ratio": "0.1" };
    await admin.createTopic({
      name: EVENTS.topic,
      partitions: EVENTS.partitions,
      replicationFactor: 3,
      configs: { ...shared, ...TIERED, "local.retention.bytes": SEGMENT_BYTES },
    });
    await admin.createTopic({ name: STATE.topic, replicationFactor: 3, configs: { ...shared, ...compacted } });
    this.running = Promise.all([this.produce(), this.transact(), this.consume()]);
    // `stop` reports a failure.
    this.running.catch(() => undefined);
  }

  async stop(): Promise<void> {
    this.isStopping = true;
    await this.running;
  }

  private async produce(): Promise<void> {
    await using producer = createProducer({ bootstrap: this.bootstrap, timeoutMs: TIMEOUT_MS });
    for (let round = 0; !this.isStopping; round++, await delay(20)) {
      const records = recordsOf(`plain-${round}`);
      const places = await producer.send([
        ...records,
        { topic: STATE.topic, key: `${round % 50}`, value: `${round}`.padEnd(200) },
      ]);
      this.acknowledged.push(...records.map(({ key }, index) => ({ key, isCommitted: true, ...places[index]! })));
    }
  }

  /** Every third transaction is aborted. After a failure, a new producer takes over the id. */
  private async transact(): Promise<void> {
    for (let round = 0; !this.isStopping;) {
      await using producer = createTransactionalProducer({
        bootstrap: this.bootstrap,
        transactionalId: "shop",
        timeoutMs: TIMEOUT_MS,
      });
      await producer.initTransactions();
      try {
        while (!this.isStopping) {
          const commits = round++ % 3 !== 0;
          const own: Acknowledged[] = [];
          await producer.beginTransaction();
          for (const part of [1, 2, 3]) {
            const records = recordsOf(`transaction-${round}-${part}`);
            const places = await producer.send(records);
            own.push(...records.map(({ key }, index) => ({ key, isCommitted: undefined, ...places[index]! })));
            await delay(20);
          }
          this.acknowledged.push(...own);
          await (commits ? producer.commitTransaction() : producer.abortTransaction());
          for (const each of own) each.isCommitted = commits;
        }
      } catch (error) {
        console.log(`  a transaction failed: ${(error as Error).message}`);
      }
    }
  }

  private async consume(): Promise<void> {
    await using consumer = createConsumer({
      bootstrap: this.bootstrap,
      groupId: GROUP,
      offsetReset: "earliest",
      timeoutMs: TIMEOUT_MS,
    });
    await consumer.subscribe([EVENTS.topic]);
    for (; !this.isStopping; await delay(100)) {
      await consumer.poll(100);
      // A commit may fail while the coordinator moves.
      await consumer.commit().catch(() => undefined);
    }
  }
}

function recordsOf(name: string) {
  return Array.from({ length: EVENTS.partitions }, (_, partition) => ({
    topic: EVENTS.topic,
    partition,
    key: `${name}-${partition}`,
    value: name + PADDING,
    headers: { name },
  }));
}

export interface ReadRecord {
  readonly offset: number;
  readonly key: string;
  /** Of the timestamp, the value and the headers. */
  readonly digest: string;
}

/** Reads each partition from its start to its end. */
export async function readTopic(
  bootstrap: readonly string[],
  { topic, partitions }: typeof EVENTS,
  isolation: "read_committed" | "read_uncommitted",
): Promise<ReadRecord[][]> {
  await using admin = createAdmin({ bootstrap, timeoutMs: TIMEOUT_MS });
  const all: ReadRecord[][] = [];
  for (let partition = 0; partition < partitions; partition++) {
    const offsetOf = async (which: "earliest" | "latest") =>
      [...(await admin.listOffsets([{ topic, partition }], which)).values()][0]!;
    const read: ReadRecord[] = [];
    const [start, end] = await eventually(() => Promise.all([offsetOf("earliest"), offsetOf("latest")]));
    await using consumer = createConsumer({ bootstrap, isolation, offsetReset: "none", timeoutMs: TIMEOUT_MS });
    await consumer.assign([{ topic, partition, offset: start }]);
    for (const deadlineMs = performance.now() + TIMEOUT_MS; (consumer.assignment()[0]?.position ?? -1) < end;) {
      read.push(...(await consumer.poll(100)).map(summaryOf));
      if (performance.now() > deadlineMs)
        throw new Error(
          `${topic}-${partition} cannot be read to its end, ${end}: ${JSON.stringify(consumer.assignment())}`,
        );
    }
    all.push(read);
  }
  return all;
}

function summaryOf({ offset, key, value, timestampMs, headers }: IncomingRecord): ReadRecord {
  const hash = createHash("sha256").update(`${timestampMs}`).update(value!);
  for (const header of headers) hash.update(header.name).update(header.value!);
  return { offset, key: Buffer.from(key!).toString(), digest: hash.digest("hex") };
}
