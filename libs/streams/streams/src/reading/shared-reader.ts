// Lets any number of cursors read the same partition. Cursors at the highest position share one fetch. Those that are behind take turns
// on a second one until they have caught up, so a cursor that is slow, paused or new delays no other.
import {
  type IncomingRecord,
  LogTruncationError,
  type PartitionReader,
  type PartitionReaders,
  type ReadEpochs,
} from "@moldau/client";
import { asError, RestartNeeded } from "../errors";

export interface Cursor {
  readonly topic: string;
  readonly partition: number;
  /** The next offset that the cursor needs. */
  readonly position: number;
  /**
   * The end offset that the cursor last received. If it is set, `receive` is skipped while the end and the position stay the
   * same.
   */
  readonly endOffset?: number;
  /** The leader epochs of the records received so far, for a cursor that tracks them. */
  readonly epochs?: ReadEpochs;
  /** "more" causes a read. "enough" only accepts what is read for other cursors. "none" accepts nothing, and falls behind. */
  demand(): "more" | "enough" | "none";
  /** `records` may be empty, and `position` is the offset after them. The method must not throw or change shared records. */
  receive(records: readonly IncomingRecord[], position: number, endOffset: number, isShared: boolean): void;
  /** The cursor has been removed, because its position cannot be read. */
  fail(error: Error): void;
}

/** Reads are small, because each minor garbage collection copies the decoded records that wait in queues. */
const RECORDS_PER_READ = 128;
/** How long the second fetch stays at one position while cursors at other positions wait. */
const TURN_MS = 1000;

/** The two fetches of a partition: one at the highest position, and one for the cursors that are behind. */
type Lane = "head" | "catchUp";

interface Partition {
  readonly topicId: string | undefined;
  /** The cursors, in the order in which they get their turn. */
  readonly cursors: Set<Cursor>;
  head: PartitionReader | undefined;
  catchUp: PartitionReader | undefined;
  turnEndsMs: number;
}

export class SharedReader {
  private readonly partitions = new Map<string, Partition>();
  private readonly lanes: Partial<Record<Lane, PartitionReaders>> = {};

  constructor(private readonly createReaders: () => PartitionReaders) {}

  /** With `topicId`, the cursor fails rather than receive records of another topic with the same name. */
  add(cursor: Cursor, topicId?: string): void {
    const earlier = this.partitions.get(nameOf(cursor));
    const ofDeletedTopic = earlier && earlier.topicId !== topicId ? [...earlier.cursors] : [];
    for (const other of ofDeletedTopic) {
      this.remove(other);
      other.fail(new RestartNeeded(`The topic ${cursor.topic} was recreated`));
    }
    let partition = this.partitions.get(nameOf(cursor));
    if (partition === undefined) {
      partition = { topicId, cursors: new Set(), head: undefined, catchUp: undefined, turnEndsMs: 0 };
      this.partitions.set(nameOf(cursor), partition);
    }
    partition.cursors.add(cursor);
  }

  remove(cursor: Cursor): void {
    const partition = this.partitions.get(nameOf(cursor));
    if (partition === undefined || !partition.cursors.delete(cursor) || partition.cursors.size > 0) return;
    closeLane(partition, "head");
    closeLane(partition, "catchUp");
    this.partitions.delete(nameOf(cursor));
  }

  /** Passes fetched records to the cursors. Returns whether a position has advanced. */
  deliver(nowMs: number): boolean {
    let hasAdvanced = false;
    for (const partition of this.partitions.values()) {
      let first: Cursor | undefined;
      for (const cursor of partition.cursors)
        if (first === undefined || cursor.position > first.position) first = cursor;
      if (this.serve(partition, "head", first!)) hasAdvanced = true;
      const behind = this.nextBehind(partition, nowMs);
      if (behind !== undefined && this.serve(partition, "catchUp", behind)) hasAdvanced = true;
    }
    return hasAdvanced;
  }

  async close(): Promise<void> {
    this.partitions.clear();
    await Promise.all(Object.values(this.lanes).map((readers) => readers.close()));
  }

  /** Returns the cursor whose turn it is on the catch-up fetch. Cursors whose turn has ended move to the back of the queue. */
  private nextBehind(partition: Partition, nowMs: number): Cursor | undefined {
    const { cursors, head, catchUp } = partition;
    if (head === undefined || (cursors.size === 1 && catchUp === undefined)) return undefined;
    const behind: Cursor[] = [];
    for (const cursor of cursors) if (cursor.position < head.position) behind.push(cursor);
    const current = behind.filter(({ position }) => position === catchUp?.position);
    if (current.length > 0 && nowMs < partition.turnEndsMs) return current[0];
    for (const cursor of current) {
      cursors.delete(cursor);
      cursors.add(cursor);
    }
    partition.turnEndsMs = nowMs + TURN_MS;
    const next = behind.find((cursor) => !current.includes(cursor) && cursor.demand() === "more") ?? current[0];
    if (next === undefined) closeLane(partition, "catchUp");
    return next;
  }

  /** Reads once at the position of `leading`, for every cursor whose position the read covers. */
  private serve(partition: Partition, lane: Lane, leading: Cursor): boolean {
    const { topic, partition: index, position: from } = leading;
    const readers = (this.lanes[lane] ??= this.createReaders());
    const reader = (partition[lane] ??= readers.open({
      topic,
      partition: index,
      offset: from,
      topicId: partition.topicId,
      leaderEpoch: leading.epochs?.epochBefore(from),
    }));
    if (reader.position !== from) reader.seek(from);
    let isWanted = false;
    for (const cursor of partition.cursors) {
      isWanted = cursor.position === from && cursor.demand() === "more";
      if (isWanted) break;
    }
    reader.isPaused = !isWanted;
    if (!isWanted) return false;
    let records: IncomingRecord[];
    try {
      records = reader.read(RECORDS_PER_READ);
    } catch (error) {
      closeLane(partition, lane);
      const validEnd = error instanceof LogTruncationError ? error.truncation.divergingOffset : Infinity;
      for (const cursor of [...partition.cursors].filter(({ position }) => position === from || position > validEnd)) {
        this.remove(cursor);
        cursor.fail(asError(error));
      }
      return false;
    }
    const { position: to, endOffset } = reader;
    if (endOffset < 0) return false;
    const isShared = partition.cursors.size > 1;
    for (const cursor of partition.cursors) {
      const { position } = cursor;
      const isUpToDate = position === to && cursor.endOffset === endOffset;
      if (position < from || position > to || isUpToDate) continue;
      if (cursor.demand() === "none") continue;
      const unread = position === from ? records : records.filter(({ offset }) => offset >= position);
      // The last epoch is recorded for the whole read. It ends no sooner than the earlier ones, so no false truncation results.
      if (to > position)
        cursor.epochs?.add({ leaderEpoch: reader.leaderEpochBefore(to), firstOffset: position, endOffset: to });
      cursor.receive(unread, to, endOffset, isShared);
    }
    return to > from;
  }
}

function closeLane(partition: Partition, lane: Lane): void {
  partition[lane]?.close();
  partition[lane] = undefined;
}

function nameOf({ topic, partition }: Cursor): string {
  return `${topic}-${partition}`;
}
