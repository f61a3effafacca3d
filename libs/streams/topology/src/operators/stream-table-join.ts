// The join of a stream with a table or a global table. Source: KStreamKTableJoinProcessor, RocksDBTimeOrderedKeyValueBuffer.
import { int32Key, int64Key, int64OfKey } from "../bytes/binary";
import { bytesOfKey } from "../bytes/text";
import { synchronous } from "../errors";
import type { Operator, Receiver, Step } from "../graph/step";
import { advanceTime, NO_HEADERS, type StoreDefinition } from "../stores/definition";
import type { InternalRecords } from "../stores/key-value-store";
import { valueOf } from "../stores/layout";
import { VersionedRecords } from "../stores/versioned-store";
import { decodeBuffered, encodeBuffered, inputRecordOf, originOf } from "./buffered-record";
import type { Joiner, KeyValueFunction } from "./stateless";
import type { TableView } from "./table-store";

export interface GraceBuffer {
  readonly store: StoreDefinition<InternalRecords>;
  readonly graceMs: number;
}

export interface StreamTableJoin {
  readonly table: TableView;
  readonly joiner: Joiner;
  readonly isLeft: boolean;
  readonly isVersioned?: boolean | undefined;
  /** Selects the key, if the table is global. */
  readonly keyOf?: KeyValueFunction | undefined;
  readonly buffer?: GraceBuffer | undefined;
}

/** The layout of a buffered record's id. */
const TIMESTAMP_AT = 1;
const KEY_AT = TIMESTAMP_AT + 8;
const SEQUENCE_BYTES = 4;

/** Delays records by the grace period, in timestamp order (KIP-923). An id is a zero, the timestamp, the key and a sequence number. */
function delayed(
  { task, label, onWatermark }: Step,
  { store: definition, graceMs }: GraceBuffer,
  versions: VersionedRecords | undefined,
  join: Receiver,
): Receiver {
  const store = task.store(definition);
  const streamTime = task.mark(`${definition.name}#time`, -1);
  const sequence = task.mark(`${definition.name}#sequence`, 0);
  const [first] = store.layout.bytes.range({});
  /** No buffered record is older. */
  let firstMs = first ? int64OfKey(first[0], TIMESTAMP_AT) : Infinity;

  const release = (untilMs: number) => {
    const { record } = task;
    const from = "\0" + int64Key(firstMs);
    firstMs = Infinity;
    for (const [id, stored] of store.layout.bytes.range({ from })) {
      const timestampMs = int64OfKey(id, TIMESTAMP_AT);
      if (timestampMs > untilMs) {
        firstMs = timestampMs;
        break;
      }
      const buffered = decodeBuffered(valueOf(stored));
      const key = bytesOfKey(id.slice(KEY_AT, -SEQUENCE_BYTES));
      task.record = inputRecordOf(buffered, key, record);
      try {
        join(store.keys.decode(key), store.values.decode(buffered.newValue), timestampMs, buffered.origin.headers);
      } catch (error) {
        task.fail("processing", label, error);
      }
      store.putBytes(id, null, task.nowMs, NO_HEADERS);
    }
    task.record = record;
  };

  const advance = (timeMs: number) => {
    const untilMs = advanceTime(streamTime, timeMs, task) - graceMs;
    if (firstMs <= untilMs) release(untilMs);
  };
  onWatermark({ time: streamTime, holdsResults: () => firstMs < Infinity, advance });
  // In Java, only the stream ends the wait, so the last records before a pause can outlast the table's history.
  const followTable = (versionMs: number) => {
    const untilMs = Math.min(versionMs - 1, task.horizonMs) - graceMs;
    if (firstMs <= untilMs) release(untilMs);
  };
  if (task.usesWatermarks) versions?.beforeVersion(followTable);

  return (key, value, timestampMs, headers) => {
    if (key === null || timestampMs < streamTime.value - graceMs) return join(key, value, timestampMs, headers);
    const origin = originOf(task, timestampMs, headers);
    const buffered = { origin, priorValue: null, oldValue: null, newValue: store.values.bytes(value), bufferMs: 0 };
    sequence.value = (sequence.value + 1) & 0x7fff_ffff;
    const id = "\0" + int64Key(timestampMs) + store.keys.storeKey(key) + int32Key(sequence.value);
    store.putBytes(id, encodeBuffered(buffered), task.nowMs, NO_HEADERS);
    firstMs = Math.min(firstMs, timestampMs);
    advance(timestampMs);
  };
}

export function streamTableJoin({ table, joiner, isLeft, isVersioned, keyOf, buffer }: StreamTableJoin): Operator {
  return (step) => {
    const { task, forward } = step;
    const lookup = table.open(task);
    const versions = isVersioned
      ? table.stores.map((store) => task.store(store)).find((store) => store instanceof VersionedRecords)
      : undefined;
    const join: Receiver = (key, value, timestampMs, headers) => {
      const tableKey = keyOf ? synchronous(keyOf(key, value)) : key;
      if (tableKey === null && !isLeft) return task.dropNull(step.label, "key");
      const found = tableKey === null ? null : lookup(tableKey, timestampMs);
      if (!found && tableKey !== null && versions && timestampMs < versions.historyStartMs)
        task.dropLate(step.label, timestampMs);
      if (found || isLeft) forward(key, synchronous(joiner(value, found && found.value, key)), timestampMs, headers);
    };
    const receiver = buffer ? delayed(step, buffer, versions, join) : join;
    return (key, value, timestampMs, headers) => {
      if (value === null) task.dropNull(step.label, "value");
      else receiver(key, value, timestampMs, headers);
    };
  };
}
