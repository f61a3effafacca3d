import { NO_NODE } from "@moldau/base";
import type { ComparedPartition, ComparedReplica, ReplicaComparison } from "@moldau/extensions";
import {
  compareReplicas,
  endOf,
  leaderlessPartitions,
  type LogSurvey,
  type TopicPartitionImage,
} from "@moldau/control";
import { type MetadataImage, recordLossesOf } from "@moldau/metadata";
import type { ControllerContext } from "../handle/controller-api";
import { SURVEY_PARTITIONS_MAX } from "./survey-logs";

/** A broker that has just died must not delay a health check. */
const DEADLINE_MS = 1_500;

/**
 * Compares the replicas of these topics, or without topics those of the offline partitions, for `moldau cluster replicas`.
 * The result also lists the recorded losses of records, and the files that brokers have *set aside*: records that they kept
 * when they truncated a log.
 */
export async function describeReplicas(
  context: Pick<ControllerContext, "surveyLogs" | "image">,
  names: readonly string[],
): Promise<ReplicaComparison> {
  const image = context.image();
  const topics = [...new Set(names)].flatMap((name) => image.topicsByName.get(name) ?? []);
  const all =
    names.length === 0
      ? leaderlessPartitions(image)
      : topics.flatMap((topic) => topic.partitions.map((partition) => [topic, partition] as const));
  const partitions = all.slice(0, SURVEY_PARTITIONS_MAX);
  const found = await context.surveyLogs({ image, partitions, deadlineMs: DEADLINE_MS, includeSetAside: true });
  return {
    partitions: partitions.map((each) => compared(image, found.survey, each)),
    losses: recordLossesOf(image).filter(({ topic }) => names.length === 0 || names.includes(topic)),
    omitted: all.length - partitions.length,
    setAside: [...found.setAside].flatMap(([brokerId, files]) =>
      files.flatMap(({ topicId, partition, path, from, to, committedTo, expiresMs }) => {
        const topic = image.topicsById.get(topicId);
        if (topic === undefined || (names.length > 0 && !topics.includes(topic))) return [];
        return { topic: topic.name, partition, brokerId, path, from, to, committedTo, expiresMs };
      }),
    ),
  };
}

/**
 * Describes the replicas of one partition. For a partition without a leader, it adds the most complete replica, and the
 * brokers that an election still waits for (`awaited`).
 */
function compared(image: MetadataImage, survey: LogSurvey, wanted: TopicPartitionImage): ComparedPartition {
  const [{ name: topic }, { partition, leader, isr, elr }] = wanted;
  const { logs, awaited, best, emptied, witnesses } = compareReplicas(image, survey, wanted);
  const stateOf = (id: number): ComparedReplica["state"] => {
    if (isr.includes(id)) return id === leader ? "leader" : "in-sync";
    return elr.includes(id) ? "eligible" : "unverified";
  };
  const replicas = [...logs].map(([brokerId, log]): ComparedReplica => {
    if (typeof log === "string") return { brokerId, state: stateOf(brokerId), log };
    const { logStartOffset, highWatermark, logEndOffset, damagedOffsets, sizeBytes } = log;
    const lastEpoch = endOf(log).epoch;
    const facts = { logStartOffset, highWatermark, logEndOffset, lastEpoch, damagedOffsets, sizeBytes };
    return { brokerId, state: stateOf(brokerId), log: facts };
  });
  if (leader !== NO_NODE) return { topic, partition, leader, replicas, awaited: [], mostComplete: NO_NODE };
  const mostComplete = best?.leader ?? NO_NODE;
  return {
    topic,
    partition,
    leader,
    replicas,
    awaited: [...awaited],
    mostComplete,
    ...(awaited.length > 0 && witnesses.length >= 2 && { witnesses: [...witnesses] }),
    ...(emptied.length > 0 && { emptied: [...emptied] }),
  };
}
