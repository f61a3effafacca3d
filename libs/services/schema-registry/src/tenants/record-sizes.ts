import type { TopicRecord } from "@moldau/schemas";

/** The memory of the objects and index entries that a record becomes. */
const OVERHEAD_BYTES = 1_000;

const sizeOf = ({ key, value }: TopicRecord): number => (value ? OVERHEAD_BYTES + key.length + value.length : 0);

/** An estimate of the memory for the latest record of each key. */
export class RecordSizes {
  total = 0;
  private readonly sizes = new Map<string, number>();

  apply(record: TopicRecord): void {
    this.total += this.growthBy([record]);
    if (record.value) this.sizes.set(record.key, sizeOf(record));
    else this.sizes.delete(record.key);
  }

  /** Negative if the records free memory. */
  growthBy(records: readonly TopicRecord[]): number {
    return records.reduce((sum, record) => sum + sizeOf(record) - (this.sizes.get(record.key) ?? 0), 0);
  }
}
