// The loop of `moldau consume`. It polls and prints until it has reached the count or the end, the user interrupts it, or the
// reader of its output is gone, as after `| head`.
import { KafkaError } from "@moldau/base";
import type { Consumer, IncomingRecord } from "@moldau/client";
import { partitionName } from "@moldau/inspect";
import { hasCode } from "@moldau/admin-kit";

export type Ended = "count" | "end" | "interrupted" | "reader-gone";

export interface ConsumeRun {
  consumer: Pick<Consumer, "poll" | "commit" | "assignment">;
  /** Resolves when the records are written; the next poll waits for it. */
  write(records: readonly IncomingRecord[]): Promise<void>;
  count?: number;
  /**
   * When to end: at these offsets by partition (later records are skipped), or when each assigned partition was read to its high
   * watermark, or never.
   */
  end: { kind: "offsets"; ends: ReadonlyMap<string, number> } | { kind: "caught-up" } | { kind: "never" };
  /** Interval of commits; undefined without a group. */
  commitIntervalMs?: number;
  /** Whether the group has assigned partitions, perhaps none. */
  joined?(): boolean;
  interrupted: AbortSignal;
  gone: AbortSignal;
  nowMs(): number;
  onProgress?(records: number): void;
  /** Called once for each long wait for records that exist, with the first partition that has some. */
  onStall?(at: { topic: string; partition: number; position: number }): void;
}

/** Short enough to react to an interruption, long enough to cost nothing. */
const pollMs = 250;
/** A broker whose object store is down responds to fetches of history without records, and without an error. */
const stallMs = 10_000;

/** Errors after which a later commit succeeds: during a rebalance, at worst some records are delivered twice. */
const transientCommitErrors = [
  KafkaError.REBALANCE_IN_PROGRESS,
  KafkaError.ILLEGAL_GENERATION,
  KafkaError.UNKNOWN_MEMBER_ID,
  KafkaError.COORDINATOR_LOAD_IN_PROGRESS,
  KafkaError.COORDINATOR_NOT_AVAILABLE,
  KafkaError.NOT_COORDINATOR,
];

export async function consumeLoop(run: ConsumeRun): Promise<{ records: number; ended: Ended }> {
  const { consumer, count = Infinity, end } = run;
  let records = 0;
  let committedMs = run.nowMs();
  let uncommitted = false;
  /** When to report a stall. It is Infinity after a report, until records arrive again. */
  let stallAtMs = committedMs + stallMs;
  for (;;) {
    if (records >= count) return { records, ended: "count" };
    if (run.gone.aborted) return { records, ended: "reader-gone" };
    if (run.interrupted.aborted) return { records, ended: "interrupted" };
    const left = count - records;
    const polled = await consumer.poll(pollMs, Number.isFinite(left) ? left : undefined);
    const wanted = end.kind === "offsets" ? before(polled, end.ends) : polled;
    if (wanted.length > 0) {
      await run.write(wanted);
      if (run.gone.aborted) return { records, ended: "reader-gone" };
      records += wanted.length;
      uncommitted = true;
      run.onProgress?.(records);
    }
    if (records < count && reachedEnd(run, polled.length)) return { records, ended: "end" };
    const nowMs = run.nowMs();
    if (polled.length > 0) stallAtMs = nowMs + stallMs;
    else if (nowMs >= stallAtMs) {
      const behind = consumer.assignment().find((at) => at.position >= 0 && at.position < endOf(at, end));
      if (behind) run.onStall?.(behind);
      stallAtMs = behind ? Infinity : nowMs + stallMs;
    }
    if (run.commitIntervalMs !== undefined && uncommitted && nowMs - committedMs >= run.commitIntervalMs) {
      await commitUnlessRebalancing(consumer);
      committedMs = run.nowMs();
      uncommitted = false;
    }
  }
}

function endOf(at: { topic: string; partition: number; highWatermark: number }, end: ConsumeRun["end"]): number {
  return end.kind === "offsets" ? (end.ends.get(partitionName(at)) ?? 0) : at.highWatermark;
}

/** A poll returns long runs of one partition, so the end is looked up only where the partition changes. */
function before(records: readonly IncomingRecord[], ends: ReadonlyMap<string, number>): IncomingRecord[] {
  let first: IncomingRecord | undefined;
  let endOffset = 0;
  return records.filter((record) => {
    if (record.partition !== first?.partition || record.topic !== first.topic) {
      first = record;
      endOffset = ends.get(partitionName(record)) ?? 0;
    }
    return record.offset < endOffset;
  });
}

function reachedEnd(run: ConsumeRun, polled: number): boolean {
  const { end, consumer } = run;
  switch (end.kind) {
    case "never":
      return false;
    case "offsets":
      return consumer.assignment().every((at) => at.position >= endOf(at, end));
    case "caught-up": {
      if (polled > 0 || !(run.joined?.() ?? true)) return false;
      return consumer
        .assignment()
        .every((at) => at.position >= 0 && at.highWatermark >= 0 && at.position >= at.highWatermark);
    }
  }
}

async function commitUnlessRebalancing(consumer: Pick<Consumer, "commit">): Promise<void> {
  try {
    await consumer.commit();
  } catch (error) {
    if (!hasCode(error, ...transientCommitErrors)) throw error;
  }
}
