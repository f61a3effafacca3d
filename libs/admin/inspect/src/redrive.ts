// Sends dead letters back to the topics from which they came.
//
// Nothing is lost: letters stay in their topic, and the position moves only after the records are acknowledged. A run
// that is killed may therefore send some records twice. Nothing loops: a run ends at the offsets that it found at its
// start, and a record that was sent back `redrivesMax` times is skipped.
import { hasCode, JOB_DELAY_HEADER, KafkaError } from "@moldau/base";
import type { Admin, IncomingRecord, OutgoingRecord, RecordSink, TopicDescription } from "@moldau/client";
import { deadLetterOrigin, needsConnector, REDRIVE_HEADER, redrivesOf } from "./dead-letter";
import { type PendingRange, pendingRanges, progressGroupId, readProgress } from "./redrive-progress";
import { LetterRestorer } from "./restore-letter";

export interface RedriveOptions {
  /** The dead-letter topic. */
  topic: string;
  /** Only the letters of this share group. */
  groupId?: string | undefined;
  /** Sends the records to this topic instead of their own. */
  to?: string | undefined;
  /** Only these letters, even if they were sent back or skipped before. The position does not move. */
  only?: readonly { partition: number; offset: number }[] | undefined;
  /** The maximum number of records to send. */
  limit?: number | undefined;
  /** Default: 3. */
  redrivesMax?: number | undefined;
  /** Counts the records, and changes nothing. */
  dryRun?: boolean | undefined;
  /** Ends the run cleanly. */
  signal?: AbortSignal | undefined;
}

export interface RedriveResult {
  sent: number;
  sentByTopic: { topic: string; records: number }[];
  skipped: number;
  /** The first 100 of the skipped letters. They stay in the dead-letter topic, and later runs do not look at them. */
  skippedLetters: { partition: number; offset: number; reason: string }[];
  /** False if `limit` or `signal` has ended the run. */
  isComplete: boolean;
}

/** The run has stopped at a letter, where the next run continues. */
export class RedriveError extends Error {
  override name = "RedriveError";
}

const DEFAULT_REDRIVES_MAX = 3;
const READ_BYTES = 1024 * 1024;
/** The limits of the records between two commits, which bound both memory and duplicates. */
const CHUNK_RECORDS = 500;
const CHUNK_BYTES = 4 * 1024 * 1024;
const SKIPPED_LISTED = 100;
const GROUPS_CACHED = 1_000;

interface Producers {
  producer: RecordSink;
  /** For a record that fits into its topic only if it is compressed. */
  compressing?: RecordSink | undefined;
}

/** The producers must wait for all in-sync replicas, as they do by default. @throws RedriveError, KafkaClientError */
export async function redrive(
  { admin, ...producers }: { admin: Admin } & Producers,
  options: RedriveOptions,
): Promise<RedriveResult> {
  if (options.to === options.topic) throw new RedriveError(`${options.topic} is the dead-letter topic itself`);
  const [topic] = await admin.describeTopics([options.topic]);
  const run = new Redrive(admin, producers, topic!, options);
  const ranges = options.only
    ? await singleLetters(admin, topic!, options.only)
    : await pendingRanges(admin, topic!, options.groupId);
  for (const range of ranges) await run.sendBack(range);
  return run.result;
}

async function singleLetters(
  admin: Admin,
  { name, partitions }: TopicDescription,
  only: NonNullable<RedriveOptions["only"]>,
): Promise<PendingRange[]> {
  const distinct = [...new Map(only.map((at) => [`${at.partition}:${at.offset}`, at])).values()];
  for (const { partition, offset } of distinct) {
    const missing = new RedriveError(`${name} has no record at offset ${offset} of partition ${partition}`);
    if (partitions[partition] === undefined) throw missing;
    const { records } = await admin
      .readRecords({ topic: name, partition, offset }, { bytesMax: 1, isolation: "read_committed" })
      .catch((error: unknown) => Promise.reject(hasCode(error, KafkaError.OFFSET_OUT_OF_RANGE) ? missing : error));
    const [first] = records;
    if (first?.offset !== offset) throw missing;
  }
  return distinct.map(({ partition, offset }) => ({ partition, start: offset, end: offset + 1 }));
}

