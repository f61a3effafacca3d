// When a partition loses records, a group's committed offset may point beyond the loss, at an offset that now belongs to a new
// record. Such an offset is outdated. A cut moves it back, so that the group does not skip the new records.
import { setMaxListeners } from "node:events";
import type { OutdatedOffset } from "@moldau/groups";
import { sleep, within } from "@moldau/timers";
import { reportGroupLoss } from "../loss-reports";
import type { ShardsBase } from "../shards/owned-shards";
import type { GroupShard } from "./group-kind";

/** The incident is stored before the cut removes its evidence, but the groups do not wait longer than this for a controller. */
const REPORT_WAIT_MS = 5_000;
const RETRY_MS = 250;

/** Cuts the offsets of groups after their partitions have lost records, and stores an incident for each cut. */
export class OffsetCuts {
  private readonly stopping = new AbortController();
  private readonly running = new Set<GroupShard>();
  /** The shards that may have outdated offsets which the last search has not seen. */
  private readonly due = new WeakSet<GroupShard>();

  constructor(private readonly base: ShardsBase) {
    // Every report that waits for a retry listens.
    setMaxListeners(0, this.stopping.signal);
  }

  /** Call when a shard has been loaded, has accepted an outdated offset, or when the rewinds have changed. */
  check(shard: GroupShard): void {
    this.due.add(shard);
    if (this.running.has(shard)) return;
    this.running.add(shard);
    this.run(shard).catch((error: unknown) =>
      this.base.log.error({ err: error }, "failed to cut the offsets of groups"),
    );
  }

  stop(): void {
    this.stopping.abort();
  }

  private async run(shard: GroupShard): Promise<void> {
    try {
      while (this.due.has(shard)) {
        // The caller may be the shard, which is carrying out its effects.
        await new Promise((resolve) => setImmediate(resolve));
        this.due.delete(shard);
        // A shard that is still loading is checked when it opens.
        if (shard.phase !== "active") return;
        const isDone = await this.cutSome(shard);
        if (!isDone) this.due.add(shard);
      }
    } finally {
      this.running.delete(shard);
    }
  }

  /** Resolves to whether no outdated offset is left. */
  private async cutSome(shard: GroupShard): Promise<boolean> {
    const found = await shard.ask("findOutdatedOffsets", {});
    if ("refused" in found) return this.retryLater();
    const { offsets, awaitsTransaction } = found.reply;
    if (offsets.length === 0) return awaitsTransaction ? this.retryLater() : true;
    await within(REPORT_WAIT_MS, Promise.all(offsets.map((each) => this.report(each))), undefined);
    const cut = await shard.ask("cutOffsets", { offsets });
    return "refused" in cut ? this.retryLater() : false;
  }

  private async retryLater(): Promise<false> {
    await sleep(RETRY_MS, { signal: this.stopping.signal, ref: false });
    return false;
  }

  private async report({ groupId, topic, partition, offset, firstLostOffset }: OutdatedOffset): Promise<void> {
    const topicId = this.base.image().topicsByName.get(topic)?.id;
    if (topicId === undefined || firstLostOffset === offset) return;
    const loss = { groupId, topicId, partition, from: firstLostOffset, to: offset };
    await reportGroupLoss(this.base, loss, this.stopping.signal);
  }
}
