// Sends dead letters back to the topics from which they came.
//
// Nothing is lost: letters stay in their topic, and the position moves only after the records are acknowledged. Nothing is
// sent twice: a run stores what it is about to send, and the run after an interrupted one looks for those records. Nothing
// loops: a run ends at the offsets that it found at its start, and a record that was sent back `redrivesMax` times is skipped.
import { hasCode, KafkaError, partitionOfKey } from "@moldau/base";
import { JOB_DEDUPLICATION_HEADER, JOB_DELAY_HEADER, JOB_ID_HEADER } from "@moldau/extensions";
import type { Admin, IncomingRecord, OutgoingRecord, RecordSink, TopicDescription } from "@moldau/client";
import { partitionName } from "@moldau/health";
import { lettersOfJobs, singleLetters } from "./chosen-letters";
import { deadLetterOrigin, needsConnector, REDRIVE_HEADER, redrivesOf } from "./dead-letter";
import { deadLetterTopicOf } from "./queue";
import {
  canStore,
  Claim,
  type PendingRange,
  pendingRanges,
  readProgress,
  RedriveError,
  type Sending,
} from "./redrive-progress";
import { findSent, recordsIn, sizeOf } from "./redrive-recovery";
import { LetterRestorer } from "./restore-letter";

export interface RedriveOptions {
  /** The dead-letter topic. Default: that of `groupId`. */
  topic?: string | undefined;
  /** Only the letters of this share group. */
  groupId?: string | undefined;
  /** Sends the records to this topic instead of their own. */
  to?: string | undefined;
  /** Only these letters, even if they were sent back or skipped before. They no longer count as failed, and later runs omit them. */
  only?: readonly { partition: number; offset: number }[] | undefined;
  /** Like `only`, for the newest letter of each of these jobs that has not been sent back. */
  jobIds?: readonly (string | number)[] | undefined;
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
  /** Topics that may have received records twice, because an earlier run was interrupted and the user may not read them. */
  unreadableTopics?: string[];
}

const REPLACED_HEADERS = [REDRIVE_HEADER, JOB_DELAY_HEADER, JOB_DEDUPLICATION_HEADER];
const DEFAULT_REDRIVES_MAX = 3;
/** The limits of the records between two commits. */
const CHUNK_RECORDS = 500;
const CHUNK_BYTES = 4 * 1024 * 1024;
/** A chunk's target partitions are stored in an offset's metadata, which has at most 4,096 characters by default. */
const CHUNK_TARGETS_LENGTH = 1_500;
/** The characters that one stored target takes besides its topic's name. */
const TARGET_OVERHEAD_LENGTH = 30;
const SKIPPED_LISTED = 100;
const DENIED_REMEDY = "; get the Write permission on that topic, or send the records to another one";
const GROUPS_CACHED = 1_000;

interface EarlierRuns {
  position: number;
  /** The letters after the position that were sent alone, or by an interrupted run. */
  sent: ReadonlySet<number>;
}

export interface RedriveClients {
  admin: Admin;
  producer: RecordSink;
  /** The sink for a record that fits into its topic only if it is compressed. */
  compressing?: RecordSink | undefined;
}

/**
 * Sends dead letters back to the topics from which they came, so that failed jobs run again. A later call continues where this one ends.
 * The producers must wait for all in-sync replicas, as they do by default.
 * @throws RedriveError, KafkaClientError
 */
export async function redrive(clients: RedriveClients, options: RedriveOptions): Promise<RedriveResult> {
  const { admin, ...producers } = clients;
  const { groupId, only, jobIds } = options;
  const name = options.topic ?? (groupId === undefined ? undefined : await deadLetterTopicOf(admin, groupId));
  if (name === undefined) throw new RedriveError("a redrive needs a topic, or a group that has a dead-letter topic");
  if (options.to === name) throw new RedriveError(`${name} is the dead-letter topic itself`);
  if (only && jobIds) throw new RedriveError("select the letters either by their positions or by job ids");
  const [topic] = await admin.describeTopics([name]);
  const chosen = only
    ? await singleLetters(admin, topic!, only)
    : jobIds && (await lettersOfJobs(admin, topic!, { groupId, jobIds }));
  const run = new Redrive(admin, producers, topic!, { ...options, isChosen: chosen !== undefined });
  for (const range of await pendingRanges(admin, topic!, groupId)) {
    const offsets = chosen?.filter(({ partition }) => partition === range.partition).map(({ offset }) => offset);
    await (offsets === undefined ? run.sendBack(range) : run.sendChosen(range, offsets));
  }
  return run.result;
}

