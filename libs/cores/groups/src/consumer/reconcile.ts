import { assert } from "@moldau/base";
import { type Assignment, compareLists, mergeLists, overlaps } from "./assignment";
import type { ConsumerGroup } from "./consumer-group";
import { type ConsumerMember, isReconciledTo, type MemberProgress } from "./consumer-member";

/**
 * Takes a member one step towards its target assignment. `owned` has the partitions that the member reports, or is null if it
 * does not report them. The member first revokes the partitions that are not in its target. Only then does it get the target's
 * epoch, and the free partitions of its target. A partition is free when no member has it assigned or still has to revoke it, so
 * no partition has two owners.
 * - Stable: begins these steps if the member is at an older epoch.
 * - UnrevokedPartitions: waits until the member does not own these partitions, then continues.
 * - UnreleasedPartitions: checks again whether the missing partitions are free.
 * Source: CurrentAssignmentBuilder (KIP-848). A member that reports no partitions and starts on new ones before it gets the response can
 * still work on partitions that another member owns. Neither KIP-848 nor Kafka's coordinator prevents this; Java's client nearly does, as
 * it reports its partitions only when they change.
 */
export function reconcile(group: ConsumerGroup, member: ConsumerMember, owned: Assignment | null): MemberProgress {
  if (isReconciledTo(member, group.targetEpoch)) return member;
  switch (member.state) {
    case "Stable":
      return member.memberEpoch === group.targetEpoch ? member : advance(group, member, member.memberEpoch, owned);
    case "UnrevokedPartitions":
      if (stillOwns(owned, member.pendingRevocation)) return member;
      return advance(group, member, member.memberEpoch + 1, owned);
    case "UnreleasedPartitions":
      return advance(group, member, member.memberEpoch, owned);
    case "Unknown":
      // Written by a later release: the member has to start again without partitions.
      return owned === null || owned.size > 0 ? member : advance(group, member, group.targetEpoch, owned);
  }
}

/**
 * Compares the member's partitions with its target. If it must still revoke some, it gets `epoch` and no new partitions.
 * Otherwise it gets the target's epoch, and the partitions of its target that are free.
 */
function advance(
  group: ConsumerGroup,
  member: ConsumerMember,
  epoch: number,
  owned: Assignment | null,
): MemberProgress {
  const target = group.targetOf(member.memberId);
  const kept = new Map<string, readonly number[]>();
  const revoked = new Map<string, readonly number[]>();
  const assigned = new Map<string, readonly number[]>();
  let unreleased = false;
  for (const topicId of new Set([...target.keys(), ...member.assigned.keys()])) {
    const wanted = target.get(topicId) ?? [];
    const current = member.assigned.get(topicId) ?? [];
    const { both: keeps, onlyA: gives, onlyB: missing } = compareLists(current, wanted);
    // Partitions that the member has just revoked belong to it until that is recorded, so they are not free either.
    const gets = missing.filter((partition) => !group.isOwned(topicId, partition));
    if (gets.length < missing.length) unreleased = true;
    if (keeps.length > 0) kept.set(topicId, keeps);
    if (gives.length > 0) revoked.set(topicId, gives);
    if (keeps.length + gets.length > 0) assigned.set(topicId, mergeLists(keeps, gets));
  }
  // Set even if the epoch stays the same: a late heartbeat with the previous epoch does not know what to revoke.
  const previousMemberEpoch = member.memberEpoch;
  if (revoked.size > 0 && stillOwns(owned, revoked)) {
    return {
      memberEpoch: epoch,
      previousMemberEpoch,
      state: "UnrevokedPartitions",
      assigned: kept,
      pendingRevocation: revoked,
    };
  }
  assertOnlyFreeAreAdded(group, member, assigned);
  return {
    memberEpoch: group.targetEpoch,
    previousMemberEpoch,
    state: unreleased ? "UnreleasedPartitions" : "Stable",
    assigned,
    pendingRevocation: new Map(),
  };
}

function assertOnlyFreeAreAdded(group: ConsumerGroup, member: ConsumerMember, assigned: Assignment): void {
  for (const [topicId, partitions] of assigned) {
    const before = new Set(member.assigned.get(topicId));
    for (const partition of partitions)
      assert(before.has(partition) || !group.isOwned(topicId, partition), "a partition is given to a second member");
  }
}

/** A member that does not report its partitions may own any. */
function stillOwns(owned: Assignment | null, revoked: Assignment): boolean {
  return owned === null || overlaps(owned, revoked);
}
