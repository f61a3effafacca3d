/**
 * Elections for partitions that have no running replica in their ISR or ELR. The controller asks the replicas for their logs,
 * and elects the most complete one as soon as no other replica can have a committed record that it lacks. Source: KIP-966.
 *
 * The ELR (eligible leader replicas) are replicas outside the ISR that have all committed records. A doubt is a stored reason why
 * a replica's log may lack records, such as a missing volume. The bucket is the object store of tiered storage.
 *
 * No other replica can have such a record under either of two rules:
 * 1. Every other replica has described its log, or is known to be behind, or was unregistered.
 * 2. Enough witnesses have described their logs, and the most complete log contains each of them. A witness is a member of the last
 *    known ELR whose log shows no sign of a loss. This rule needs moldau.election.witnesses, because it can give up an intact replica.
 *
 * Proof of rule 2. A record is committed only when all members of the ISR have written it, and none is committed while the ISR is
 * below min.insync.replicas. A replica enters the last known ELR only from the ISR or ELR, and the list is emptied by the first change
 * after which records can be committed without its members. So each member has written every committed record. A member is removed
 * when its broker registers without proof that its writes have survived, that is, without a clean stop, synced writes, or the same
 * boot of its kernel. So a witness still has every committed record, unless its disk has gone back to an earlier state without a sign,
 * as after the restore of a snapshot. If that has happened to fewer disks than there are witnesses, one witness is complete, and so is
 * a log that contains it. Hence two witnesses tolerate one such disk, whatever the absent replicas have.
 *
 * An empty directory is no evidence: while all running replicas are empty, and one of them has lost a log that may have had records,
 * rule 1 does not apply. The partition then waits for a volume, or for an unclean election. If no volume is missing, there is nothing to
 * wait for, and a partition with records in the bucket continues from there.
 */
import { NO_NODE, type NodeId, type Steps, type Uuid } from "@moldau/base";
import type { ReplicaSilence } from "@moldau/extensions";
import {
  absenceOf,
  clearReplicaDoubts,
  hasOnlineDirectory,
  type MetadataImage,
  type MetadataRecord,
  type PartitionImage,
  partitionKey,
  replicaDoubtsOf,
  recordLossRecord,
  storeReplicaDoubt,
  type TopicImage,
} from "@moldau/metadata";
import { type ControlSettings, uncleanElectionEnabled, witnessesNeeded } from "../configuration/settings";
import { usesBucket } from "../configuration/tiering";
import type { Decision } from "../decision";
import {
  committedEndOf,
  type DescribedLog,
  endOf,
  isContainedDespiteEpoch,
  mostComplete,
  reaches,
} from "./compare-logs";
import { isActiveBroker, mayLead, NO_SILENCES, partitionsOf, type Silences, unchangedPartition } from "./leadership";
import { changePartition, type Elected } from "./partition-change";

export interface BrokerLogs {
  readonly brokerEpoch: number;
  /** The broker's logs, by `partitionKey`. Each has the leader epoch that the broker knew. */
  readonly logs: ReadonlyMap<string, DescribedLog & { readonly leaderEpoch: number }>;
}

/** The responses of the brokers. */
export type LogSurvey = ReadonlyMap<NodeId, BrokerLogs>;

export type TopicPartitionImage = readonly [TopicImage, PartitionImage];

export interface Comparison {
  /** The replicas' logs, in the order of the assignment. */
  readonly logs: ReadonlyMap<NodeId, DescribedLog | ReplicaSilence>;
  /** The replicas that may be more complete than `best`. */
  readonly awaited: readonly NodeId[];
  readonly best: Elected | undefined;
  /** The witnesses, if `best` contains all of their logs. */
  readonly witnesses: readonly NodeId[];
  /** The brokers that have lost their logs, if `best` is empty and not known to be complete. */
  readonly emptied: readonly NodeId[];
  /** A broker has started without the volume that has its log. */
  readonly lacksVolume: boolean;
  /** The records below this offset were committed, as the checkpoint of a shortened log shows. */
  readonly committedEnd: number;
}

export function leaderlessPartitions(image: MetadataImage): TopicPartitionImage[] {
  const found: TopicPartitionImage[] = [];
  for (const [topic, partition] of partitionsOf(image))
    if (partition.leader === NO_NODE) found.push([topic, partition]);
  return found;
}

