// Merges partitions by time, for a push query with a window or a join of a stream: a record waits while an earlier one may
// still arrive. The tasks of a persistent query (its "writers") advance independently, so a partition of its output is ordered
// only within the records of each task. Each writer therefore has its own "track" through the partition, and the merge takes
// the oldest next record of all tracks. A periodic "sample" of end offsets and of the progress of the writers tells whether an
// empty track must be awaited.
import type { IncomingRecord } from "@moldau/client";
import { CLOCK_SKEW_MS, siblingsOf, writerOf } from "@moldau/topology";
import type { Cursor, PartitionSpan } from "./cursor";
import type { Merge } from "./merge";
import type { Progress, Writer } from "./progress-watch";
import type { WrongClocks } from "./wrong-clocks";

/** Each record costs a pass over all tracks. The records of further writers keep the order of their partition. */
const TRACKS_MAX = 5000;
const LONG_WAIT_MS = 30_000;

export interface TimeOrder {
  /** How long a record waits for a partition or a writer whose time stands still. */
  readonly idleMs: number;
  /** Never fails. */
  readonly timeOf: (record: IncomingRecord) => number | Promise<number>;
  readonly wrongClocks?: WrongClocks | undefined;
}

interface TimedPorts extends Pick<TimeOrder, "timeOf" | "wrongClocks"> {
  open(span: PartitionSpan): Cursor;
  /** Adds the partitions that it finds. Never rejects. */
  sample(): Promise<Progress | undefined>;
  wake(): void;
  warn(message: string): void;
}

interface Partition {
  readonly span: PartitionSpan;
  readonly name: string;
  /** The first track has the records whose writer has no track of its own, such as those of other producers. */
  readonly tracks: Track[];
  readonly byWriter: Map<number, Track>;
  /** `endOffset` and `hasWriters` are copied from the latest sample. */
  endOffset: number;
  hasWriters: boolean;
}

/** A cursor through a partition that returns only the records of one writer, and skips all others. */
interface Track {
  readonly partition: Partition;
  readonly cursor: Cursor;
  /** Set if a query of this service writes the track. */
  writer: Writer | undefined;
  /** The offset and time of the next record; the offset is Infinity without one, and the time is undefined while it is decoded. */
  headOffset: number;
  headMs: number | undefined;
  /** The highest time among the records that the track has returned. */
  timeMs: number;
}

export class TimedMerge implements Merge {
  readonly cursors: Cursor[] = [];
  private readonly partitions: Partition[] = [];
  private progress: Progress | undefined;
  /** A sample that `next` has yet to adopt. Adopting opens cursors, which would never be closed if the query had ended meanwhile. */
  private sampled: Progress | undefined;
  private isSampling = false;
  private waitingSinceMs: number | undefined;

  constructor(private readonly ports: TimedPorts) {}

  add(span: PartitionSpan): void {
    const name = `${span.topic}-${span.partition}`;
    const partition: Partition = { span, name, tracks: [], byWriter: new Map(), endOffset: 0, hasWriters: false };
    this.partitions.push(partition);
    this.addTrack(partition, span.from);
  }

  /** Returns the cursor whose record is next in time, or undefined if the query must wait for `wake`. */
  next(): Cursor | undefined {
    if (this.sampled) this.adopt(this.sampled);
    let oldest: Track | undefined;
    let isKnown = true;
    for (const { tracks } of this.partitions) {
      for (const track of tracks) isKnown = this.findHead(track) && isKnown;
      const first = firstOf(tracks);
      if (first && (oldest === undefined || first.headMs! < oldest.headMs!)) oldest = first;
    }
    if (!isKnown || oldest === undefined) return undefined;
    // A track whose time is ahead of the clock can still get correct records.
    const credibleMs = this.ports.wrongClocks ? Date.now() + CLOCK_SKEW_MS : Infinity;
    const awaited = this.awaitedBy(oldest, credibleMs);
    if (awaited !== undefined) return void this.waitFor(awaited);
    this.waitingSinceMs = undefined;
    oldest.timeMs = oldest.timeMs > credibleMs ? oldest.headMs! : Math.max(oldest.timeMs, oldest.headMs!);
    return oldest.cursor;
  }

