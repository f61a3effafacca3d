// A sink may buffer records for a long time, for example to write large files. If the topic's retention deletes such a record
// first, a crash would lose it. This finds the partitions whose buffered records the sink should write now.
import { hasCode, KafkaError, readCleanupPolicy } from "@moldau/base";
import type { TopicPartition } from "@moldau/connect";
import type { Connector } from "../connector/connector";
import { messageOf, sentence } from "../connector/failures";
import type { Buffered } from "./sink-progress";

interface Retention {
  readonly ms: number;
  readonly bytes: number;
}

const REFRESH_MS = 30_000;
const REFRESH_AFTER_FAILURE_MS = 2_000;
/** Each denial is written to the audit log. */
const REFRESH_AFTER_DENIAL_MS = 10 * REFRESH_MS;
const ASSUMED: Retention = { ms: 86_400_000, bytes: Infinity };
/** Records that are already old when they arrive may wait this long, so that a backlog does not become tiny files. */
const BACKLOG_WAIT_MS = 60_000;

export class RetentionWatch {
  private readonly topics = new Map<string, { retention: Retention; refreshAtMs: number }>();
  private hasReported = false;

  constructor(private readonly connector: Connector) {}

  /** The partitions whose buffered records have used half of their retention. */
  expiring(partitions: readonly (TopicPartition & Buffered)[], nowMs: number): TopicPartition[] {
    return partitions.flatMap(({ topic, partition, sinceMs, timestampMs, bytes }) => {
      const retention = this.retentionOf(topic);
      const ageMs = nowMs - (timestampMs < 0 ? sinceMs : Math.min(timestampMs, sinceMs));
      const hasWaited = nowMs - sinceMs >= Math.min(BACKLOG_WAIT_MS, retention.ms / 4);
      const isOld = ageMs >= retention.ms / 2 && hasWaited;
      return isOld || bytes >= retention.bytes / 2 ? { topic, partition } : [];
    });
  }

  /** Returns the last known retention of a topic, and refreshes it in the background. */
  private retentionOf(topic: string): Retention {
    const known = this.topics.get(topic) ?? { retention: ASSUMED, refreshAtMs: 0 };
    if (performance.now() < known.refreshAtMs) return known.retention;
    // No further request is sent until this one has ended.
    known.refreshAtMs = Infinity;
    this.topics.set(topic, known);
    void this.describe(topic).then(({ retention, refreshMs }) => {
      known.retention = retention ?? known.retention;
      known.refreshAtMs = performance.now() + refreshMs;
    });
    return known.retention;
  }

  private async describe(name: string): Promise<{ retention?: Retention; refreshMs: number }> {
    const { admin, scope } = this.connector;
    try {
      const entries = await admin.describeConfigs({ type: "topic", name });
      const values = new Map(entries.map(({ name, value }) => [name, value]));
      const { deletes } = readCleanupPolicy(values.get("cleanup.policy"));
      const limit = (key: string) => (deletes && Number(values.get(key)) >= 0 ? Number(values.get(key)) : Infinity);
      return { retention: { ms: limit("retention.ms"), bytes: limit("retention.bytes") }, refreshMs: REFRESH_MS };
    } catch (error) {
      if (!this.hasReported && !scope.isStopping) {
        scope.log.info(
          `The sink assumes that ${name} keeps records for at least a day. Reading its retention needs DescribeConfigs, and failed: ${sentence(messageOf(error))}`,
        );
      }
      this.hasReported = true;
      const isDenied = hasCode(error, KafkaError.TOPIC_AUTHORIZATION_FAILED);
      return { refreshMs: isDenied ? REFRESH_AFTER_DENIAL_MS : REFRESH_AFTER_FAILURE_MS };
    }
  }
}
