import type { KafkaErrorCode } from "@moldau/base";
import type { TimelineMap } from "@moldau/timeline";
import type { Assignment } from "./consumer/assignment";
import type { CommittedOffset, GroupRecord } from "./group-record";
import type { GroupState } from "./group-state";
import type { Step } from "./step";
import type { GroupTimer } from "./timer-key";

/** What groups of all types have. */
export interface Group {
  readonly groupId: string;
  /** The state as ListGroups reports it. */
  readonly state: string;
}

/**
 * The rules of one type of group for the requests that all types share: offsets, listing, deletion and timers. A type implements its
 * own membership protocol in its folder, and is registered in `group-types.ts`.
 * Source: Group.java of Kafka's group coordinator.
 */
export interface GroupType<G extends Group = Group> {
  /** The name as ListGroups reports it. */
  readonly name: string;
  readonly states: readonly G["state"][];
  groupsIn(state: GroupState): TimelineMap<string, G>;
  protocolTypeOf(group: G): string;
  /** The partitions that the members hold, or one member. An assignment that cannot be decoded is undefined. */
  assignmentsOf(state: GroupState, group: G, memberId?: string): (Assignment | undefined)[];

  /** Whether DeleteGroups may delete the group. */
  isEmpty(group: G): boolean;
  /** Whether the group is deleted once it has no offsets. */
  mayExpire(group: G): boolean;
  /** The records that delete the group, apart from its offsets. */
  tombstonesOf(group: G): Iterable<GroupRecord>;

  checkOffsetCommit(group: G, committer: Committer): KafkaErrorCode;
  /** Called for an accepted OffsetCommit, which counts as a heartbeat in the classic protocol. */
  onOffsetCommit(state: GroupState, group: G, memberId: string, step: Step): void;
  checkOffsetFetch(group: G, member: FetchingMember | undefined): KafkaErrorCode;
  checkOffsetDelete(group: G): KafkaErrorCode;
  /** Tells which topics the members subscribe to. The offsets of these topics neither expire nor can be deleted. */
  subscriptionOf(group: G): (topic: string) => boolean;
  /** Tells when the retention time of an offset began, in ms. Undefined while none of the group's offsets may expire. */
  retentionStartOf(group: G): ((committed: CommittedOffset) => number) | undefined;

  /** The members can no longer commit offsets, and have to join again. */
  removeAllMembers(state: GroupState, group: G, reason: string, step: Step): void;
  /** Must ignore the timers of an earlier group of another type with the same id. */
  onTimer(state: GroupState, group: G, timer: GroupTimer, step: Step): void;
  /** Restarts the members' sessions, because their heartbeats failed while the shard had no owner. */
  onLoaded(state: GroupState, group: G, step: Step): void;
}

/** The member that commits offsets, according to the request. */
export interface Committer {
  /** The generation, or the member epoch. */
  readonly generation: number;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly topics: readonly { name: string; partitions: readonly { partitionIndex: number }[] }[];
  readonly transactional: boolean;
  /** Version of OffsetCommit; not used for transactional commits. */
  readonly apiVersion: number;
  /** Error for a commit with a generation if the group does not exist. */
  readonly groupIdNotFound: KafkaErrorCode;
}

/** The member that fetches offsets, since version 9 of OffsetFetch. */
export interface FetchingMember {
  readonly memberId: string | null;
  readonly memberEpoch: number;
}

/** All members of a group, or the one with this id. */
export function selectMembers<M>(
  { members }: { readonly members: { values(): Iterable<M>; get(id: string): M | undefined } },
  memberId: string | undefined,
): M[] {
  return memberId === undefined ? [...members.values()] : [members.get(memberId)].filter((each) => each !== undefined);
}
