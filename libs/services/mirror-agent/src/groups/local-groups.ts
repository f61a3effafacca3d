// Reads and writes the groups of this cluster.
import { addTo, KafkaError, type NodeId, shardOf } from "@moldau/base";
import type { ProtocolCall } from "@moldau/client";
import { MIRROR_CLIENT_ID } from "@moldau/host";
import { GROUP_METADATA_TOPIC, groupCopyClientId, type MirroredGroup } from "@moldau/metadata";
import type { GroupOffset } from "@moldau/mirror";
import { Reader, Writer } from "@moldau/protocol";
import { NODE_PRINCIPAL } from "@moldau/security";
import { sleep, withinOrThrow } from "@moldau/timers";
import type { LocalCluster } from "../local-cluster";
import { coordinatorError, errorIn, groupCalls, isActiveState, isCommitted, offsetsIn } from "./group-calls";

const TIMEOUT_MS = 10_000;
const ATTEMPTS_MAX = 20;
const RETRY_PAUSE_MS = 100;
/** The errors to retry. FENCED_STATE_EPOCH is temporary if the coordinator has not seen the group's last transition yet. */
const TRANSIENT: readonly number[] = [
  KafkaError.FENCED_STATE_EPOCH,
  KafkaError.COORDINATOR_LOAD_IN_PROGRESS,
  KafkaError.COORDINATOR_NOT_AVAILABLE,
  KafkaError.NOT_COORDINATOR,
];

export interface GroupRef {
  readonly groupId: string;
  readonly isShareGroup: boolean;
}

export interface LocalGroups {
  readonly byId: ReadonlyMap<string, GroupRef & { readonly hasMembers: boolean }>;
  /** Returns false if the group's coordinator has not responded. */
  isKnown(groupId: string): boolean;
}

/** Calls the coordinators directly, because a gateway lists only the groups of the node that it stands for. */
export async function listLocalGroups(local: LocalCluster): Promise<LocalGroups> {
  const { image } = local;
  const topic = image.topicsByName.get(GROUP_METADATA_TOPIC);
  const owners = topic?.partitions.map((_, shard) => image.shardOwner(topic.id, shard)?.ownerId ?? -1) ?? [];
  const byId = new Map<string, GroupRef & { hasMembers: boolean }>();
  const responded = new Set<NodeId>();
  const listAt = async (ownerId: NodeId) => {
    const { key: apiKey, max: apiVersion } = groupCalls.list;
    const writer = new Writer();
    groupCalls.list.write(writer, {}, apiVersion);
    const sender = { clientId: MIRROR_CLIENT_ID, principal: NODE_PRINCIPAL, clientHost: "", byDelegationToken: false };
    const request = { apiKey, apiVersion, body: writer.toBytes(), listener: "", targetNodeId: -1, ...sender };
    const reply = await local.context.peers.coordinator(ownerId).handle(request, local.call());
    if (reply.errorCode) return;
    const { errorCode, groups } = groupCalls.list.read(new Reader(reply.body), apiVersion);
    if (errorCode === KafkaError.NONE) responded.add(ownerId);
    for (const { groupId, groupState, groupType } of groups) {
      byId.set(groupId, { groupId, isShareGroup: groupType === "share", hasMembers: isActiveState(groupState) });
    }
  };
  await Promise.allSettled([...new Set(owners)].filter((ownerId) => ownerId >= 0).map(listAt));
  return { byId, isKnown: (groupId) => owners.length === 0 || responded.has(owners[shardOf(groupId, owners.length)]!) };
}

/** The offsets of each group, or why they are unknown. */
export async function readLocalOffsets(
  local: LocalCluster,
  groups: readonly GroupRef[],
): Promise<Map<string, GroupOffset[] | Error>> {
  if (!local.image.topicsByName.has(GROUP_METADATA_TOPIC)) return new Map(groups.map(({ groupId }) => [groupId, []]));
  const found = new Map<string, GroupOffset[] | Error>();
  const add = (groupId: string, errorCode: number, offsets: GroupOffset[]) => {
    const isKnown = errorCode === KafkaError.NONE || errorCode === KafkaError.GROUP_ID_NOT_FOUND;
    found.set(groupId, isKnown ? offsets : coordinatorError(errorCode));
  };
  const ofKind = (isShareGroup: boolean) =>
    groups.filter((each) => each.isShareGroup === isShareGroup).map(({ groupId }) => ({ groupId, topics: null }));
  const [plain, share] = [ofKind(false), ofKind(true)];
  for (const group of plain.length > 0 ? (await request(local, groupCalls.fetch, { groups: plain })).groups : []) {
    add(group.groupId, errorIn(group, group.topics), offsetsIn(group));
  }
  for (const group of share.length > 0 ? (await request(local, groupCalls.fetchShare, { groups: share })).groups : []) {
    const offsets = group.topics.flatMap(({ topicName: topic, partitions }) =>
      partitions.map(({ partitionIndex, startOffset }) => {
        return { topic, partition: partitionIndex, offset: startOffset, metadata: "" };
      }),
    );
    add(group.groupId, errorIn(group, group.topics), offsets.filter(isCommitted));
  }
  return found;
}

