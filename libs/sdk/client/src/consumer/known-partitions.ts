import { KafkaError } from "@moldau/base";
import { refused } from "../client-error";
import type { Cluster } from "../cluster";

/** A group assigns no partitions of a topic with one of these errors and reports no error, so its members would wait forever. */
const unreadable: readonly number[] = [KafkaError.TOPIC_AUTHORIZATION_FAILED, KafkaError.INVALID_TOPIC_EXCEPTION];

/**
 * The partitions that existed when a consumer subscribed. A partition that is created later is read from its start even if the
 * reset policy is "latest". Otherwise the consumer would miss the records that were written before it learned of the partition.
 */
export class KnownPartitions {
  private readonly counts = new Map<string, number>();
  /** All topics were looked up, so others are new. */
  private isComplete = false;

  constructor(
    private readonly cluster: Pick<Cluster, "metadata" | "topic">,
    private readonly onUnreadable: (error: Error) => void,
  ) {}

  /** Looks up these topics, unless that was done. Without a response no partition counts as new. */
  remember(topics: readonly string[]): void {
    const unknown = topics.filter((topic) => !this.counts.has(topic));
    if (unknown.length === 0) return;
    this.cluster.metadata(unknown).then(
      (answer) => {
        for (const { name, errorCode } of answer.topics) {
          if (unreadable.includes(errorCode)) this.onUnreadable(refused(`subscribe to ${name}`, errorCode));
          else if (name !== null) this.counts.set(name, this.cluster.topic(name)?.partitions.length ?? 0);
        }
      },
      () => undefined,
    );
  }

  /** Looks up all topics, for a subscription with a regular expression. */
  rememberAll(): void {
    if (this.isComplete) return;
    this.cluster.metadata(null).then(
      ({ topics }) => {
        for (const { name, partitions } of topics) {
          if (name !== null && !this.counts.has(name)) this.counts.set(name, partitions.length);
        }
        this.isComplete = true;
      },
      () => undefined,
    );
  }

  isNew(topic: string, partition: number): boolean {
    return partition >= (this.counts.get(topic) ?? (this.isComplete ? 0 : Infinity));
  }
}