/**
 * One run. It collects letters into a chunk, stores the chunk's target partitions, sends it, and moves the position. A `Claim`
 * keeps other runs off the partition. With `isChosen`, the user has selected the letters, which are stored as sent and leave the position as it is.
 */
class Redrive {
  readonly result: RedriveResult = { sent: 0, sentByTopic: [], skipped: 0, skippedLetters: [], isComplete: true };
  private readonly restorer: LetterRestorer;
  private readonly targets = new Map<string, TopicDescription>();
  /** This field, `claim`, `position`, `sending`, `sent` and `hasFailed` concern the current partition. */
  private readonly earlierRuns = new Map<string | undefined, EarlierRuns>();
  private claim: Claim | undefined;
  private position = 0;
  private sending: Sending | undefined;
  private sent = new Set<number>();
  private hasFailed = false;
  private readonly chunk: { offset: number; record: OutgoingRecord }[] = [];
  private chunkBytes = 0;
  private readonly chunkTargets = new Map<string, { topic: string; partition: number }>();
  private chunkTargetsLength = 0;

  constructor(
    private readonly admin: Admin,
    private readonly producers: Omit<RedriveClients, "admin">,
    private readonly topic: TopicDescription,
    private readonly options: RedriveOptions & { isChosen: boolean },
  ) {
    this.restorer = new LetterRestorer(admin);
  }

  async sendBack({ partition, start, end }: PendingRange): Promise<void> {
    if (start >= end || this.isOver()) return;
    await this.begin(partition, start);
    // Only a run of chosen letters leaves a range that begins after the position. It cannot be extended to this run's chunks.
    if (this.sending !== undefined && this.sending.start > this.position) await this.settleInterrupted(partition);
    let next = this.position;
    try {
      const span = { topic: this.topic.name, partition, start: next, end };
      for await (const letter of recordsIn(this.admin, span, "read_committed")) {
        if (this.isOver()) return;
        // The letters of an interrupted run are completed first, so that the stored targets do not accumulate.
        if (this.isChunkFull || letter.offset >= (this.sending?.end ?? Infinity))
          await this.flush(partition, letter.offset);
        await this.add(letter);
        next = letter.offset + 1;
      }
      next = Math.max(next, end);
    } finally {
      if (!this.hasFailed) await this.flush(partition, next, { isLast: true });
    }
  }

  /** Sends each letter as a chunk of its own, so that an interruption leaves only one in doubt. */
  async sendChosen({ partition, start }: PendingRange, offsets: readonly number[]): Promise<void> {
    if (offsets.length === 0 || this.isOver()) return;
    await this.begin(partition, start);
    const { sending, sent } = this;
    await this.settleInterrupted(partition);
    const later = offsets.filter((offset) => offset >= this.position);
    if (!canStore(this.sent.union(new Set(later)))) {
      await this.claim?.store({ offset: this.position, sending, sent }, { isLast: true });
      const remedy = "send all of its letters back, or the oldest ones with a limit";
      throw new RedriveError(
        `${this.topic.name}-${partition} cannot record more letters that are sent back alone; ${remedy}`,
      );
    }
    try {
      for (const offset of offsets) {
        if (this.isOver()) return;
        const span = { topic: this.topic.name, partition, start: offset, end: offset + 1 };
        for await (const letter of recordsIn(this.admin, span, "read_committed")) await this.add(letter);
        await this.flush(partition, offset + 1);
      }
    } finally {
      if (!this.hasFailed) await this.store({ isLast: true });
    }
  }

  private async begin(partition: number, start: number): Promise<void> {
    const { dryRun, groupId: shareGroupId } = this.options;
    this.claim = dryRun ? undefined : new Claim(this.admin, { topic: this.topic, partition, shareGroupId });
    // A user who may not commit learns that before any record is sent.
    const { offset, sending, sent } = (await this.claim?.take(start)) ?? { offset: start, sent: [] };
    [this.position, this.sending, this.sent] = [offset, sending, new Set(sent)];
    this.earlierRuns.clear();
  }

