// Moves a group from the source to this cluster. A mirrored group is "following" while it runs at the source and its offsets
// are copied, "moving" during their final copy, and "moved" once it runs here. A group can move when it has no members at the
// source, and the mirror has copied the records up to its offsets. That is checked again in the state "moving", in which the
// coordinator rejects the periodic copies of offsets.
import { type MirroredGroupState, stateTopicsByApplication } from "@moldau/extensions";
import { belongsToSource, type MirroredGroup, workloadsOf } from "@moldau/metadata";
import { type GroupOffset, offsetKeyOf, selectsGroup } from "@moldau/mirror";
import { listed } from "@moldau/problems";
import type { Session } from "../session";
import type { SourcePartition } from "../source/source";
import {
  awaitedOffsets,
  copyOffsets,
  entryOf,
  type HighWatermarks,
  mirroredTopicsOf,
  readHighWatermarks,
  sourceEndsOf,
} from "./copy-offsets";
import { localOffsetsOf } from "./local-groups";
import { readGroupAt } from "./source-groups";

type Readiness = { obstacle: string } | { wanted: readonly GroupOffset[]; highWatermarkOf: HighWatermarks };

/**
 * Makes one attempt, and resolves with the obstacle if the group cannot move. Several gateways may complete the same
 * move, so one that has crashed delays no other.
 */
export async function moveGroup(session: Session, groupId: string): Promise<string | undefined> {
  let entry = entryOf(session, groupId);
  if (entry === undefined || !belongsToSource(entry)) return undefined;
  // The periodic review releases such a group too, but it does not run while the source is unreachable.
  if (!selectsGroup(session.mirror.options, groupId)) {
    await storeState(session, { groupId, entry }, undefined);
    return undefined;
  }
  if (entry.state === "following") {
    // A group may wait for hours, and its attempts must not fill the metadata log.
    const readiness = await readinessOf(session, groupId);
    if ("obstacle" in readiness) return readiness.obstacle;
    await storeState(session, { groupId, entry }, "moving");
    entry = { ...entry, state: "moving", version: entry.version + 1 };
  }
  const readiness = await readinessOf(session, groupId);
  if ("obstacle" in readiness) {
    await storeState(session, { groupId, entry }, "following");
    return readiness.obstacle;
  }
  const isMirrored = mirroredTopicsOf(session);
  const all = await localOffsetsOf(session.local, { groupId, isShareGroup: entry.isShareGroup });
  await copyOffsets(session, { groupId, entry, present: all.filter(({ topic }) => isMirrored(topic)), ...readiness });
  await storeState(session, { groupId, entry }, "moved");
  session.local.context.telemetry.log.info({ mirror: session.name, group: groupId }, "group has moved to this cluster");
  return undefined;
}

async function readinessOf(session: Session, groupId: string): Promise<Readiness> {
  const { source } = session;
  const isMirrored = mirroredTopicsOf(session);
  // The request for metadata verifies the cluster id.
  const [group] = await Promise.all([
    readGroupAt(source, groupId, { isMirrored, requireStable: true }),
    source.refresh([]),
  ]);
  if (group.hasMembers) return { obstacle: "it has members at the source" };
  // Kafka Streams restores its state from these topics, so they must have all that was written before the last commit.
  const state = statePartitionsOf(session, groupId).filter(({ topic }) => isMirrored(topic));
  const stateEnds = await sourceEndsOf(session, state);
  const highWatermarkOf = await readHighWatermarks(session, [...group.offsets, ...state]);
  const behind = [
    ...(await awaitedOffsets(session, group.offsets, highWatermarkOf)),
    ...state.filter((each, i) => (highWatermarkOf(each) ?? -1) < (stateEnds[i] ?? Infinity)),
  ];
  if (behind.length > 0) return { obstacle: `the mirror has not copied enough of ${listed(behind.map(offsetKeyOf))}` };
  return { wanted: group.offsets, highWatermarkOf };
}

function statePartitionsOf({ local }: Session, groupId: string): SourcePartition[] {
  const { topicsByName } = local.image;
  const known = { records: workloadsOf(local.image), isGroup: (id: string) => id === groupId };
  return (stateTopicsByApplication(topicsByName.keys(), known).get(groupId) ?? []).flatMap((topic) =>
    topicsByName.get(topic)!.partitions.map(({ partition }) => ({ topic, partition })),
  );
}

/** Stores the group's next state, unless its entry has changed meanwhile. Undefined releases the group from the mirror. */
async function storeState(
  { local, name }: Session,
  { groupId, entry }: { groupId: string; entry: MirroredGroup },
  state: MirroredGroupState | undefined,
): Promise<void> {
  const { version, isShareGroup } = entry;
  await local.change(name, { kind: "groups", transitions: [{ groupId, version, isShareGroup, state }] });
}
