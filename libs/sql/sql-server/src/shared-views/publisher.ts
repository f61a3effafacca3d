// Writes the changes of all shared views in one Kafka transaction. Each view's topic is an "output", whose "stage" has the
// records for the next transaction. The transaction also commits a view's source offsets with its "standing": whether its topic
// has the newest database commit, an earlier one, or a part of one. The transactional id belongs to the service, so a new
// leader fences the former one.
import { setTimeout as delay } from "node:timers/promises";
import { backoffMs, hasCode, KafkaError, timerMs } from "@moldau/base";
import {
  createTransactionalProducer,
  type DeliveryListener,
  KafkaClientError,
  type ProducerQueue,
  type RecordPlace,
  type TransactionalProducer,
} from "@moldau/client";
import { type Standing, standingsOf } from "@moldau/sql";
import type { NodeSettings } from "../options";
import type { Pace } from "./pace";
import { payloadOf } from "./published-rows";
import { metadataOf, type ViewOutput } from "./view-output";

const PENDING_BYTES_MAX = 8 << 20;
/** Longer than the election of a new partition leader usually takes. */
const STALL_MS_MAX = 10_000;
/** How often offsets are committed. A commit costs two requests for each view, and only serves to show its lag to tools. */
const OFFSETS_INTERVAL_MS = 5_000;
const BACKOFF = { firstMs: 50, maxMs: 2_000 };
/** After this time, the tables are read again, because compaction may remove deletes that they have not seen. */
export const OUTAGE_MS_MAX = 600_000;

export interface PublisherServices {
  readonly settings: Pick<NodeSettings, "client" | "prefix" | "runtime" | "log">;
  readonly outputs: ReadonlyMap<string, ViewOutput>;
  readonly pace: Pace;
  /** Resolves when this server is certain to be the leader. */
  untilLeader(): Promise<void>;
  /** Stops the views whose topics have been deleted or changed. */
  checkTopics(): Promise<void>;
  beforeCommit(): Promise<void>;
}

/** What became of one view's records. */
class Delivery implements DeliveryListener {
  unacknowledged = 0;
  end = 0;
  /** An error that another attempt would meet too. */
  rejection: Error | undefined;

  constructor(readonly output: ViewOutput) {}

  onAcknowledged({ offset }: RecordPlace): void {
    this.unacknowledged--;
    this.end = offset + 1;
  }

  onFailed(error: Error): void {
    // An error with a remedy is that of the whole transaction, which the failure of any record ends.
    const isShared = error instanceof KafkaClientError && (error.retriable || error.remedy !== undefined);
    if (!isShared && !isFenced(error)) this.rejection ??= error;
  }
}

/** Another server has written the topics meanwhile, so their rows must be loaded again. */
export class Superseded extends Error {}

const isFenced = (error: unknown) => hasCode(error, KafkaError.PRODUCER_FENCED, KafkaError.INVALID_PRODUCER_EPOCH);

export class Publisher {
  /** When the last transaction began. */
  beganMs = -Infinity;
  private producer: (TransactionalProducer & ProducerQueue) | undefined;
  private offsetsDueMs = 0;
  private transaction: Promise<unknown> = Promise.resolve();

  /** Counts the calls of `doubt`. `resolvedDoubts` is its value at the start of the last successful check of the topics. */
  private doubts = 0;
  private resolvedDoubts = 0;

  constructor(private readonly services: PublisherServices) {}

  /** Whether another server may have owned the graph and written the topics since this one last checked. */
  get isInDoubt(): boolean {
    return this.resolvedDoubts < this.doubts;
  }

  /** Makes the next call of `publish` check whether another server has written the topics. */
  doubt(): void {
    this.doubts++;
  }

  /** Aborts the open transaction of the former owner, which can write nothing afterwards. */
  async fence(): Promise<void> {
    const { settings, pace } = this.services;
    await this.close();
    await this.services.untilLeader();
    pace.signal.throwIfAborted();
    this.producer = createTransactionalProducer({
      ...settings.client,
      transactionalId: `${settings.prefix}views`,
      compression: settings.runtime?.compression,
      allowAutoTopicCreation: false,
      lingerMs: 100,
      bufferBytesMax: Number.MAX_SAFE_INTEGER,
    });
    await this.producer.initTransactions();
  }

  /** Resolves when the current attempt has ended. Later ones leave out the views that are withdrawn by now. */
  async idle(): Promise<void> {
    await this.transaction.catch(() => undefined);
  }

