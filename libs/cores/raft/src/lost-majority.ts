/**
 * Decides which recovering voters (`recovery.ts`) must vote again after most disks of a static quorum are lost.
 *
 * The plan reinstates exactly as many voters as are missing for a majority. A candidate then needs the vote of every voter that
 * may vote, including all that have kept their logs, so the most complete remaining log wins. With one more voter, a majority
 * could exclude that log. Planning can be repeated: voters that an interrupted attempt has reinstated are no longer recovering,
 * and count towards the majority.
 */
import { NO_NODE, type NodeId } from "@moldau/base";
import { areUnrelated, type LogIdentity } from "./history";

export interface VoterReport {
  readonly nodeId: NodeId;
  readonly leaderId: NodeId;
  readonly isRecovering: boolean;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** Identifies the quorum that wrote the log (`history.ts`). */
  readonly identity: LogIdentity;
}

export type MajorityPlan =
  /** Offsets and epochs of unrelated logs cannot be compared, so the operator has to choose. */
  | { readonly kind: "different-histories" }
  | { readonly kind: "has-leader"; readonly leaderId: NodeId }
  /** These voters have not reported, and may have the most complete log, or a leader. */
  | { readonly kind: "unknown-voters"; readonly nodeIds: readonly NodeId[] }
  | { readonly kind: "too-few-running"; readonly majority: number }
  | { readonly kind: "no-log" }
  /** `nodeIds` is empty if enough voters may vote. `source` has the most complete log. */
  | { readonly kind: "reinstate"; readonly nodeIds: readonly NodeId[]; readonly source: VoterReport };

export interface MajorityFacts {
  readonly voterIds: readonly NodeId[];
  readonly reports: readonly VoterReport[];
  /** The voters whose disks the operator has declared lost, so that they need not report. */
  readonly lostIds: readonly NodeId[];
}

/**
 * Returns the voters to reinstate, which means that they may vote despite their lost disks, or the reason why that is not
 * possible.
 */
export function planMajority({ voterIds, reports, lostIds }: MajorityFacts): MajorityPlan {
  const logs = reports.map(({ identity }) => identity);
  if (logs.some((one) => logs.some((other) => areUnrelated(one, other)))) return { kind: "different-histories" };
  const leader = reports.find(({ nodeId, leaderId }) => leaderId !== NO_NODE && leaderId === nodeId);
  if (leader !== undefined) return { kind: "has-leader", leaderId: leader.nodeId };
  const unknown = voterIds.filter((id) => !lostIds.includes(id) && !reports.some(({ nodeId }) => nodeId === id));
  if (unknown.length > 0) return { kind: "unknown-voters", nodeIds: unknown };
  const majority = Math.floor(voterIds.length / 2) + 1;
  if (reports.length < majority) return { kind: "too-few-running", majority };
  const ranked = reports.toSorted(
    (a, b) => b.lastTerm - a.lastTerm || b.lastIndex - a.lastIndex || a.nodeId - b.nodeId,
  );
  const source = ranked[0]!;
  if (source.lastIndex === 0) return { kind: "no-log" };
  // A recovering voter may have received the log from a leader whose disk was lost next, so the most complete ones come first.
  const recovering = ranked.filter(({ isRecovering }) => isRecovering);
  const lacking = Math.max(0, majority - (reports.length - recovering.length));
  return { kind: "reinstate", nodeIds: recovering.slice(0, lacking).map(({ nodeId }) => nodeId), source };
}

/** The newest entry that a broker has applied. A position that it has read from its disk may have only the offset. */
export interface AppliedEntry {
  readonly nodeId: NodeId;
  readonly offset: number;
  readonly epoch?: number | undefined;
  readonly historyId?: string | undefined;
}

/** The brokers that have applied an entry which `source` lacks, in ascending order. They reject the metadata of that log. */
export function strandedBrokers(source: VoterReport, applied: readonly AppliedEntry[]): NodeId[] {
  const kept = source.identity.historyId;
  const isLacking = ({ offset, epoch = 0, historyId }: AppliedEntry) =>
    offset > source.lastIndex || epoch > source.lastTerm || Boolean(historyId && kept && historyId !== kept);
  return [...new Set(applied.filter(isLacking).map(({ nodeId }) => nodeId))].sort((a, b) => a - b);
}