class Redrive {
  readonly result: RedriveResult = { sent: 0, sentByTopic: [], skipped: 0, skippedLetters: [], isComplete: true };
  private readonly restorer: LetterRestorer;
  private readonly targets = new Map<string, TopicDescription>();
  private readonly groupProgress = new Map<string, Map<number, number>>();
  private chunk: { offset: number; record: OutgoingRecord }[] = [];
  private chunkBytes = 0;

  constructor(
    private readonly admin: Admin,
    private readonly producers: Producers,
    private readonly topic: TopicDescription,
    private readonly options: RedriveOptions,
  ) {
    this.restorer = new LetterRestorer(admin);
  }

  async sendBack({ partition, start, end }: PendingRange): Promise<void> {
    let next = start;
    if (next >= end || this.isOver()) return;
    // A user who may not commit learns that before any record is sent.
    await this.commit(partition, next);
    try {
      while (next < end && !this.isOver()) {
        const at = { topic: this.topic.name, partition, offset: next };
        const read = await this.admin.readRecords(at, { bytesMax: READ_BYTES, isolation: "read_committed" });
        if (read.nextOffset <= next) throw this.stoppedAt(at, "the partition has returned no records");
        for (const letter of read.records) {
          if (letter.offset >= end) break;
          if (this.isOver()) return;
          await this.add(letter);
          next = letter.offset + 1;
          if (this.chunk.length >= CHUNK_RECORDS || this.chunkBytes >= CHUNK_BYTES) await this.flush(partition, next);
        }
        next = Math.min(read.nextOffset, end);
      }
    } catch (error) {
      if (error instanceof SendFailure) next = error.offset;
      throw error;
    } finally {
      await this.flush(partition, next);
    }
  }

  private isOver(): boolean {
    const { limit = Infinity, signal } = this.options;
    if (this.result.sent + this.chunk.length >= limit || signal?.aborted) this.result.isComplete = false;
    return !this.result.isComplete;
  }

  private async add(letter: IncomingRecord): Promise<void> {
    const { groupId, only, to, redrivesMax = DEFAULT_REDRIVES_MAX } = this.options;
    const origin = deadLetterOrigin(letter);
    if (groupId !== undefined && origin?.groupId !== groupId) return;
    if (origin === undefined) return this.skip(letter, "its headers do not name the topic from which it came");
    if (!only && groupId === undefined && (await this.wasSentFor(origin.groupId, letter))) return;
    if (origin.kind === "connect" && needsConnector(letter.headers)) {
      return this.skip(letter, "it has not passed its source connector; use moldau connect replay");
    }
    const content = await this.restorer.restore(letter, origin);
    if (typeof content === "string") return this.skip(letter, content);
    const redrives = redrivesOf(content.headers);
    if (!only && redrives >= redrivesMax) return this.skip(letter, `it was already sent back ${redrives} times`);
    const target = await this.target(to ?? origin.topic, letter);
    if (target.internal || target.name === this.topic.name)
      return this.skip(letter, `it names the topic ${target.name}`);
    const { key, value } = content;
    const headers = content.headers.filter(({ name }) => name !== REDRIVE_HEADER && name !== JOB_DELAY_HEADER);
    headers.push({ name: REDRIVE_HEADER, value: Buffer.from(String(redrives + 1)) });
    const partition = target.name === origin.topic ? target.partitions[origin.partition ?? -1]?.partition : undefined;
    this.chunk.push({ offset: letter.offset, record: { topic: target.name, partition, key, value, headers } });
    this.chunkBytes += [key, value, ...headers.map((h) => h.value)].reduce((sum, part) => sum + (part?.length ?? 0), 0);
  }

  /** Whether a run for the letter's share group has already passed the letter. */
  private async wasSentFor(groupId: string | null, { partition, offset }: IncomingRecord): Promise<boolean> {
    if (groupId === null) return false;
    const progress = this.groupProgress.get(groupId) ?? (await readProgress(this.admin, this.topic, groupId));
    if (this.groupProgress.size < GROUPS_CACHED) this.groupProgress.set(groupId, progress);
    return offset < (progress.get(partition) ?? 0);
  }

