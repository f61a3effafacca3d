// The source offset. Debezium's fields keep their meaning (BinlogOffsetContext), so a task continues from its offsets.
import { ConfigError, type Position } from "@moldau/connect";
import type { TableId } from "@moldau/connectors-change-capture";
import type { DumpStart } from "../binlog/dump";
import { parseGtidSet } from "../binlog/gtids";

/** How much of the transaction at the offset's position has been written. */
export interface TransactionProgress {
  /** Binlog events, counted from BEGIN. */
  readonly events: number;
  /** Rows of the event after those. Only Debezium stops within an event. */
  readonly rows: number;
  /** Absent in Debezium's offsets, which also count MariaDB's ANNOTATE_ROWS events. */
  readonly id?: string | undefined;
}

/** The tables before `table` have been read, and `table` itself up to `key`, or completely if there is no key. */
export interface SnapshotProgress {
  readonly table: TableId;
  readonly key?: SnapshotKey | undefined;
}

export interface SnapshotKey {
  /** Describes the columns that the rows were sorted by. */
  readonly order: string;
  readonly values: readonly string[];
}

/** What has been written is the state of the database at this position. */
export interface Offset extends DumpStart {
  readonly seconds?: number | undefined;
  /** Distinguishes `file` from files of the same name on other servers, and after a restore. See binlog/lineage.ts. */
  readonly fileId?: string | undefined;
  readonly transaction?: TransactionProgress | undefined;
  readonly snapshot?: SnapshotProgress | undefined;
  /** The version of the schema history as `EPOCH:VERSION` (see outline-store.ts), if there is a history. */
  readonly schemaVersion?: string | undefined;
}

/** A binlog file begins with a magic number of four bytes. */
const FIRST_EVENT_POS = 4;

/** The progress of a snapshot that has not begun. Its table sorts before all others. */
export const NOTHING_READ: SnapshotProgress = { table: { namespace: "", name: "" } };

export function formatOffset(offset: Offset): Position {
  const { seconds, file, fileId, pos, gtids, transaction, snapshot, schemaVersion } = offset;
  return {
    ...(seconds !== undefined && { ts_sec: seconds }),
    file,
    pos,
    ...(fileId !== undefined && { file_id: fileId }),
    ...(gtids !== undefined && { gtids }),
    ...(schemaVersion !== undefined && { schema_version: schemaVersion }),
    ...(transaction && { event: transaction.events, in_transaction: transaction.id ?? null }),
    ...(snapshot && {
      snapshot: "INITIAL",
      snapshot_completed: false,
      snapshot_db: snapshot.table.namespace,
      snapshot_table: snapshot.table.name,
    }),
    ...(snapshot?.key && { snapshot_order: snapshot.key.order, snapshot_key: JSON.stringify(snapshot.key.values) }),
  };
}

/** Parses and checks a stored offset. Returns undefined if Debezium stopped during its snapshot, which has to start again. */
export function parseOffset(stored: Position): Offset | undefined {
  const invalid = (name: string, expected: string): Error =>
    new ConfigError(`The field ${name} of the offset must be ${expected}. Correct or delete the offset.`);
  const text = (name: string): string | undefined => {
    const value = stored[name] ?? undefined;
    if (value === undefined || typeof value === "string") return value;
    throw invalid(name, "a string");
  };
  const count = (name: string): number => {
    if (/^\d{1,15}$/.test(String(stored[name] ?? 0))) return Number(stored[name] ?? 0);
    throw invalid(name, "a whole number");
  };

  const [file, pos, gtids] = [text("file"), count("pos"), text("gtids")];
  if (!file) throw invalid("file", "the name of a binlog file");
  if (stored.pos === undefined) throw invalid("pos", "a whole number");
  if (gtids) parseGtidSet(gtids, gtids.includes(":") ? "mysql" : "mariadb");
  const events = count("event");
  const transaction = events > 0 ? { events, rows: count("row"), id: text("in_transaction") } : undefined;
  const offset = {
    file,
    fileId: text("file_id"),
    pos: Math.max(pos, FIRST_EVENT_POS),
    gtids,
    transaction,
    schemaVersion: /^\w+:\d+$/.exec(text("schema_version") ?? "")?.[0],
  };
  if (String(stored.snapshot ?? false) === "false" || String(stored.snapshot_completed) === "true") return offset;

  const [namespace, name, order] = [text("snapshot_db"), text("snapshot_table"), text("snapshot_order")];
  if (namespace === undefined || name === undefined) return undefined;
  if (order === undefined) return { ...offset, snapshot: { table: { namespace, name } } };
  const values = parseStrings(text("snapshot_key"));
  if (values === undefined) throw invalid("snapshot_key", "a JSON array of strings");
  return { ...offset, snapshot: { table: { namespace, name }, key: { order, values } } };
}

function parseStrings(json = ""): string[] | undefined {
  try {
    const values: unknown = JSON.parse(json);
    return Array.isArray(values) && values.every((value) => typeof value === "string") ? values : undefined;
  } catch {
    return undefined;
  }
}

/** @throws ConfigError */
export function checkOffsets(
  topicPrefix: string,
  offsets: readonly { readonly partition: Position; readonly offset: Position | null }[],
): void {
  for (const { partition, offset } of offsets) {
    if (offset === null) continue;
    if (partition.server !== topicPrefix || Object.keys(partition).length > 1) {
      throw new ConfigError(`The partition of the offset must be ${JSON.stringify({ server: topicPrefix })}.`);
    }
    parseOffset(offset);
  }
}
