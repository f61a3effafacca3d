// Reads a sink's topics in a consumer group, and commits what the sink has confirmed.
//
// During an outage or a pause, the loop continues polling with all partitions paused. The task therefore takes part in rebalances, and
// never writes the records of a partition that another task has taken over.
import { hasCode, KafkaError } from "@moldau/base";
import {
  type Consumer,
  createConsumer,
  type IncomingRecord,
  KafkaClientError,
  type LogTruncation,
} from "@moldau/client";
import { errorKindOf, type PartitionOffset, type SinkConnector, type TopicPartition } from "@moldau/connect";
import { BadRecord, messageOf, unlessForbidden } from "../connector/failures";
import type { Task } from "../connector/task";
import { partitionName } from "../connector/topics";
import type { Report } from "../messages";
import type { Scope } from "../thread/scope";
import { BlockedPartitions } from "./blocked-partitions";
import { AddedPartitions, reportReset, reportTruncation } from "./missed-records";
import { RetentionWatch } from "./retention-watch";
import { SinkProgress } from "./sink-progress";
import { BATCH_RECORDS, SinkWriter } from "./sink-writer";

/** The longest time until the loop notices a command. */
const POLL_MS = 100;
const FLUSH_MS = 1_000;
/** A slow sink must not keep the task from commits, pauses and rebalances until all records of a poll are written. */
const DRAIN_MS = 1_000;
const REBALANCE_ERRORS = [
  KafkaError.REBALANCE_IN_PROGRESS,
  KafkaError.ILLEGAL_GENERATION,
  KafkaError.UNKNOWN_MEMBER_ID,
  KafkaError.STALE_MEMBER_EPOCH,
  KafkaError.FENCED_MEMBER_EPOCH,
];

export class SinkLoop {
  private readonly scope: Scope;
  private readonly progress = new SinkProgress();
  private readonly writer: SinkWriter;
  private readonly consumer: Consumer;
  private readonly retention: RetentionWatch;
  private readonly added: AddedPartitions;
  /** With `errors.isolate.partitions`, a bad record pauses only its own partition instead of failing the task. */
  private readonly blocked: BlockedPartitions | undefined;
  /** The positions that have left the log, by partition, until the consumer has found the next one. */
  private readonly outOfRange = new Map<string, PartitionOffset>();
  /** The loop and the consumer's callbacks take turns, because a sink expects one call at a time. */
  private turn: Promise<unknown> = Promise.resolve();
  /** Partitions of which the sink has not been informed yet. */
  private unannounced: TopicPartition[] = [];
  private isFetching = true;
  /** The time of the next attempt after an error. */
  private retryAtMs: number | undefined;
  private flushedMs = performance.now();
  private committedMs = performance.now();
  private lastTimestampMs: number | undefined;

  constructor(private readonly task: Task<SinkConnector>) {
    const { scope, clients } = task.connector;
    this.scope = scope;
    this.retention = new RetentionWatch(task.connector);
    this.added = new AddedPartitions(task.connector);
    this.writer = new SinkWriter(task, (record, isAccepted) => this.progress.put(record, isAccepted));
    this.consumer = scope.own(
      createConsumer({
        ...clients.consumer,
        clientId: `${clients.consumer.clientId}-${task.place.taskId}`,
        onEvent: task.onClientEvent,
        onOutOfRange: (position) => void this.outOfRange.set(partitionName(position), position),
        onTruncated: (truncation) => this.onTruncated(truncation),
        onAssigned: (partitions) => this.onAssigned(partitions),
        onRevoked: (partitions) => this.onRevoked(partitions, { isLost: false }),
        onLost: (partitions) => this.onRevoked(partitions, { isLost: true }),
      }),
    );
    if (task.connector.common["errors.isolate.partitions"])
      this.blocked = new BlockedPartitions(this.consumer, scope.log);
    task.lag = () => this.lag();
  }

  /** Runs until the task stops or fails. */
  async run(): Promise<void> {
    const { scope, task } = this;
    const { topics, "topics.regex": pattern } = task.connector.common;
    await this.writer.start();
    await this.consumer.subscribe(pattern === "" ? topics : { pattern });
    scope.started();
    let isSinkUsable = true;
    try {
      while (!scope.isStopping) {
        const records = await this.poll();
        await this.inTurn(() => this.step(records));
      }
    } catch (error) {
      isSinkUsable = error instanceof BadRecord;
      scope.fail(error);
    }
    await this.inTurn(() => this.finish(isSinkUsable)).catch((error: unknown) => scope.fail(error));
  }

