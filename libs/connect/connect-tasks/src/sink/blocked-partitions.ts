import type { Consumer } from "@moldau/client";
import { type Log, type PartitionOffset, reportIncident, type TopicPartition } from "@moldau/connect";
import { incident, incidentKeyOf } from "@moldau/problems";
import { partitionName } from "../connector/topics";

const RETRY_MS = 10_000;

interface Block extends PartitionOffset {
  readonly message: string;
  /** Undefined while the record is being tried again. */
  retryAtMs: number | undefined;
}

/** The partitions that wait at a bad record while the others continue. No record is skipped, and each keeps its order. */
export class BlockedPartitions {
  private readonly blocks = new Map<string, Block>();
  /** The partitions for which an earlier task may have left an incident open. */
  private readonly mayHaveIncident = new Set<string>();

  constructor(
    private readonly consumer: Pick<Consumer, "seek" | "pause" | "resume">,
    private readonly log: Log,
  ) {}

  /** The blocked partitions that wait for their next attempt. The consumer must not fetch them. */
  get paused(): TopicPartition[] {
    return [...this.blocks.values()].filter(({ retryAtMs }) => retryAtMs !== undefined);
  }

  assigned(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) this.mayHaveIncident.add(partitionName(partition));
  }

  revoked(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) this.blocks.delete(partitionName(partition));
  }

  /** The caller discards the later records of the partition. */
  block({ topic, partition, offset }: PartitionOffset, message: string): void {
    const subject = partitionName({ topic, partition });
    if (this.blocks.get(subject)?.message !== message)
      reportIncident(this.log, incident("blocked-partition", { subject, error: message }));
    this.blocks.set(subject, { topic, partition, offset, message, retryAtMs: performance.now() + RETRY_MS });
    this.mayHaveIncident.add(subject);
    this.consumer.pause([{ topic, partition }]);
    this.consumer.seek({ topic, partition, offset });
  }

  /** Call it only while the consumer fetches. */
  retryIfDue(): void {
    for (const block of this.blocks.values()) {
      if (performance.now() < (block.retryAtMs ?? Infinity)) continue;
      block.retryAtMs = undefined;
      this.consumer.resume([block]);
    }
  }

  /** Unblocks the partitions whose committed offsets have passed the blocking record. */
  committed(offsets: readonly PartitionOffset[]): void {
    for (const position of offsets) {
      const subject = partitionName(position);
      if (position.offset <= (this.blocks.get(subject)?.offset ?? -1) || !this.mayHaveIncident.delete(subject))
        continue;
      this.blocks.delete(subject);
      this.log.incidents?.resolve(incidentKeyOf("blocked-partition", { subject }));
    }
  }
}
