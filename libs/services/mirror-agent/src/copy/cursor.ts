import type { Uuid } from "@moldau/base";
import type { FetchPosition } from "@moldau/mirror";
import type { NamedPartition } from "../mirrored-partitions";

/** The copy of one partition at the gateway that fetches it. Times are monotonic. */
export class Cursor implements NamedPartition {
  readonly topicId: Uuid;
  readonly topic: string;
  readonly partition: number;
  /**
   * Undefined until the local leader has reported its log end. A fetch response is ignored if this object was replaced
   * meanwhile.
   */
  position: FetchPosition | undefined;
  /** The number of pieces that are being appended. */
  appending = 0;
  notBeforeMs = 0;
  /** The source's leader epoch in the last fetch. */
  sourceEpoch = -1;
  /** The source's offsets in the last response that matched the local log. */
  seen: { startOffset: number; endOffset: number; atMs: number } | undefined;
  /** When the local log last had all records of the source. */
  completeMs = -Infinity;
  /** Whether the source's log is known to have ended at offset 0. */
  wasEmpty = false;
  /** The failures that are being retried, at the source and in this cluster (`localProblem`). Empty if there is none. */
  problem = "";
  localProblem = "";
  /** The time since which the source's metadata lack the topic. */
  missingSinceMs: number | undefined;
  /** Set while the partition's stop is being recorded. */
  isStopping = false;

  constructor(
    { topicId, topic, partition }: NamedPartition,
    readonly sourceTopicId: Uuid,
    public localLeader: number,
  ) {
    this.topicId = topicId;
    this.topic = topic;
    this.partition = partition;
  }
}