  /** Replaces the range of an interrupted run with those of its letters that have arrived. */
  private async settleInterrupted(partition: number): Promise<void> {
    if (this.sending === undefined) return;
    const { sent } = await this.readEarlierRuns(partition, this.options.groupId);
    [this.sending, this.sent] = [undefined, new Set(sent)];
  }

  private get isChunkFull(): boolean {
    const { chunk, chunkBytes, chunkTargetsLength } = this;
    return chunk.length >= CHUNK_RECORDS || chunkBytes >= CHUNK_BYTES || chunkTargetsLength >= CHUNK_TARGETS_LENGTH;
  }

  private isOver(): boolean {
    const { limit = Infinity, signal } = this.options;
    if (this.result.sent + this.chunk.length >= limit || signal?.aborted) this.result.isComplete = false;
    return !this.result.isComplete;
  }

  /** Adds the letter's record to the chunk, unless the letter is skipped or was already sent. */
  private async add(letter: IncomingRecord): Promise<void> {
    const { groupId, isChosen, to, redrivesMax = DEFAULT_REDRIVES_MAX } = this.options;
    const origin = deadLetterOrigin(letter);
    if (groupId !== undefined && origin?.groupId !== groupId) return;
    if (origin === undefined) return this.skip(letter, "its headers do not name the topic from which it came");
    if (!isChosen && (await this.wasSent(letter, origin.groupId))) return;
    if (origin.kind === "connect" && needsConnector(letter.headers)) {
      return this.skip(letter, "it has not passed its source connector; use moldau connect replay");
    }
    const content = await this.restorer.restore(letter, origin);
    if (typeof content === "string") return this.skip(letter, content);
    const redrives = redrivesOf(content.headers);
    if (!isChosen && redrives >= redrivesMax) return this.skip(letter, `it was already sent back ${redrives} times`);
    const target = await this.target(to ?? origin.topic, letter);
    if (target.internal || target.name === this.topic.name)
      return this.skip(letter, `it names the topic ${target.name}`);
    const { key, value } = content;
    const headers = content.headers.filter(({ name }) => !REPLACED_HEADERS.includes(name));
    // The job would otherwise be a duplicate of itself.
    if (headers.some(({ name }) => name === JOB_ID_HEADER))
      headers.push({ name: JOB_DEDUPLICATION_HEADER, value: Buffer.from("0") });
    headers.push({ name: REDRIVE_HEADER, value: Buffer.from(String(redrives + 1)) });
    // The record returns to its partition if that exists. Otherwise its key decides, and records without one rotate.
    const own = target.name === origin.topic ? target.partitions[origin.partition ?? -1]?.partition : undefined;
    const count = target.partitions.length;
    const other = key === null ? Math.floor(letter.offset / CHUNK_RECORDS) % count : partitionOfKey(key, count);
    const at = { topic: target.name, partition: own ?? other };
    if (!this.chunkTargets.has(partitionName(at))) this.chunkTargetsLength += at.topic.length + TARGET_OVERHEAD_LENGTH;
    this.chunkTargets.set(partitionName(at), at);
    this.chunk.push({ offset: letter.offset, record: { ...at, key, value, headers } });
    this.chunkBytes += sizeOf({ key, value, headers });
  }

  /** Whether an earlier run has sent the letter: one for the whole topic, or one for the letter's share group. */
  private async wasSent({ partition, offset }: IncomingRecord, groupId: string | null): Promise<boolean> {
    for (const shareGroupId of groupId === null ? [undefined] : [undefined, groupId]) {
      const earlier = this.earlierRuns.get(shareGroupId) ?? (await this.readEarlierRuns(partition, shareGroupId));
      if (this.earlierRuns.size < GROUPS_CACHED) this.earlierRuns.set(shareGroupId, earlier);
      if (offset < earlier.position || earlier.sent.has(offset)) return true;
    }
    return false;
  }

  private async readEarlierRuns(partition: number, shareGroupId: string | undefined): Promise<EarlierRuns> {
    const { admin, topic, result } = this;
    const {
      offset: position = 0,
      sending,
      sent = new Set<number>(),
    } = (await readProgress(admin, topic, shareGroupId)).get(partition) ?? {};
    if (sending === undefined || sending.end <= this.position) return { position, sent };
    const { offsets, unreadable } = await findSent(
      admin,
      { topic: topic.name, partition, shareGroupId },
      { sending, sent },
    );
    if (unreadable.length > 0)
      result.unreadableTopics = [...new Set([...(result.unreadableTopics ?? []), ...unreadable])];
    return { position, sent: sent.union(offsets) };
  }

