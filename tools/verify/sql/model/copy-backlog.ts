// Tells whether a push query has a cause for its warning about a long wait. While dozens of queries start, a slow machine needs
// longer than that warning's 30 seconds for the backlog of the copies, which the push query reads. A copy that has
// committed nothing in that time is stalled, so its warning fails the seed.
import type { Admin } from "@moldau/client";
import { COPIES } from "./queries";

const WAIT_WARNING = /^The query holds records back, because earlier ones may still arrive in (\w+)\./;
export const BACKLOG_SAMPLE_MS = 3_000;
/** A push query needs two samples of its own to notice the end of a backlog, and pauses for up to 2 seconds before each. */
const NOTICE_MS = BACKLOG_SAMPLE_MS + 7_000;
const STALL_MS = 30_000;

export class CopyBacklog {
  /** By the topic of a copy: when its query was last seen with unprocessed input. */
  private readonly behindMs = new Map<string, number>();
  /** By the same topics: the sum of the committed offsets, and when it was first seen. */
  private readonly progress = new Map<string, { position: number; sinceMs: number }>();

  constructor(
    private readonly admin: Admin,
    private readonly serviceId: string,
  ) {}

  /** Compares the committed offsets of each copy with the ends of its source and its repartition topics. */
  async sample(): Promise<void> {
    const [groups, topics] = await Promise.all([this.admin.listGroups(), this.admin.listTopics()]);
    for (const [copy, original] of Object.entries(COPIES)) {
      const topic = copy.toUpperCase();
      const id = groups.find(({ groupId }) => groupId.includes(this.serviceId) && groupId.includes(topic))?.groupId;
      if (id === undefined) continue;
      const own = topics.map(({ name }) => name).filter((name) => name.startsWith(id) && name.endsWith("-repartition"));
      const { isBehind, position } = await this.offsetsOf(id, [`${original}-topic`, ...own]);
      const nowMs = performance.now();
      if (isBehind) this.behindMs.set(topic, nowMs);
      if (position !== this.progress.get(topic)?.position) this.progress.set(topic, { position, sinceMs: nowMs });
    }
  }

  /** Call it when the warning arrives. */
  explains(warning: string): boolean {
    const topic = WAIT_WARNING.exec(warning)?.[1] ?? "";
    const ageOf = (timeMs = -Infinity) => performance.now() - timeMs;
    return ageOf(this.behindMs.get(topic)) < NOTICE_MS && ageOf(this.progress.get(topic)?.sinceMs) < STALL_MS;
  }

  private async offsetsOf(groupId: string, inputs: string[]): Promise<{ isBehind: boolean; position: number }> {
    const all = (await this.admin.describeTopics(inputs)).flatMap(({ name, partitions }) =>
      partitions.map(({ partition }) => ({ topic: name, partition })),
    );
    const ends = await this.admin.listOffsets(all, "latest");
    const committed = await this.admin.committedOffsets(groupId);
    const offsets = new Map(committed.map(({ topic, partition, offset }) => [`${topic}-${partition}`, offset]));
    return {
      isBehind: [...ends].some(([name, end]) => (offsets.get(name) ?? 0) < end),
      position: committed.reduce((sum, { offset }) => sum + offset, 0),
    };
  }
}
