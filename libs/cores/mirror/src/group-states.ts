/**
 * Decides to which cluster a mirrored group belongs. It belongs to the cluster in which it has members, and the source wins a
 * tie.
 *
 * - unknown -> following: the source uses it on mirrored topics.
 * - unknown -> local: the source uses it, but this cluster has a group of its own with that id.
 * - unknown -> moved: it has started here on mirrored topics during a cut-over, and may go back.
 * - local -> following: this cluster's group has been deleted. A failback has no such groups, because the members that
 *   remain from before the failure would keep the group's outdated offsets in use.
 * - following -> moving -> moved: a client uses it here while it is empty at the source. The client's gateway decides.
 * - moving -> following: the move has failed or was abandoned.
 * - moved -> following: it runs at the source again, or has no members and no offsets here.
 * - following, local, moved -> unknown: nothing is left to copy or to protect.
 */
import type { MirroredGroupState } from "@moldau/extensions";

export interface GroupFacts {
  readonly state: MirroredGroupState | undefined;
  readonly source: {
    /** It has offsets or assignments in mirrored topics. */
    readonly usesMirror: boolean;
    readonly hasMembers: boolean;
    /** Since the group moved, offsets that are beyond the local ones were committed there. */
    readonly hasAdvanced: boolean;
  };
  readonly local: { readonly hasMembers: boolean; readonly hasOffsets: boolean; readonly hasMirroredOffsets: boolean };
  /** Another mirror of the same source has created the local group. */
  readonly isOfOtherMirror: boolean;
  /** It has been `moving` for longer than a move takes. */
  readonly isAbandoned: boolean;
  readonly isFailback: boolean;
  readonly isForwarding: boolean;
}

/** Returns undefined if the mirror needs no entry for the group. */
export function nextGroupState(facts: GroupFacts): MirroredGroupState | undefined {
  const { state, source, local } = facts;
  switch (state) {
    case undefined:
    case "local": {
      const hasStartedHere = facts.isForwarding && local.hasMirroredOffsets && !source.hasMembers;
      if (!source.usesMirror) return hasStartedHere ? "moved" : undefined;
      const isOwn = !facts.isFailback && (local.hasMembers || local.hasOffsets);
      return isOwn && !facts.isOfOtherMirror ? "local" : "following";
    }
    case "following":
      // Copied offsets are deleted first. Otherwise they would look like those of a local group.
      return source.usesMirror || local.hasMirroredOffsets ? "following" : undefined;
    case "moving":
      return facts.isAbandoned ? "following" : "moving";
    case "moved":
      if (source.hasMembers && source.usesMirror) return "following";
      if (local.hasMembers) return "moved";
      if (local.hasMirroredOffsets) return source.hasAdvanced ? "following" : "moved";
      return source.usesMirror ? "following" : undefined;
  }
}
