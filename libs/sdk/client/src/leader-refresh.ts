import { isClientError, type KafkaClientError, refused } from "./client-error";
import type { Cluster } from "./cluster";
import { pause } from "./retry";

/**
 * How much longer a partition with an unreachable leader waits for metadata. The response usually takes milliseconds; if it is
 * late, the known leader may still be the right one.
 */
const HOLD_MS = 200;

/** A partition that pauses after a failure. */
interface Pausing {
  readonly topic: string;
  notBeforeMs: number;
}

/** Looks up the leaders of topics, one Metadata request at a time. Topics that are added meanwhile share the next request. */
export class LeaderRefresh {
  private topics = new Set<string>();
  /** Partitions that wait for the next response, and when their own back-off ends. */
  private held = new Map<Pausing, number>();
  private pauseMs = 0;
  private isRunning = false;

  /**
   * `onRefreshed` is called after each response or failure, and again when its pause is over. `onRejected` is called before it
   * for each topic whose leaders no retry would find, for example without the permission to describe it.
   */
  constructor(
    private readonly cluster: Pick<Cluster, "signal" | "metadata">,
    private readonly onRefreshed: () => void,
    private readonly onRejected: (topic: string, error: KafkaClientError) => void,
  ) {}

  /**
   * Requests the metadata of partitions without a leader, unless a request is in progress, and not again within
   * `pauseMs`. Returns whether a request was started.
   */
  ofLeaderless(topics: Iterable<string>, pauseMs: number): boolean {
    if (this.isRunning || this.cluster.signal.aborted) return false;
    for (const topic of topics) this.topics.add(topic);
    this.pauseMs = pauseMs;
    void this.run();
    return true;
  }

  /**
   * Call this for a partition whose request failed. If its node is `unreachable`, the backoff is extended until the metadata
   * arrives, because a second failure would cost more time.
   */
  afterFailure(partition: Pausing, unreachable: boolean): void {
    this.topics.add(partition.topic);
    if (unreachable) {
      this.held.set(partition, partition.notBeforeMs);
      partition.notBeforeMs += HOLD_MS;
    }
    if (!this.isRunning) void this.run();
  }

  private async run(): Promise<void> {
    this.isRunning = true;
    // The partitions of one request fail in the same event-loop iteration, and should share one lookup.
    await Promise.resolve();
    while (this.topics.size > 0 && !this.cluster.signal.aborted) {
      const { topics, held, pauseMs } = this;
      this.topics = new Set();
      this.held = new Map();
      this.pauseMs = 0;
      for (const [topic, error] of await this.errorsOf([...topics]))
        if (!error.retriable && !this.cluster.signal.aborted) this.onRejected(topic, error);
      for (const [partition, dueMs] of held) partition.notBeforeMs = Math.min(partition.notBeforeMs, dueMs);
      this.onRefreshed();
      if (pauseMs > 0) await pause(pauseMs, this.cluster.signal);
    }
    this.isRunning = false;
    this.onRefreshed();
  }

  /** Requests the metadata, and returns the errors with their topics. */
  private async errorsOf(topics: readonly string[]): Promise<(readonly [string, KafkaClientError])[]> {
    try {
      return (await this.cluster.metadata(topics)).topics.flatMap(({ name, errorCode }) =>
        name === null || errorCode === 0 ? [] : [[name, refused(`topic ${name}`, errorCode)] as const],
      );
    } catch (error) {
      return isClientError(error) ? topics.map((topic) => [topic, error]) : [];
    }
  }
}
