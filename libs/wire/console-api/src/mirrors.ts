export interface MirrorLag {
  /** Null if unknown, and after this cluster has taken over. */
  lagSeconds: number | null;
  lagRecords: number | null;
  stoppedPartitions: number;
}

export interface MirrorRow extends MirrorLag {
  name: string;
  bootstrap: string[];
  phase: "mirroring" | "forwarding" | "draining" | "promoted" | "failed-over";
  isPaused: boolean;
  hasEnded: boolean;
  topics: number;
  bytesPerSecond: number;
  /** What the health check finds. */
  findings: { isDegraded: boolean; message: string }[];
}

export interface Mirror extends MirrorRow {
  sourceClusterId: string;
  isFailback: boolean;
  endedMs: number | null;
  bytesPerSecondMax: number | null;
  /** Why the latest promotion was declined. */
  declineReasons: string[];
  notes: number;
}

export interface MirroredTopicRow extends MirrorLag {
  name: string;
  state: "saving" | "copying" | "sealing" | "owned";
  partitions: number;
  hasCaughtUp: boolean;
  /** From 0 to 1; null unless the topic is behind, and the visitor may describe it. */
  copiedShare: number | null;
}

/** A partition that has stopped, or whose failure the mirror retries. */
export interface MirrorFailureRow {
  topic: string;
  partition: number;
  /** Null if the mirror retries. */
  stopKind: string | null;
  message: string;
}

export interface MirroredGroupRow {
  groupId: string;
  state: "following" | "moving" | "moved" | "local";
}

export interface MirrorNoteRow {
  level: "info" | "warning" | "problem";
  kind: string;
  message: string;
}
