import { metered } from "../figures/meter";
import { batchOf } from "../generator/batches";
import { WireConnection } from "../generator/connection";
import { closeLanes, type Lane } from "../generator/lanes";
import { percentiles } from "../generator/latencies";
import { produceAtRate } from "../generator/open-loop";
import { produceFrame } from "../generator/requests";
import { base } from "../workloads/produce";
import type { Bench, Outcome } from "../workloads/step";
import { benchTopic } from "../workloads/topic";

/** Below the backlog of a listener. */
const CONNECTING_MAX = 50;

/** Producers that each have one connection, and send one record of 100 bytes in each request. */
export class ManyClients {
  private readonly lanes = new Map<Bench, Lane[]>();

  constructor(private readonly plan: { clients: number; requestsPerSecond: number; durationMs: number }) {}

  /** Spreads the clients over the addresses, as a load balancer would. */
  async connect(bench: Bench, addresses: readonly string[]): Promise<void> {
    const topic = await benchTopic(bench, base.partitions);
    const { bytes } = batchOf({ ...base, recordBytes: 100, batchBytes: 100 });
    const open = async (client: number): Promise<Lane> => {
      const partitions = [Math.floor(client / addresses.length) % base.partitions];
      const requests = [{ frame: produceFrame(topic.name, partitions, bytes, base.acks), partitions }];
      return {
        connection: await WireConnection.open(addresses[client % addresses.length]!),
        requests,
        acks: base.acks,
      };
    };
    const lanes: Lane[] = [];
    while (lanes.length < this.plan.clients) {
      const length = Math.min(CONNECTING_MAX, this.plan.clients - lanes.length);
      lanes.push(...(await Promise.all(Array.from({ length }, (_, i) => open(lanes.length + i)))));
    }
    this.lanes.set(bench, lanes);
  }

  readonly run = async (bench: Bench): Promise<Outcome> => {
    const load = () => produceAtRate(this.lanes.get(bench)!, { ...this.plan, warmUpMs: 0 });
    const { result, processes, systemCpuSeconds } = await metered(bench.system, load);
    const broker = processes.find(({ name }) => name.startsWith("broker"))!;
    const brokerUs = (broker.cpuSeconds * 1e6) / result.requests;
    return {
      figures: { brokerUs, allUs: (systemCpuSeconds * 1e6) / result.requests, ...percentiles(result.acknowledged) },
    };
  };

  close(): void {
    this.lanes.forEach(closeLanes);
  }
}
