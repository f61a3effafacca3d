/** What a node announces when it joins an election. */
export interface Candidate {
  readonly url: string;
  readonly isEligible: boolean;
  /** Whether the node won the previous election. */
  readonly wasLeader: boolean;
}

/** The messages of an election. A service needs its own only to share a group with other implementations. */
export interface ElectionProtocol {
  /** The protocol type and name of JoinGroup. */
  readonly type: string;
  readonly name: string;
  metadataOf(candidate: Candidate): string;
  /** Chooses the leader, and returns the assignment that all members receive. */
  elect(members: readonly { memberId: string; metadata: string }[]): string;
  /** Returns the leader's URL, or throws an error that explains why there is no leader. */
  leaderIn(assignment: string): string;
}

/**
 * The previous leader stays while it is a member. Otherwise the eligible node with the lowest URL becomes the leader.
 */
export const stickyElection: ElectionProtocol = {
  type: "moldau-leader",
  name: "v0",
  metadataOf: (candidate) => JSON.stringify(candidate),
  elect(members) {
    const eligible = members.flatMap(({ metadata }) => eligibleIn(metadata)).sort((a, b) => (a.url < b.url ? -1 : 1));
    return JSON.stringify({ leader: (eligible.find(({ wasLeader }) => wasLeader) ?? eligible[0])?.url });
  },
  leaderIn(assignment) {
    const { leader } = JSON.parse(assignment) as { leader?: unknown };
    if (typeof leader !== "string") throw new Error("no node is eligible");
    return leader;
  },
};

/** Parses a member's metadata, and returns it if the member is eligible. Unreadable metadata must not prevent the election. */
function eligibleIn(metadata: string): Candidate[] {
  try {
    const candidate = JSON.parse(metadata) as Candidate;
    return candidate.isEligible && typeof candidate.url === "string" ? [candidate] : [];
  } catch {
    return [];
  }
}
