// What administrators and the cluster exchange about mirrors. Releases send these types as JSON, so they may only gain
// optional fields.

/** How to connect to the cluster that a mirror copies. */
export interface MirrorSource {
  /** `host:port` of some of its brokers. */
  bootstrap: string[];
  /** A Kafka client's settings for TLS and SASL. The cluster stores them, and never returns them. */
  properties?: Record<string, string>;
  /** The contents of the files that `properties` name, in base64, by path. Nodes read no file for a mirror. */
  files?: Record<string, string>;
}

/** In the lists, `*` matches any text. */
export interface MirrorOptions {
  /** A topic whose name begins with `_` is matched only by a pattern that also begins with it. */
  topics: string[];
  excludedTopics: string[];
  groups: string[];
  excludedGroups: string[];
  copiesAcls: boolean;
  /** The topic of the source's schema registry; null if schemas are not copied. */
  schemaTopic: string | null;
  /** The limit for the whole cluster; null for no limit. */
  bytesPerSecondMax: number | null;
  /**
   * What becomes of the copy of a topic that the source deletes. `stop`, the default, waits for an administrator. `keep`
   * makes it an ordinary topic, unless it has an application's internal state. `delete` deletes it.
   */
  deletedTopics?: "stop" | "keep" | "delete";
  /** Whether the source's connectors wait for as long as this standby is silent when they start, instead of 20 seconds. */
  primaryWaits?: boolean;
}

/**
 * - `mirroring`: the topics are copied, and reject local writes.
 * - `forwarding`: local writes go to the source, and return through the mirror.
 * - `draining`: a promotion holds writes, until the source's last records are copied.
 * - `promoted`, `failed-over`: this cluster owns the topics.
 */
export type MirrorPhase = "mirroring" | "forwarding" | "draining" | "promoted" | "failed-over";

export interface NewMirror {
  name: string;
  source: MirrorSource;
  options?: Partial<MirrorOptions>;
  /** The source has taken its topics over from this cluster, which now follows it. */
  isFailback?: boolean;
  /** Changes the defaults of `options`: connectors and queries are copied too, and deleted topics are kept. */
  isStandby?: boolean;
}

export type MirrorRequest =
  /** All mirrors without `name`. */
  | { action: "describe"; name?: string; includesPartitions?: boolean }
  | ({ action: "preview" | "create" } & NewMirror)
  | { action: "update"; name: string; source?: MirrorSource; options?: Partial<MirrorOptions> }
  /** `resume` also retries stopped partitions, and undoes `hand-back`. */
  | { action: "pause" | "resume" | "cutover" | "cancel-cutover"; name: string }
  /**
   * Begins a promotion, or joins the one in progress. It needs `quietMs` without a write at the source that this cluster
   * has not forwarded. `isForced` omits that check, and those of groups and uncopied topics. With the patterns in
   * `topics`, the mirror continues for the other topics.
   */
  | { action: "promote"; name: string; quietMs?: number; isForced?: boolean; topics?: string[] }
  /** After a takeover: saves the records that were written here since, and follows the source again. */
  | { action: "standby"; name: string }
  /** After a takeover: stops this cluster's connectors and queries, so that the former source can take them back. */
  | { action: "hand-back"; name: string }
  /**
   * Whether a service with its state in this topic has to wait for a takeover. It needs only Describe on the topic.
   * With `asksStandbys`, the standbys that copy the topic are asked to confirm that they have not taken it over.
   */
  | { action: "check"; name?: undefined; topic: string; asksStandbys?: boolean }
  /** Sent by a standby to its source. It needs Describe on the cluster, and Read on the topic. */
  | { action: "report"; name?: undefined; report: StandbyReport }
  /** Lets this cluster's connectors run without the confirmation of the standbys with this mirror, or of any standby. */
  | { action: "forget-standby"; name?: string }
  /** With `topics`, the mirror continues for the others. */
  | { action: "failover"; name: string; topics?: string[] }
  /** Deletes the local topic, and copies it again. */
  | { action: "resync"; name: string; topic: string }
  /** A mirror that still has topics is deleted only with `deletesTopics`. */
  | { action: "delete"; name: string; deletesTopics?: boolean };

/** `describe` returns `mirrors` with all matches, `preview` and `create` also `preview`, and the others the changed mirror. */
export interface MirrorResponse {
  mirrors: MirrorStatus[];
  preview?: MirrorPreview;
  /** The mirror for which the service has to wait, in response to `check`. */
  heldBy?: string;
  /** The standbys that copy the topic, in response to `check`. Of `forget-standby`: those that were forgotten. */
  standbys?: Standby[];
  /** The number of the question that a standby has to confirm, in response to `check` and `report`. */
  question?: number;
  /** The term in response to `check`, if the topic's connectors have moved to this cluster. */
  term?: WriterTerm;
}

/** What a cluster knows about a mirror in another cluster that copies the configurations of its connectors. */
export interface Standby {
  clusterId: string;
  mirror: string;
  primaryWaits: boolean;
  hasTakenOver: boolean;
  /** The latest question that it has responded to. */
  confirmed: number;
}

export interface StandbyReport extends Pick<Standby, "clusterId" | "mirror" | "primaryWaits"> {
  /** The source's id of the topic. */
  topicId: string;
  state: "following" | "taken-over" | "deleted";
  /**
   * The source stores only a report that responds to its question. The standby reads its current state after it has
   * received the question, so that a gateway with outdated metadata confirms nothing.
   */
  confirms?: number;
}

