/**
 * Turns the balancer's plans into metadata records. Each move is an ordinary reassignment, committed together with an
 * `OwnMove`: a note in the metadata that marks it as the balancer's, so that a new controller can continue it. A *local* move
 * copies a replica between two directories of one broker, and has only the note.
 */
import type { Plan } from "@moldau/balancer";
import type { Steps } from "@moldau/base";
import {
  cordonedBrokers,
  type MetadataImage,
  type MetadataRecord,
  type OwnMove,
  ownMoveRecord,
  ownMovesOf,
  type PartitionImage,
  partitionKey,
} from "@moldau/metadata";
import type { ControlSettings } from "../configuration/settings";
import type { Decision } from "../decision";
import { mayLead } from "../replicas/leadership";
import { isReassigning, type PartitionChange } from "../replicas/partition-change";
import { cancellationOf, reassignmentRecord, reassignmentTo } from "../topics/reassign-partitions";
import type { ClusterLoad } from "./cluster-load";

type Settings = Pick<ControlSettings, "topicDefaults">;

export interface MoveEvent {
  readonly move: OwnMove;
  readonly event: "started" | "finished" | "cancelled";
  readonly cause?: string;
}

/**
 * Whether the partition's running reassignment is still this move. The note alone is no proof: a controller of an earlier
 * release leaves it in place when an operator replaces the move.
 */
export function isOwnReassignment(move: OwnMove, partition: PartitionImage): boolean {
  return move.local === undefined && isReassigning(partition) && hasTargets(partition, move);
}

function hasTargets({ replicas, removing }: PartitionImage, { to }: OwnMove): boolean {
  return replicas.filter((id) => !removing.includes(id)).join() === to.join();
}

/** Starts and cancels the moves of a plan that was made for `basis`. Whatever has changed since then is left to the next plan. */
export function* executePlan(
  image: MetadataImage,
  settings: Settings,
  { plan, basis }: { plan: Pick<Plan, "moves" | "cancellations">; basis: MetadataImage },
): Steps<Decision<MoveEvent[]>> {
  const records: MetadataRecord[] = [];
  const reply: MoveEvent[] = [];
  if (image.brokers !== basis.brokers || cordonedBrokers(image).join() !== cordonedBrokers(basis).join())
    return { records, reply };
  const findIfUnchanged = ({ topic, partition }: { topic: string; partition: number }) => {
    const topicId = basis.topicsByName.get(topic)!.id;
    const key = partitionKey({ topicId, partition });
    const now = image.partition(topicId, partition);
    const own = ownMovesOf(image).get(key);
    if (now?.partitionEpoch !== basis.partition(topicId, partition)!.partitionEpoch) return undefined;
    return isReassigning(now) && own === undefined ? undefined : { topicId, key, now, own };
  };
  for (const cancellation of plan.cancellations) {
    yield;
    const found = findIfUnchanged(cancellation);
    if (found?.own === undefined) continue;
    const { own, now, key } = found;
    const change = cancellationOf(now);
    // The reassignment has changed the order, and with it the preferred leader.
    const targetReplicas = change.targetReplicas.toSorted((a, b) => own.from.indexOf(a) - own.from.indexOf(b));
    records.push(
      ...partitionChangeRecords(image, settings, own, { ...change, targetReplicas }),
      ownMoveRecord(key, null),
    );
    reply.push({ move: own, event: "cancelled", cause: cancellation.reason });
  }
  for (const { places, ...planned } of plan.moves) {
    yield;
    const found = findIfUnchanged(planned);
    if (found === undefined) continue;
    const { topicId, key, now, own } = found;
    const isLocal = planned.goal === "disk" && planned.to.join() === planned.from.join();
    const from = isReassigning(now) ? own!.from : planned.from;
    const move: OwnMove = { ...planned, from, topicId, local: isLocal ? places[0] : undefined };
    const election = move.goal === "leaders" ? "preferred" : "online";
    if (!isLocal)
      records.push(...partitionChangeRecords(image, settings, move, { election, ...reassignmentTo(now, move.to) }));
    reply.push({ move, event: "started" });
    if (move.goal === "leaders") reply.push({ move, event: "finished" });
    else records.push(ownMoveRecord(key, move));
  }
  return { records, reply };
}

/** Forgets the moves that have ended. If a move has chosen another preferred leader, that replica is elected now. */
export function* concludeMoves(
  image: MetadataImage,
  settings: Settings,
  load: ClusterLoad,
): Steps<Decision<MoveEvent[]>> {
  const records: MetadataRecord[] = [];
  const reply: MoveEvent[] = [];
  for (const [key, move] of ownMovesOf(image)) {
    yield;
    const partition = image.partition(move.topicId, move.partition);
    const state = partition === undefined ? "abandoned" : stateOf(image, load, move, partition);
    if (state === "running") continue;
    records.push(ownMoveRecord(key, null));
    if (state === "abandoned") {
      reply.push({
        move,
        event: "cancelled",
        cause: partition ? "the replica has not arrived" : "the topic was deleted",
      });
      continue;
    }
    reply.push({ move, event: "finished" });
    if (move.to[0] !== move.from[0] && partition!.leader >= 0 && mayLead(image, partition!, move.to[0]!)) {
      records.push(...partitionChangeRecords(image, settings, move, { election: "preferred" }));
    }
  }
  return { records, reply };
}

function stateOf(
  image: MetadataImage,
  load: ClusterLoad,
  move: OwnMove,
  partition: PartitionImage,
): "running" | "finished" | "abandoned" {
  if (move.local === undefined) {
    if (!hasTargets(partition, move)) return "abandoned";
    return isReassigning(partition) ? "running" : "finished";
  }
  const { nodeId, path } = move.local;
  if (!partition.replicas.includes(nodeId) || !image.brokers.has(nodeId)) return "abandoned";
  const directories = load.directoriesOf(nodeId);
  // A broker resumes the copy after a restart.
  if (directories === undefined || load.copies.get(partitionKey(move))?.local?.path === path) return "running";
  const present = partition.directories[partition.replicas.indexOf(nodeId)];
  return directories.some((each) => each.id === present && each.path === path) ? "finished" : "abandoned";
}

function partitionChangeRecords(
  image: MetadataImage,
  settings: Settings,
  move: OwnMove,
  change: Partial<PartitionChange>,
): MetadataRecord[] {
  const topic = image.topicsById.get(move.topicId)!;
  const result = reassignmentRecord(image, settings, topic, {
    partition: topic.partitions[move.partition]!,
    ...change,
  });
  return result === undefined ? [] : [result];
}