  /** Returns false while the track's next record is being fetched or decoded. */
  private findHead(track: Track): boolean {
    const { cursor, partition } = track;
    const { byWriter, tracks } = partition;
    for (let record = cursor.peek(); record !== undefined; cursor.advance(), record = cursor.peek()) {
      if (record.offset === track.headOffset) return track.headMs !== undefined;
      const writer = writerOf(record.headers, false);
      if (track === tracks[0] && writer >= 0 && !byWriter.has(writer))
        this.split(partition, siblingsOf(record.headers));
      if ((byWriter.get(writer) ?? tracks[0]) !== track) continue;
      const time = this.ports.timeOf(record);
      track.headOffset = record.offset;
      track.headMs = typeof time === "number" ? this.placeOf(track, time) : undefined;
      if (typeof time === "number") return true;
      void time.then((timeMs) => {
        track.headMs = this.placeOf(track, timeMs);
        this.ports.wake();
      });
      return false;
    }
    track.headOffset = Infinity;
    return cursor.state !== "fetching";
  }

  private placeOf({ cursor, timeMs }: Track, timestampMs: number): number {
    return this.ports.wrongClocks?.placeOf(cursor, { timestampMs, timeMs }) ?? timestampMs;
  }

  /** The track that may still get an earlier record. It is `head` itself until a sample has ruled out unknown partitions. */
  private awaitedBy(head: Track, credibleMs: number): Track | undefined {
    const { headOffset, headMs = 0 } = head;
    const { name, endOffset } = head.partition;
    if (headOffset >= endOffset) return head;
    const isSettled = headOffset < (this.progress!.settledOffsets.get(name) ?? 0);
    for (const partition of this.partitions) {
      for (const track of partition.tracks) {
        const { writer } = track;
        if (track.headOffset < Infinity || (track.timeMs > headMs && track.timeMs <= credibleMs)) continue;
        if (writer === undefined && partition.hasWriters) continue;
        if (track.cursor.position < partition.endOffset) return track;
        // The track is at its end. It need not be awaited if its writer is past the record's time or idle. Without a known
        // writer, the record must have existed for the idle time.
        const yields = writer ? writer.timeMs > headMs || headOffset < (writer.idleOffsets.get(name) ?? 0) : isSettled;
        if (!yields) return track;
      }
    }
    return undefined;
  }

  private waitFor({ cursor, partition, headOffset }: Track): void {
    if (performance.now() - (this.waitingSinceMs ??= performance.now()) > LONG_WAIT_MS) {
      this.ports.warn(
        `The query holds records back, because earlier ones may still arrive in ${partition.span.topic}. ` +
          "Check that topic for an open transaction, and its queries for a pause, a failure or a backlog. " +
          "With moldau.upstream.idle.ms = 0, a query does not wait.",
      );
    }
    if (this.isSampling) return;
    this.isSampling = true;
    // A busy topic always has an open transaction, so a reader would never reach the ends of the latest sample.
    const keepsSample = headOffset === Infinity && cursor.position < partition.endOffset;
    void this.ports.sample().then((progress) => {
      this.isSampling = false;
      if (!keepsSample) this.sampled = progress;
      this.ports.wake();
    });
  }

  private adopt(progress: Progress): void {
    this.progress = progress;
    this.sampled = undefined;
    for (const partition of this.partitions) {
      const writers = new Map(progress.writers.get(partition.span.topic)?.map((writer) => [writer.id, writer]));
      this.split(partition, writers.keys());
      for (const [id, track] of partition.byWriter) track.writer = writers.get(id);
      partition.endOffset = progress.ends.get(partition.name) ?? 0;
      partition.hasWriters = partition.tracks.some(({ writer }) => writer !== undefined);
    }
  }

  /**
   * Gives each of these writers its own track. It starts at the position of the first track, which has not passed a record of
   * theirs.
   */
  private split(partition: Partition, writers: Iterable<number>): void {
    for (const writer of writers) {
      if (partition.byWriter.has(writer) || this.cursors.length >= TRACKS_MAX) continue;
      partition.byWriter.set(writer, this.addTrack(partition, partition.tracks[0]!.cursor.position));
    }
  }

  private addTrack(partition: Partition, from: number): Track {
    const cursor = this.ports.open({ ...partition.span, from });
    const track = { partition, cursor, writer: undefined, headOffset: Infinity, headMs: undefined, timeMs: -Infinity };
    partition.tracks.push(track);
    this.cursors.push(cursor);
    return track;
  }
}

/**
 * Returns the track of a partition whose record is next. A record without a known writer may update a row of any writer, so it
 * neither overtakes nor is overtaken.
 */
function firstOf(tracks: readonly Track[]): Track | undefined {
  const rest = tracks[0]!;
  let first: Track | undefined;
  for (const track of tracks) {
    if (track.headOffset >= rest.headOffset) continue;
    if (first === undefined || (track.headMs! - first.headMs! || track.headOffset - first.headOffset) < 0)
      first = track;
  }
  return first ?? (rest.headOffset < Infinity ? rest : undefined);
}
