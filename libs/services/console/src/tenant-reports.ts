import type { OwnTenant } from "@moldau/client";
import { spansOfTenant } from "@moldau/services-kit";
import type { ClusterReports } from "./cluster-reports";

/** The reports that concern topics, groups and requests instead of nodes. */
export type NamedReports = Pick<ClusterReports, "topicLoads" | "remoteLogs" | "lagSeconds" | "spans">;

/** A tenant's part of the reports, in its own names. */
export function tenantReports(reports: NamedReports, tenant: OwnTenant): NamedReports {
  const { prefix } = tenant;
  const own = <Value>(all: Map<string, Value>) =>
    new Map(
      [...all].filter(([name]) => name.startsWith(prefix)).map(([name, value]) => [name.slice(prefix.length), value]),
    );
  return {
    topicLoads: async () => own(await reports.topicLoads()),
    remoteLogs: async () => own(await reports.remoteLogs()),
    lagSeconds: async () => own(await reports.lagSeconds()),
    spans: async (query) => spansOfTenant(await reports.spans(query), tenant),
  };
}
