import { timerMs } from "@moldau/base";
import type { Cluster } from "../cluster";

const EVERY_MS = 1_500;
/**
 * The heartbeat interval after a topic has changed. It applies for `FAST_HEARTBEAT_PERIOD_MS`, within which all members see the
 * change.
 */
export const FAST_HEARTBEAT_MS = 250;
export const FAST_HEARTBEAT_PERIOD_MS = 2 * EVERY_MS;

/**
 * Notices that a topic was created or recreated, or has more partitions. A member would otherwise learn of it with its next
 * heartbeats, which are three to five seconds apart.
 */
export class TopicWatch {
  /** Id and number of partitions, by name. */
  private shapes = new Map<string | null, string>();
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly cluster: Pick<Cluster, "metadata" | "signal">,
    private readonly topics: () => readonly string[],
    private readonly onChange: () => void,
  ) {
    cluster.signal.addEventListener("abort", () => clearTimeout(this.timer));
    void this.look();
  }

  private async look(): Promise<void> {
    const topics = this.topics();
    // A failure is ignored, because the next check finds the same change.
    const answer = topics.length === 0 ? undefined : await this.cluster.metadata(topics).catch(() => undefined);
    if (this.cluster.signal.aborted) return;
    this.timer = setTimeout(() => void this.look(), timerMs(EVERY_MS)).unref();
    if (answer === undefined) return;
    const before = this.shapes;
    this.shapes = new Map(
      answer.topics.map(({ name, topicId, partitions }) => [name, `${topicId} ${partitions.length}`]),
    );
    if ([...this.shapes].some(([name, shape]) => (before.get(name) ?? shape) !== shape)) this.onChange();
  }
}
