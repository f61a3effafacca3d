// What an import has found in the files of Apache Kafka's nodes.
import type { Uuid } from "@moldau/base";
import type { MetadataRecord } from "@moldau/protocol";

/** One of the log.dirs of a Kafka node in KRaft mode. */
export interface KafkaDirectory {
  readonly path: string;
  readonly clusterId: string;
  readonly nodeId: number;
  readonly directoryId: Uuid | undefined;
  /** Whether Kafka was shut down cleanly: then indexes can be trusted without a check. */
  readonly stoppedCleanly: boolean;
  /** Whether the directory also has the cluster's metadata. */
  readonly hasMetadataLog: boolean;
  readonly partitions: readonly FoundPartition[];
  /** Directories of deleted, stray and partly moved partitions. */
  readonly leftovers: readonly string[];
}

export interface FoundPartition {
  readonly path: string;
  readonly topic: string;
  readonly partition: number;
  readonly topicId: Uuid;
}

/** Kafka's metadata records from the newest snapshot on, without control records. */
export interface KafkaMetadata {
  readonly records: readonly MetadataRecord[];
  /** Offset after the last record. */
  readonly endOffset: number;
  /** Epoch of the last record. */
  readonly epoch: number;
}
