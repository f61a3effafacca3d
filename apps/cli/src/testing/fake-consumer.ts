import type { CommittedOffset, Consumer, ConsumerOptions, IncomingRecord } from "@moldau/client";
import type { FakeClusterState } from "./fake-cluster-state";
import { notFaked } from "./fake-errors";

export class FakeConsumer implements Consumer {
  private positions: { topic: string; partition: number; position: number }[] = [];

  constructor(
    private readonly cluster: FakeClusterState,
    private readonly groupId: string | undefined,
    private readonly reset: "earliest" | "latest" | "none" | undefined,
    private readonly onAssigned: ConsumerOptions["onAssigned"],
  ) {}

  subscribe(topics: readonly string[]): Promise<void> {
    this.positions = topics.flatMap((topic) =>
      this.cluster.topic(topic).partitions.map((log, partition) => {
        const committed = this.cluster.committed.get(this.groupId ?? "")?.get(`${topic}-${partition}`)?.offset;
        return { topic, partition, position: committed ?? (this.reset === "latest" ? log.length : 0) };
      }),
    );
    this.onAssigned?.(this.positions, 1);
    return Promise.resolve();
  }

  assign(
    partitions: readonly { topic: string; partition: number; offset: number | "earliest" | "latest" | "committed" }[],
  ): Promise<void> {
    this.positions = partitions.map(({ topic, partition, offset }) => ({ topic, partition, position: Number(offset) }));
    return Promise.resolve();
  }

  async poll(_timeoutMs: number, maxRecords = 2): Promise<IncomingRecord[]> {
    // One turn of the event loop, as with a network.
    await new Promise((resolve) => setImmediate(resolve));
    const records: IncomingRecord[] = [];
    for (const at of this.positions) {
      const log = this.cluster.topic(at.topic).partitions[at.partition]!;
      while (at.position < log.length && records.length < maxRecords) records.push(log[at.position++]!);
    }
    return records;
  }

  commit(): Promise<void> {
    const group = this.cluster.committed.get(this.groupId ?? "") ?? new Map<string, CommittedOffset>();
    this.cluster.committed.set(this.groupId ?? "", group);
    for (const { topic, partition, position } of this.positions) {
      group.set(`${topic}-${partition}`, { topic, partition, offset: position, leaderEpoch: 0, metadata: "" });
    }
    return Promise.resolve();
  }

  assignment() {
    return this.positions.map((at) => ({
      ...at,
      highWatermark: this.cluster.topic(at.topic).partitions[at.partition]!.length,
      committed: -1,
    }));
  }

  groupMetadata() {
    return { groupId: this.groupId ?? "" };
  }

  metrics() {
    return [];
  }

  each = notFaked;
  seek = notFaked;
  pause = notFaked;
  resume = notFaked;
  [Symbol.asyncIterator] = notFaked;
  [Symbol.asyncDispose] = () => this.close();

  seekToCommitted(): void {
    for (const at of this.positions) {
      const committed = this.cluster.committed.get(this.groupId ?? "")?.get(`${at.topic}-${at.partition}`);
      at.position = committed?.offset ?? 0;
    }
  }

  async close(options: { commit?: boolean } = {}): Promise<void> {
    if (options.commit) await this.commit();
    await this.cluster.close();
  }
}
