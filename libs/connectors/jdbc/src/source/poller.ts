/**
 * Reads the new rows of one table or query (its *origin*). The *cursor* has the columns that order the rows: an incrementing
 * id, timestamps, or both. Each poll selects the rows after the stored offset, in that order, up to a *horizon*: the last row
 * that was visible at some moment. It waits until the transactions of that moment have ended, because they can add earlier
 * rows. Rows that are late for another reason, such as an application's clock, are found by counting the ranges again.
 */
import { isDeepStrictEqual } from "node:util";
import {
  DataError,
  formatJson,
  type Position,
  Schemas,
  setField,
  type SourceContext,
  type SourceItem,
  type StructSchema,
  type Value,
} from "@moldau/connect";
import { DAY_MS, int64, type Zone, zoneOf } from "@moldau/rows";
import type { Cell, Column, Database } from "../database/database";
import { formatDate, formatTimestamp, type Instant } from "../database/times";
import type { SourceSettings } from "./config";
import { FailoverGuard } from "./failover-guard";
import { type FieldReader, readerOf, readInstant } from "./fields";
import { type Obstacle, watchTransactions } from "./open-transactions";
import { columnsOf, type Cursor, cursorOf, type Origin } from "./origins";
import { type ReadRange, ReadRanges } from "./read-ranges";

interface Layout extends Cursor {
  readonly columns: readonly Column[];
  readonly readers: readonly FieldReader[];
  readonly schema: StructSchema;
}

interface Horizon {
  /** The condition for the rows between the offset and the horizon. */
  readonly condition: string;
  readonly obstacle: Obstacle;
  readonly sinceMs: number;
  hasWarned?: boolean;
}

/** A busy database always has open transactions, and most end within these pauses instead of costing a whole poll interval. */
const SETTLING_PAUSES_MS = [5, 20, 75];
const WAIT_WARNING_MS = 60_000;

export class Poller {
  private readonly zone: Zone;
  private readonly sourcePartition: Position;
  /** The offset as the Java connector stores it: `incrementing`, `timestamp` in milliseconds, and `timestamp_nanos` of that second. */
  private offset: Position;
  private readonly ranges: ReadRanges;
  /** Timestamps continue after a failover, so only a cursor of ids needs it. */
  private readonly guard: FailoverGuard | undefined;
  private layout: Layout | undefined;
  private horizon: Horizon | undefined;
  private hasWarnedOfTruncation = false;

  constructor(
    private readonly database: Database,
    private readonly origin: Origin,
    private readonly context: SourceContext<SourceSettings>,
  ) {
    const { "db.timezone": zone, "timestamp.initial": initial } = context.config;
    this.zone = zoneOf(zone);
    this.ranges = new ReadRanges(context.config["poll.interval.ms"]);
    this.guard =
      context.config.mode === "incrementing" ? new FailoverGuard(database, origin, context.state) : undefined;
    this.sourcePartition = origin.partitions[0]!;
    const stored = origin.partitions.map((partition) => context.offset(partition)).find(Boolean);
    this.offset = stored ?? (initial === undefined ? {} : { timestamp: initial === -1 ? Date.now() : initial });
  }

  async *poll(): AsyncIterable<SourceItem[]> {
    const { config } = this.context;
    const layout = await this.currentLayout();
    const from = this.offset;
    const lastId = from.incrementing === undefined ? undefined : BigInt(from.incrementing!);
    if (await this.guard?.check(this.expressionsOf(layout).id!, lastId))
      yield [{ sourcePartition: this.sourcePartition, sourceOffset: from }];
    const condition = config.mode === "bulk" ? "TRUE" : await this.settledRange(layout);
    const rows = condition === undefined ? 0 : yield* this.read(condition, layout, { advances: true });
    if (rows === undefined) return yield* this.poll();
    // Only tables are counted again. A query can be expensive, and its rows can appear for other reasons than a late commit.
    if (config.mode === "bulk" || !this.origin.table) return;
    for (const range of this.ranges.add({ from, to: this.offset, rows }, performance.now()))
      yield* this.readLateRows(range, layout);
  }

  /** Returns the condition for the next rows, or undefined if there are none, or if a transaction may still add to them. */
  private async settledRange(layout: Layout): Promise<string | undefined> {
    const pausesMs = this.horizon ? [] : SETTLING_PAUSES_MS;
    const horizon = (this.horizon ??= await this.findHorizon(layout));
    if (horizon === undefined) return undefined;
    let obstacle = await horizon.obstacle();
    for (const pauseMs of pausesMs) {
      if (obstacle === undefined) break;
      await this.context.sleep(pauseMs);
      obstacle = await horizon.obstacle();
    }
    if (obstacle === undefined) {
      this.horizon = undefined;
      return horizon.condition;
    }
    if (!horizon.hasWarned && performance.now() - horizon.sinceMs >= WAIT_WARNING_MS) {
      horizon.hasWarned = true;
      this.context.log.warn(`The new rows of ${this.origin.name} wait for ${obstacle}, which may add earlier ones.`);
    }
    return undefined;
  }

