// The logs of a partition's replicas side by side, as the controller reports them to administrators.

/** A file with records that a follower has removed from its log, because the leader lacks them. */
export interface SetAsideRecords {
  /** The path on the broker's machine. */
  path: string;
  from: number;
  /** Exclusive. */
  to: number;
  /** The records below this offset were committed. The follower did not learn whether later ones were. */
  committedTo: number;
  /** When the broker deletes the file, in milliseconds since the epoch. */
  expiresMs: number;
}

export interface ComparedLog {
  logStartOffset: number;
  highWatermark: number;
  logEndOffset: number;
  /** The leader epoch of the last record; -1 if there is none. */
  lastEpoch: number;
  /** The number of offsets whose records are corrupt or missing. */
  damagedOffsets: number;
  sizeBytes: number;
}

/** Why a replica's log is unknown. */
export type ReplicaSilence = "down" | "unregistered" | "no-response" | "disk-offline";

export interface ComparedReplica {
  brokerId: number;
  /** `eligible`: outside the ISR, but known to have all committed records (KIP-966). */
  state: "leader" | "in-sync" | "eligible" | "unverified";
  log: ComparedLog | ReplicaSilence;
}

export interface ComparedPartition {
  topic: string;
  partition: number;
  /** -1 if the partition is offline. */
  leader: number;
  replicas: ComparedReplica[];
  /** The brokers for which an offline partition waits, because they may have records that the others lack. */
  awaited: number[];
  /** The broker that an unclean election would choose; -1 if there is none, or the partition has a leader. */
  mostComplete: number;
  /** Set if `moldau.election.witnesses=2` would end the wait: the brokers that were in sync, and show no sign of a loss. */
  witnesses?: number[];
  /** Set if the partition is offline because all running replicas are empty: the brokers that have lost their logs. */
  emptied?: number[];
}

/** Committed records that no replica has any more, and whose offsets the partition uses again; or see `isAborted`. */
export interface RecordLoss {
  topic: string;
  partition: number;
  from: number;
  /** Exclusive. Later records may be lost too, if no remaining checkpoint shows that they were committed. */
  to: number;
  /** The offsets span a transaction whose outcome is lost. It was aborted, although its producer may have committed it. */
  isAborted?: true;
  /** The groups that had read the records, up to 1,000 for a partition. */
  groups?: string[];
}

export interface ReplicaComparison {
  partitions: ComparedPartition[];
  /** The number of further partitions that did not fit into the response. */
  omitted: number;
  setAside: (SetAsideRecords & { topic: string; partition: number; brokerId: number })[];
  /** The losses that have not been acknowledged. */
  losses: RecordLoss[];
}
