/**
 * Elections for partitions that have no running replica in their ISR or ELR. The controller asks the replicas for their logs,
 * and elects the most complete one as soon as no other replica can have a committed record that it lacks. Source: KIP-966.
 */
import { NO_NODE, type NodeId, type Steps } from "@moldau/base";
import type { ReplicaSilence } from "@moldau/extensions";
import {
  absenceOf,
  hasOnlineDirectory,
  type MetadataImage,
  type MetadataRecord,
  type PartitionImage,
  partitionKey,
  type TopicImage,
} from "@moldau/metadata";
import { configuredMinIsr, type ControlSettings, elrEnabled, uncleanElectionEnabled } from "../configuration/settings";
import type { Decision } from "../decision";
import {
  committedEndOf,
  type DescribedLog,
  endOf,
  isContainedDespiteEpoch,
  mostComplete,
  reaches,
} from "./compare-logs";
import { isActiveBroker, mayLead, partitionsOf } from "./leadership";
import { changePartition, type Elected } from "./partition-change";

export interface BrokerLogs {
  readonly brokerEpoch: number;
  /** By `partitionKey`. Each has the leader epoch that the broker knew. */
  readonly logs: ReadonlyMap<string, DescribedLog & { readonly leaderEpoch: number }>;
}

/** The responses of the brokers. */
export type LogSurvey = ReadonlyMap<NodeId, BrokerLogs | "earlier-release">;

export type TopicPartitionImage = readonly [TopicImage, PartitionImage];

export interface Comparison {
  /** In the order of the assignment. */
  readonly logs: ReadonlyMap<NodeId, DescribedLog | ReplicaSilence>;
  /** The replicas that may be more complete than `best`. */
  readonly awaited: readonly NodeId[];
  readonly best: Elected | undefined;
}

export function leaderlessPartitions(image: MetadataImage): TopicPartitionImage[] {
  const found: TopicPartitionImage[] = [];
  for (const each of partitionsOf(image)) if (each[1].leader === NO_NODE) found.push(each);
  return found;
}

export function compareReplicas(image: MetadataImage, survey: LogSurvey, wanted: TopicPartitionImage): Comparison {
  const [, { replicas, isr, elr, lastKnownElr }] = wanted;
  const logs = new Map(replicas.map((id) => [id, logOf(image, survey, wanted, id)]));
  const known = [...logs.values()].filter((log) => typeof log !== "string");
  const wasEligible = [...isr, ...elr, ...lastKnownElr];
  const best = mostComplete(known, wasEligible);
  const isContained = (id: NodeId): boolean => {
    const log = logs.get(id);
    if (best === undefined) return false;
    if (typeof log === "object") return reaches(best, endOf(log)) || isContainedDespiteEpoch(log, best);
    const bounds = known.flatMap(({ absent }) => absent.filter(({ brokerId }) => brokerId === id));
    return bounds.some((bound) => bound.absence === absenceOf(image, id) && reaches(best, bound));
  };
  // An unregistered broker in the ISR has yet to start, after an import. Any other was given up by an administrator.
  const mayReturn = (id: NodeId) => image.brokers.has(id) || isr.includes(id);
  const awaited = replicas.filter((id) => typeof logs.get(id) === "string" && mayReturn(id) && !isContained(id));
  if (best === undefined) return { logs, awaited, best };
  const isComplete =
    wasEligible.some(isContained) &&
    known.every((log) => reaches(best, committedEndOf(log)) || isContained(log.brokerId));
  return { logs, awaited, best: { leader: best.brokerId, unclean: !isComplete } };
}

function logOf(
  image: MetadataImage,
  survey: LogSurvey,
  [topic, partition]: TopicPartitionImage,
  nodeId: NodeId,
): DescribedLog | ReplicaSilence {
  const node = image.brokers.get(nodeId);
  if (node === undefined) return "unregistered";
  if (!isActiveBroker(image, nodeId)) return "down";
  if (!hasOnlineDirectory(image, partition, nodeId)) return "disk-offline";
  const response = survey.get(nodeId);
  if (response === "earlier-release") return response;
  const log = response?.logs.get(partitionKey({ topicId: topic.id, partition: partition.partition }));
  // In an earlier leader epoch or incarnation, the log could still change.
  return response?.brokerEpoch === node.epoch && log?.leaderEpoch === partition.leaderEpoch ? log : "no-response";
}

/** The leader of an unclean election. It is an arbitrary running replica only if none has described its log. */
export function withoutWaiting({ best, logs }: Comparison): Elected | undefined {
  const running = [...logs].find(([, log]) => log === "no-response" || log === "earlier-release");
  return best ?? (running && { leader: running[0], unclean: true });
}

interface RecoveryRound {
  readonly partitions: readonly TopicPartitionImage[];
  readonly survey: LogSurvey;
  /** Topics that allow unclean elections no longer wait for the responses of running brokers. */
  readonly isOverdue: boolean;
}

interface RecoveryOutcome {
  elected: number;
  awaited: Set<NodeId>;
  /** A running broker has to be asked again. */
  lacksResponse: boolean;
}

/** Elects leaders where the survey suffices. */
export function* recoverLeadersInSteps(
  image: MetadataImage,
  settings: Pick<ControlSettings, "topicDefaults">,
  { partitions, survey, isOverdue }: RecoveryRound,
): Steps<Decision<RecoveryOutcome>> {
  const records: MetadataRecord[] = [];
  const reply: RecoveryOutcome = { elected: 0, awaited: new Set(), lacksResponse: false };
  for (const [topic, { partition: index }] of partitions) {
    yield;
    const partition = image.partition(topic.id, index);
    if (partition?.leader !== NO_NODE) continue;
    const comparison = compareReplicas(image, survey, [topic, partition]);
    const lacksResponse = [...comparison.logs.values()].includes("no-response");
    const mayLose = uncleanElectionEnabled(image, settings, topic.name) && (isOverdue || !lacksResponse);
    const change = changePartition({
      topicId: topic.id,
      partition,
      isAcceptableLeader: (nodeId) => mayLead(image, partition, nodeId),
      minIsr: configuredMinIsr(image, settings, topic.name),
      elrEnabled: elrEnabled(image),
      lastResort: safeLeader(image, partition, comparison) ?? (mayLose ? withoutWaiting(comparison) : undefined),
    });
    if (change?.value.leader !== undefined) reply.elected = records.push(change);
    else {
      for (const nodeId of comparison.awaited) reply.awaited.add(nodeId);
      reply.lacksResponse ||= lacksResponse;
    }
  }
  return { records, reply };
}

function safeLeader(image: MetadataImage, partition: PartitionImage, comparison: Comparison): Elected | undefined {
  if (comparison.awaited.length === 0) return comparison.best;
  if (![...comparison.logs.values()].includes("earlier-release")) return undefined;
  // During an upgrade, logs cannot be compared, so a killed replica is trusted as it is in earlier releases.
  const leader = partition.lastKnownElr.find((nodeId) => mayLead(image, partition, nodeId));
  return leader === undefined ? undefined : { leader, unclean: false };
}
