// After a partition has lost records, a group whose offset is beyond the first lost record would skip new records. Such an offset
// is outdated (`rewinds.ts`). To cut it is to record a replacement, which is not beyond that record.
import type { CallId } from "@moldau/shards";
import type { GroupCalls, OutdatedOffset } from "../group-calls";
import { TOMBSTONES_PER_STEP } from "../group-config";
import type { GroupState } from "../group-state";
import { findGroup } from "../group-types";
import type { Step } from "../step";
import { afterRewinds } from "./rewinds";

/**
 * Lists some of the outdated offsets. A partition with a pending offset of an open transaction has to wait, because a later
 * record would override that offset even if its transaction commits.
 */
export function findOutdatedOffsets(state: GroupState, call: CallId, step: Step): void {
  const offsets: OutdatedOffset[] = [];
  let awaitsTransaction = false;
  for (const each of outdatedOffsetsIn(state)) {
    if (state.pending.has(each.groupId, each.topic, each.partition)) awaitsTransaction = true;
    else offsets.push(each);
    if (offsets.length === TOMBSTONES_PER_STEP) break;
  }
  step.answer("findOutdatedOffsets", call, { offsets, awaitsTransaction });
}

function* outdatedOffsetsIn(state: GroupState): Generator<OutdatedOffset> {
  for (const groupId of state.groupsWithOffsets()) {
    for (const [topic, partitions] of state.offsetsOf(groupId)) {
      for (const [partition, committed] of partitions) {
        const rewound = afterRewinds(committed, state.cluster.rewinds(topic, partition));
        if (rewound === undefined) continue;
        yield { groupId, topic, partition, offset: committed.offset, firstLostOffset: rewound.firstLostOffset };
      }
    }
  }
}

/**
 * Replaces those of the offsets that are still outdated, and removes the members, which may not notice the loss. A member's position
 * may be beyond the rewind even if its committed offset is not. A removed member cannot commit that position, and fetches the offsets
 * when it joins again.
 */
export function cutOffsets(state: GroupState, call: CallId, ask: GroupCalls["cutOffsets"]["ask"], step: Step): void {
  const reasons = new Map<string, string>();
  for (const { groupId, topic, partition } of ask.offsets) {
    const committed = state.offset(groupId, topic, partition);
    const value = committed && afterRewinds(committed, state.cluster.rewinds(topic, partition))?.replacement;
    if (value === undefined || state.pending.has(groupId, topic, partition)) continue;
    step.record({ kind: "offset", groupId, topic, partition, value });
    reasons.set(groupId, `${topic}-${partition} may have lost records`);
  }
  for (const [groupId, reason] of reasons) {
    const found = findGroup(state, groupId);
    found?.type.removeAllMembers(state, found.group, reason, step);
  }
  step.answer("cutOffsets", call, null);
}
