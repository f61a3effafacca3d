// Decides what a version conflict means, where the version of a document is the offset of its record.
//
// After a restart, the record that has written the document comes again, so the conflict is harmless. But if partitions were added,
// or the topic was recreated or restored, that version belongs to another log, and skipping the record would lose an update.
// A conflict is therefore held, and its offset is not committed, until one of these happens:
//   - A later record of the document arrives. The conflict is dropped.
//   - The partition is read past the version, ends before it, or is idle. The record is written with the document's version.
import type { PartitionOffset, SinkRecord, TopicPartition } from "@moldau/connect";
import type { Operation } from "./operations";

export interface Conflict {
  readonly operation: Operation;
  /** The version that the document has. */
  readonly version: number;
}

interface Partition extends TopicPartition {
  nextOffset: number;
  receivedMs: number;
}

/** A conflict is due after this idle time, because the record with the document's version may have been filtered or compacted. */
const IDLE_MS = 10_000;
/** Beyond this size, all held operations are written. The documents of a long replay then pass through their earlier values. */
const CHARACTERS_MAX = 8 << 20;

export class HeldConflicts {
  private readonly partitions = new Map<string, Partition>();
  /** The conflicts, by document. */
  private readonly held = new Map<string, Conflict>();
  private characters = 0;

  get isFull(): boolean {
    return this.characters > CHARACTERS_MAX;
  }

  /** With `version`, the operation has conflicted. Either way, it replaces an earlier conflict of its document. */
  settle(operation: Operation, version?: number): void {
    this.characters -= this.held.get(operation.document)?.operation.lines.length ?? 0;
    if (version === undefined) return void this.held.delete(operation.document);
    this.held.set(operation.document, { operation, version });
    this.characters += operation.lines.length;
  }

  /** Call it before the records are written, and `advance` afterwards. */
  receive(records: readonly SinkRecord[], nowMs: number): void {
    for (const record of records) {
      const { originalTopic: topic, partition, offset: nextOffset } = record;
      if (!this.partitionOf(record))
        this.partitions.set(idOf(topic, partition), { topic, partition, nextOffset, receivedMs: nowMs });
    }
  }

  advance(records: readonly SinkRecord[], nowMs: number): void {
    for (const record of records)
      Object.assign(this.partitionOf(record)!, { nextOffset: record.offset + 1, receivedMs: nowMs });
  }

  /** The partitions that have conflicts. */
  waiting(): TopicPartition[] {
    return [...new Set([...this.held.values()].map(({ operation }) => this.partitionOf(operation.record)!))];
  }

  /** Returns the conflicts that must be written now. The keys of `endOffsets` are the objects that `waiting` has returned. */
  due(endOffsets: ReadonlyMap<TopicPartition, number | undefined>, nowMs: number): Conflict[] {
    return [...this.held.values()].filter(({ operation, version }) => {
      const partition = this.partitionOf(operation.record)!;
      const mayArrive = version >= partition.nextOffset && version < (endOffsets.get(partition) ?? Infinity);
      return !mayArrive || this.isFull || nowMs - partition.receivedMs >= IDLE_MS;
    });
  }

  /** The offsets that may be committed. */
  offsets(): PartitionOffset[] {
    const offsets = new Map([...this.partitions.values()].map((each) => [each, each.nextOffset]));
    for (const { operation } of this.held.values()) {
      const partition = this.partitionOf(operation.record)!;
      offsets.set(partition, Math.min(offsets.get(partition)!, operation.record.offset));
    }
    return [...offsets].map(([{ topic, partition }, offset]) => ({ topic, partition, offset }));
  }

  revoke(partitions: readonly TopicPartition[]): void {
    for (const { topic, partition } of partitions) this.partitions.delete(idOf(topic, partition));
    for (const { operation } of this.held.values()) if (!this.partitionOf(operation.record)) this.settle(operation);
  }

  private partitionOf({ originalTopic, partition }: SinkRecord): Partition | undefined {
    return this.partitions.get(idOf(originalTopic, partition));
  }
}

function idOf(topic: string, partition: number): string {
  return `${partition} ${topic}`;
}