  private inTurn(work: () => Promise<void>): Promise<void> {
    const done = this.turn.then(work);
    this.turn = done.catch(() => undefined);
    return done;
  }

  private async poll(): Promise<IncomingRecord[]> {
    const { consumer, writer } = this;
    const isReady = this.retryAtMs === undefined && this.unannounced.length === 0 && writer.oldest === undefined;
    this.setFetching(isReady && !this.scope.isPaused);
    if (this.isFetching) this.blocked?.retryIfDue();
    const recordsMax = this.task.connector.clients.pollRecordsMax ?? writer.sink.batchSizeMax ?? BATCH_RECORDS;
    const hasWork = writer.oldest !== undefined && this.retryAtMs === undefined && !this.scope.isPaused;
    try {
      return await consumer.poll(hasWork ? 0 : POLL_MS, recordsMax);
    } catch (error) {
      if (!(error instanceof KafkaClientError && error.retriable)) throw error;
      this.task.reportKafkaProblem(error);
      return [];
    }
  }

  private setFetching(isFetching: boolean): void {
    if (isFetching === this.isFetching) return;
    this.isFetching = isFetching;
    if (!isFetching) return this.consumer.pause();
    this.consumer.resume();
    const paused = this.blocked?.paused ?? [];
    if (paused.length > 0) this.consumer.pause(paused);
  }

  /** Handles one poll: passes the records to the sink unless it is backing off after an error, and commits if that is due. */
  private async step(polled: readonly IncomingRecord[]): Promise<void> {
    const { task, writer, scope } = this;
    const records = polled.filter((record) => this.progress.has(record));
    for (const record of records) {
      scope.usesTopic(record.topic);
      this.progress.polled(record);
    }
    this.reportResets(records);
    this.lastTimestampMs = records.at(-1)?.timestampMs ?? this.lastTimestampMs;
    writer.add(records);
    if (performance.now() >= (this.retryAtMs ?? 0)) {
      try {
        await this.write();
        // A paused task has not tried again.
        if (!scope.isPaused) task.recovered();
        this.retryAtMs = undefined;
      } catch (error) {
        this.retryAtMs = performance.now() + task.retryPauseMs(error);
      }
    }
    const isDue = performance.now() - this.committedMs >= scope.worker.config["offset.flush.interval.ms"];
    if (isDue) await this.commit();
    else if ((task.deadLetters?.pendingBytes ?? 0) > task.connector.clients.pendingBytesMax)
      await task.deadLetters?.flush();
  }

  /** Reports each offset that was out of range, once the offset at which the consumer continues is known. */
  private reportResets(records: readonly IncomingRecord[]): void {
    for (const [name, lost] of this.outOfRange) {
      const next = [...records, ...this.positions()].find((each) => partitionName(each) === name);
      if (next && (next.offset < 0 || next.offset === lost.offset)) continue;
      this.outOfRange.delete(name);
      if (next) reportReset(this.task.connector, lost, next.offset);
    }
  }

  private async write(): Promise<void> {
    if (this.unannounced.length > 0) await this.announce();
    if (!this.scope.isPaused) await this.writer.drain(DRAIN_MS).catch((error: unknown) => this.isolate(error));
    if (performance.now() - this.flushedMs < FLUSH_MS) return;
    // No poll has run since `add`, so the consumer's positions are those after the writer's records.
    if (this.writer.size === 0) this.progress.handledUpTo(this.positions());
    const expiring = this.writer.sink.flush && this.retention.expiring(this.progress.buffered(), Date.now());
    await this.flush({ isFinal: false, expiring });
  }

  /** Blocks the partition of a bad record, and throws any other error. The writer has written all records before the bad one. */
  private isolate(error: unknown): void {
    if (!this.blocked || !(error instanceof BadRecord)) throw error;
    const place = error.record as PartitionOffset;
    this.writer.discard((record) => partitionName(record) === partitionName(place));
    this.blocked.block(place, error.message);
  }

  private positions(): PartitionOffset[] {
    return this.consumer.assignment().map(({ topic, partition, position }) => ({ topic, partition, offset: position }));
  }

