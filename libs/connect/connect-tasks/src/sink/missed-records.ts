// Reports or prevents the three ways in which a sink's consumer can pass over records: its offset leaves the log, the log is
// truncated, or it starts at the end of a new partition. An incident is a problem that is stored in the cluster for an
// operator.
import { type LogTruncation, LogTruncationError } from "@moldau/client";
import { type PartitionOffset, reportIncident, type TopicPartition } from "@moldau/connect";
import { incident } from "@moldau/problems";
import type { Connector } from "../connector/connector";
import { partitionName, partitionsOf } from "../connector/topics";

/** Reports that the consumer has moved from `lost`, which is no longer in the log, to `nextOffset`. */
export function reportReset({ name, scope, clients }: Connector, lost: PartitionOffset, nextOffset: number): void {
  const { topic, offset } = lost;
  const missed = incident("missed-records", {
    subject: topic,
    connectorName: name,
    partition: partitionName(lost),
    offset,
    nextOffset,
  });
  // A reset back to the start of the log repeats records but skips none, so it is only logged.
  if (nextOffset <= offset && clients.consumer.offsetReset === "earliest") scope.log.warn(missed.message);
  else reportIncident(scope.log, missed);
}

export function reportTruncation({ name, scope }: Connector, truncation: LogTruncation): void {
  const { topic: subject, divergingOffset: offset } = truncation;
  const reason = new LogTruncationError(truncation).message;
  reportIncident(scope.log, incident("truncated-log", { subject, offset, reason, connectorName: name }));
}

/**
 * `auto.offset.reset=latest` is meant for the records that precede the connector, but a consumer also applies it to partitions
 * that were added during a stop. The metadata of each commit therefore holds the topic's original number of partitions.
 */
export class AddedPartitions {
  private readonly originalCounts = new Map<string, number>();

  constructor(private readonly connector: Connector) {}

  /** The partitions that must be read from their start. */
  async among(assigned: readonly TopicPartition[]): Promise<TopicPartition[]> {
    const { admin, clients } = this.connector;
    if (clients.consumer.offsetReset !== "latest") return [];
    const committed = (await admin.committedOffsets(clients.consumer.groupId)).filter(({ offset }) => offset >= 0);
    for (const { topic, metadata } of committed) {
      const count = /^partitions=(\d+)$/.exec(metadata ?? "")?.[1];
      if (count !== undefined) this.originalCounts.set(topic, Number(count));
    }
    for (const { topic } of assigned) {
      if (!this.originalCounts.has(topic)) this.originalCounts.set(topic, (await partitionsOf(admin, topic)).length);
    }
    const started = new Set(committed.map(partitionName));
    return assigned.filter(
      (each) => each.partition >= this.originalCounts.get(each.topic)! && !started.has(partitionName(each)),
    );
  }

  withMetadata(offset: PartitionOffset): PartitionOffset & { metadata?: string } {
    const count = this.originalCounts.get(offset.topic);
    return count === undefined ? offset : { metadata: `partitions=${count}`, ...offset };
  }
}