/** @throws MirrorError if the coordinator is unavailable */
export async function localOffsetsOf(local: LocalCluster, group: GroupRef): Promise<GroupOffset[]> {
  const offsets = (await readLocalOffsets(local, [group])).get(group.groupId)!;
  if (offsets instanceof Error) throw offsets;
  return offsets;
}

/**
 * Commits and deletes offsets of a group. The client id carries `entry`, the group's state in the mirror, and the coordinator
 * accepts the request only while that state is current. Leader epochs are omitted, because an offset may have been capped at
 * the local high watermark, where its epoch is unknown.
 * @throws MirrorError
 */
export async function writeLocalOffsets(
  local: LocalCluster,
  { groupId, entry }: { groupId: string; entry: MirroredGroup },
  {
    committed,
    deleted = [],
    keepFinished = false,
  }: { committed: readonly GroupOffset[]; deleted?: readonly GroupOffset[]; keepFinished?: boolean },
): Promise<void> {
  if (committed.length + deleted.length === 0) return;
  // The first such request creates the topic.
  if (!local.image.topicsByName.has(GROUP_METADATA_TOPIC)) {
    await request(local, groupCalls.findCoordinator, { coordinatorKeys: [groupId] });
  }
  const send: Send = (call, message) => request(local, call, message, groupCopyClientId(entry));
  const writer = entry.isShareGroup ? shareWriter : plainWriter;
  if (committed.length > 0) await withRetries(() => writer.commit(send, groupId, committed, keepFinished));
  if (deleted.length > 0) await withRetries(() => writer.delete(send, groupId, deleted));
}

type Send = <Q, S>(call: ProtocolCall<Q, S>, message: NoInfer<Q>) => Promise<S>;
/** Resolves with an error code. */
type Write = (send: Send, groupId: string, offsets: readonly GroupOffset[], keepFinished?: boolean) => Promise<number>;

const plainWriter: Record<"commit" | "delete", Write> = {
  async commit(send, groupId, offsets) {
    const topics = byTopic(offsets, ({ partition, offset, metadata }) => {
      return {
        partitionIndex: partition,
        committedOffset: offset,
        committedLeaderEpoch: -1,
        committedMetadata: metadata,
      };
    });
    return errorIn({}, (await send(groupCalls.commit, { groupId, generationIdOrMemberEpoch: -1, topics })).topics);
  },
  async delete(send, groupId, offsets) {
    const topics = byTopic(offsets, ({ partition }) => ({ partitionIndex: partition }));
    const response = await send(groupCalls.delete, { groupId, topics });
    return errorIn(response, response.topics);
  },
};

const shareWriter: Record<"commit" | "delete", Write> = {
  async commit(send, groupId, offsets, keepFinished) {
    const topics = byTopic(offsets, ({ partition, offset }) => ({
      partitionIndex: partition,
      startOffset: offset,
    })).map(({ name, partitions }) => ({ topicName: name, partitions }));
    const response = await send(groupCalls.commitShare, { groupId, topics, keepFinished });
    return errorIn(response, response.responses);
  },
  // Only whole topics can be deleted, so single partitions are reset to "no offset".
  delete(send, groupId, offsets) {
    return shareWriter.commit(
      send,
      groupId,
      offsets.map((each) => ({ ...each, offset: -1 })),
    );
  },
};

function byTopic<T>(offsets: readonly GroupOffset[], convert: (offset: GroupOffset) => T) {
  const topics = new Map<string, T[]>();
  for (const each of offsets) {
    addTo(topics, each.topic, convert(each));
  }
  return [...topics].map(([name, partitions]) => ({ name, partitions }));
}

async function withRetries(attempt: () => Promise<number>): Promise<void> {
  for (let attempts = 1; ; attempts++) {
    const errorCode = await attempt();
    if (errorCode === KafkaError.NONE) return;
    if (!TRANSIENT.includes(errorCode) || attempts === ATTEMPTS_MAX) throw coordinatorError(errorCode);
    await sleep(RETRY_PAUSE_MS);
  }
}

/** Sends a request with a timeout, because the gateway itself would wait for a coordinator as long as a rebalance may take. */
function request<Q, S>(local: LocalCluster, call: ProtocolCall<Q, S>, message: NoInfer<Q>, clientId?: string) {
  const late = () => coordinatorError(KafkaError.REQUEST_TIMED_OUT);
  return withinOrThrow(TIMEOUT_MS, local.request(call, message, clientId), late);
}