  /** Resolves when each stage has been committed, withdrawn or rejected. Rejects if the graph must start again. */
  async publish(): Promise<void> {
    const { outputs, pace, settings } = this.services;
    const startMs = performance.now();
    let deliveries: Delivery[] = [];
    for (let failures = 0; ; failures++) {
      try {
        if ((failures > 0 || this.isInDoubt) && (await this.recover(deliveries))) return;
        for (const output of outputs.values()) if (output.stage?.isWithdrawn()) output.stage = undefined;
        deliveries = [...outputs.values()].flatMap((output) => (output.stage ? new Delivery(output) : []));
        return await (this.transaction = this.transact(deliveries));
      } catch (error) {
        pace.signal.throwIfAborted();
        if (isFenced(error)) this.doubt();
        const isLasting = hasCode(error, KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        if (error instanceof Superseded || isLasting || performance.now() - startMs > OUTAGE_MS_MAX) throw error;
        if (deliveries.some(({ rejection }) => rejection)) continue;
        if (!(error instanceof KafkaClientError)) throw error;
        settings.log("warn", `cannot publish the views, and will retry: ${error.message}`);
        await delay(timerMs(backoffMs(BACKOFF, failures, Math.random())), undefined, { signal: pace.signal });
      }
    }
  }

  /** Aborts the open transaction. */
  async close(): Promise<void> {
    const { producer } = this;
    this.producer = undefined;
    producer?.guard(() => new KafkaClientError("the transaction was abandoned", KafkaError.REQUEST_TIMED_OUT));
    await producer?.close().catch(() => undefined);
  }

  private async transact(deliveries: readonly Delivery[]): Promise<void> {
    const producer = this.producer!;
    const standings = this.nextStandings();
    const withOffsets = performance.now() >= this.offsetsDueMs;
    const offsetCommits = [...standings].filter(([output, standing]) => {
      const { positions } = output.stage ?? output;
      const hasMoved = () => [...positions].some(([topic, offset]) => output.stored.positions.get(topic) !== offset);
      // A standing in the group of a replacing query would declare the former rows its own.
      if (positions.size === 0 || (output.hasFormerRows && !output.stage)) return false;
      return standing !== output.stored.standing || (withOffsets && hasMoved());
    });
    if (offsetCommits.length > 0 || deliveries.some(({ output }) => output.stage!.records.length > 0)) {
      this.beganMs = performance.now();
      if (withOffsets) this.offsetsDueMs = this.beganMs + OFFSETS_INTERVAL_MS;
      await producer.beginTransaction();
      for (const delivery of deliveries) await this.send(delivery, deliveries);
      await this.flush(deliveries);
      for (const [output, standing] of offsetCommits) await this.sendOffsets(output, standing, deliveries);
      await this.services.beforeCommit();
      await producer.commitTransaction();
    }
    this.settle(deliveries, standings);
    for (const [output, standing] of offsetCommits) output.stored = { standing, positions: output.positions };
  }

  /** All views change in one step, so that a query finds them at one commit. */
  private settle(deliveries: readonly Delivery[], standings: ReadonlyMap<ViewOutput, Standing>): void {
    for (const { output, end } of deliveries) if (output.stage) output.settle(end);
    for (const [output, standing] of standings) output.standing = standing;
  }

  private nextStandings(): Map<ViewOutput, Standing> {
    return standingsOf([...this.services.outputs.values()].filter(({ current }) => current));
  }

  private async send(delivery: Delivery, all: readonly Delivery[]): Promise<void> {
    const [producer, { pace }] = [this.producer!, this.services];
    const { topic, stage } = delivery.output;
    const { records, headers } = stage!;
    for (const { key, value, timestampMs } of records) {
      const record = {
        topic,
        partition: 0,
        key: payloadOf(key),
        value: value && payloadOf(value),
        headers,
        timestampMs,
      };
      try {
        producer.enqueue(record, delivery);
      } catch (error) {
        if (!all.some(({ rejection }) => rejection)) delivery.onFailed(error as Error);
        throw error;
      }
      if (++delivery.unacknowledged % 1024 === 0 && pace.isDue) await pace.pause();
      if (producer.pendingBytes > PENDING_BYTES_MAX) await this.flush(all);
    }
  }

  /**
   * Waits for the acknowledgements. If only some topics accept no records, their views are rejected, so that they do not hold
   * up the others.
   */
  private async flush(deliveries: readonly Delivery[]): Promise<void> {
    const unacknowledged = () => deliveries.reduce((sum, each) => sum + each.unacknowledged, 0);
    let [timer, before] = [undefined as NodeJS.Timeout | undefined, unacknowledged()];
    const stalled = new Promise<never>((_, reject) => {
      timer = setInterval(() => {
        const waiting = deliveries.filter((each) => each.unacknowledged > 0);
        const isStalled = unacknowledged() === before && waiting.length < this.services.outputs.size;
        before = unacknowledged();
        if (!isStalled) return;
        const error = new KafkaClientError(
          `the topic has accepted no record for ${STALL_MS_MAX / 1000} s`,
          KafkaError.REQUEST_TIMED_OUT,
        );
        for (const each of waiting) each.rejection ??= error;
        reject(error);
      }, timerMs(STALL_MS_MAX));
    });
    await Promise.race([this.producer!.flush(), stalled]).finally(() => clearInterval(timer));
  }

  private async sendOffsets(output: ViewOutput, standing: Standing, deliveries: readonly Delivery[]): Promise<void> {
    const { positions } = output.stage ?? output;
    const metadata = metadataOf(standing);
    const offsets = [...positions].map(([topic, offset]) => ({ topic, partition: 0, offset, metadata }));
    try {
      await this.producer!.sendOffsetsToTransaction(offsets, { groupId: output.current!.query.applicationId });
    } catch (error) {
      const { GROUP_AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED, UNKNOWN_TOPIC_OR_PARTITION } = KafkaError;
      if (!hasCode(error, GROUP_AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED, UNKNOWN_TOPIC_OR_PARTITION))
        throw error;
      const delivery = deliveries.find((each) => each.output === output);
      if (delivery) delivery.rejection = error as Error;
      output.positions = new Map();
      throw error;
    }
  }

  /** Ends the failed transaction. Returns whether it was committed after all. @throws Superseded */
  private async recover(deliveries: readonly Delivery[]): Promise<boolean> {
    const doubts = this.doubts;
    await this.fence();
    let isCommitted = false;
    for (const output of [...this.services.outputs.values()].filter(({ current }) => current)) {
      const last = await output.lastUnknownOffset();
      if (last === undefined) continue;
      if (!deliveries.some((each) => each.output === output && each.end === last + 1)) throw new Superseded();
      isCommitted = true;
    }
    this.resolvedDoubts = doubts;
    if (isCommitted) {
      this.settle(deliveries, this.nextStandings());
      return true;
    }
    for (const { output, rejection } of deliveries) if (rejection) output.stage?.onRejected(rejection);
    await this.services.checkTopics();
    return false;
  }
}
