// A query with one task for each partition of each subtopology, in memory. Before each record, all tasks are recreated from their
// changelogs and committed positions, as on a new server.
import { partitionOfKey } from "@moldau/base";
import { MemoryStore } from "@moldau/state-store";
import {
  type InputRecord,
  type OutputRecord,
  type SubtopologyPlan,
  type Task,
  type TaskOptions,
  type TaskPosition,
  toBytes,
  type TopologyPlan,
} from "@moldau/topology";

/** The partitions of an internal topic that need not match a source. Topics of cases have 4 by default. */
const INTERNAL_PARTITIONS = 3;

export class PartitionedQuery {
  /** The records of each partition that a task has written or read. */
  private readonly logs = new Map<string, InputRecord[]>();
  private readonly positions = new Map<string, readonly TaskPosition[]>();
  private tasks = new Map<string, Task>();
  private readonly written: InputRecord[] = [];

  /** `partitionsOf` returns undefined for an internal topic. */
  constructor(
    private readonly plan: TopologyPlan,
    private readonly partitionsOf: (topic: string) => number | undefined,
    private readonly onFailure: TaskOptions["onFailure"],
  ) {}

  /** Returns all records that the query writes as a consequence. Without a partition, the record's key chooses one. */
  async process(record: OutputRecord): Promise<InputRecord[]> {
    this.close();
    const queue = [this.append(record)];
    for (const next of queue) {
      const subtopology = this.plan.subtopologies.find(({ sourceTopics }) => sourceTopics.includes(next.topic));
      if (!subtopology) continue;
      const task = this.taskOf(subtopology, next.partition);
      task.add(next.topic, [next]);
      // A serde may wait for a schema.
      while (task.process(1, 0) === 0 && task.queuedBytes(next.topic) > 0) await new Promise(setImmediate);
      task.flush(0);
      this.positions.set(`${subtopology.id}_${next.partition}`, task.positions());
      queue.push(...this.written.splice(0));
    }
    return queue.slice(1);
  }

  close(): void {
    for (const task of this.tasks.values()) task.close();
    this.tasks = new Map();
  }

  private countOf(topic: string): number {
    const group = this.plan.copartitionGroups.find((topics) => topics.includes(topic)) ?? [];
    return [topic, ...group].map(this.partitionsOf).find((count) => count !== undefined) ?? INTERNAL_PARTITIONS;
  }

  private logOf(topic: string, partition: number): InputRecord[] {
    const id = `${topic}-${partition}`;
    return this.logs.get(id) ?? this.logs.set(id, []).get(id)!;
  }

  private append({ topic, partition: chosen, key: keyData, value, timestampMs, headers }: OutputRecord): InputRecord {
    const copy = (data: typeof value) => (data === null ? null : Buffer.from(toBytes(data)));
    const key = copy(keyData);
    const partition = chosen ?? (key ? partitionOfKey(key, this.countOf(topic)) : 0);
    const log = this.logOf(topic, partition);
    log.push({ topic, partition, offset: log.length, key, value: copy(value), timestampMs, headers: [...headers] });
    return log.at(-1)!;
  }

  private taskOf(subtopology: SubtopologyPlan, partition: number): Task {
    const id = `${subtopology.id}_${partition}`;
    if (this.tasks.has(id)) return this.tasks.get(id)!;
    const stores = new Map(subtopology.stores.map(({ name }) => [name, new MemoryStore()]));
    for (const { name, changelog, restore } of subtopology.stores)
      restore(stores.get(name)!, this.logOf(changelog!.name, partition));
    const host = {
      store: (name: string) => stores.get(name)!,
      send: (record: OutputRecord) => void this.written.push(this.append(record)),
      partitionCount: (topic: string) => this.countOf(topic),
      wake() {},
    };
    const options = { cacheBytesMax: 0, idleMsMax: -1, committed: this.positions.get(id), onFailure: this.onFailure };
    return this.tasks.set(id, subtopology.createTask(partition, host, options)).get(id)!;
  }
}
