// Notices that a row of a table replaces a newer one while its key is in several partitions. Stores do not hold the partition of a row,
// so only the keys that this process has read recently are checked.
import type { Value } from "@moldau/rows";
import { inspectKeys } from "@moldau/topology";
import type { Source } from "../catalog";
import { identityOf } from "../values/compare";
import type { QueryContext } from "./context";
import type { Stream } from "./flow";
import { keyRowOf, type RecordMetadata, windowOf } from "./record-rows";

/** Room for 10,000 keys of 32 characters. */
const GENERATION_BYTES = 1_280_000;
const ENTRY_BYTES = 96;

type Position = Pick<RecordMetadata, "partition" | "timestampMs">;

interface Entry {
  readonly partition: number;
  isSpread: boolean;
  /** The timestamp of the row that was applied last. */
  appliedMs: number;
}

/** The keys of a windowed table include the bounds of their windows. */
export class RowOrder {
  private young = new Map<Value, Entry>();
  private old = new Map<Value, Entry>();
  private bytes = 0;

  constructor(
    private readonly source: Pick<Source, "topic">,
    private readonly log: QueryContext["log"],
  ) {}

  /** For a row that is applied as it is read. */
  readonly check = (key: Value, position: Position): void => {
    this.onRead(key, position);
    this.onApplied(key, position);
  };

  readonly onRead = (key: Value, { partition }: Position): void => {
    const id = idOf(key);
    let entry = this.young.get(id);
    if (entry === undefined) {
      entry = this.old.get(id) ?? { partition, isSpread: false, appliedMs: -Infinity };
      if (this.bytes > GENERATION_BYTES) [this.old, this.young, this.bytes] = [this.young, new Map(), 0];
      this.young.set(id, entry);
      this.bytes += ENTRY_BYTES + (typeof id === "string" ? id.length : 0);
    }
    entry.isSpread ||= partition !== entry.partition;
  };

  readonly onApplied = (key: Value, { timestampMs }: Position): void => {
    const id = idOf(key);
    const entry = this.young.get(id) ?? this.old.get(id);
    if (entry === undefined) return;
    if (entry.isSpread && timestampMs < entry.appliedMs) {
      const { topic } = this.source;
      const message =
        `A key is in several partitions of topic ${topic}, and an older row has replaced a newer one. ` +
        "Write the current row again, and keep each key in one partition.";
      this.log?.({ stage: "deserialization", message, topic, isKept: true });
    }
    entry.appliedMs = timestampMs;
  };
}

/** A key of one scalar needs no text. */
function idOf(key: Value): Value {
  return identityOf(Array.isArray(key) && key.length === 1 ? (key[0] as Value) : key);
}

export function watchRows(stream: Stream, watch: RowOrder["check"]): Stream {
  return inspectKeys(stream, (key, record) => {
    const [row, window] = [keyRowOf(key), windowOf(key)];
    if (row !== null) watch(window ? [row, window.startMs, window.endMs] : row, record);
  });
}
