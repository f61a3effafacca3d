import { type NodePlan, UsageError } from "@moldau/host";

/**
 * Rejects an admin port that the cluster itself listens at; otherwise it would only be reported as taken.
 * @throws UsageError
 */
export function checkAdminPort(adminPort: number, plans: readonly NodePlan[]): void {
  if (adminPort === 0) return;
  for (const { role, nodeId, config } of plans) {
    for (const [, port] of (config.get("listeners") ?? "").matchAll(/:(\d+)\s*(?=,|$)/g)) {
      // A standalone gateway also listens on one port for each broker and coordinator: its own port plus the node id.
      const proxiedNodes =
        role === "gateway" ? plans.filter((plan) => ["broker", "coordinator"].includes(plan.role)) : [];
      const ports = [0, ...proxiedNodes.map((plan) => plan.nodeId)].map((offset) => Number(port) + offset);
      if (!ports.includes(adminPort)) continue;
      throw new UsageError(
        `--admin-port ${adminPort}: ${role} ${nodeId} of this cluster uses that port; choose another one`,
      );
    }
  }
}
