import { KafkaError } from "@moldau/base";
import type { OffsetDeleteRequest } from "@moldau/protocol";
import type { CallId } from "@moldau/shards";
import { TOMBSTONES_PER_STEP } from "../group-config";
import type { GroupState } from "../group-state";
import { findGroup } from "../group-types";
import type { Step } from "../step";

/**
 * OffsetDelete, version 0 (KIP-496). If a `consumer` group has members, only topics without subscribers are allowed. Pending offsets of
 * open transactions are deleted, too.
 * Source: OffsetMetadataManager.deleteOffsets, ClassicGroup.validateOffsetDelete.
 */
export function deleteOffsets(
  state: GroupState,
  call: CallId,
  { body }: { body: OffsetDeleteRequest },
  step: Step,
): void {
  const reject = (errorCode: number) => step.answer("deleteOffsets", call, { errorCode });
  if (body.groupId === "") return reject(KafkaError.INVALID_GROUP_ID);
  const found = findGroup(state, body.groupId);
  if (found === undefined) return reject(KafkaError.GROUP_ID_NOT_FOUND);
  const errorCode = found.type.checkOffsetDelete(found.group);
  if (errorCode !== KafkaError.NONE) return reject(errorCode);
  const isSubscribedTo = found.type.subscriptionOf(found.group);
  const topics = body.topics.map(({ name, partitions }) => {
    const subscribed = isSubscribedTo(name);
    return {
      name,
      partitions: partitions.map(({ partitionIndex }) => {
        if (subscribed) return { partitionIndex, errorCode: KafkaError.GROUP_SUBSCRIBED_TO_TOPIC };
        if (
          state.offset(body.groupId, name, partitionIndex) !== undefined ||
          state.pending.has(body.groupId, name, partitionIndex)
        ) {
          step.record({ kind: "offset", groupId: body.groupId, topic: name, partition: partitionIndex, value: null });
        }
        return { partitionIndex, errorCode: KafkaError.NONE };
      }),
    };
  });
  step.answer("deleteOffsets", call, { errorCode: KafkaError.NONE, topics });
}

/**
 * Deletes the offsets of deleted topics in all groups. One call writes a limited number of tombstones; `more` asks for another
 * call.
 */
export function forgetTopics(
  state: GroupState,
  call: CallId,
  { topics }: { topics: readonly string[] },
  step: Step,
): void {
  const gone = new Set(topics);
  for (const groupId of new Set([...state.groupsWithOffsets(), ...state.pending.groupIds()])) {
    for (const [topic, partition] of allPartitions(state, groupId, (name) => gone.has(name))) {
      if (step.recordCount === TOMBSTONES_PER_STEP) return step.answer("forgetTopics", call, { more: true });
      step.record({ kind: "offset", groupId, topic, partition, value: null });
    }
  }
  step.answer("forgetTopics", call, { more: false });
}

/** All partitions with a committed or pending offset of the group, without duplicates. `wanted` selects topics. */
export function* allPartitions(
  state: GroupState,
  groupId: string,
  wanted: (topic: string) => boolean = () => true,
): Generator<[topic: string, partition: number]> {
  for (const [topic, partitions] of state.offsetsOf(groupId)) {
    if (!wanted(topic)) continue;
    for (const [partition] of partitions) yield [topic, partition];
  }
  const seen = new Set<string>();
  for (const [topic, partition] of state.pending.partitionsOf(groupId)) {
    const name = `${topic}-${partition}`;
    if (!wanted(topic) || seen.has(name) || state.offset(groupId, topic, partition) !== undefined) continue;
    seen.add(name);
    yield [topic, partition];
  }
}
