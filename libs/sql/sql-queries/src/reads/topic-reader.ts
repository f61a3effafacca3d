// The input of one query: the records of several partitions, merged by timestamp.
import { timerMs } from "@moldau/base";
import type { Admin, IncomingRecord } from "@moldau/client";
import type { Range } from "@moldau/sql";
import type { QueryRun } from "../running/query-run";
import { Cursor, type PartitionSpan } from "./cursor";
import { type SharedReads, topicDeleted } from "./shared-reads";
import { TopicWatch } from "./topic-watch";

/** The fetched bytes that one query holds for all its partitions, unless it has very many. */
const QUERY_FETCH_BYTES = 2 * 1024 * 1024;
const FETCH_BYTES_MIN = 16 * 1024;
const FETCH_BYTES_MAX = 256 * 1024;

/** Where to read. Records before `time.from` are skipped; later ones can be out of order, so `time.to` is not used. */
export interface Seek {
  readonly start: "earliest" | "latest";
  readonly time?: Range;
  readonly partition?: Range;
  readonly offset?: Range;
}

export interface FollowOptions {
  readonly onCaughtUp?: () => Promise<void> | undefined;
  /** How long a new record waits for older ones in partitions that are behind it. Windows and joins need that order. */
  readonly idleMs?: number;
}

export type RecordVisitor = (record: IncomingRecord) => Promise<unknown> | undefined | void;

export class TopicReader {
  private readonly watch: TopicWatch;

  constructor(
    private readonly admin: Pick<Admin, "describeTopics" | "listOffsets">,
    private readonly reads: SharedReads,
  ) {
    this.watch = new TopicWatch(admin);
  }

  /** The spans end at the last stable offsets. */
  async spansOf(topic: string, { start, time, partition: wanted, offset }: Seek): Promise<PartitionSpan[]> {
    const { admin } = this;
    const { topicId, partitions } = (await admin.describeTopics([topic]))[0]!;
    const ids = partitions
      .map(({ partition }) => ({ topic, topicId, partition }))
      .filter(({ partition }) => partition >= (wanted?.from ?? 0) && partition <= (wanted?.to ?? Infinity))
      .sort((a, b) => a.partition - b.partition);
    const list = (at: number | "earliest" | "latest") => admin.listOffsets(ids, at, { isolation: "read_committed" });
    const fromMs = time?.from ?? 0;
    // The ends come first: a time that no record has reached then means that there is nothing to read before them.
    const ends = await list("latest");
    const starts = start === "latest" ? ends : await list(fromMs > 0 ? fromMs : "earliest");
    return ids.map((id) => {
      const [first, end] = [starts, ends].map((found) => found.get(`${topic}-${id.partition}`)!) as [number, number];
      const from = Math.max(first < 0 ? end : first, offset?.from ?? 0);
      return { ...id, from: Math.min(from, end), to: Math.min(end, (offset?.to ?? Infinity) + 1) };
    });
  }

  /** Reads to the end of the spans, or until the query has enough rows. */
  scan(spans: readonly PartitionSpan[], run: QueryRun, visit: RecordVisitor): Promise<void> {
    return this.read(
      spans.filter(({ from, to }) => from < to),
      false,
      run,
      visit,
    );
  }

  /** Reads until the query has enough rows, or is ended. The spans must cover all partitions of their topics. */
  follow(spans: readonly PartitionSpan[], run: QueryRun, visit: RecordVisitor, options?: FollowOptions): Promise<void> {
    return this.read(spans, true, run, visit, options);
  }

  private async read(
    spans: readonly PartitionSpan[],
    follows: boolean,
    run: QueryRun,
    visit: RecordVisitor,
    { onCaughtUp, idleMs = 0 }: FollowOptions = {},
  ) {
    const fetchBytes = Math.max(FETCH_BYTES_MIN, Math.min(FETCH_BYTES_MAX, (QUERY_FETCH_BYTES / spans.length) | 0));
    let hasNews = false;
    let resume: (() => void) | undefined;
    let timer: NodeJS.Timeout | undefined;
    const wake = (): void => {
      hasNews = true;
      resume?.();
    };
    const open = (span: PartitionSpan) => new Cursor(this.reads, span, { follows, fetchBytes, wake });
    const cursors = spans.map(open);
    const onAdded = (span: PartitionSpan): void => {
      cursors.push(open(span));
      wake();
    };
    const watches = follows ? this.watchTopics(spans, onAdded, (error) => cursors[0]!.fail(error)) : [];
    const release = (): void => cursors.forEach((cursor) => cursor.release());
    run.signal.addEventListener("abort", wake);
    try {
      run.signal.throwIfAborted();
      while (!run.isSatisfied) {
        hasNews = false;
        const oldest = oldestOf(cursors);
        const waitMs =
          oldest && idleMs > 0 && mayOvertake(oldest, cursors) ? oldest.arrivedMs + idleMs - performance.now() : 0;
        if (oldest !== undefined && waitMs <= 0) {
          const record = oldest.peek()!;
          oldest.advance();
          const pending = visit(record);
          if (pending) await pending;
          if (run.isDue) await run.pause(release);
        } else if (cursors.every(({ state }) => state === "ended")) return;
        else {
          if (cursors.every(({ state }) => state === "atTail")) await onCaughtUp?.();
          if (run.isSatisfied) return;
          if (follows) await run.flush(release);
          if (waitMs > 0) timer = setTimeout(wake, timerMs(waitMs));
          if (!hasNews) await new Promise<void>((resolve) => (resume = resolve));
          clearTimeout(timer);
          await run.pause(release);
        }
      }
    } finally {
      run.signal.removeEventListener("abort", wake);
      for (const stop of watches) stop();
      for (const cursor of cursors) cursor.close();
    }
  }

  /** Returns the functions that end the watches. A new partition is read from its beginning. */
  private watchTopics(
    spans: readonly PartitionSpan[],
    onAdded: (span: PartitionSpan) => void,
    onDeleted: (error: Error) => void,
  ): (() => void)[] {
    const lastSpans = new Map(spans.map((span) => [span.topic, span]));
    return Array.from(lastSpans.values(), ({ topic, topicId, partition }) =>
      this.watch.add(topic, (state) => {
        if (state?.topicId !== topicId) return onDeleted(topicDeleted(topic));
        while (partition + 1 < state.partitionCount)
          onAdded({ topic, topicId, partition: ++partition, from: 0, to: 0 });
      }),
    );
  }
}

/** Undefined if there is no record, or if a partition that is being fetched may have an older one (KIP-695). */
function oldestOf(cursors: readonly Cursor[]): Cursor | undefined {
  let oldest: IncomingRecord | undefined;
  let owner: Cursor | undefined;
  let isFetching = false;
  for (const cursor of cursors) {
    const record = cursor.peek();
    isFetching ||= cursor.state === "fetching";
    if (record === undefined || (oldest !== undefined && record.timestampMs >= oldest.timestampMs)) continue;
    oldest = record;
    owner = cursor;
  }
  return isFetching ? undefined : owner;
}

/** Whether a partition without a record at hand has not yet reached the time of the cursor's next record. */
function mayOvertake(cursor: Cursor, cursors: readonly Cursor[]): boolean {
  const { timestampMs } = cursor.peek()!;
  return cursors.some(({ state, timeMs }) => state === "atTail" && timeMs < timestampMs);
}
