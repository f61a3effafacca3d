import type { NodeId, SeededRandom } from "@moldau/base";
import type { HistoryEvent } from "@moldau/history";
import type { PartitionImage } from "@moldau/metadata";
import { type RunningMetadataObserver, startMetadataObserver } from "@moldau/metadata-observer";
import type { CallContext, Peers } from "@moldau/rpc";
import { systemClock } from "@moldau/timers";
import type { Network } from "../network/network";
import { SimulatedProcess } from "../node/process";
import { simulatedTelemetry } from "../node/simulated-telemetry";
import type { VirtualTime } from "../time/virtual-time";

/** A partition by topic name. */
export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

export function nameOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

export interface ClientOptions {
  readonly nodeId: NodeId;
  readonly voters: readonly NodeId[];
  readonly time: VirtualTime;
  /** The timestamp of a record at the start of the run. Default: 0. */
  readonly startTimestamp?: number;
  readonly network: Network;
  readonly random: SeededRandom;
  record(event: HistoryEvent): void;
  /** Reports an answer that must never happen. */
  violation(invariant: string, message: string): void;
}

/** The common part of all clients: a process of its own that follows the metadata and calls nodes. */
export class Client {
  readonly process: SimulatedProcess;
  readonly peers: Peers;
  readonly observer: RunningMetadataObserver;
  stopped = false;

  constructor(readonly options: ClientOptions) {
    const { nodeId, network, voters, time } = options;
    this.process = new SimulatedProcess(nodeId, 1);
    network.attach(this.process);
    this.peers = network.peersOf(this.process, voters);
    const { log } = simulatedTelemetry(() => undefined);
    const clock = { ...systemClock, nowMs: () => time.nowMs, monotonicMs: () => time.nowMs };
    this.observer = startMetadataObserver({ peers: this.peers, nodeId, log, clock, paused: true });
  }

  timestampAt(timeMs: number): number {
    return (this.options.startTimestamp ?? 0) + Math.floor(timeMs);
  }

  get name(): string {
    return `client-${this.options.nodeId}`;
  }

  /** Runs `work` in this client's own process. */
  run(work: () => Promise<void>): void {
    const { time } = this.options;
    time.after(0, () => this.observer.resume(), this.process.owner);
    time.after(1, () => void work(), this.process.owner);
  }

  /** kill -9 */
  kill(): void {
    this.process.owner.alive = false;
    this.options.network.detach(this.process, false);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.options.time.after(ms, resolve, this.process.owner));
  }

  call(deadlineMs: number): CallContext {
    return { traceparent: "", deadlineMs, callerNodeId: this.options.nodeId };
  }

  /** The partition according to current metadata. */
  imageOf({ topic, partition }: TopicPartition): { topicId: string; image: PartitionImage } | undefined {
    const found = this.observer.image.topicsByName.get(topic);
    const image = found?.partitions[partition];
    return found === undefined || image === undefined ? undefined : { topicId: found.id, image };
  }
}
