// Decides which record may be handled next, and which offsets may be committed. No clock and no I/O.
import type { IncomingRecord } from "../api";
import { partitionName, type TopicPartition } from "../topic-partition";

/** Records of one partition, or of one key, are handled one after the other. */
export type Order = "partition" | "key";

/** A record to handle, with its tracking state. */
export interface Work {
  readonly record: IncomingRecord;
  readonly lane: Lane | undefined;
  readonly entry: OffsetEntry;
  /** The progress of its partition when it was added; a partition that is lost and comes back has another one. */
  readonly progress: Progress;
}

/** Records that must be handled in order. One is ready or being handled, and `waiting` holds the later ones. */
interface Lane {
  readonly id: string;
  readonly waiting: Work[];
}

/** A record's entry in the progress of its partition. */
interface OffsetEntry {
  readonly offset: number;
  readonly leaderEpoch: number;
  isHandled: boolean;
}

interface Progress extends TopicPartition {
  /** The records, in the order of offsets; those at the front that are handled are removed. */
  readonly open: OffsetEntry[];
  /** Records that were added and are neither done nor dropped. */
  left: number;
  /** The highest offset that was given out; -1 before the first. */
  lastBegun: number;
  /** The offset to commit, below which all records are handled; undefined until there is one. */
  next: { offset: number; leaderEpoch: number } | undefined;
}

export interface OffsetAt extends TopicPartition {
  offset: number;
}

export interface HandledOffset extends TopicPartition {
  /** The offset of the next record that is to be handled. */
  offset: number;
  leaderEpoch: number;
}

/**
 * The records that a program works on, some at a time. `take` returns a record whose predecessors are done. `handled` returns
 * the offsets that may be committed: a record that took longer than later ones holds them back, so that it is not lost if the
 * program ends.
 */
export class WorkOrder {
  private readonly lanes = new Map<string, Lane>();
  private readonly ready: Work[] = [];
  private readonly partitions = new Map<string, Progress>();
  /** Records that were added and are not done. */
  size = 0;

  constructor(private readonly order: Order) {}

  add(records: readonly IncomingRecord[]): void {
    for (const record of records) {
      const entry = { offset: record.offset, leaderEpoch: record.leaderEpoch ?? -1, isHandled: false };
      const progress = this.progressOf(record);
      progress.open.push(entry);
      progress.left++;
      this.size++;
      const id = this.laneOf(record);
      if (id === undefined) {
        this.ready.push({ record, lane: undefined, entry, progress });
        continue;
      }
      const lane = this.lanes.get(id);
      if (lane !== undefined) {
        lane.waiting.push({ record, lane, entry, progress });
        continue;
      }
      const opened: Lane = { id, waiting: [] };
      this.lanes.set(id, opened);
      this.ready.push({ record, lane: opened, entry, progress });
    }
  }

  /** The next record that may be handled now; undefined if all others wait for one that is being handled. */
  take(): Work | undefined {
    const work = this.ready.shift();
    if (work !== undefined) work.progress.lastBegun = Math.max(work.progress.lastBegun, work.record.offset);
    return work;
  }

  /** Finishes a record. If `isHandled` is false, no later offset of its partition will be committed. */
  done({ lane, entry, progress }: Work, isHandled = true): void {
    entry.isHandled = isHandled;
    this.size--;
    progress.left--;
    if (lane === undefined) return;
    const next = lane.waiting.shift();
    if (next !== undefined) this.ready.push(next);
    else this.lanes.delete(lane.id);
  }

  /**
   * Drops and returns the records after the last started one in each of these partitions (default: all). Earlier records stay,
   * because without them the started records could not be committed, and would be delivered again.
   */
  trim(partitions?: readonly TopicPartition[]): IncomingRecord[] {
    const names = partitions === undefined ? undefined : new Set(partitions.map(partitionName));
    return this.dropIf((record) => {
      const name = partitionName(record);
      return (names?.has(name) ?? true) && record.offset > this.partitions.get(name)!.lastBegun;
    });
  }

  /** Works like `trim`, as if these records had not come yet: they may be added again. */
  putBack(partitions: readonly TopicPartition[]): IncomingRecord[] {
    const dropped = this.trim(partitions);
    for (const at of partitions) {
      const { open, lastBegun } = this.progressOf(at);
      while ((open.at(-1)?.offset ?? -1) > lastBegun) open.pop();
    }
    return dropped;
  }