  /** Describes a target topic, and stops the run if it is missing. A producer would create it with the cluster's default settings. */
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
    if (this.result.skipped < SKIPPED_LISTED) this.result.skippedLetters.push({ partition, offset, reason });
    this.result.skipped++;
  }

  /** Sends the chunk, and moves the position to `next`, or to the first record that has failed. */
  private async flush(partition: number, next: number, { isLast = false } = {}): Promise<void> {
    const chunk = this.chunk.splice(0);
    // Unless this call returns, the stored progress must stay as it is.
    this.hasFailed = true;
    if (chunk.length > 0)
      await this.storeTargets({ start: this.options.isChosen ? next - 1 : this.position, end: next });
    this.chunkTargets.clear();
    this.chunkBytes = this.chunkTargetsLength = 0;
    const errors = await Promise.all(chunk.map(({ record }) => this.send(record)));
    for (const [index, { offset, record }] of chunk.entries()) {
      let error = errors[index];
      // A broker rejects a batch as a whole, so only a record that fails alone is the cause.
      if (isAboutRecord(error)) error = await this.sendAlone(record);
      if (error === undefined && this.options.isChosen) this.sent.add(offset);
      if (error === undefined) continue;
      if (isAboutRecord(error)) {
        this.skip({ partition, offset }, error.message);
        continue;
      }
      await this.advance(offset, { isLast: true });
      const isDenied = this.options.to === undefined && hasCode(error, KafkaError.TOPIC_AUTHORIZATION_FAILED);
      throw this.stoppedAt({ partition, offset }, error.message + (isDenied ? DENIED_REMEDY : ""), error);
    }
    await this.advance(next, { isLast });
    this.hasFailed = false;
  }

  /** Stores where the chunk's records can be found, in addition to those of an interrupted run. */
  private async storeTargets(range: Pick<Sending, "start" | "end">): Promise<void> {
    if (this.claim === undefined) return;
    const earlier = this.sending ?? { ...range, targets: [] };
    const known = new Set(earlier.targets.map(([topic, partition]) => partitionName({ topic, partition })));
    const added = [...this.chunkTargets.values()].filter((at) => !known.has(partitionName(at)));
    const ends = await this.admin.listOffsets(added, "latest");
    const targets = added.map((at): Sending["targets"][number] => [
      at.topic,
      at.partition,
      ends.get(partitionName(at))!,
    ]);
    this.sending = { ...earlier, targets: [...earlier.targets, ...targets] };
    await this.store();
  }

  private async advance(offset: number, options: { isLast: boolean }): Promise<void> {
    if (!this.options.isChosen) this.position = offset;
    if (offset >= (this.sending?.end ?? 0)) this.sending = undefined;
    await this.store(options);
  }

  private async store(options?: { isLast: boolean }): Promise<void> {
    await this.claim?.store({ offset: this.position, sending: this.sending, sent: this.sent }, options);
  }

  /**
   * Retries a rejected record in ever smaller forms. The topic has accepted it once, but perhaps compressed, and without the
   * header that counts the redrives.
   */
  private async sendAlone(record: OutgoingRecord): Promise<Error | undefined> {
    const { producer, compressing } = this.producers;
    const headers = record.headers!.filter(({ name }) => name !== REDRIVE_HEADER);
    const uncounted = { ...record, headers };
    let error: Error | undefined;
    for (const form of [record, uncounted]) {
      if (form === uncounted && this.sending !== undefined) {
        this.sending = {
          ...this.sending,
          unmarkedBytesMin: Math.min(sizeOf(form), this.sending.unmarkedBytesMin ?? Infinity),
        };
        await this.store();
      }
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

  private stoppedAt(at: { partition: number; offset: number }, reason: string, cause?: Error): RedriveError {
    return new RedriveError(`stopped at offset ${at.offset} of ${this.topic.name}-${at.partition}: ${reason}`, {
      cause,
    });
  }
}

/** Whether the topic will never accept the record. */
function isAboutRecord(error: Error | undefined): boolean {
  const codes = [KafkaError.MESSAGE_TOO_LARGE, KafkaError.RECORD_LIST_TOO_LARGE, KafkaError.INVALID_RECORD];
  return error !== undefined && codes.some((code) => hasCode(error, code));
}
