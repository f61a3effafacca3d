import { type CoordinatorRecord, type GroupRecords, groupRecords } from "@moldau/protocol";
import { copyKeyValues, copyMetadata, type CurrentAssignment, type MemberState } from "./streams-member";
import type { StreamsRecord } from "./streams-record";
import { type TaskId, taskId, type TaskIds, taskIdsOf, taskListsOf, tasksOf } from "./tasks";
import { copyTopology } from "./topology";

type CurrentValue = NonNullable<GroupRecords["StreamsGroupCurrentMemberAssignment"]["value"]>;

/** Source: MemberState.java of Kafka's streams groups. The numbers differ from those of consumer groups. */
const stateNumbers: Readonly<Record<MemberState, number>> = {
  Stable: 1,
  UnrevokedTasks: 2,
  UnreleasedTasks: 3,
  Unknown: 127,
};

/**
 * Key and value of a streams group's record, in the format of Kafka 4.4. Moldau computes `metadataHash` with
 * another function than Kafka does. A group that moves between the two therefore gets a new epoch, but keeps its assignment.
 */
export function encodeStreamsRecord(record: StreamsRecord): { key: Uint8Array; value: Uint8Array | null } {
  const { groupId } = record;
  switch (record.kind) {
    case "streams group": {
      const value = record.value && {
        epoch: record.value.epoch,
        metadataHash: record.value.metadataHash,
        validatedTopologyEpoch: record.value.validatedTopologyEpoch,
        lastAssignmentConfigs: [...record.value.assignmentConfigs],
      };
      return groupRecords.write("StreamsGroupMetadata", { groupId }, value);
    }
    case "streams topology":
      return groupRecords.write("StreamsGroupTopology", { groupId }, record.value);
    case "streams target epoch": {
      const value = record.value && {
        assignmentEpoch: record.value.epoch,
        assignmentTimestamp: record.value.timestampMs,
      };
      return groupRecords.write("StreamsGroupTargetAssignmentMetadata", { groupId }, value);
    }
    case "streams member": {
      const value = record.value && { ...record.value, clientTags: [...record.value.clientTags] };
      return groupRecords.write("StreamsGroupMemberMetadata", { groupId, memberId: record.memberId }, value);
    }
    case "streams target": {
      const value = record.value && taskListsOf(record.value);
      return groupRecords.write("StreamsGroupTargetAssignmentMember", { groupId, memberId: record.memberId }, value);
    }
    case "streams current": {
      const value = record.value && encodeCurrent(record.value);
      return groupRecords.write("StreamsGroupCurrentMemberAssignment", { groupId, memberId: record.memberId }, value);
    }
  }
}

/**
 * Decodes a streams group's record; undefined for all other kinds. The `copy` functions sort lists and drop unknown tags,
 * because the group compares these values with those of heartbeats by their JSON.
 */
export function decodeStreamsRecord(record: CoordinatorRecord<GroupRecords>): StreamsRecord | undefined {
  switch (record.name) {
    case "StreamsGroupMetadata": {
      const value = record.value && {
        epoch: record.value.epoch,
        metadataHash: record.value.metadataHash,
        validatedTopologyEpoch: record.value.validatedTopologyEpoch,
        assignmentConfigs: copyKeyValues(record.value.lastAssignmentConfigs ?? []),
      };
      return { kind: "streams group", ...record.key, value };
    }
    case "StreamsGroupTopology":
      return { kind: "streams topology", ...record.key, value: record.value && copyTopology(record.value) };
    case "StreamsGroupTargetAssignmentMetadata": {
      const value = record.value && {
        epoch: record.value.assignmentEpoch,
        timestampMs: record.value.assignmentTimestamp,
      };
      return { kind: "streams target epoch", ...record.key, value };
    }
    case "StreamsGroupMemberMetadata":
      return { kind: "streams member", ...record.key, value: record.value && copyMetadata(record.value) };
    case "StreamsGroupTargetAssignmentMember":
      return { kind: "streams target", ...record.key, value: record.value && tasksOf(record.value) };
    case "StreamsGroupCurrentMemberAssignment":
      return { kind: "streams current", ...record.key, value: record.value && decodeCurrent(record.value) };
    default:
      return undefined;
  }
}

function encodeCurrent(current: CurrentAssignment): CurrentValue {
  const { assigned, pendingRevocation: pending } = current;
  const epochsOf = ({ subtopologyId, partitions }: TaskIds) =>
    partitions.map((partition) => current.assignmentEpochs.get(taskId(subtopologyId, partition))!);
  const active = (tasks: Iterable<TaskId>) =>
    taskIdsOf(tasks).map((ids) => ({ ...ids, assignmentEpochs: epochsOf(ids) }));
  const passive = (tasks: Iterable<TaskId>) => taskIdsOf(tasks).map((ids) => ({ ...ids, assignmentEpochs: [] }));
  return {
    memberEpoch: current.memberEpoch,
    previousMemberEpoch: current.previousMemberEpoch,
    state: stateNumbers[current.state],
    activeTasks: active(assigned.active),
    standbyTasks: passive(assigned.standby),
    warmupTasks: passive(assigned.warmup),
    activeTasksPendingRevocation: active(pending.active),
    standbyTasksPendingRevocation: passive(pending.standby),
    warmupTasksPendingRevocation: passive(pending.warmup),
  };
}

function decodeCurrent(value: CurrentValue): CurrentAssignment {
  const assignmentEpochs = new Map<TaskId, number>();
  for (const tasks of [...value.activeTasks, ...value.activeTasksPendingRevocation]) {
    // Kafka 4.1 wrote no assignment epochs.
    tasks.partitions.forEach((partition, index) =>
      assignmentEpochs.set(
        taskId(tasks.subtopologyId, partition),
        tasks.assignmentEpochs?.[index] ?? value.memberEpoch,
      ),
    );
  }
  const states = Object.keys(stateNumbers) as MemberState[];
  return {
    memberEpoch: value.memberEpoch,
    previousMemberEpoch: value.previousMemberEpoch,
    state: states.find((state) => stateNumbers[state] === value.state) ?? "Unknown",
    assigned: tasksOf(value),
    pendingRevocation: tasksOf({
      activeTasks: value.activeTasksPendingRevocation,
      standbyTasks: value.standbyTasksPendingRevocation,
      warmupTasks: value.warmupTasksPendingRevocation,
    }),
    assignmentEpochs,
  };
}
