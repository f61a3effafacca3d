import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { CallId } from "@moldau/shards";
import { TOMBSTONES_PER_STEP } from "./group-config";
import type { GroupState } from "./group-state";
import { findGroup, type TypedGroup } from "./group-types";
import { allPartitions } from "./offsets/delete-offsets";
import type { Step } from "./step";

/**
 * DeleteGroups for one group, which must not have members. Deletes its offsets, too, including those of open transactions.
 * Source: GroupCoordinatorShard.deleteGroups.
 */
export function deleteGroup(state: GroupState, call: CallId, { groupId }: { groupId: string }, step: Step): void {
  const found = findGroup(state, groupId);
  const errorCode = check(found);
  if (found !== undefined && errorCode === KafkaError.NONE) {
    for (const [topic, partition] of allPartitions(state, groupId)) {
      step.record({ kind: "offset", groupId, topic, partition, value: null });
    }
    for (const record of found.type.tombstonesOf(found.group)) step.record(record);
  }
  step.answer("deleteGroup", call, errorCode);
}

/** Called before `deleteGroup`, repeatedly: deletes offsets until the rest fits in one step. */
export function deleteGroupOffsets(
  state: GroupState,
  call: CallId,
  { groupId }: { groupId: string },
  step: Step,
): void {
  const errorCode = check(findGroup(state, groupId));
  const some: [topic: string, partition: number][] = [];
  if (errorCode === KafkaError.NONE) {
    for (const each of allPartitions(state, groupId)) {
      some.push(each);
      if (some.length > TOMBSTONES_PER_STEP) break;
    }
  }
  const more = some.length > TOMBSTONES_PER_STEP;
  if (more) {
    some.pop();
    for (const [topic, partition] of some) step.record({ kind: "offset", groupId, topic, partition, value: null });
  }
  step.answer("deleteGroupOffsets", call, { errorCode, more });
}

function check(found: TypedGroup | undefined): KafkaErrorCode {
  if (found === undefined) return KafkaError.GROUP_ID_NOT_FOUND;
  return found.type.isEmpty(found.group) ? KafkaError.NONE : KafkaError.NON_EMPTY_GROUP;
}