/** A period in which a cluster's connectors write to their targets instead of those of other clusters. */
export interface WriterTerm {
  /** The start of the term, by this cluster's clock. A target prefers the later of two terms. */
  sinceMs: number;
  /** The ids of those clusters. */
  replaces: string[];
}

/** A complete sentence about one subject, with the remedy if there is one. */
export interface MirrorNote {
  /** A `problem` prevents the mirror's creation, or its promotion. */
  level: "info" | "warning" | "problem";
  kind: "source" | "permission" | "topic" | "config" | "group" | "acl" | "user" | "schema" | "write";
  /** The name of the topic, group or user; empty if there is none. */
  subject: string;
  message: string;
  /** Records may have been lost or processed twice. The health check repeats such a note. */
  affectsData?: boolean;
  /** Something is not copied yet, but will be without an administrator. */
  isPending?: boolean;
  /** The source has no topic that the mirror selects. */
  isEmpty?: boolean;
  /** The problem in the catalog of `moldau explain`. An `info` has none, nor has a note that release 0.5 or earlier stored. */
  id?: string;
}

export interface MirrorPreview {
  sourceClusterId: string;
  topics: {
    name: string;
    partitions: number;
    /** The sum of the partitions' offset ranges. */
    records: number;
    /** Null if the source does not report it to this user. */
    bytes: number | null;
  }[];
  groups: string[];
  acls: number;
  notes: MirrorNote[];
}

export interface MirrorStatus {
  name: string;
  bootstrap: string[];
  sourceClusterId: string;
  options: MirrorOptions;
  phase: MirrorPhase;
  isPaused: boolean;
  isFailback: boolean;
  createdMs: number;
  /** When this cluster took the topics over. */
  endedMs?: number;
  /** The latest promotion. */
  promotion?: {
    id: string;
    state: "checking" | "draining" | "declined" | "done";
    /** Why it was declined. */
    reasons: string[];
    /** How long writes were held. */
    pauseMs?: number;
    /** The patterns of its topics, unless it is for all of them. */
    topics?: string[];
  };
  /** Set from a failover until the workloads have been checked. They wait meanwhile. */
  awaitsReview?: boolean;
  review?: MirrorReview;
  /** Set from `hand-back` until the mirror follows its source again. */
  isHandingBack?: boolean;
  /** Sums over the topics that are still mirrored; null while the lag of a partition is unknown. */
  lagRecords: number | null;
  /** The largest lag of a partition. */
  lagSeconds: number | null;
  bytesPerSecond: number;
  topics: MirroredTopicStatus[];
  groups: { groupId: string; state: MirroredGroupState }[];
  notes: MirrorNote[];
}

/**
 * - `saving`: before a failback, records that only this cluster has are copied to another topic.
 * - `copying`: it follows the source.
 * - `sealing`: the leaders end the source's transactions. Local writes are accepted.
 * - `owned`: it is an ordinary topic.
 */
export type MirroredTopicState = "saving" | "copying" | "sealing" | "owned";

/**
 * - `following`: the group belongs to the source. Its offsets are copied, and it cannot run here.
 * - `moving`: its final offsets are being copied.
 * - `moved`: it runs here.
 * - `local`: this cluster has a group of its own with that id, which is left alone.
 */
export type MirroredGroupState = "following" | "moving" | "moved" | "local";

export interface MirroredTopicStatus {
  name: string;
  sourceTopicId: string;
  state: MirroredTopicState;
  partitionCount: number;
  lagRecords: number | null;
  lagSeconds: number | null;
  /** Without `includesPartitions`, only those with `stop` or `problem`. */
  partitions: MirroredPartitionStatus[];
}

export interface MirroredPartitionStatus {
  partition: number;
  /** The high watermark here, and the last known one of the source; null if unknown. */
  endOffset: number | null;
  sourceEndOffset: number | null;
  /** How long the source may have had records that are not here; null if unknown. */
  lagSeconds: number | null;
  stop?: MirrorStop;
  /** A failure that the mirror retries. */
  problem?: string;
  handover?: MirrorHandover;
}

/** Why a partition is not copied any more. Its records stay. */
export interface MirrorStop {
  kind: "diverged" | "expired" | "recreated" | "deleted" | "unreadable" | "missed-deletions";
  message: string;
}

/** Where this cluster took a partition over. */
export interface MirrorHandover {
  /** Exclusive: the end of the source's records. */
  endOffset: number;
  /** The source's leader epoch of the last of them; -1 if there is none. */
  lastEpoch: number;
  /** The first offset of the transactions that were open, and have been aborted; `endOffset` if there were none. */
  stableOffset: number;
  /** The producers of these transactions, as far as they are known. */
  abortedProducerIds: number[];
  /** The source's end and the lag, when they were last known. */
  sourceEndOffset: number | null;
  lagSeconds: number | null;
  /** Why the copy had stopped before the takeover. */
  stop?: MirrorStop;
}

/** Whether the queries, streams applications and connectors agree with the topics after a failover. */
export interface MirrorReview {
  /** A stopped workload has a `problem`, a `repair`, and the command with which it can `resume`. */
  workloads: { kind: string; name: string; isStopped: boolean; problem?: string; repair?: string; resume?: string }[];
  /** The review as text, with the statements that recompute the paused queries. */
  text: string;
}
