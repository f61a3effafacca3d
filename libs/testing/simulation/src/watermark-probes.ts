import { effectiveMinIsr, KafkaError } from "@moldau/base";
import type { HistoryEvent } from "@moldau/history";
import type { MetadataImage } from "@moldau/metadata";
import type { CallContext } from "@moldau/rpc";
import { nameOf, type TopicPartition } from "./clients/client";
import type { SimulatedProcess } from "./node/process";
import type { SimulatedNode } from "./node/simulated-node";
import { SIMULATION, type VirtualTime } from "./time/virtual-time";

const SAMPLE_MS = 250;
const LATEST = -1;

interface ProbeOptions {
  readonly time: VirtualTime;
  /** All partitions of the clients' topic. */
  readonly partitions: readonly TopicPartition[];
  readonly minIsr: number | undefined;
  /** Undefined until the administrator has learned of the topic. */
  topicId(): string | undefined;
  brokers(): readonly SimulatedNode[];
  record(event: HistoryEvent): void;
}

/**
 * Records the high watermarks that brokers show to consumers. The probes call each broker within its process, so they see states
 * that end before a client's request could arrive, and use none of the network's random numbers.
 */
export class WatermarkProbes {
  /** Each has a partition's name and a leader epoch. */
  readonly #underMinIsr = new Set<string>();

  constructor(private readonly options: ProbeOptions) {
    options.time.after(0, () => this.#sampleAll(), SIMULATION);
  }

  /** A leader's high watermark is most likely to be stale at the moment of its election. */
  onLeading(
    { process }: SimulatedNode,
    led: { partition: string; leaderEpoch: number; epochStartOffset: number },
  ): void {
    const partition = this.options.partitions.find((each) => nameOf(each) === led.partition);
    if (process === undefined || partition === undefined) return;
    const probe = () => {
      void this.#fetch(process, partition, { leaderEpoch: led.leaderEpoch, fetchOffset: led.epochStartOffset });
      void this.#listOffsets(process);
    };
    this.options.time.after(0, probe, process.owner);
  }

  /** Records the leader epochs in which a Fetch may return a stale high watermark. */
  onControllerImage(image: MetadataImage): void {
    const { partitions, minIsr, time } = this.options;
    for (const each of partitions) {
      const state = image.topicsByName.get(each.topic)?.partitions[each.partition];
      if (
        state === undefined ||
        state.isr.length >= effectiveMinIsr(minIsr, state.replicas.length - state.adding.length)
      )
        continue;
      const { leaderEpoch } = state;
      const key = `${nameOf(each)} ${leaderEpoch}`;
      if (this.#underMinIsr.has(key)) continue;
      this.#underMinIsr.add(key);
      this.options.record({ type: "under-min-isr", partition: nameOf(each), leaderEpoch, atMs: time.nowMs });
    }
  }

  #sampleAll(): void {
    const { time } = this.options;
    for (const { process } of this.options.brokers())
      if (process !== undefined) time.after(0, () => void this.#listOffsets(process), process.owner);
    time.after(SAMPLE_MS, () => this.#sampleAll(), SIMULATION);
  }

  /** Only the partitions that the broker leads have a result. */
  async #listOffsets(process: SimulatedProcess): Promise<void> {
    const { time } = this.options;
    const topicId = this.options.topicId();
    if (topicId === undefined) return;
    const { nodeId: node, incarnation } = process;
    const invokeMs = time.nowMs;
    const partitions = this.options.partitions.map(({ partition }) => ({
      topicId,
      partition,
      currentLeaderEpoch: -1,
      timestamp: LATEST,
    }));
    const request = { replicaId: -1, isolationLevel: 0, timeoutMs: 1_000, partitions };
    const reply = await process.brokerService()?.listOffsets(request, localCall(process));
    for (const { partition, errorCode, offset, leaderEpoch } of reply?.partitions ?? []) {
      if (errorCode !== KafkaError.NONE) continue;
      const at = { node, partition: nameOf(this.options.partitions[partition]!), leaderEpoch };
      this.options.record({ type: "high-watermark", incarnation, offset, atMs: time.nowMs, ...at });
      this.options.record({ type: "watermark-read", request: "ListOffsets", highWatermark: offset, invokeMs, ...at });
    }
  }

  /** At the start of the epoch there are no records to read yet, so the probe uses no disk. */
  async #fetch(
    process: SimulatedProcess,
    partition: TopicPartition,
    { leaderEpoch, fetchOffset }: { leaderEpoch: number; fetchOffset: number },
  ): Promise<void> {
    const { time } = this.options;
    const topicId = this.options.topicId();
    if (topicId === undefined) return;
    const invokeMs = time.nowMs;
    const asked = {
      topicId,
      partition: partition.partition,
      currentLeaderEpoch: leaderEpoch,
      fetchOffset,
      lastFetchedEpoch: -1,
      logStartOffset: -1,
      maxBytes: 1,
      highWatermark: -1,
    };
    const limits = { maxWaitMs: 0, minBytes: 0, maxBytes: 1 };
    const request = { replicaId: -1, replicaEpoch: -1, isolationLevel: 0, rackId: "", partitions: [asked], ...limits };
    const result = (await process.brokerService()?.read(request, localCall(process)))?.partitions[0];
    if (result?.errorCode !== KafkaError.NONE) return;
    this.options.record({
      type: "watermark-read",
      request: "Fetch",
      node: process.nodeId,
      partition: nameOf(partition),
      leaderEpoch,
      highWatermark: result.highWatermark,
      invokeMs,
    });
  }
}

function localCall({ nodeId }: SimulatedProcess): CallContext {
  return { traceparent: "", deadlineMs: 0, callerNodeId: nodeId };
}