  /** Tells the sink about its new partitions, and seeks to the offsets that it chooses. */
  private async announce(): Promise<void> {
    const { writer, consumer } = this;
    const partitions = [...this.unannounced];
    for (const added of (await unlessForbidden(this.added.among(partitions))) ?? []) {
      if (this.progress.has(added)) consumer.seek({ offset: "earliest", ...added });
    }
    const starts = await writer.call("assigned", () => writer.sink.assigned?.(partitions));
    this.unannounced = this.unannounced.slice(partitions.length);
    const announced = new Set(partitions.map(partitionName));
    for (const start of starts ?? []) if (announced.has(partitionName(start))) consumer.seek(start);
  }

  private async flush(options: { isFinal: boolean; expiring?: TopicPartition[] }): Promise<void> {
    const { sink } = this.writer;
    if (sink.flush) this.progress.confirm((await this.writer.call("flush", () => sink.flush!(options))) ?? []);
    this.flushedMs = performance.now();
  }

  /** A commit that fails in a rebalance or an outage is repeated by the next one. */
  private async commit(): Promise<void> {
    const { progress, consumer, writer, task } = this;
    this.committedMs = performance.now();
    if (!writer.sink.flush) progress.confirm();
    const offsets = progress.uncommitted();
    if (offsets.length === 0) return;
    this.reportResets([]);
    await task.deadLetters?.flush();
    try {
      await this.task.incidents.flush();
      await consumer.commit(offsets.map((offset) => this.added.withMetadata(offset)));
      progress.committed(offsets);
      this.blocked?.committed(offsets);
    } catch (error) {
      if (error instanceof KafkaClientError && error.retriable) task.reportKafkaProblem(error);
      else if (!hasCode(error, ...REBALANCE_ERRORS)) throw error;
    }
  }

  /** Records that the sink cannot write now are read again by the partition's next owner. */
  private async finish(isSinkUsable: boolean): Promise<void> {
    try {
      if (isSinkUsable) await this.flush({ isFinal: true });
    } catch (error) {
      if (errorKindOf(error) !== "retriable") throw error;
      this.scope.log.warn(
        `The buffered records will be read again, because they could not be written: ${messageOf(error)}`,
      );
    } finally {
      await this.commit();
    }
  }

  /**
   * Discards the unwritten records that the log has lost. The records that replace them are polled later, so `inTurn` handles
   * them afterwards.
   */
  private onTruncated(truncation: LogTruncation): void {
    const { divergingOffset: offset } = truncation;
    reportTruncation(this.task.connector, truncation);
    void this.inTurn(() => {
      this.writer.discard((record) => record.offset >= offset && partitionName(record) === partitionName(truncation));
      this.progress.truncated({ ...truncation, offset });
      return Promise.resolve();
    });
  }

  /**
   * Pauses the consumer when it gets partitions. No record of these partitions is fetched until the sink has had the chance
   * to choose their offsets.
   */
  private onAssigned(partitions: readonly TopicPartition[]): void {
    if (partitions.length === 0) return;
    this.progress.assign(partitions);
    this.blocked?.assigned(partitions);
    this.unannounced = this.unannounced.concat(partitions);
    this.isFetching = false;
    this.consumer.pause();
  }

  private async onRevoked(partitions: readonly TopicPartition[], { isLost }: { isLost: boolean }): Promise<void> {
    const { progress, writer, scope } = this;
    const revoke = async (): Promise<void> => {
      if (scope.isStopping || partitions.length === 0) return;
      if (!isLost) await this.finish(true);
      progress.revoke(partitions);
      this.blocked?.revoked(partitions);
      writer.discard((record) => !progress.has(record));
      this.unannounced = this.unannounced.filter((each) => progress.has(each));
      await writer.call("revoked", () => writer.sink.revoked?.(partitions));
    };
    await this.inTurn(revoke).catch((error: unknown) => scope.fail(error));
  }

  private lag(): Pick<Report, "lagSeconds" | "lagRecords"> {
    let lagRecords = 0;
    for (const { highWatermark, position } of this.consumer.assignment()) {
      if (position >= 0) lagRecords += Math.max(0, highWatermark - position);
    }
    lagRecords += this.writer.size;
    const timestampMs = this.writer.oldest?.timestampMs ?? this.lastTimestampMs;
    if (lagRecords === 0) return { lagRecords, lagSeconds: 0 };
    const isKnown = timestampMs !== undefined && timestampMs >= 0;
    return { lagRecords, lagSeconds: isKnown ? Math.max(0, Date.now() - timestampMs) / 1000 : undefined };
  }
}
