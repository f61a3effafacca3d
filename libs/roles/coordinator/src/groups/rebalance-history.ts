import { BoundedMap } from "@moldau/base";
import type { RebalanceSummary } from "@moldau/extensions";
import type { GroupEvent } from "@moldau/groups";

const REBALANCES_KEPT = 5;
const MEMBERS_KEPT = 20;
const GROUPS_KEPT = 2_000;
/** Characters of a reason and of a member's id; clients choose both. */
const TEXT_KEPT = 200;

/**
 * The last rebalances of each group, for `moldau group describe`. The size is limited; groups without recent events are removed first.
 * The history is only in memory and starts again when the shard moves.
 */
export class RebalanceHistory {
  /** Ordered by their last event. */
  private readonly groups = new BoundedMap<string, RebalanceSummary[]>(GROUPS_KEPT);

  /** Returns a group's rebalances, oldest first. The last one may be in progress, and then its `tookMs` is null. */
  of(groupId: string): readonly RebalanceSummary[] {
    return this.groups.get(groupId) ?? [];
  }

  add(event: GroupEvent, nowMs: number): void {
    switch (event.event) {
      case "rebalance started": {
        const known = this.of(event.groupId);
        const last = known[known.length - 1];
        // A further cause during a rebalance prolongs it.
        if (last !== undefined && last.tookMs === null) return;
        const begun = { generation: null, tookMs: null, members: [], removed: [] };
        this.keep(event.groupId, [...known, { startedAtMs: nowMs, reason: truncated(event.reason), ...begun }]);
        return;
      }
      case "members joined": {
        const { generation, members, removed } = event;
        return this.updateLast(event.groupId, {
          generation,
          members: slowest(members),
          removed: removed.slice(0, MEMBERS_KEPT).map(truncated),
        });
      }
      case "rebalance completed": {
        const { groupId, generation, tookMs, reason, members } = event;
        const known = this.of(groupId);
        if (known.at(-1)?.tookMs !== null) {
          // It started under the previous owner of the shard.
          const begun = { startedAtMs: nowMs - tookMs, generation: null, tookMs: null, members: [], removed: [] };
          this.keep(groupId, [...known, { ...begun, reason: truncated(reason) }]);
        }
        const facts = { generation, tookMs };
        return this.updateLast(groupId, members === undefined ? facts : { ...facts, members: slowest(members) });
      }
      case "group is empty":
        return this.end(event.groupId, event.generation, nowMs);
      default:
    }
  }

  private end(groupId: string, generation: number, nowMs: number): void {
    const last = this.of(groupId).at(-1);
    if (last !== undefined && last.tookMs === null) {
      this.updateLast(groupId, { generation, tookMs: Math.max(nowMs - last.startedAtMs, 0) });
    }
  }

  private updateLast(groupId: string, facts: Partial<RebalanceSummary>): void {
    const known = this.of(groupId);
    const last = known[known.length - 1];
    if (last !== undefined) this.keep(groupId, [...known.slice(0, -1), { ...last, ...facts }]);
  }

  private keep(groupId: string, rebalances: readonly RebalanceSummary[]): void {
    this.groups.set(groupId, rebalances.slice(-REBALANCES_KEPT));
  }
}

/** Returns the members that took longest, with the slowest last. */
function slowest(members: RebalanceSummary["members"]): RebalanceSummary["members"] {
  return [...members]
    .sort((a, b) => a.tookMs - b.tookMs)
    .slice(-MEMBERS_KEPT)
    .map(({ memberId, tookMs }) => ({ memberId: truncated(memberId), tookMs }));
}

/** Returns a copy, because a slice keeps the whole string in memory. */
function truncated(text: string): string {
  return text.length <= TEXT_KEPT ? text : Buffer.from(`${text.slice(0, TEXT_KEPT)}…`).toString();
}
