import type { DirectoryState, ReplicaPlace } from "@moldau/balancer";
import type { NodeId, Steps, Uuid } from "@moldau/base";
import { type MetadataImage, partitionKey } from "@moldau/metadata";

/** A broker's response to `Broker.ReportLoad`. */
export interface LoadReport {
  readonly elapsedMs: number;
  readonly directories: readonly DirectoryState[];
  readonly partitions: readonly (Address & { sizeBytes: number; producedBytes: number; consumedBytes: number })[];
  readonly copies: readonly (Address & { sizeBytes: number; path?: string | undefined })[];
}

interface Address {
  readonly topicId: Uuid;
  readonly partition: number;
}

interface PartitionLoad extends Address {
  bytes: number;
  /** Moving averages. Unit: bytes/s. */
  writeRate: number;
  readRate: number;
}

/** A lower rate counts as none, so that a partition without traffic stops costing work. Unit: bytes/s. */
const RATE_MIN = 1;
/** Changes that are worth a new plan: of a broker's traffic, relative to the mean, and of a disk's usage. */
const RATE_DRIFT = 0.05;
const USAGE_DRIFT = 0.005;

/** The load of the cluster, from the brokers' reports. The work for an update grows only with the partitions that have traffic. */
export class ClusterLoad {
  /** Incremented when the load has changed enough to affect a plan. */
  version = 0;
  /** Incremented by any change of a size or a rate. */
  revision = 0;
  /** What new replicas have copied, by `partitionKey`. `local` is set for a copy to another directory of the same broker. */
  copies: ReadonlyMap<string, { bytes: number; local: ReplicaPlace | undefined }> = new Map();
  private readonly topics = new Map<Uuid, Map<number, PartitionLoad>>();
  private readonly active = new Set<PartitionLoad>();
  private directories = new Map<NodeId, readonly DirectoryState[]>();
  /** The figures at the last increment of `version`. */
  private baseline = new Map<string, number>();

  of(topicId: Uuid, partition: number): Readonly<PartitionLoad> | undefined {
    return this.topics.get(topicId)?.get(partition);
  }

  /** Returns undefined if the broker has not responded to the last request. */
  directoriesOf(nodeId: NodeId): readonly DirectoryState[] | undefined {
    return this.directories.get(nodeId);
  }

  forgetTopic(topicId: Uuid): void {
    this.topics.delete(topicId);
  }

  /**
   * Adds the brokers' reports. `weight` is their share in the moving averages, and `idleRate` is traffic that is too low to
   * matter.
   */
  *update(
    image: MetadataImage,
    reports: ReadonlyMap<NodeId, LoadReport>,
    { weight, idleRate }: { weight: number; idleRate: number },
  ): Steps<void> {
    // After a leader change, two brokers have a part of the traffic each.
    const samples = new Map<PartitionLoad, { write: number; read: number }>();
    for (const { partitions, elapsedMs } of reports.values()) {
      for (const { topicId, partition, sizeBytes, producedBytes, consumedBytes } of partitions) {
        yield;
        if (!image.topicsById.has(topicId)) continue;
        const load = this.entryOf(topicId, partition);
        load.bytes = sizeBytes;
        this.revision++;
        if (elapsedMs === 0 || producedBytes + consumedBytes === 0) continue;
        const { write, read } = samples.get(load) ?? { write: 0, read: 0 };
        const seconds = elapsedMs / 1000;
        samples.set(load, { write: write + producedBytes / seconds, read: read + consumedBytes / seconds });
        this.active.add(load);
      }
    }
    const rates = new Map<NodeId, number>();
    for (const load of this.active) {
      yield;
      const leader = image.partition(load.topicId, load.partition)?.leader ?? -1;
      // A missing report does not mean that the traffic has stopped.
      if (leader < 0 || reports.get(leader)?.elapsedMs) this.average(load, samples.get(load), weight);
      rates.set(leader, (rates.get(leader) ?? 0) + load.writeRate + load.readRate);
    }
    this.directories = new Map([...reports].map(([nodeId, { directories }]) => [nodeId, directories]));
    this.copies = copiesOf(reports);
    this.noteDrift(rates, idleRate);
  }

  private average(load: PartitionLoad, sample: { write: number; read: number } | undefined, weight: number): void {
    this.revision++;
    load.writeRate += weight * ((sample?.write ?? 0) - load.writeRate);
    load.readRate += weight * ((sample?.read ?? 0) - load.readRate);
    if (load.writeRate + load.readRate >= RATE_MIN) return;
    load.writeRate = load.readRate = 0;
    this.active.delete(load);
  }

  /**
   * Increments `version` if a broker's traffic or a disk's usage has drifted from the baseline, or if the set of brokers,
   * disks or local copies has changed.
   */
  private noteDrift(rates: ReadonlyMap<NodeId, number>, idleRate: number): void {
    const mean = [...rates.values()].reduce((sum, rate) => sum + rate, 0) / Math.max(1, this.directories.size);
    const figures = new Map<string, number>();
    let hasDrifted = false;
    const note = (name: string, value: number, driftMax: number) => {
      figures.set(name, value);
      hasDrifted ||= Math.abs(value - (this.baseline.get(name) ?? Infinity)) > driftMax;
    };
    for (const [nodeId, directories] of this.directories) {
      note(`traffic ${nodeId}`, mean > idleRate ? (rates.get(nodeId) ?? 0) : 0, RATE_DRIFT * mean);
      for (const { id, usableBytes, totalBytes } of directories)
        note(`disk ${id}`, usableBytes / totalBytes, USAGE_DRIFT);
    }
    for (const [key, { local }] of this.copies) if (local !== undefined) note(`copy ${key}`, 0, 0);
    if (!hasDrifted && figures.size === this.baseline.size) return;
    this.baseline = figures;
    this.version++;
  }

  private entryOf(topicId: Uuid, partition: number): PartitionLoad {
    let topic = this.topics.get(topicId);
    if (topic === undefined) {
      topic = new Map();
      this.topics.set(topicId, topic);
    }
    let load = topic.get(partition);
    if (load === undefined) {
      load = { topicId, partition, bytes: 0, writeRate: 0, readRate: 0 };
      topic.set(partition, load);
    }
    return load;
  }
}

function copiesOf(reports: ReadonlyMap<NodeId, LoadReport>): ClusterLoad["copies"] {
  const copies = new Map<string, { bytes: number; local: ReplicaPlace | undefined }>();
  for (const [nodeId, report] of reports) {
    for (const copy of report.copies) {
      const known = copies.get(partitionKey(copy));
      const local = copy.path === undefined ? known?.local : { nodeId, path: copy.path };
      copies.set(partitionKey(copy), { bytes: (known?.bytes ?? 0) + copy.sizeBytes, local });
    }
  }
  return copies;
}
