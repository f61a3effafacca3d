/**
 * Recognizes the change events of a MySQL source that the sink has already written. Repeating them is harmful, because
 * cascades have no events: a repeated insert can restore a row that a cascade has deleted. Kafka repeats a record with the
 * same offset. The source connector repeats an event with a new offset, but with the same *place* in the binlog, so both are
 * compared.
 */
import { createHash } from "node:crypto";
import { formatJson, type Struct } from "@moldau/connect";
import { type Change, rowIdOf } from "../changes";

interface BinlogPlace {
  readonly server: string;
  readonly file: string;
  readonly pos: number;
  readonly gtid: string;
  /** The latest time of any event so far. It reveals a binlog that was reset. */
  readonly timeMs: number;
}

/** How far one partition has been written. It is stored as JSON. */
export interface Progress {
  offset: number;
  /** The latest time at which the source connector created an event. It reveals a topic that was recreated. */
  madeMs: number;
  place?: BinlogPlace;
  /** A digest of the last event of each row that changed at that place. A compressed transaction has only one place. */
  rows: Record<string, string>;
  /** The row of the last event, if that was a delete. Its tombstone adds nothing. */
  deleted?: string | undefined;
  /** The `madeMs` of the last cascade that has reached each table, and of the last that did so through another row. */
  reached?: Record<string, { lastMs: number; indirectMs: number }> | undefined;
  /** The offsets were changed when the partition had been written up to here. See rewinds.ts. */
  rewound?: Rewind | undefined;
}

interface Rewind extends Pick<Progress, "offset" | "madeMs"> {
  /** All partitions were moved. */
  readonly isOfAll: boolean;
  /** The first event after the rewind. */
  start?: Pick<Progress, "offset" | "madeMs">;
}

/** The most rows that are stored for one place in the binlog. A rows event has at most 8 KiB by default. */
export const ROWS_MAX = 2000;

export function noProgress(): Progress {
  return { offset: -1, madeMs: 0, rows: {} };
}

/** Advances `progress`, and returns whether the change is new. In case of doubt, the change counts as new. */
export function advance(progress: Progress, change: Change): boolean {
  const { event, position } = change;
  if (event === undefined) {
    if (change.kind !== "delete") return true;
    // A tombstone is new unless it is repeated, or follows its own delete event.
    return position.offset > progress.offset && digestOf(rowIdOf(change)) !== progress.deleted;
  }
  const madeMs = Number(event.ts_ms);
  if (position.offset <= progress.offset && madeMs <= progress.madeMs) return false;
  progress.offset = position.offset;
  progress.madeMs = Math.max(progress.madeMs, madeMs || 0);
  const source = event.source as Struct;
  // A snapshot reads the present rows, whatever its position.
  const isInStream = event.op !== "r" && source.snapshot !== "incremental" && typeof source.file === "string";
  progress.deleted = change.kind === "delete" ? digestOf(rowIdOf(change)) : undefined;
  return !isInStream || advanceInBinlog(progress, change, source);
}

function advanceInBinlog(progress: Progress, change: Change, source: Struct): boolean {
  const last = progress.place;
  const place: BinlogPlace = {
    server: formatJson([source.name ?? null, source.server_id ?? null]),
    file: source.file as string,
    pos: Number(source.pos),
    gtid: (source.gtid as string | null) ?? "",
    timeMs: Math.max(Number(source.ts_ms), last?.timeMs ?? 0),
  };
  if (last && precedes(place, last)) return false;
  if (JSON.stringify(place) !== JSON.stringify(last)) progress.rows = {};
  progress.place = place;
  const row = digestOf(rowIdOf(change));
  const digest = digestOf(formatJson([source.row ?? null, change.event!.after ?? null]));
  if (progress.rows[row] === digest) return false;
  if (change.kind === "truncate") progress.rows = {};
  progress.rows[row] = digest;
  return true;
}

/**
 * Whether `a` is certainly before `b`. Positions can go back after a failover, and GTIDs on a parallel replica, so both must
 * agree.
 */
function precedes(a: BinlogPlace, b: BinlogPlace): boolean {
  if (a.server !== b.server || a.timeMs !== b.timeMs) return false;
  if (a.gtid !== b.gtid && !hasLowerNumber(a.gtid, b.gtid)) return false;
  if (a.file === b.file) return a.pos < b.pos;
  return (a.gtid === "" || a.gtid !== b.gtid) && hasLowerNumber(a.file, b.file);
}

/** Whether two names differ only in their final number, which is lower in `a`, as in binlog.000007 and binlog.000008. */
function hasLowerNumber(a: string, b: string): boolean {
  const [left, right] = [a.split(/(\d+)$/), b.split(/(\d+)$/)];
  return left[0] === right[0] && Number(left[1]) < Number(right[1]);
}

function digestOf(text: string): string {
  return createHash("sha256").update(text).digest("base64url").slice(0, 12);
}
