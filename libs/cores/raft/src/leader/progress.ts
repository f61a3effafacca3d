import { type Uuid, ZERO_UUID } from "@moldau/base";
import type { SnapshotMetadata } from "../messages";

/**
 * What a leader knows about another member.
 *
 * - `probe`: it is not known up to where the logs agree. One append at a time; the next one after a response, also to a heartbeat.
 * - `replicate`: the logs agree up to `match`. Appends are sent without waiting for responses, within the in-flight limits.
 * - `snapshot`: the log does not have the entries any more that the member needs. It gets the snapshot, one chunk at a time.
 *
 * probe → replicate: an append was accepted. replicate → probe: one was rejected, because others were lost or reordered.
 * probe | replicate → snapshot: `next` is before the log's base. snapshot → replicate: the member has the snapshot's index.
 */
export interface Progress {
  /** The member's disk; ZERO_UUID for a static voter until its first response. */
  directoryId: Uuid;
  /** Former disks of the node: late messages from them are ignored. */
  retired: readonly Uuid[];
  /** The heartbeat round that began when the last retired disk was replaced. A response to this or a later round is not late. */
  retiredAtRound: number;
  /** Whether the member is a voter that may have lost votes or entries with its disk. */
  recovering: boolean;
  /** The entry that this leader appended for its recovery: see recovery.ts. */
  recoverIndex: number | undefined;
  /** The tick of its last message. */
  heardAt: number;
  phase:
    | { kind: "probe"; waiting: boolean }
    | { kind: "replicate"; inflight: { lastIndex: number; bytes: number }[]; inflightBytes: number }
    | { kind: "snapshot"; snapshot: SnapshotMetadata; offset: number; requestedAt: number };
  /** The member has everything up to this index on disk. */
  match: number;
  /** The index of the next entry to send. */
  next: number;
  /** The last commit index that was sent to it. */
  sentCommit: number;
  /** The last heartbeat round that it answered. */
  round: number;
  /** It has sent a message since the last check of the quorum. */
  active: boolean;
}

export function newProgress(lastIndex: number, now: number, directoryId: Uuid = ZERO_UUID): Progress {
  return {
    directoryId,
    retired: [],
    retiredAtRound: 0,
    recovering: false,
    recoverIndex: undefined,
    heardAt: now,
    phase: { kind: "probe", waiting: false },
    match: 0,
    next: lastIndex + 1,
    sentCommit: 0,
    round: 0,
    active: true,
  };
}

export function becomeProbe(progress: Progress, next: number): void {
  progress.phase = { kind: "probe", waiting: false };
  progress.next = Math.max(1, next);
}

export function becomeReplicate(progress: Progress): void {
  progress.phase = { kind: "replicate", inflight: [], inflightBytes: 0 };
  progress.next = progress.match + 1;
}

/** Notes that the member has accepted everything up to `index`, and removes these appends from those in flight. */
export function acknowledge(progress: Progress, index: number): void {
  if (index > progress.match) progress.match = index;
  if (progress.next <= progress.match) progress.next = progress.match + 1;
  const { phase } = progress;
  if (phase.kind !== "replicate") return;
  let freed = 0;
  while (freed < phase.inflight.length && phase.inflight[freed]!.lastIndex <= index) {
    phase.inflightBytes -= phase.inflight[freed]!.bytes;
    freed++;
  }
  if (freed > 0) phase.inflight.splice(0, freed);
}
