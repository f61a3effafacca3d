// Removes what terminated queries leave behind. It is repeated from the commands, so a crash only delays it.
import { randomBytes } from "node:crypto";
import type { GroupHolder } from "@moldau/client";
import type { CommandStore } from "../commands/command-store";
import type { NodeSettings } from "../options";
import type { SharedViews } from "../shared-views/shared-views";

const SWEEP_MS = 60_000;
const RELEASE_POLL_MS = 1_000;

/**
 * The random suffix keeps a query from finding the state of an earlier one after the command topic was deleted. The name
 * has no `-`, so the id is the part of an internal topic's name up to the first `-` after the prefix.
 */
export function newApplicationId(prefix: string, queryId: string): string {
  const name = queryId.replace(/\W/g, "_").slice(0, 48);
  return `${prefix}query_${name}_${randomBytes(6).toString("hex")}`;
}

/**
 * Deletes the internal topics, groups and incidents of terminated queries, on the leader. It waits until every live server has
 * stopped a query, because all queries of a server share a transaction that a write to a deleted topic would block.
 */
export class ClusterCleaner {
  private readonly sweeping = setInterval(() => this.request(), SWEEP_MS).unref();
  private lastSweep: Promise<void> = Promise.resolve();
  private isQueued = false;
  /** The application ids of the views that have moved to the shared graph, and no longer need their changelogs. */
  private readonly moved = new Set<string>();

  constructor(
    private readonly store: CommandStore,
    private readonly groups: GroupHolder,
    private readonly settings: NodeSettings,
    private readonly sharedViews: Pick<SharedViews, "hasPublished">,
  ) {}

  request(): void {
    if (this.isQueued) return;
    this.isQueued = true;
    this.lastSweep = this.lastSweep
      .then(() => this.sweep())
      .catch(({ message }: Error) => {
        const isServerRunning = this.store.events !== undefined;
        if (isServerRunning) this.settings.log("warn", `cannot clean up after a query: ${message}`);
      });
  }

  /** Call it when the shared graph has published. */
  onPublished(): void {
    for (const query of this.store.state.queries.values()) {
      if (!query.hasMoved || this.moved.has(query.applicationId) || !this.sharedViews.hasPublished(query)) continue;
      this.moved.add(query.applicationId);
      this.request();
    }
  }

  /** Resolves when all live servers have stopped the queries that a command has terminated, or a dead one has left. */
  async awaitRelease(sequence: number): Promise<void> {
    const { store } = this;
    const deadlineMs = performance.now() + 3 * this.settings.sessionTimeoutMs;
    while (performance.now() < deadlineMs) {
      const waiting = (await store.liveServers()).filter(({ released }) => released < sequence);
      if (waiting.length === 0) return;
      // Each announcement of a server replaces its entry.
      const hasChanged = (): boolean => waiting.some((server) => ![...store.servers.values()].includes(server));
      await store.changed.until(hasChanged, RELEASE_POLL_MS);
    }
  }

  close(): void {
    clearInterval(this.sweeping);
  }

  private async sweep(): Promise<void> {
    this.isQueued = false;
    const { admin, state, election } = this.store;
    if (!election.isLeader || state.terminated.size + this.moved.size === 0) return;
    const released = Math.min(...(await this.store.liveServers()).map((server) => server.released));
    const applicationIdOf = (name: string): string => {
      const end = name.indexOf("-", this.settings.prefix.length);
      return end < 0 ? name : name.slice(0, end);
    };
    const isLeftOver = (name: string): boolean => {
      const terminatedAt = state.terminated.get(applicationIdOf(name));
      return terminatedAt !== undefined && terminatedAt <= released;
    };
    for (const [key, { applicationId }] of this.store.incidents)
      if (isLeftOver(applicationId)) await this.store.writeIncident(key, null);
    const [topics, groups] = await Promise.all([admin.listTopics(), admin.listGroups()]);
    for (const { name } of topics)
      if (isLeftOver(name) || this.moved.has(applicationIdOf(name))) await admin.deleteTopic(name);
    for (const { groupId } of groups) {
      if (!isLeftOver(groupId)) continue;
      await this.groups.release(groupId);
      await admin.deleteGroup(groupId);
    }
  }
}
