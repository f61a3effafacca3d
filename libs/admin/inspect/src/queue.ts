// A share group as a job queue: its members, and how many jobs wait, run and have failed.
import { isTrue, KafkaError } from "@moldau/base";
import type { Admin, ShareGroupDescription, SharePartitionOffsets } from "@moldau/client";
import { partitionName, type TopicPartition } from "@moldau/health";
import { pendingRanges } from "./redrive-progress";

/** Figures that the cluster does not report are null. Apache Kafka reports only the lag. */
export interface QueueFigures {
  /** All unfinished jobs. */
  lag: number | null;
  waiting: number | null;
  running: number | null;
  /** Jobs that wait for their retry backoff or the delivery delay. */
  delayed: number | null;
  /** Jobs that have failed, and whose dead letters are not written yet. */
  deadLettersPending: number | null;
  /** The age of the oldest unfinished job; 0 if there is none. */
  oldestSeconds: number | null;
}

export interface QueuePartition extends TopicPartition, QueueFigures {
  /** Null if the group has not started to read the partition. */
  startOffset: number | null;
  /** Why the figures are missing, or why dead letters cannot be written. */
  error: string | null;
}

export interface DeadLetterSummary {
  topic: string;
  /**
   * The dead letters that were not sent back, including those of other groups that use the topic. Null if the topic is
   * missing or cannot be read.
   */
  records: number | null;
}

export interface QueueSummary extends ShareGroupDescription, QueueFigures {
  type: "share";
  /** Set while `moldau.share.paused` stops the delivery of jobs. */
  isPaused?: true;
  partitions: QueuePartition[];
  /** Null if the group has no dead-letter topic, or this user may not describe the group's configuration. */
  deadLetters: DeadLetterSummary | null;
  /** Why the failed jobs cannot be counted, or why the next dead letter could not be written. */
  deadLetterProblem: string | null;
}

type DeadLetterState = Pick<QueueSummary, "deadLetters" | "deadLetterProblem">;

const ENABLE_KEY = "errors.deadletterqueue.group.enable";

/** Undefined if there is no share group with this id, also on a cluster without share groups. */
export async function readQueue(admin: Admin, groupId: string, nowMs: number): Promise<QueueSummary | undefined> {
  const group = await shareGroupOf(admin, groupId);
  if (group === undefined) return undefined;
  const [offsets, deadLetters, settings] = await Promise.all([
    admin.describeShareGroupOffsets(groupId),
    deadLettersOf(admin, groupId),
    admin.describeConfigs({ type: "group", name: groupId }).catch(() => []),
  ]);
  // With Apache Kafka, the oldest unfinished record is the one at the start offset.
  const untimed = offsets.filter((at) => at.waiting === null && (at.lag ?? 0) > 0 && at.startOffset >= 0);
  const times = await admin
    .recordTimestamps(untimed.map(({ topic, partition, startOffset }) => ({ topic, partition, offset: startOffset })))
    .catch(() => new Map<string, number>());
  const partitions = offsets.map((at) => partitionOf(at, at.oldestTimestampMs ?? times.get(partitionName(at)), nowMs));
  const known = (figure: keyof QueueFigures): number[] => partitions.flatMap((at) => at[figure] ?? []);
  const sum = (figure: keyof QueueFigures): number | null =>
    known(figure).length === 0 ? null : known(figure).reduce((total, each) => total + each);
  return {
    ...group,
    type: "share",
    ...(settings.some(({ name, value }) => name === "moldau.share.paused" && isTrue(value)) && { isPaused: true }),
    lag: sum("lag"),
    waiting: sum("waiting"),
    running: sum("running"),
    delayed: sum("delayed"),
    deadLettersPending: sum("deadLettersPending"),
    oldestSeconds: known("oldestSeconds").length === 0 ? null : Math.max(...known("oldestSeconds")),
    partitions,
    ...deadLetters,
  };
}

/** Undefined if there is no share group with this id, also on a cluster without share groups. */
export async function shareGroupOf(admin: Admin, groupId: string): Promise<ShareGroupDescription | undefined> {
  try {
    return (await admin.describeShareGroups([groupId])).find(({ state }) => state !== "Dead");
  } catch (error) {
    if ((error as { code?: number }).code === KafkaError.UNSUPPORTED_VERSION) return undefined;
    throw error;
  }
}

/** The group's `errors.deadletterqueue.topic.name`; undefined if it has none. */
export async function deadLetterTopicOf(admin: Admin, groupId: string): Promise<string | undefined> {
  const entries = await admin.describeConfigs({ type: "group", name: groupId });
  return entries.find(({ name }) => name === "errors.deadletterqueue.topic.name")?.value || undefined;
}

async function deadLettersOf(admin: Admin, groupId: string): Promise<DeadLetterState> {
  let topic: string | undefined;
  const uncounted = (deadLetterProblem: string | null): DeadLetterState => ({
    deadLetters: topic === undefined ? null : { topic, records: null },
    deadLetterProblem,
  });
  try {
    topic = await deadLetterTopicOf(admin, groupId);
    if (topic === undefined) return uncounted(null);
    const [described] = await admin.describeTopics([topic]);
    // A request for offsets would wait for the missing leader until its time limit.
    if (described!.partitions.some(({ leader }) => leader < 0))
      return uncounted(`the dead-letter topic ${topic} has a partition without a leader`);
    const ranges = await pendingRanges(admin, described!, groupId);
    const records = ranges.reduce((sum, { start, end, sent }) => sum + end - start - sent.size, 0);
    return { deadLetters: { topic, records }, deadLetterProblem: await disabledProblem(admin, topic) };
  } catch (error) {
    const { code, message } = error as Error & { code?: number };
    const prefixNote = topic?.startsWith("dlq.") ? "" : "; by default, its name must also begin with dlq.";
    return uncounted(
      code === KafkaError.UNKNOWN_TOPIC_OR_PARTITION
        ? `the dead-letter topic ${topic} does not exist; create it with ${ENABLE_KEY}=true${prefixNote}`
        : `the failed jobs cannot be counted: ${message}`,
    );
  }
}

/** Reports the missing setting before the first job fails. The user may lack the permission to see it. */
async function disabledProblem(admin: Admin, topic: string): Promise<string | null> {
  const entries = await admin.describeConfigs({ type: "topic", name: topic }).catch(() => []);
  const isDisabled = entries.some(({ name, value }) => name === ENABLE_KEY && value === "false");
  return isDisabled ? `the topic ${topic} accepts no dead letters; set its ${ENABLE_KEY} to true` : null;
}

function partitionOf(at: SharePartitionOffsets, oldestMs: number | undefined, nowMs: number): QueuePartition {
  const { topic, partition, lag, waiting, running, delayed, deadLettersPending } = at;
  const age = oldestMs === undefined || oldestMs < 0 ? null : Math.max(0, nowMs - oldestMs) / 1000;
  return {
    topic,
    partition,
    startOffset: at.startOffset < 0 ? null : at.startOffset,
    lag,
    waiting,
    running,
    delayed,
    deadLettersPending,
    oldestSeconds: lag === 0 ? 0 : age,
    error: at.error?.message ?? at.deadLetterProblem,
  };
}
