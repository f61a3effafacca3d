import { hostname } from "node:os";
import type { DirectoryLoad, LoadReply, LoadRequest, PartitionLoad, ReplicaCopy } from "@moldau/contracts";
import { LoopTurn, type RoleContext } from "@moldau/host";
import { ownMovesOf } from "@moldau/metadata";
import type { LogStore } from "@moldau/segment-store";
import type { HostedPartition } from "./partitions/hosted-partition";
import type { Partitions } from "./partitions/partitions";

/** Retention and compaction change sizes without any traffic. Each report checks this many replicas for that, in rotation. */
const CHECKED_PER_REPORT = 256;
/**
 * If no report is requested for this long, the balancer is assumed to be off. Counting then stops, because it would keep deleted
 * partitions in memory.
 */
const UNUSED_MS = 60_000;

interface Traffic {
  producedBytes: number;
  consumedBytes: number;
}

/** Reports this broker's load to the balancer. After the first report, the work grows only with the partitions that have traffic. */
export class LoadReporter {
  readonly #context: RoleContext<"broker">;
  readonly #partitions: Pick<Partitions, "all" | "get">;
  readonly #store: Pick<LogStore, "directories" | "futureLogs">;
  /** The traffic since the last report; undefined while no controller requests reports. */
  #traffic: Map<HostedPartition, Traffic> | undefined;
  /** The log sizes that were last reported. The controller assumes 0 for a replica that was never reported. */
  readonly #sizes = new WeakMap<HostedPartition, number>();
  #rotation: Iterator<HostedPartition, void> | undefined;
  #machine: string | undefined;
  #reports = 0;
  #reportedMs = 0;

  constructor(
    context: RoleContext<"broker">,
    partitions: Pick<Partitions, "all" | "get">,
    store: Pick<LogStore, "directories" | "futureLogs">,
  ) {
    this.#context = context;
    this.#partitions = partitions;
    this.#store = store;
  }

  noteProduced(hosted: HostedPartition, bytes: number): void {
    const traffic = this.#trafficOf(hosted);
    if (traffic) traffic.producedBytes += bytes;
  }

  /** Reads from a follower do not count, because they do not move with the leadership. */
  noteConsumed(hosted: HostedPartition, bytes: number): void {
    const traffic = bytes > 0 && hosted.replica.isLeader && this.#trafficOf(hosted);
    if (traffic) traffic.consumedBytes += bytes;
  }

  /**
   * Reports the traffic since the last call, and the log sizes that the controller does not know. If `previousId` names the
   * last report, the controller has received it, and only changes are sent. Otherwise all partitions are examined.
   */
  async report({ previousId }: LoadRequest): Promise<LoadReply> {
    const { clock, incarnationId } = this.#context;
    const nowMs = clock.monotonicMs();
    const traffic = this.#traffic;
    const isContinued = traffic !== undefined && previousId === `${incarnationId}:${this.#reports}`;
    const elapsedMs = traffic === undefined ? 0 : Math.ceil(nowMs - this.#reportedMs);
    const id = `${incarnationId}:${++this.#reports}`;
    this.#traffic = new Map();
    this.#reportedMs = nowMs;

    const partitions: PartitionLoad[] = [];
    const turn = new LoopTurn(clock);
    for (const hosted of isContinued ? new Set([...traffic.keys(), ...this.#nextToCheck()]) : this.#partitions.all()) {
      if (turn.isOver()) await turn.next();
      const counted = traffic?.get(hosted);
      if (hosted.isRemoved || (counted === undefined && !hosted.replica.isLeader)) continue;
      const { sizeBytes } = hosted.log;
      const reportedBytes = this.#sizes.get(hosted);
      const isUnused = sizeBytes === 0 && hosted.replica.logEndOffset === 0;
      const controllerKnowsSize = reportedBytes === undefined ? isUnused : isContinued && reportedBytes === sizeBytes;
      if (counted === undefined && controllerKnowsSize) continue;
      this.#sizes.set(hosted, sizeBytes);
      const { topicId, partition } = hosted;
      partitions.push({ topicId, partition, sizeBytes, producedBytes: 0, consumedBytes: 0, ...counted });
    }
    return { id, elapsedMs, partitions, copies: [...this.#copies()], directories: await this.#directories() };
  }

  #trafficOf(hosted: HostedPartition): Traffic | undefined {
    let traffic = this.#traffic?.get(hosted);
    if (traffic !== undefined || this.#traffic === undefined) return traffic;
    if (this.#context.clock.monotonicMs() - this.#reportedMs > UNUSED_MS) this.#traffic = this.#rotation = undefined;
    else this.#traffic.set(hosted, (traffic = { producedBytes: 0, consumedBytes: 0 }));
    return traffic;
  }

  *#nextToCheck(): Generator<HostedPartition> {
    const rotation = (this.#rotation ??= this.#partitions.all());
    for (let count = 0; count < CHECKED_PER_REPORT; count++) {
      const next = rotation.next();
      if (next.done) {
        this.#rotation = undefined;
        return;
      }
      yield next.value;
    }
  }

  /** Yields the progress of the replicas that the balancer is copying to this broker, and of the moves between its directories. */
  *#copies(): Generator<ReplicaCopy> {
    const { observer, nodeId } = this.#context;
    for (const { topicId, partition, from, to } of ownMovesOf(observer.image).values()) {
      const hosted = to.includes(nodeId) && !from.includes(nodeId) && this.#partitions.get(topicId, partition);
      if (hosted) yield { topicId, partition, sizeBytes: hosted.log.sizeBytes };
    }
    for (const { topicId, partition, sizeBytes, directory: path } of this.#store.futureLogs()) {
      if (topicId !== undefined) yield { topicId, partition, sizeBytes, path };
    }
  }

  async #directories(): Promise<DirectoryLoad[]> {
    const { disk } = this.#context;
    const directories: DirectoryLoad[] = [];
    for (const { path, directoryId: id, offline, isFull } of this.#store.directories()) {
      const space = offline ? undefined : await disk.space(path).catch(() => undefined);
      if (id === undefined || !space?.totalBytes) continue;
      const { usableBytes, device, reservedBytes = 0 } = space;
      // This gives the same usage as `df`.
      const totalBytes = Math.max(1, space.totalBytes - reservedBytes);
      // Containers on one machine have different host names, but the same boot id.
      const volume = device === undefined ? id : `${(this.#machine ??= (await disk.bootId()) || hostname())}:${device}`;
      directories.push({ id, path, volume, totalBytes, usableBytes: isFull ? 0 : usableBytes });
    }
    return directories;
  }
}
