import { GROUP_CHECKS, type HealthFinding } from "@moldau/extensions";
import type { RoleContext } from "@moldau/host";
import { finding } from "@moldau/problems";
import { GroupFactsReader } from "./group-facts";
import { registerLagMetrics } from "./lag-metrics";
import { LagPoller, type LagPollerContext } from "./lag-poller";
import { LagTracker } from "./lag-tracker";
import { isRedriveGroup } from "../groups/redrive-groups";
import { omittedGroups } from "./idle-groups";

/** The metrics of one scrape share a selection of groups. */
const SELECTION_KEPT_MS = 2_000;

/** Measures the lag of this node's groups every `moldau.group.lag.interval.ms` and exports it as metrics. */
export function startLag(
  base: Omit<LagPollerContext, "intervalMs" | "omitted">,
  { config, telemetry: { metrics }, clock, facts }: RoleContext<"coordinator">,
): { stop(): void; omitted: () => ReadonlySet<string> } {
  let selection: { omitted: ReadonlySet<string>; overLimit: number; atMs: number } | undefined;
  function select(): NonNullable<typeof selection> {
    const atMs = clock.monotonicMs();
    if (selection === undefined || atMs - selection.atMs >= SELECTION_KEPT_MS) {
      const [states, image] = [[...base.states()], base.image()];
      const omitted = omittedGroups(states, image, config.number("moldau.group.lag.idle.series.max"));
      selection = { atMs, omitted, overLimit: omitted.size };
      for (const { groups } of states)
        for (const groupId of groups.keys()) if (isRedriveGroup(image, groupId)) omitted.add(groupId);
    }
    return selection;
  }
  const omitted = () => select().omitted;
  const context = { ...base, omitted };
  const tracker = new LagTracker();
  registerLagMetrics(metrics, tracker, context);
  const intervalMs = config.number("moldau.group.lag.interval.ms");
  const reader = new GroupFactsReader(context, { tracker, metrics, clock });
  const subject = String(context.nodeId);
  const message = `coordinator ${subject} measures no lag, because moldau.group.lag.interval.ms is 0`;
  function findings(): HealthFinding[] {
    if (intervalMs === 0) return GROUP_CHECKS.map((check) => ({ check, level: "unsupported", subject, message }));
    const count = select().overLimit;
    return count === 0 ? [] : [finding("idle-groups-omitted", { subject, nodeId: base.nodeId, count })];
  }
  facts?.provide(async () => ({ groups: await reader.read(), findings: findings() }));
  const poller = new LagPoller({ ...context, intervalMs }, tracker);
  return { stop: () => poller.stop(), omitted };
}
