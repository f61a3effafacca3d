import { atOnce } from "@moldau/base";
import type { BrokerState, ClusterState, DirectoryState, PartitionState, PlanSettings } from "../cluster";
import { planNextMoves } from "../next-moves";

export const GB = 1e9;
export const disk = (id: string, usedGb: number, volume = id): DirectoryState => ({
  id,
  path: `/${id}`,
  volume,
  totalBytes: 100 * GB,
  usableBytes: (100 - usedGb) * GB,
});
export type Partition = Partial<PartitionState> & { replicas: number[] };

/** Brokers count from 1. Replicas on running brokers are in sync, unless they are being added. */
export function clusterOf(
  states: Partial<BrokerState>[],
  partitions: Partition[],
  rest: Partial<ClusterState> = {},
): ClusterState {
  const brokers = states.map((each, i): BrokerState => ({
    nodeId: i + 1,
    rack: null,
    state: "up",
    directories: [disk(`d${i + 1}`, 10)],
    ...each,
  }));
  const isUp = (id: number) => ["up", "starting"].includes(brokers[id - 1]?.state ?? "");
  const complete = (each: Partition, partition: number): PartitionState => {
    const isr = each.replicas.filter((id) => isUp(id) && !each.adding?.includes(id) && !each.failed?.includes(id));
    const directories = each.replicas.map((id) => `d${id}`);
    const none = { adding: [], removing: [], failed: [], writeRate: 0, readRate: 0 };
    return { topic: "t", partition, isr, leader: isr[0] ?? -1, directories, bytes: GB, ...none, ...each };
  };
  return { brokers, partitions: partitions.map(complete), ...rest };
}

const defaults: PlanSettings = {
  mode: "repair",
  repairAfterMs: 900_000,
  idleRate: 100,
  movesPerBroker: 4,
  movesMax: 200,
};
export const plan = (cluster: ClusterState, settings: Partial<PlanSettings> = {}) =>
  atOnce(planNextMoves(cluster, { ...defaults, ...settings }));
export const times = (count: number, partition: Partition) => Array<Partition>(count).fill(partition);
export const [up, down, lost] = [{}, { state: "down" }, { state: "lost" }] as const;
export const on123 = { replicas: [1, 2, 3] };
