// Who uses the cores during a run. The figures come from /proc, so they need Linux.
import { cpuSeconds, mainThreadSeconds } from "../figures/process";
import type { LocalCluster } from "../../../support/cluster";
import type { MinioServer } from "../../../support/minio/minio-server";
import { median } from "../figures/statistics";

const USERS = ["event loop", "other threads", "MinIO", "client"] as const;

/** Unit: CPU seconds per GB. The event loop and the other threads are the cluster's. */
export type CpuCost = Record<(typeof USERS)[number], number>;

/** Begins a measurement. The returned function ends it, and is given the bytes that were moved. */
export function meterCpu(cluster: LocalCluster, minio: MinioServer): (bytes: number) => CpuCost {
  const pid = cluster.program.child.pid!;
  const sample = (): CpuCost => ({
    "event loop": mainThreadSeconds(pid),
    "other threads": cpuSeconds(pid) - mainThreadSeconds(pid),
    MinIO: cpuSeconds(minio.pid),
    client: cpuSeconds(process.pid),
  });
  const before = sample();
  return (bytes) => {
    const cost = sample();
    for (const user of USERS) cost[user] = Math.max(0, cost[user] - before[user]) / (bytes / 1e9);
    return cost;
  };
}

export function describeCpu(runs: readonly { cpu: CpuCost }[]): string {
  return `CPU-s/GB: ${USERS.map((user) => `${user} ${median(runs.map(({ cpu }) => cpu[user])).toFixed(2)}`).join(", ")}`;
}
