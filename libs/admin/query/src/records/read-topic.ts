// The committed records of a topic, up to the end that it had when the query began.
import { setTimeout as delay } from "node:timers/promises";
import { CliError, hasCode } from "@moldau/admin-kit";
import { KafkaError } from "@moldau/base";
import type { Admin, IncomingRecord } from "@moldau/client";
import type { TimeRange } from "../options";

const FETCH_BYTES_MAX = 1024 * 1024;
const RETRY_MS = 100;

/** A range of offsets in a partition. `to` is exclusive. */
export interface Span {
  readonly topic: string;
  readonly partition: number;
  readonly from: number;
  readonly to: number;
}

export interface Reading {
  readonly admin: Admin;
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
  readonly warn: (message: string) => void;
}

export interface TopicSpans {
  /** All committed records. */
  readonly whole: readonly Span[];
  /** Timestamps need not ascend, so these spans end where `whole` does, and can include records outside the range. */
  readonly inRange: readonly Span[];
}

export async function spansOf(topic: string, { sinceMs }: TimeRange, { admin, warn }: Reading): Promise<TopicSpans> {
  const [described] = await admin.describeTopics([topic]);
  const partitions = described!.partitions
    .map(({ partition }) => ({ topic, partition }))
    .sort((a, b) => a.partition - b.partition);
  // A transaction that is open below this end is still open, or has ended, when the stable end is read.
  const written = await admin.listOffsets(partitions, "latest");
  const [starts, ends, atTime] = await Promise.all([
    admin.listOffsets(partitions, "earliest"),
    admin.listOffsets(partitions, "latest", { isolation: "read_committed" }),
    sinceMs > 0 ? admin.listOffsets(partitions, sinceMs) : undefined,
  ]);
  const offsetIn = (offsets: ReadonlyMap<string, number>, { partition }: { partition: number }) =>
    offsets.get(`${topic}-${partition}`)!;
  const whole = partitions.map((at) => ({ ...at, from: offsetIn(starts, at), to: offsetIn(ends, at) }));
  const blocked = whole
    .filter((span) => span.to < offsetIn(written, span))
    .map(({ partition }) => `${topic}-${partition}`);
  if (blocked.length > 0)
    warn(`the records of ${blocked.join(", ")} from the start of an open transaction on are not included`);
  const inRange = whole.map((span) => {
    const first = atTime ? offsetIn(atTime, span) : span.from;
    return { ...span, from: first < 0 ? span.to : Math.max(first, span.from) };
  });
  return { whole: whole.filter(hasOffsets), inRange: inRange.filter(hasOffsets) };
}

function hasOffsets({ from, to }: Span): boolean {
  return from < to;
}

export interface Fetch {
  /** The records are decoded while they are iterated. */
  readonly records: Iterable<IncomingRecord>;
  /** Includes aborted records, markers, and the gaps of compaction. */
  readonly offsetCount: number;
}

/** Reads one partition after the other. The next fetch is in progress while the caller decodes a fetch. */
export async function* readSpans(spans: readonly Span[], reading: Reading): AsyncGenerator<Fetch> {
  for (const span of spans) {
    let next = fetchFrom(span, span.from, reading);
    for (let offset = span.from; offset < span.to;) {
      const { records, nextOffset } = await next;
      reading.signal.throwIfAborted();
      if (nextOffset < span.to) {
        next = fetchFrom(span, nextOffset, reading);
        // A failure is thrown when `next` is awaited, and must not count as unhandled before that.
        next.catch(() => undefined);
      }
      yield { records: below(span.to, records), offsetCount: Math.min(nextOffset, span.to) - offset };
      offset = nextOffset;
    }
  }
}

function* below(end: number, records: Iterable<IncomingRecord>): Generator<IncomingRecord> {
  for (const record of records) {
    if (record.offset >= end) return;
    yield record;
  }
}

async function fetchFrom(
  { topic, partition }: Span,
  offset: number,
  reading: Reading,
): ReturnType<Admin["readRecords"]> {
  const { admin, signal, timeoutMs, warn } = reading;
  const name = `${topic}-${partition}`;
  try {
    // A new leader, or a download from tiered storage, can return nothing for a while.
    for (const deadlineMs = performance.now() + timeoutMs; performance.now() < deadlineMs;) {
      const fetched = await admin.readRecords(
        { topic, partition, offset },
        { bytesMax: FETCH_BYTES_MAX, isolation: "read_committed" },
      );
      if (fetched.nextOffset > offset) return fetched;
      await delay(RETRY_MS, undefined, { signal });
    }
  } catch (error) {
    if (!hasCode(error, KafkaError.OFFSET_OUT_OF_RANGE)) throw error;
    const start = (await admin.listOffsets([{ topic, partition }], "earliest")).get(name)!;
    if (start <= offset) throw error;
    warn(`offsets ${offset} to ${start - 1} of ${name} were deleted before they could be read`);
    return { records: [], nextOffset: start };
  }
  throw new CliError(`the records of ${name} from offset ${offset} do not arrive; see moldau cluster health`);
}