  private async findHorizon(layout: Layout): Promise<Horizon | undefined> {
    const { database, origin } = this;
    const upperBound = await this.upperBound(layout);
    const bound = upperBound ? ` AND ${this.expressionsOf(layout).time} < ${this.literal(upperBound, layout)}` : "";
    const unread = this.after(this.offset, layout) + bound;
    const columns = [...layout.timestamps, ...(layout.incrementing ? [layout.incrementing] : [])];
    const names = columns.map(({ name }) => database.quote(name)).join(", ");
    const sql = `SELECT ${names} FROM ${origin.from} WHERE ${unread}${this.orderOf(layout, "DESC")} LIMIT 1`;
    let row: readonly Cell[] | undefined;
    for await (const { rows } of database.select(sql, 2)) row ??= rows[0];
    if (row === undefined) return undefined;
    const last = this.offsetOf(row, { ...layout, columns });
    const condition = last ? `${unread} AND NOT (${this.after(last, layout)})` : unread;
    const includesReaders = upperBound !== undefined && this.context.config["timestamp.delay.interval.ms"] === 0;
    const obstacle = await watchTransactions(database, { range: `${origin.from} WHERE ${condition}`, includesReaders });
    return { condition, obstacle, sinceMs: performance.now() };
  }

  /**
   * Yields the rows that meet a condition, and returns their number, or undefined if the table was altered after its layout was
   * read. With `advances`, they move the offset.
   */
  private async *read(
    condition: string,
    layout: Layout,
    { advances }: { advances: boolean },
  ): AsyncGenerator<SourceItem[], number | undefined> {
    const { database, sourcePartition } = this;
    const sql = `SELECT * FROM ${this.origin.from} WHERE ${condition}${this.orderOf(layout, "ASC")}`;
    const offsetAtStart = this.offset;
    let count = 0;
    let isOutdated = false;

    for await (const { columns, rows } of database.select(sql, this.context.config["batch.max.rows"])) {
      // The result is still read to its end, which frees the connection.
      isOutdated ||= !isDeepStrictEqual(namesOf(columns), namesOf(layout.columns));
      if (isOutdated) continue;
      count += rows.length;
      let batch: SourceItem[] = [];
      for (const row of rows) {
        const offset = (advances && this.offsetOf(row, layout)) || this.offset;
        // Rows can share a timestamp, so that offset counts only after the last of them.
        if (!layout.incrementing && this.offset !== offsetAtStart && !isSameTime(offset, this.offset)) {
          batch.push({ sourcePartition, sourceOffset: this.offset });
        }
        this.offset = offset;
        const sourceOffset = layout.incrementing || !advances ? offset : undefined;
        try {
          batch.push({
            topic: this.origin.topic,
            value: valueOf(row, layout),
            valueSchema: layout.schema,
            sourcePartition,
            sourceOffset,
          });
        } catch (error) {
          // The earlier rows are written even if this one fails the task.
          yield batch;
          batch = sourceOffset ? [{ sourcePartition, sourceOffset }] : [];
          const value = formatJson(new Map(layout.columns.map(({ name }, i) => [name, row[i]!])));
          this.context.reject({ topic: this.origin.topic, value }, error as Error);
        }
      }
      if (advances && rows.length > 0) this.guard?.noteRow(BigInt(this.offset.incrementing!), rows.at(-1)!);
      if (batch.length > 0) yield batch;
    }
    if (isOutdated) return undefined;
    if (!layout.incrementing && this.offset !== offsetAtStart) yield [{ sourcePartition, sourceOffset: this.offset }];
    return count;
  }

  /** Reads a range again if it has more rows than were read. */
  private async *readLateRows(range: ReadRange, layout: Layout): AsyncGenerator<SourceItem[]> {
    const { name, from } = this.origin;
    const condition = `${this.after(range.from, layout)} AND NOT (${this.after(range.to, layout)})`;
    let missed = 0;
    for await (const { rows } of this.database.select(`SELECT COUNT(*) FROM ${from} WHERE ${condition}`, 2))
      missed = Number(rows[0]![0]) - range.rows;
    if (missed <= 0) return;
    this.context.log.warn(
      `${missed} of the rows of ${name} after the offset ${formatJson(range.from)} appeared after later ones. The task reads that range again, which repeats up to ${range.rows} rows.`,
    );
    range.rows = (yield* this.read(condition, layout, { advances: false })) ?? range.rows;
  }

