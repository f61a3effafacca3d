// The binlog files are what MySQL 8.4 and MariaDB 10.11 wrote for testdata/changes.sql.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { decompress } from "@moldau/compression";
import {
  Decimal,
  type Position,
  requireConfig,
  type SourceItem,
  type SourceRecord,
  type Struct,
} from "@moldau/connect";
import { type BinlogEvent, EventDecoder, EventType, payloadEvents } from "../binlog/events";
import { type Flavor, mysqlConfig } from "../config";
import { SchemaHistory } from "../history/schema-history";
import { KeyOrder } from "../snapshot/key-order";
import { ReadRowsFilter } from "../snapshot/read-rows-filter";
import { ChangeStream, type StreamOptions } from "./change-stream";
import { parseOffset } from "./offset";
import { createSelection } from "./selection";

const utf8 = { name: "utf8mb4", bytesPerCharacterMax: 4 };
const charsets = new Map([
  ...[45, 46, 255].map((id) => [id, utf8] as const),
  [8, { name: "latin1", bytesPerCharacterMax: 1 }],
  [63, { name: "binary", bytesPerCharacterMax: 1 }],
]);
const log = { debug() {}, info() {}, warn() {} };

function eventsOf(flavor: Flavor): BinlogEvent[] {
  const file = readFileSync(join(__dirname, "testdata", `${flavor}.binlog`));
  const decoder = new EventDecoder();
  const events: BinlogEvent[] = [];
  for (let at = 4; at < file.length; at += file.readUInt32LE(at + 9)) {
    const event = { ...decoder.decode(file.subarray(at, at + file.readUInt32LE(at + 9)), 0), file: "binlog.000002" };
    if (event.type !== EventType.transactionPayload) events.push(event);
    else events.push(...payloadEvents(event, (bytes, bytesMax) => decompress(4, bytes, bytesMax)));
  }
  return events;
}

/** Each event arrives alone, so there is a checkpoint after each one that has records. No table exists any more. */
async function read(
  flavor: Flavor,
  options: { config?: Record<string, string>; offset?: Position } & Pick<StreamOptions, "filter" | "end"> = {},
): Promise<SourceItem[]> {
  const properties = { "database.hostname": "h", "database.user": "u", "topic.prefix": "p", ...options.config };
  const config = requireConfig({ config: mysqlConfig }, properties);
  const start = parseOffset(options.offset ?? { file: "binlog.000002", pos: 4, gtids: "" })!;
  const selection = createSelection({ config, properties }, flavor);
  const catalog = {
    table: () => Promise.resolve(undefined),
    charsets: () => Promise.resolve(charsets),
    dependents: () => Promise.resolve([]),
    foreignKeys: () => Promise.resolve([]),
  };
  const stream = new ChangeStream({
    ...options,
    context: {
      connectorName: "c",
      config,
      properties,
      log,
      reportLag() {},
      reject: (_input, error) => expect(error).toBeUndefined(),
    },
    selection,
    catalog,
    history: new SchemaHistory(
      { state: undefined, selection, catalog: { settledTable: catalog.table }, async *statementsAfter() {} },
      undefined,
    ),
    settings: { flavor, usesGtids: true, lowersNames: false, logsCascades: false },
    start,
  });
  async function* batches() {
    for (const event of eventsOf(flavor)) if (event.pos >= start.pos) yield [event];
  }
  const items: SourceItem[] = [];
  for await (const batch of stream.read(batches())) items.push(...batch);
  return items;
}

const recordsOf = (items: SourceItem[], topic?: string): SourceRecord[] =>
  items.filter((item): item is SourceRecord => item.topic !== undefined && item.topic === (topic ?? item.topic));

function summaryOf({ key, value }: SourceRecord): string {
  const { op, status, event_count, ddl, transaction } = (value ?? { op: "tombstone" }) as Record<string, string | null>;
  if (ddl) return ddl.split(" ", 3).join(" ");
  const order = (transaction as Struct | null | undefined)?.total_order as number | undefined;
  return [status ?? op, status ? event_count : ((key as Struct).id as number), order && `#${order}`]
    .filter(Boolean)
    .join(" ");
}

