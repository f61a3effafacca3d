// Tells whether a push query has a cause for its warning about a long wait. After a restart or a pause, a slow machine needs
// longer than that warning's 30 seconds to work off the backlog of the copies, which the push query reads.
import { setTimeout as delay } from "node:timers/promises";
import type { Admin } from "@moldau/client";

const WAIT_WARNING = /^The query holds records back, because earlier ones may still arrive in (\w+)\./;
const POLL_MS = 700;
/** A push query needs two samples of the offsets to notice the end of a backlog, and pauses for up to 2 seconds before each. */
const NOTICE_MS = 10_000;

export class CopyBacklog {
  /** By the topic of a copy: when its query was last seen with unprocessed input. */
  private readonly behindMs = new Map<string, number>();

  constructor(
    private readonly admin: Pick<Admin, "listGroups" | "committedOffsets" | "listOffsets">,
    private readonly serviceId: string,
  ) {}

  /** Follows the copies' committed offsets until they have caught up. Call it after an event that has interrupted them. */
  async follow(): Promise<void> {
    const groups = (await this.admin.listGroups()).filter(({ groupId }) => groupId.includes(this.serviceId));
    await Promise.all(
      groups.map(async ({ groupId }) => {
        const topic = /COPIED_[A-Z]+/.exec(groupId)?.[0];
        while (topic !== undefined && (await this.isBehind(groupId))) {
          this.behindMs.set(topic, performance.now());
          await delay(POLL_MS);
        }
      }),
    );
  }

  /** Call it when the warning arrives. */
  explains(warning: string): boolean {
    const topic = WAIT_WARNING.exec(warning)?.[1] ?? "";
    return performance.now() - (this.behindMs.get(topic) ?? -Infinity) < NOTICE_MS;
  }

  private async isBehind(groupId: string): Promise<boolean> {
    const committed = await this.admin.committedOffsets(groupId);
    const ends = await this.admin.listOffsets(committed, "latest");
    return committed.some(({ topic, partition, offset }) => offset < ends.get(`${topic}-${partition}`)!);
  }
}