  /** The schema keeps its identity while the columns are unchanged. */
  private async currentLayout(): Promise<Layout> {
    const { origin, zone, context } = this;
    const columns = await columnsOf(this.database, origin);
    if (this.layout && isDeepStrictEqual(columns, this.layout.columns)) return this.layout;
    // Its condition may name a column that is gone.
    this.horizon = undefined;
    const onTruncated = ({ name }: Column): void => {
      if (this.hasWarnedOfTruncation) return;
      this.hasWarnedOfTruncation = true;
      context.log.warn(
        `The column ${name} of ${origin.name} has microseconds, and records have milliseconds. To keep them, set timestamp.granularity=adaptive.`,
      );
    };
    const readers = columns.map((column) => readerOf(column, { settings: context.config, zone, onTruncated }));
    const fields = columns.map(({ name, isNullable, mayReadAsNull = false }, i) => ({
      name,
      schema: { ...readers[i]!.schema, optional: isNullable || mayReadAsNull },
    }));
    const schema = Schemas.struct(fields, origin.table && { name: origin.table.name });
    return (this.layout = { ...cursorOf(origin, columns, context.config), columns, readers, schema });
  }

  /** The database's clock decides, because it also sets the timestamps. */
  private async upperBound({ timestamps }: Cursor): Promise<Instant | undefined> {
    if (timestamps.length === 0) return undefined;
    let now = "";
    for await (const { rows } of this.database.select("SELECT CURRENT_TIMESTAMP(0)", 2)) now = rows[0]![0] as string;
    const { ms } = readInstant(now, { name: "now", kind: "instant", isNullable: false }, this.zone);
    // A column in whole seconds can still get rows for the current second, and PostgreSQL rounds the clock up.
    return { ms: ms - 1000 - this.context.config["timestamp.delay.interval.ms"], nanos: 0 };
  }

  private orderOf(cursor: Cursor, direction: "ASC" | "DESC"): string {
    const { id, time } = this.expressionsOf(cursor);
    const terms = [time, id].flatMap((each) => (each ? `${each} ${direction}` : []));
    return terms.length === 0 ? "" : ` ORDER BY ${terms.join(", ")}`;
  }

  /** The condition for the rows that follow an offset. */
  private after(offset: Position, cursor: Cursor): string {
    const { id, time } = this.expressionsOf(cursor);
    const afterId = offset.incrementing === undefined ? `${id} IS NOT NULL` : `${id} > ${BigInt(offset.incrementing!)}`;
    if (!time) return afterId;
    if (offset.timestamp === undefined) return `${time} IS NOT NULL`;
    const last = this.literal(
      { ms: Number(offset.timestamp), nanos: Number(offset.timestamp_nanos ?? 0) % 1e6 },
      cursor,
    );
    return id ? `${time} >= ${last} AND (${time} > ${last} OR ${afterId})` : `${time} > ${last}`;
  }

  private expressionsOf({ incrementing, timestamps }: Cursor): Record<"id" | "time", string | undefined> {
    const quoted = timestamps.map(({ name }) => this.database.quote(name));
    const time = quoted.length > 1 ? `COALESCE(${quoted.join(", ")})` : quoted[0];
    return { id: incrementing && this.database.quote(incrementing.name), time };
  }

  private literal({ ms, nanos }: Instant, { timestamps }: Cursor): string {
    const local = timestamps[0]!.kind === "instant" ? ms : ms + this.zone.offsetMs(ms);
    // The current day can still get rows, so dates are compared without a time.
    const isDate = timestamps.every(({ kind }) => kind === "date");
    const text = isDate ? formatDate(Math.floor(local / DAY_MS)) : formatTimestamp({ ms: local, nanos });
    return this.database.literal(text, { kind: "timestamp" });
  }

  /** Undefined if the row's timestamp is not a date, such as MySQL's zero date. Reading its value then rejects the row. */
  private offsetOf(row: readonly Cell[], { columns, incrementing, timestamps }: Layout): Position | undefined {
    const textOf = (column: Column): string => row[columns.indexOf(column)] as string;
    const offset: Record<string, number | bigint> = {};
    if (incrementing) offset.incrementing = int64(BigInt(textOf(incrementing) ?? 0));
    const column = timestamps.find((each) => textOf(each) !== null);
    if (!column) return offset;
    try {
      const { ms, nanos } = readInstant(textOf(column), column, this.zone);
      return { ...offset, timestamp: ms, timestamp_nanos: (((ms % 1000) + 1000) % 1000) * 1e6 + nanos };
    } catch {
      return undefined;
    }
  }
}

function namesOf(columns: readonly Column[]): string[] {
  return columns.map(({ name }) => name);
}

function isSameTime(a: Position, b: Position): boolean {
  return a.timestamp === b.timestamp && a.timestamp_nanos === b.timestamp_nanos;
}

function valueOf(row: readonly Cell[], { columns, readers }: Layout): Value {
  const struct: Record<string, Value> = {};
  for (const [i, { name }] of columns.entries()) {
    try {
      setField(struct, name, row[i] === null ? null : readers[i]!.read(row[i] as never));
    } catch (cause) {
      throw new DataError(`The column ${name} cannot be read. ${(cause as Error).message}`, { cause });
    }
  }
  return struct;
}
