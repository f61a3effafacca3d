// Notices that a row of a repartitioned table replaces a newer one while its key is in several input partitions.
//
// A header takes each row's input partition, its origin, through the repartition topic. A store beside the table holds the origin of each
// key, unless that is the task's own partition, as it is with Java's partitioner. A deleted key always has an entry, for its timestamp.
import type { Operator } from "../graph/step";
import { NO_HEADERS, type StoreDefinition } from "../stores/definition";
import type { RecordStore } from "../stores/record-store";

const HEADER = "__origin";
/** The origin of a key that has had several. */
const SEVERAL = -1;

export interface OriginCheck {
  readonly origins: StoreDefinition<RecordStore>;
  /** The store of the next step, which is built later. */
  readonly table: () => StoreDefinition<RecordStore>;
  readonly onOlderRow: () => void;
}

/** Adds the header, which holds the partition in three bytes. */
export const addOrigin: Operator =
  ({ task, forward }) =>
  (key, value, timestampMs, headers) => {
    const { partition } = task.record!;
    const origin = Uint8Array.of(partition >> 16, partition >> 8, partition);
    forward(key, value, timestampMs, [...headers, { name: HEADER, value: origin }]);
  };

/** Removes the header, and calls `onOlderRow` if the row comes from another partition than the one it replaces, and is older. */
export function checkOrigin(options: OriginCheck): Operator {
  return ({ task, forward }) => {
    const [origins, table] = [task.store(options.origins), task.store(options.table())];
    const check = (key: unknown, isDeleted: boolean, timestampMs: number, origin: number): void => {
      const id = origins.idOf(key);
      const entry = origins.get(id);
      const before = entry?.value ?? task.partition;
      const replaced = before === origin ? null : (table.peek(id) ?? entry);
      if (replaced && timestampMs < replaced.timestampMs) options.onOlderRow();
      const value = replaced ? SEVERAL : origin;
      if (isDeleted || value !== before)
        origins.put({ id, value, timestampMs, recordMs: timestampMs, headers: NO_HEADERS });
    };
    return (key, value, timestampMs, headers) => {
      const index = headers.findLastIndex(({ name }) => name === HEADER);
      const bytes = headers[index]?.value;
      if (bytes && key !== null)
        check(key, value === null, timestampMs, (bytes[0]! << 16) | (bytes[1]! << 8) | bytes[2]!);
      forward(key, value, timestampMs, bytes ? headers.toSpliced(index, 1) : headers);
    };
  };
}
