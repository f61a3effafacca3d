import type { MetadataUpdate, ReadRequest } from "@moldau/contracts";
import type { MemoryDisk } from "@moldau/memory-disk";
import type { ClientCluster } from "../client-cluster";

/** Totals of a whole cluster. */
export interface Work {
  /** Calls between roles. */
  calls: number;
  /** Partitions listed in followers' fetches. */
  fetched: number;
  /** Messages from leaders on replication streams. */
  pushes: number;
  /** Metadata records, once for each node that receives them. */
  metadata: number;
  /** Of the brokers. Syncs count in both. */
  diskCalls: number;
  syncs: number;
}

export class WorkCounter {
  readonly #cluster: ClientCluster;
  readonly #messages = { calls: 0, fetched: 0, metadata: 0 };
  /** A restart replaces a node's disk, so a phase may restart each node only once. */
  readonly #disks = new Set<MemoryDisk>();

  constructor(cluster: ClientCluster) {
    this.#cluster = cluster;
    cluster.network.onMessage = (method, message) => {
      if (method === "watchMetadata") this.#messages.metadata += (message as MetadataUpdate).records.length;
      else this.#messages.calls++;
      if (method === "read" && (message as ReadRequest).replicaId >= 0)
        this.#messages.fetched += (message as ReadRequest).partitions.length;
    };
  }

  async during(phase: () => Promise<unknown>): Promise<Work> {
    const before = this.#total();
    await phase();
    const work = this.#total();
    for (const key of Object.keys(work) as (keyof Work)[]) work[key] -= before[key];
    return work;
  }

  #total(): Work {
    const work = { ...this.#messages, pushes: 0, diskCalls: 0, syncs: 0 };
    for (const { role, disk, counters } of this.#cluster.nodes.values()) {
      if (role === "broker") this.#disks.add(disk);
      work.pushes += counters.get("moldau_replication_stream_pushes_total")?.value ?? 0;
    }
    for (const { counts } of this.#disks) {
      for (const count of counts.values()) work.diskCalls += count;
      work.syncs += (counts.get("sync") ?? 0) + (counts.get("syncDirectory") ?? 0);
    }
    return work;
  }
}
