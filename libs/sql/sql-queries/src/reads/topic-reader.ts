// The input of one query: the records of several partitions, merged by timestamp.
import { timerMs } from "@moldau/base";
import { type IncomingRecord, KafkaClientError } from "@moldau/client";
import type { Range } from "@moldau/sql";
import type { QueryRun } from "../running/query-run";
import { Cursor, type PartitionSpan } from "./cursor";
import { type Merge, mergeAtHand } from "./merge";
import { type ProgressPorts, ProgressWatch } from "./progress-watch";
import { type SharedReads, topicDeleted } from "./shared-reads";
import { TimedMerge, type TimeOrder } from "./timed-merge";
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
  /** Receives a warning if an open transaction hides the end of a partition. */
  readonly warn?: (message: string) => void;
}

export interface FollowOptions {
  /** When `onCaughtUp` is called again if no record arrives, in wall-clock time. */
  readonly deadlineMs?: () => number;
  readonly onCaughtUp?: () => Promise<void> | undefined;
  /** Set if a record must wait for earlier ones that may still arrive. Windows and joins need that order. */
  readonly order?: TimeOrder | undefined;
}

export type RecordVisitor = (record: IncomingRecord) => Promise<unknown> | undefined | void;

export class TopicReader {
  private readonly watch: TopicWatch;
  private readonly progressWatches = new Map<string, { readonly watch: ProgressWatch; users: number }>();

  constructor(
    private readonly ports: ProgressPorts,
    private readonly reads: SharedReads,
  ) {
    this.watch = new TopicWatch(ports.admin);
  }

  /** The spans end at the last stable offsets. */
  async spansOf(topic: string, { start, time, partition: wanted, offset, warn }: Seek): Promise<PartitionSpan[]> {
    const { admin } = this.ports;
    const { topicId, partitions } = (await admin.describeTopics([topic]))[0]!;
    const ids = partitions
      .map(({ partition }) => ({ topic, topicId, partition }))
      .filter(({ partition }) => partition >= (wanted?.from ?? 0) && partition <= (wanted?.to ?? Infinity))
      .sort((a, b) => a.partition - b.partition);
    const list = (at: number | "earliest" | "latest") => admin.listOffsets(ids, at, { isolation: "read_committed" });
    const fromMs = time?.from ?? 0;
    // The output of a persistent query gets no warning. It nearly always has an open transaction, but no committed record
    // follows that.
    const isChecked = warn !== undefined && this.ports.upstreamPlansOf([topic]).length === 0;
    const highWatermarks = isChecked ? await admin.listOffsets(ids, "latest") : [];
    // The ends come first: a time that no record has reached then means that there is nothing to read before them.
    const ends = await list("latest");
    const [blocked] = [...highWatermarks].find(([name, end]) => ends.get(name)! < end) ?? [];
    if (blocked !== undefined)
      warn?.(
        `Partition ${blocked} has an open transaction, so the result lacks any committed records after offset ${ends.get(blocked)}.`,
      );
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

  /**
   * Opens a cursor for each span, and visits their records in merged order. When no record is at hand, it flushes the results
   * and sleeps until a cursor calls `wake`. With `follows`, it continues past the ends of the spans, and adds new partitions.
   */
  private async read(
    spans: readonly PartitionSpan[],
    follows: boolean,
    run: QueryRun,
    visit: RecordVisitor,
    { onCaughtUp, order, deadlineMs }: FollowOptions = {},
  ) {
    const fetchBytes = Math.max(FETCH_BYTES_MIN, Math.min(FETCH_BYTES_MAX, (QUERY_FETCH_BYTES / spans.length) | 0));
    let hasNews = false;
    let resume: (() => void) | undefined;
    let hasEnded = false;
    const wake = (): void => {
      hasNews = true;
      resume?.();
    };
    const open = (span: PartitionSpan) => new Cursor(this.reads, span, { follows, fetchBytes, wake });
    const lastSpans = new Map(spans.map((span) => [span.topic, span]));
    // A new partition is read from its beginning.
    const extend = (topic: string, partitionCount: number): void => {
      for (let last = lastSpans.get(topic)!; last.partition + 1 < partitionCount; wake()) {
        last = { ...last, partition: last.partition + 1, from: 0, to: 0 };
        lastSpans.set(topic, last);
        merge.add(last);
      }
    };
    const progress = order && this.watchProgress([...lastSpans.keys()], order.idleMs);
    const sample = async () => {
      const sampled = await progress!.watch.next().catch((error: unknown) => {
        if (!(error instanceof KafkaClientError && error.retriable)) cursors[0]!.fail(error);
      });
      if (hasEnded || !sampled) return undefined;
      for (const topic of lastSpans.keys()) extend(topic, sampled.partitionCounts.get(topic)!);
      return sampled;
    };
    const warn = (message: string) => run.errors.note(message);
    const merge: Merge = order ? new TimedMerge({ open, sample, wake, warn, ...order }) : mergeAtHand(open);
    const { cursors } = merge;
    for (const span of spans) merge.add(span);
    const watches = Array.from(follows ? lastSpans.values() : [], ({ topic, topicId }) =>
      this.watch.add(topic, (state) =>
        state?.topicId === topicId ? extend(topic, state.partitionCount) : cursors[0]!.fail(topicDeleted(topic)),
      ),
    );
    const release = (): void => cursors.forEach((cursor) => cursor.release());
    run.signal.addEventListener("abort", wake);
    try {
      run.signal.throwIfAborted();
      while (!run.isSatisfied) {
        hasNews = false;
        const oldest = merge.next();
        if (oldest !== undefined) {
          const record = oldest.peek()!;
          oldest.advance();
          const pending = visit(record);
          if (pending) await pending;
          if (run.isDue) await run.pause(release);
        } else if (cursors.every(({ state }) => state === "ended")) return;
        else {
          const isCaughtUp = cursors.every(({ state }) => state === "atTail");
          if (isCaughtUp) await onCaughtUp?.();
          if (run.isSatisfied) return;
          if (follows) await run.flush(release);
          const waitMs = isCaughtUp && deadlineMs ? deadlineMs() - Date.now() : Infinity;
          const timer = waitMs < Infinity ? setTimeout(wake, timerMs(waitMs)) : undefined;
          if (!hasNews) await new Promise<void>((resolve) => (resume = resolve));
          clearTimeout(timer);
          await run.pause(release);
        }
      }
    } finally {
      hasEnded = true;
      progress?.leave();
      run.signal.removeEventListener("abort", wake);
      for (const stop of watches) stop();
      for (const cursor of cursors) cursor.close();
    }
  }

  private watchProgress(topics: readonly string[], idleMs: number): { watch: ProgressWatch; leave(): void } {
    const key = [idleMs, ...topics.toSorted()].join(" ");
    const shared = this.progressWatches.get(key) ?? { watch: new ProgressWatch(topics, idleMs, this.ports), users: 0 };
    this.progressWatches.set(key, shared);
    shared.users++;
    return { watch: shared.watch, leave: () => void (--shared.users === 0 && this.progressWatches.delete(key)) };
  }
}
