import { KafkaError } from "@moldau/base";
import { recordAndApply } from "../consumer/record-and-apply";
import type { GroupState } from "../group-state";
import { findGroup } from "../group-types";
import type { Step } from "../step";
import type { ShareRejection } from "./share-calls";
import type { ShareGroup } from "./share-group";

/** The share group, or why there is none. */
export function findShareGroup(state: GroupState, groupId: string): ShareGroup | ShareRejection {
  const isOther = findGroup(state, groupId) !== undefined;
  const errorMessage = isOther ? `Group ${groupId} is not a share group.` : `Group ${groupId} not found.`;
  return state.shareGroups.get(groupId) ?? { errorCode: KafkaError.GROUP_ID_NOT_FOUND, errorMessage };
}

/** Creates the group if the id is unused. A share group never replaces a group of another type, even an empty one. */
export function findOrCreateShareGroup(state: GroupState, groupId: string, step: Step): ShareGroup | ShareRejection {
  if (findGroup(state, groupId) === undefined) {
    const value = { epoch: 1, metadataHash: 0n };
    recordAndApply(state, step, { kind: "share", name: "ShareGroupMetadata", groupId, value });
  }
  return findShareGroup(state, groupId);
}