/** Finds the most complete of the logs that the brokers have described for a partition, and the replicas that are still awaited. */
export function compareReplicas(image: MetadataImage, survey: LogSurvey, wanted: TopicPartitionImage): Comparison {
  const [{ id: topicId }, { partition, replicas, isr, elr, lastKnownElr }] = wanted;
  const doubts = replicaDoubtsOf(image, { topicId, partition });
  const committedEnd = Math.max(...replicas.map((id) => doubts.get(id)?.committedEnd ?? 0));
  const lacksVolume = replicas.some((id) => doubts.get(id)?.missingVolume !== undefined);
  const logs = new Map(replicas.map((id) => [id, logOf(image, survey, wanted, id)]));
  const known = [...logs.values()].filter((log) => typeof log !== "string");
  const wasEligible = [...isr, ...elr, ...lastKnownElr];
  const best = mostComplete(known, wasEligible);
  // A replica is contained if `best` has all of its records. For an absent replica, the other brokers' logs may give a bound
  // for its end, which holds only during the same absence.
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
  if (best === undefined) return { logs, awaited, best, witnesses: [], emptied: [], lacksVolume, committedEnd };
  const isComplete =
    best.logEndOffset >= committedEnd &&
    wasEligible.some(isContained) &&
    known.every((log) => reaches(best, committedEndOf(log)) || isContained(log.brokerId));
  const showsNoLoss = (log: DescribedLog) =>
    !doubts.has(log.brokerId) &&
    log.damagedOffsets === 0 &&
    log.logEndOffset >= committedEnd &&
    known.every((other) => reaches(log, committedEndOf(other)));
  const witnesses = known.filter((log) => lastKnownElr.includes(log.brokerId) && showsNoLoss(log)).map(brokerIdOf);
  const hasLostLog = (id: NodeId) => doubts.get(id)?.isEmptied ?? doubts.get(id)?.missingVolume !== undefined;
  return {
    logs,
    awaited,
    best: { leader: best.brokerId, unclean: !isComplete },
    witnesses: witnesses.every(isContained) ? witnesses : [],
    emptied: best.logEndOffset === 0 && !isComplete ? replicas.filter(hasLostLog) : [],
    lacksVolume,
    committedEnd,
  };
}

function brokerIdOf({ brokerId }: DescribedLog): NodeId {
  return brokerId;
}

/** Returns a replica's description of its log, or the reason why there is no current one. */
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
  const log = response?.logs.get(partitionKey({ topicId: topic.id, partition: partition.partition }));
  // In an earlier leader epoch or incarnation, the log could still change.
  return response?.brokerEpoch === node.epoch && log?.leaderEpoch === partition.leaderEpoch ? log : "no-response";
}

/** The leader of an unclean election. It is an arbitrary running replica only if none has described its log. */
export function withoutWaiting({ best, logs }: Comparison): Elected | undefined {
  const running = [...logs].find(([, log]) => log === "no-response");
  return best ?? (running && { leader: running[0], unclean: true });
}

/** The records that accompany an election after a comparison. They store the loss if the new leader ends before committed records. */
export function resolvedDoubts(
  image: MetadataImage,
  settings: Pick<ControlSettings, "topicDefaults">,
  { logs, committedEnd }: Comparison,
  { topicId, partitionId, leader = NO_NODE }: { topicId: Uuid; partitionId: number; leader?: NodeId },
): MetadataRecord[] {
  const id = { topicId, partition: partitionId };
  const log = logs.get(leader);
  if (typeof log !== "object" || log.logEndOffset >= committedEnd) return storeReplicaDoubt(image, id, leader, {});
  // The controller does not know where the bucket ends. The leader continues from there, and reports what it then still lacks.
  if (usesBucket(image, settings, image.topicsById.get(topicId)!.name))
    return [...logs.keys()].flatMap((each) =>
      storeReplicaDoubt(image, id, each, each === leader ? { committedEnd } : {}),
    );
  const lost = { from: log.logEndOffset, to: committedEnd };
  return [...clearReplicaDoubts(image, id), recordLossRecord(image, id, lost)];
}

interface RecoveryRound {
  readonly partitions: readonly TopicPartitionImage[];
  readonly survey: LogSurvey;
  /** An election that does not need all replicas has waited long enough for the responses of running brokers. */
  readonly isOverdue: boolean;
  readonly silences?: Silences;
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
  settings: Pick<ControlSettings, "topicDefaults" | "electionWitnesses">,
  { partitions, survey, isOverdue, silences = NO_SILENCES }: RecoveryRound,
): Steps<Decision<RecoveryOutcome>> {
  const records: MetadataRecord[] = [];
  const reply: RecoveryOutcome = { elected: 0, awaited: new Set(), lacksResponse: false };
  for (const [topic, { partition: index }] of partitions) {
    yield;
    const partition = image.partition(topic.id, index);
    if (partition?.leader !== NO_NODE) continue;
    const comparison = compareReplicas(image, survey, [topic, partition]);
    const lacksResponse = [...comparison.logs.values()].includes("no-response");
    const needsNoOthers =
      comparison.witnesses.length >= witnessesNeeded(image, settings) ||
      uncleanElectionEnabled(image, settings, topic.name);
    const stopsWaiting = needsNoOthers && (isOverdue || !lacksResponse);
    const awaitsLogs =
      comparison.emptied.length > 0 && (comparison.lacksVolume || !usesBucket(image, settings, topic.name));
    const safe = awaitsLogs || comparison.awaited.length > 0 ? undefined : comparison.best;
    const change = changePartition({
      ...unchangedPartition(image, settings, topic, partition),
      isAcceptableLeader: (id) => mayLead(image, partition, id) && (survey.has(id) || !silences.isSilent(id)),
      lastResort: safe ?? (stopsWaiting ? withoutWaiting(comparison) : undefined),
    });
    if (change?.value.leader !== undefined) {
      records.push(change, ...resolvedDoubts(image, settings, comparison, change.value));
      reply.elected++;
    } else {
      for (const nodeId of comparison.awaited) reply.awaited.add(nodeId);
      reply.lacksResponse ||= lacksResponse;
    }
  }
  return { records, reply };
}
