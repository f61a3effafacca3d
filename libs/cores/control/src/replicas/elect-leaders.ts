import { atOnce, KafkaError, NO_NODE, type Steps } from "@moldau/base";
import type { MetadataImage, MetadataRecord, TopicImage } from "@moldau/metadata";
import type { ElectLeadersRequest } from "@moldau/protocol";
import { type ApiError, apiError, type Decision, noError } from "../decision";
import { mayLead, partitionsOf, unchangedPartition } from "./leadership";
import { changePartition, type Election } from "./partition-change";
import { compareReplicas, type LogSurvey, resolvedDoubts, withoutWaiting } from "./recover-leaders";
import type { ControlSettings } from "../configuration/settings";

export interface ElectedPartition extends ApiError {
  readonly partitionId: number;
}

export interface Elections {
  readonly errorCode: ApiError["errorCode"];
  readonly replicaElectionResults: readonly { topic: string; partitionResult: readonly ElectedPartition[] }[];
}

const ElectionType = { PREFERRED: 0, UNCLEAN: 1 } as const;

type ElectionSettings = Pick<ControlSettings, "topicDefaults">;

/**
 * Elects the preferred leaders or, in an unclean election, the most complete live replicas, which can lose records. `survey`
 * has the brokers' descriptions of their logs, by which an unclean election compares the replicas. Source: ElectLeaders 0–2,
 * KIP-460.
 */
export function* electLeadersInSteps(
  image: MetadataImage,
  settings: ElectionSettings,
  request: ElectLeadersRequest,
  survey: LogSurvey = new Map(),
): Steps<Decision<Elections>> {
  if (request.electionType !== ElectionType.PREFERRED && request.electionType !== ElectionType.UNCLEAN) {
    return { records: [], reply: { errorCode: KafkaError.INVALID_REQUEST, replicaElectionResults: [] } };
  }
  const election: Election = request.electionType === ElectionType.PREFERRED ? "preferred" : "unclean";
  const records: MetadataRecord[] = [];
  const isForAll = request.topicPartitions === null;
  const wanted =
    request.topicPartitions ??
    [...image.topicsByName.values()].map((topic) => ({
      topic: topic.name,
      partitions: topic.partitions.map((each) => each.partition),
    }));
  const replicaElectionResults: { topic: string; partitionResult: ElectedPartition[] }[] = [];
  for (const { topic: name, partitions } of wanted) {
    const topic = image.topicsByName.get(name);
    const partitionResult: ElectedPartition[] = [];
    for (const partitionId of new Set(partitions)) {
      yield;
      const error = electOne(image, settings, { topic, name, partitionId, election, survey }, records);
      // If all partitions are requested, Kafka lists every topic, but only the partitions that needed an election.
      if (isForAll && error.errorCode === KafkaError.ELECTION_NOT_NEEDED) continue;
      partitionResult.push({ partitionId, ...error });
    }
    replicaElectionResults.push({ topic: name, partitionResult });
  }
  return { records, reply: { errorCode: KafkaError.NONE, replicaElectionResults } };
}

export function electLeaders(...request: Parameters<typeof electLeadersInSteps>): Decision<Elections> {
  return atOnce(electLeadersInSteps(...request));
}

interface Wanted {
  topic: TopicImage | undefined;
  name: string;
  partitionId: number;
  election: Election;
  survey: LogSurvey;
}

/** Adds the records of one partition's election to `records`, and returns the partition's result. */
function electOne(
  image: MetadataImage,
  settings: ElectionSettings,
  wanted: Wanted,
  records: MetadataRecord[],
): ApiError {
  const { topic, name, partitionId, election, survey } = wanted;
  if (topic === undefined) return apiError(KafkaError.UNKNOWN_TOPIC_OR_PARTITION, `No such topic as ${name}`);
  const partition = topic.partitions[partitionId];
  if (partition === undefined) {
    return apiError(KafkaError.UNKNOWN_TOPIC_OR_PARTITION, `No such partition as ${name}-${partitionId}`);
  }
  const needsNoElection =
    election === "preferred" ? partition.leader === partition.replicas[0] : partition.leader !== NO_NODE;
  if (needsNoElection)
    return apiError(KafkaError.ELECTION_NOT_NEEDED, "Leader election not needed for topic partition.");
  const comparison = election === "unclean" ? compareReplicas(image, survey, [topic, partition]) : undefined;
  const change = changePartition({
    ...unchangedPartition(image, settings, topic, partition),
    // An administrator's request does not wait for a silent broker's response.
    isAcceptableLeader: (nodeId) => mayLead(image, partition, nodeId),
    election,
    lastResort: comparison && withoutWaiting(comparison),
  });
  if (change === undefined) {
    return election === "preferred"
      ? apiError(KafkaError.PREFERRED_LEADER_NOT_AVAILABLE, "The preferred leader was not available.")
      : apiError(KafkaError.ELIGIBLE_LEADERS_NOT_AVAILABLE, "Eligible topic partition leaders are not available.");
  }
  records.push(change, ...(comparison ? resolvedDoubts(image, settings, comparison, change.value) : []));
  return noError;
}

/**
 * Returns leadership to preferred replicas, for at most `limit` partitions. A broker gets its partitions back only if other brokers lead
 * more than `imbalancePercent` of those that prefer it. Source: auto.leader.rebalance.enable, leader.imbalance.per.broker.percentage.
 */
export function balanceLeaders(
  image: MetadataImage,
  settings: ElectionSettings,
  options: { imbalancePercent: number; limit: number },
): Decision<{ more: boolean }> {
  const preferredBy = new Map<number, { all: number; elsewhere: number }>();
  for (const [, partition] of partitionsOf(image)) {
    const preferred = partition.replicas[0] ?? NO_NODE;
    const count = preferredBy.get(preferred) ?? { all: 0, elsewhere: 0 };
    preferredBy.set(preferred, count);
    count.all++;
    if (partition.leader !== preferred) count.elsewhere++;
  }
  const records: MetadataRecord[] = [];
  for (const [topic, partition] of partitionsOf(image)) {
    const preferred = partition.replicas[0] ?? NO_NODE;
    const count = preferredBy.get(preferred);
    if (partition.leader === preferred || count === undefined) continue;
    if ((count.elsewhere * 100) / count.all <= options.imbalancePercent) continue;
    if (!mayLead(image, partition, preferred)) continue;
    if (records.length >= options.limit) return { records, reply: { more: true } };
    const change = changePartition({ ...unchangedPartition(image, settings, topic, partition), election: "preferred" });
    if (change !== undefined) records.push(change);
  }
  return { records, reply: { more: false } };
}
