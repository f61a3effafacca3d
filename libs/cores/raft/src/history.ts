/**
 * Keeps the logs of different quorums apart. Raft assumes that two entries with the same index and term are equal, which holds only within
 * one quorum. Controllers that start without their volumes create a second one, with the same node ids and perhaps the same cluster id.
 *
 * The first data entry of a log therefore contains a random id of its history. A log from before such ids gets one in a later entry, and is
 * then called migrated. Each message carries the identity of its sender's log. Until the entry with the id is committed, another leader may
 * replace it, so only committed ids prove that two logs are unrelated. A leader proposes no data while that entry is uncommitted. A later
 * data entry thus proves the commit after a restart too.
 */
import type { EntryLog } from "./entry-log";
import type { Append, RaftMessage } from "./messages";

export interface LogIdentity {
  /** False for a log without data entries. */
  readonly hasData: boolean;
  /** "" if the log has no entry with an id. */
  readonly historyId: string;
  /** The log had data before it got its id. */
  readonly isMigrated: boolean;
  /** Whether the entry with the id is known to be committed; without an id, whether the first data entry is. */
  readonly isCommitted: boolean;
}

export const EMPTY_LOG: LogIdentity = { hasData: false, historyId: "", isMigrated: false, isCommitted: false };

/**
 * `ignore` means that the sender may belong to this quorum, but must not lead this node. `foreign` means that it has another
 * history.
 */
export type HistoryVerdict = "accept" | "ignore" | "foreign";

/** The messages of a leader, or of a node that wants to become one. */
const LEADING: ReadonlySet<RaftMessage["type"]> = new Set([
  "pre-vote",
  "vote",
  "append",
  "heartbeat",
  "snapshot-chunk",
  "timeout-now",
  "recovered",
]);

/** Identifies the first data entry. All logs that began without an id have the same origin, and only their cluster ids differ. */
const originOf = ({ historyId, isMigrated }: LogIdentity): string => (isMigrated ? "" : historyId);
const hasCommittedOrigin = ({ isMigrated, isCommitted }: LogIdentity): boolean => isMigrated || isCommitted;
const hasCommittedId = ({ historyId, isCommitted }: LogIdentity): boolean => historyId !== "" && isCommitted;

/** Whether two logs certainly belong to different quorums. */
export function areUnrelated(one: LogIdentity, other: LogIdentity): boolean {
  if (hasCommittedOrigin(one) && hasCommittedOrigin(other) && originOf(one) !== originOf(other)) return true;
  return hasCommittedId(one) && hasCommittedId(other) && one.historyId !== other.historyId;
}

export interface ReceivingLog {
  readonly identity: LogIdentity;
  /** The entry that `identity.isCommitted` refers to. */
  readonly index: number;
  readonly log: Pick<EntryLog, "termAt">;
}

/** Decides whether this node may process a message, by comparing the identity of the sender's log with its own. */
export function judgeSender(own: ReceivingLog, sender: LogIdentity, message: RaftMessage): HistoryVerdict {
  const { identity } = own;
  if (areUnrelated(identity, sender)) return "foreign";
  if (!identity.hasData || !LEADING.has(message.type)) return "accept";
  const hasOrigin = sender.hasData && originOf(sender) === originOf(identity);
  const hasId = identity.historyId === "" || identity.historyId === sender.historyId;
  if (hasOrigin && hasId) return "accept";
  // A leader of this quorum has every committed entry.
  if (identity.isCommitted || (identity.isMigrated && !hasOrigin)) return "ignore";
  // This node's own id is uncommitted, so a leader may replace it. But if the sender has an entry with the same index and term,
  // and another id, Raft would keep the wrong entry, so the logs must be unrelated.
  return message.type === "append" && claimsToShare(own, message) ? "foreign" : "accept";
}

/** Whether Raft would conclude that the sender has the entry at `index`. The caller knows that it does not. */
function claimsToShare({ index, log }: ReceivingLog, { previousIndex, previousTerm, entries }: Append): boolean {
  const positions = [{ index: previousIndex, term: previousTerm }, ...entries];
  return positions.some((each) => each.index >= index && log.termAt(each.index) === each.term);
}
