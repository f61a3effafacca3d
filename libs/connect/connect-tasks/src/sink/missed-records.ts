// The ways in which a consumer passes over records: its offset leaves the log, the log is truncated, or it starts at the end of a new partition.
import { shellWord } from "@moldau/base";
import { type LogTruncation, LogTruncationError } from "@moldau/client";
import { type PartitionOffset, reportIncident, type TopicPartition } from "@moldau/connect";
import type { Connector } from "../connector/connector";
import { partitionName, partitionsOf } from "../connector/topics";

/** The consumer has moved from `offset`, which is no longer in the log, to `nextOffset`. */
export function reportReset({ name, scope, clients }: Connector, lost: PartitionOffset, nextOffset: number): void {
  const { topic, offset } = lost;
  const partition = partitionName(lost);
  if (nextOffset > offset) {
    return reportIncident(scope.log, {
      key: `missed-records:${topic}`,
      ifChanged: true,
      message: `The sink has missed offsets ${offset} to ${nextOffset - 1} of ${partition}, because retention or a deletion removed its next record.`,
      repair: `Produce the records again; for change capture, \`moldau connect snapshot\` does that. Raise the retention of ${topic}, and run \`moldau workload acknowledge ${shellWord(name)}\`.`,
    });
  }
  const message = `${partition} ends before the sink's offset ${offset}, so the sink continues at offset ${nextOffset}.`;
  if (clients.consumer.offsetReset === "earliest") return scope.log.warn(message);
  reportIncident(scope.log, {
    key: `missed-records:${topic}`,
    ifChanged: true,
    message,
    repair: `To write the earlier records, stop the connector and move it back with \`moldau connect offsets ${shellWord(name)} --set\`.`,
  });
}

export function reportTruncation({ name, scope }: Connector, truncation: LogTruncation): void {
  const { topic, divergingOffset } = truncation;
  reportIncident(scope.log, {
    key: `truncated-log:${topic}`,
    message: `The sink continues at offset ${divergingOffset}, because ${new LogTruncationError(truncation).message}.`,
    repair: `The target may have records that the topic has lost, and a sink that identifies records by their offsets may omit the new ones. Compare the target with ${topic}, and run \`moldau workload acknowledge ${shellWord(name)}\`.`,
  });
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
