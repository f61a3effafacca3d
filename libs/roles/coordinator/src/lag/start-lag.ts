import { GROUP_CHECKS } from "@moldau/extensions";
import type { RoleContext } from "@moldau/host";
import { GroupFactsReader } from "./group-facts";
import { registerLagMetrics } from "./lag-metrics";
import { LagPoller, type LagPollerContext } from "./lag-poller";
import { LagTracker } from "./lag-tracker";

/** Measures the lag of this node's groups every `moldau.group.lag.interval.ms` and exports it as metrics. */
export function startLag(
  context: Omit<LagPollerContext, "intervalMs">,
  { config, telemetry: { metrics }, clock, facts }: RoleContext<"coordinator">,
): { stop(): void } {
  const tracker = new LagTracker();
  registerLagMetrics(metrics, tracker, context);
  const intervalMs = config.number("moldau.group.lag.interval.ms");
  const reader = new GroupFactsReader(context, { tracker, metrics, clock });
  const subject = String(context.nodeId);
  const message = `coordinator ${subject} measures no lag, because moldau.group.lag.interval.ms is 0`;
  facts?.provide(async () => ({
    groups: await reader.read(),
    findings: intervalMs > 0 ? [] : GROUP_CHECKS.map((check) => ({ check, level: "unsupported", subject, message })),
  }));
  return new LagPoller({ ...context, intervalMs }, tracker);
}
