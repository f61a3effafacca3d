// What a reset makes a group read again, and what it makes it skip. A consumer group has read exactly the records before its
// offset. A share group has also finished records after its start offset, and a reset usually forgets that.
import type { Admin, QueuedJob } from "@moldau/client";
import { partitionName, type TopicPartition } from "@moldau/health";
import type { GroupOffsets } from "./group-offsets";
import type { ResetPlan } from "./reset-plan";

export interface ResetEffect {
  /** The records that the group has finished and would receive again. Cancelled and failed jobs are among them. */
  repeated: number;
  /** The records that the group has not finished and would never receive. */
  skipped: number;
  /** Whether a queue's figures come from its offsets, which also count transaction markers, instead of its records. */
  isEstimate: boolean;
}

/** One partition's move. Retention has deleted the records below `from`, which is therefore not always `before`. */
interface Move extends TopicPartition {
  from: number;
  to: number;
  end: number;
}

/** Counting reads the records, so it is limited to this many offsets and to this time. */
const COUNTED_OFFSETS_MAX = 20_000;
const COUNTING_MS_MAX = 10_000;
const JOBS_A_PAGE = 200;
const READ_BYTES = 1024 * 1024;

export async function resetEffect(admin: Admin, group: GroupOffsets, plan: ResetPlan): Promise<ResetEffect> {
  // A partition without an offset has neither finished nor pending records.
  const started = plan.offsets.filter(({ before }) => before !== null);
  const [starts, ends] = await Promise.all([
    admin.listOffsets(started, "earliest"),
    admin.listOffsets(started, "latest"),
  ]);
  const moves = started.map(({ topic, partition, before, after }): Move => {
    const name = partitionName({ topic, partition });
    return { topic, partition, from: Math.max(before!, starts.get(name) ?? 0), to: after, end: ends.get(name) ?? 0 };
  });
  if (!group.isShare) {
    const effects = moves.map(({ from, to, end }) => ({ repeated: Math.min(from, end) - to, skipped: to - from }));
    return totalOf(effects, { isEstimate: false });
  }
  const queue = { admin, groupId: group.groupId, keepFinished: plan.keepFinished };
  const offsets = moves.reduce((sum, { from, to, end }) => sum + end - Math.min(from, to), 0);
  // Apache Kafka lists no jobs, and a user who may only describe the topic cannot read them.
  const counted = offsets > COUNTED_OFFSETS_MAX ? undefined : await countEffect(queue, moves).catch(() => undefined);
  return counted ?? estimateEffect(queue, moves);
}

/** Completes a sentence such as "The group would …". */
export function effectText({ repeated, skipped, isEstimate }: ResetEffect, { isShare }: GroupOffsets): string {
  const about = (count: number, noun: string) =>
    `${isEstimate && count > 0 ? "about " : ""}${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`;
  if (!isShare)
    return `read ${about(repeated, "record")} again and skip ${skipped === 0 ? "none" : skipped.toLocaleString("en")}`;
  const including = repeated > 0 ? " (including cancelled and failed ones)" : "";
  return `run ${about(repeated, "finished job")} again${including} and skip ${about(skipped, "unfinished job")}`;
}

interface Queue {
  admin: Admin;
  groupId: string;
  keepFinished: boolean;
}

async function countEffect(queue: Queue, moves: readonly Move[]): Promise<ResetEffect> {
  const deadline = AbortSignal.timeout(COUNTING_MS_MAX);
  const settings = await queue.admin.describeConfigs({ type: "group", name: queue.groupId }).catch(() => []);
  const readsAborted = settings.some(
    ({ name, value }) => name === "share.isolation.level" && value === "read_uncommitted",
  );
  const isolation = readsAborted ? "read_uncommitted" : "read_committed";
  const effects = [];
  for (const move of moves) {
    const { topic, partition, to, end } = move;
    const unfinished = await unfinishedOffsets(queue, move, deadline);
    let repeated = 0;
    for (let offset = keepsState(queue, move, [...unfinished][0]) ? end : to; offset < end;) {
      deadline.throwIfAborted();
      const read = await queue.admin.readRecords({ topic, partition, offset }, { bytesMax: READ_BYTES, isolation });
      for (const record of read.records)
        if (record.offset >= offset && record.offset < end && !unfinished.has(record.offset)) repeated++;
      // An open transaction ends the readable part of the log.
      offset = read.nextOffset > offset ? read.nextOffset : end;
    }
    effects.push({ repeated, skipped: [...unfinished].filter((offset) => offset < to).length });
  }
  return totalOf(effects, { isEstimate: false });
}

/** Returns the offsets of a partition's unfinished jobs, in ascending order. */
async function unfinishedOffsets(queue: Queue, move: Move, deadline: AbortSignal): Promise<Set<number>> {
  const { topic, partition, from, end } = move;
  const isOfMove = (job: QueuedJob) => job.topic === topic && job.partition === partition && job.offset < end;
  const offsets = new Set<number>();
  for (let offset = from - 1; offset < end - 1;) {
    deadline.throwIfAborted();
    const page = await queue.admin.listJobs(queue.groupId, { after: { topic, partition, offset }, limit: JOBS_A_PAGE });
    const jobs = page.filter(isOfMove);
    for (const job of jobs) offsets.add(job.offset);
    offset = jobs.length === JOBS_A_PAGE ? jobs.at(-1)!.offset : end;
  }
  return offsets;
}

/** Assumes that the unfinished jobs are the newest ones, except for the job at the start offset. */
async function estimateEffect(queue: Queue, moves: readonly Move[]): Promise<ResetEffect> {
  const described = await queue.admin.describeShareGroupOffsets(queue.groupId);
  const lags = new Map(described.map((at) => [partitionName(at), at.lag]));
  const effects = moves.map((move) => {
    const { from, to, end } = move;
    const unfinished = lags.get(partitionName(move)) ?? end - from;
    const skipped = to <= from ? 0 : Math.min(unfinished, Math.max(1, unfinished - (end - to)));
    return { repeated: keepsState(queue, move, from) ? 0 : end - to - (unfinished - skipped), skipped };
  });
  return totalOf(effects, { isEstimate: true });
}

/** Whether the jobs after the new start offset keep their state, by the rule of `Admin.alterShareGroupOffsets`. */
function keepsState({ keepFinished }: Queue, { from, to }: Move, oldestUnfinished: number | undefined): boolean {
  return keepFinished ? to >= from : to - 1 === oldestUnfinished;
}

function totalOf(
  effects: readonly Omit<ResetEffect, "isEstimate">[],
  { isEstimate }: Pick<ResetEffect, "isEstimate">,
): ResetEffect {
  const sum = (figure: "repeated" | "skipped") => effects.reduce((total, each) => total + Math.max(0, each[figure]), 0);
  return { repeated: sum("repeated"), skipped: sum("skipped"), isEstimate };
}