  /** Handles a seek in this partition: drops the records that no handler has started, and tracks only records that arrive later. */
  restart(at: TopicPartition): IncomingRecord[] {
    const dropped = this.drop([at]);
    const progress = this.progressOf(at);
    progress.open.length = 0;
    progress.lastBegun = -1;
    progress.next = undefined;
    return dropped;
  }

  /** Handles a truncation at offset `at`: drops and returns the unstarted records from there on, and stops tracking the started ones. */
  truncate(at: HandledOffset): IncomingRecord[] {
    const { offset, leaderEpoch } = at;
    const name = partitionName(at);
    const dropped = this.dropIf((record) => record.offset >= offset && partitionName(record) === name);
    const progress = this.progressOf(at);
    while ((progress.open.at(-1)?.offset ?? -1) >= offset) progress.open.pop();
    progress.lastBegun = Math.min(progress.lastBegun, offset - 1);
    if (progress.next !== undefined && progress.next.offset > offset) progress.next = { offset, leaderEpoch };
    return dropped;
  }

  /** The first record of each partition that was added and not handled, dropped ones included. */
  unhandled(): OffsetAt[] {
    return [...this.partitions.values()].flatMap(({ topic, partition, open }) => {
      const first = open.find(({ isHandled }) => !isHandled);
      return first === undefined ? [] : [{ topic, partition, offset: first.offset }];
    });
  }

  /** Drops all records of these partitions (of all if absent) that no handler has started, and returns them. */
  drop(partitions?: readonly TopicPartition[]): IncomingRecord[] {
    const names = partitions === undefined ? undefined : new Set(partitions.map(partitionName));
    return this.dropIf((record) => names?.has(partitionName(record)) ?? true);
  }

  /** Whether records of these partitions are being handled, or wait for that. */
  isBusy(partitions: readonly TopicPartition[]): boolean {
    return partitions.some((each) => this.sizeOf(each) > 0);
  }

  /** Records of this partition that were added and are not done. */
  sizeOf(at: TopicPartition): number {
    return this.partitions.get(partitionName(at))?.left ?? 0;
  }

  private dropIf(isDropped: (record: IncomingRecord) => boolean): IncomingRecord[] {
    const dropped: IncomingRecord[] = [];
    const keep = (work: Work): boolean => {
      if (!isDropped(work.record)) return true;
      dropped.push(work.record);
      work.progress.left--;
      return false;
    };
    for (const lane of this.lanes.values()) lane.waiting.splice(0, Infinity, ...lane.waiting.filter(keep));
    // A lane waits in the order of offsets: if its first record is dropped, so are the later ones.
    for (const work of this.ready.splice(0)) {
      if (keep(work)) this.ready.push(work);
      else if (work.lane !== undefined) this.lanes.delete(work.lane.id);
    }
    this.size -= dropped.length;
    return dropped;
  }

  /** Forgets these partitions, after their last offsets were committed. */
  forget(partitions: readonly TopicPartition[]): void {
    for (const each of partitions) this.partitions.delete(partitionName(each));
  }

  /** Where the next owner of each partition has to begin, for the partitions of which something was handled. */
  handled(): HandledOffset[] {
    const offsets: HandledOffset[] = [];
    for (const progress of this.partitions.values()) {
      const { open, topic, partition } = progress;
      let done = 0;
      while (open[done]?.isHandled) done++;
      const last = open[done - 1];
      if (last !== undefined) progress.next = { offset: last.offset + 1, leaderEpoch: last.leaderEpoch };
      open.splice(0, done);
      if (progress.next !== undefined) offsets.push({ topic, partition, ...progress.next });
    }
    return offsets;
  }

  private progressOf({ topic, partition }: TopicPartition): Progress {
    const name = partitionName({ topic, partition });
    let progress = this.partitions.get(name);
    if (progress === undefined) {
      this.partitions.set(name, (progress = { topic, partition, open: [], left: 0, lastBegun: -1, next: undefined }));
    }
    return progress;
  }

  /** Returns undefined for records without a key: their order does not matter. */
  private laneOf(record: IncomingRecord): string | undefined {
    if (this.order === "partition") return partitionName(record);
    return record.key === null ? undefined : `${partitionName(record)} ${Buffer.from(record.key).toString("latin1")}`;
  }
}