describe.each(["mysql", "mariadb"] as const)("the binlog of %s", (flavor) => {
  test("has the values that were inserted", async () => {
    const [record] = recordsOf(await read(flavor), "p.test.types");
    expect((record!.value as Struct).after).toEqual({
      ...{ id: 1, y: 2024, tiny: 255, big: -(2n ** 63n), f: 0.5, price: Decimal.parse("-12345678901.0000000001") },
      ...{ bits: Buffer.of(5, 2), day: -1, duration: -360_000_250_000, local: 1_709_208_000_000_001 },
      ...{ zoned: "2024-02-29T12:00:00.50Z", place: { x: 1.5, y: -2, wkb: expect.any(Buffer), srid: null } },
      ...{ latin: "café €", wide: "😀", fixed: Buffer.of(1, 0, 0), size: "größer", tags: "a,c" },
      doc: '{"a":[1,-70000,2.5,true,null,"é"]}',
    });
  });

  test("gives each change the columns of its time", async () => {
    const records = recordsOf(await read(flavor));
    expect(records.map(summaryOf)).toEqual([
      ...["CREATE TABLE types", "c 1", "CREATE TABLE orders", "c 1", "c 2", "u 1", "d 2", "tombstone 2", "c 3"],
      ...["ALTER TABLE orders", "c 4", "d 1", "tombstone 1"],
    ]);
    expect(records[5]!.value).toMatchObject({ before: { id: 1, note: "one" }, after: { id: 1, note: null } });
    expect(records[10]!.value).toMatchObject({ after: { id: 4, total: 40, note: "x".repeat(100) } });
  });

  test("continues from every checkpoint with exactly the remaining records", async () => {
    const config = { "provide.transaction.metadata": "true" };
    const items = await read(flavor, { config });
    const checkpoints = [...items.entries()].filter(([, item]) => item.sourceOffset);
    expect(checkpoints.filter(([, item]) => item.sourceOffset!.in_transaction).length).toBeGreaterThan(8);
    for (const [index, { sourceOffset: offset }] of checkpoints) {
      const continued = await read(flavor, { config, offset });
      expect(recordsOf(continued).map(summaryOf)).toEqual(recordsOf(items.slice(index)).map(summaryOf));
      if (recordsOf(continued).length > 0) expect(continued.at(-1)!.sourceOffset).toEqual(items.at(-1)!.sourceOffset);
    }
  });

  test("continues within an event from an offset of Debezium", async () => {
    const items = await read(flavor);
    const second = items.findIndex((item) => item.topic === "p.test.orders") + 2;
    const { file, pos } = items[second]!.sourceOffset!;
    // BEGIN or the GTID, the statement's text, and the table map precede the rows.
    const continued = await read(flavor, { offset: { file: file!, pos: pos!, event: 3, row: 1 } });
    expect(recordsOf(continued).map(summaryOf).slice(0, 2)).toEqual(["c 2", "u 1"]);
  });

  test("brings only the rows that a snapshot has read up to the end position", async () => {
    const table = { namespace: "test", name: "orders" };
    const order = KeyOrder.of({
      ...table,
      columns: [{ name: "id", type: "int", nullable: false }],
      primaryKey: ["id"],
    })!;
    const progress = { table, key: { order: order.description, values: ["2"] } };
    const connection = { query: () => Promise.reject(new Error("Integers need no query.")) };
    const filter = new ReadRowsFilter({ progress, order, connection, includes: () => true });
    const end = parseOffset((await read(flavor)).findLast((item) => item.sourceOffset?.in_transaction)!.sourceOffset!)!;
    const records = recordsOf(await read(flavor, { filter, end, config: { "include.schema.changes": "false" } }));
    expect(records.map(summaryOf)).toEqual(["c 1", "c 2", "u 1", "d 2", "tombstone 2"]);
  });
});