  /** A producer would create a missing topic, with the cluster's default settings. */
  private async target(name: string, letter: IncomingRecord): Promise<TopicDescription> {
    try {
      if (!this.targets.has(name)) this.targets.set(name, (await this.admin.describeTopics([name]))[0]!);
      return this.targets.get(name)!;
    } catch (error) {
      if (!hasCode(error, KafkaError.UNKNOWN_TOPIC_OR_PARTITION)) throw error;
      throw this.stoppedAt(letter, `topic ${name} does not exist; create it, or send the records to another topic`);
    }
  }

  private skip({ partition, offset }: { partition: number; offset: number }, reason: string): void {
    if (this.result.skipped++ < SKIPPED_LISTED) this.result.skippedLetters.push({ partition, offset, reason });
  }

  /** Sends the chunk, and moves the position to `next`, or to the first record that has failed. */
  private async flush(partition: number, next: number): Promise<void> {
    const { chunk } = this;
    this.chunk = [];
    this.chunkBytes = 0;
    const errors = await Promise.all(chunk.map(({ record }) => this.send(record)));
    for (const [index, { offset, record }] of chunk.entries()) {
      let error = errors[index];
      // A broker rejects a batch as a whole, so only a record that fails alone is the cause.
      if (isAboutRecord(error)) error = await this.sendAlone(record);
      if (error === undefined) continue;
      if (isAboutRecord(error)) {
        this.skip({ partition, offset }, error.message);
        continue;
      }
      await this.commit(partition, offset);
      throw new SendFailure(this.stoppedAt({ partition, offset }, error.message).message, offset, error);
    }
    await this.commit(partition, next);
  }

  /** The topic has accepted the record once, but perhaps compressed, and without the header that counts the redrives. */
  private async sendAlone(record: OutgoingRecord): Promise<Error | undefined> {
    const { producer, compressing } = this.producers;
    const uncounted = { ...record, headers: record.headers!.filter(({ name }) => name !== REDRIVE_HEADER) };
    let error: Error | undefined;
    for (const form of [record, uncounted]) {
      for (const sink of compressing === undefined ? [producer] : [producer, compressing]) {
        error = await this.send(form, sink);
        if (error === undefined || !hasCode(error, KafkaError.MESSAGE_TOO_LARGE)) return error;
      }
    }
    return error;
  }

  /** Returns the error of a record that was not sent. */
  private async send(record: OutgoingRecord, producer = this.producers.producer): Promise<Error | undefined> {
    try {
      if (!this.options.dryRun) await producer.send(record);
    } catch (error) {
      return error as Error;
    }
    this.count(record.topic);
    return undefined;
  }

  private count(topic: string): void {
    const { result } = this;
    result.sent++;
    const known = result.sentByTopic.find((each) => each.topic === topic);
    if (known === undefined) result.sentByTopic.push({ topic, records: 1 });
    else known.records++;
  }

  private async commit(partition: number, offset: number): Promise<void> {
    const { dryRun, only, groupId } = this.options;
    const { name: topic, topicId: metadata } = this.topic;
    if (dryRun || only) return;
    await this.admin.commitOffsets(progressGroupId(topic, groupId), [{ topic, partition, offset, metadata }]);
  }

  private stoppedAt({ partition, offset }: { partition: number; offset: number }, reason: string): RedriveError {
    return new RedriveError(`stopped at offset ${offset} of ${this.topic.name}-${partition}: ${reason}`);
  }
}

class SendFailure extends RedriveError {
  constructor(
    message: string,
    readonly offset: number,
    cause: Error,
  ) {
    super(message, { cause });
  }
}

/** Whether the topic will never accept the record. */
function isAboutRecord(error: Error | undefined): boolean {
  const codes = [KafkaError.MESSAGE_TOO_LARGE, KafkaError.RECORD_LIST_TOO_LARGE, KafkaError.INVALID_RECORD];
  return error !== undefined && codes.some((code) => hasCode(error, code));
}
