import * as fc from "fast-check";
import { Schemas, type SinkRecord } from "@moldau/connect";
import { isReservedOnWindows } from "@moldau/disk";
import { configOf, recordAt, type Settings } from "../testing/memory-store";
import { Layout } from "./layout";

const layoutOf = (settings: Settings) => new Layout(configOf(settings), { connectorName: "c" });
const folderOf = (settings: Settings, record: Partial<SinkRecord>) =>
  layoutOf(settings).placeOf(recordAt(0, record), 0).folder;
const byField = (names: string) => ({ "partitioner.class": "FieldPartitioner", "partition.field.name": names });
const hourly = { "partitioner.class": "io.confluent.connect.storage.partitioner.HourlyPartitioner" };
const byPattern = (pattern: string) => ({
  "partitioner.class": "TimeBasedPartitioner",
  "path.format": pattern,
  "partition.duration.ms": 900_000,
  "timestamp.extractor": "Record",
});

describe("fields", () => {
  it("names folders as Hive does", () => {
    const value = { a: "x/../y", b: { c: 7 }, d: null, e: "__HIVE_DEFAULT_PARTITION__" };
    expect(folderOf(byField("a,b.c,d,e"), { value })).toBe(
      "topics/t/a=x%2F..%2Fy/b.c=7/d=__HIVE_DEFAULT_PARTITION__/e=%5F_HIVE_DEFAULT_PARTITION__",
    );
    const valueSchema = Schemas.struct({ day: Schemas.date() });
    expect(folderOf(byField("day"), { value: { day: 19_000 }, valueSchema })).toBe("topics/t/day=2022-01-08");
  });

  it("turns any value and any topic into one safe name that can be decoded", async () => {
    const piece = fc.oneof(
      fc.constantFrom(".", "..", "/", "\\", " ", "%", "con", "_connect_commits"),
      fc.string({ unit: "binary", maxLength: 3 }),
    );
    const text = fc.array(piece, { minLength: 1, maxLength: 3 }).map((pieces) => pieces.join(""));
    await fc.assert(
      fc.property(text.filter(Boolean), text, (topic, f) => {
        const names = folderOf(byField("f"), { topic, value: { f } }).split("/");
        expect(names.map(decodeURIComponent)).toEqual(["topics", topic, `f=${f}`]);
        expect(names.filter((name) => isReservedOnWindows(name) || /[. ]$|^_connect_commits$/.test(name))).toEqual([]);
      }),
      { seed: 1 },
    );
  });

  it.each([
    [{ value: { f: [1] } }, /not a string, a number or a boolean/],
    [{ value: { f: "x".repeat(300) } }, /more than 200 bytes/],
    [{ value: "text" }, /not a struct/],
    [{ value: { g: 1 }, valueSchema: Schemas.struct({ g: Schemas.int8() }) }, /schema has no field f/],
  ])("rejects a record that names no folder (%#)", (record, message) => {
    expect(() => folderOf(byField("f"), record)).toThrow(message);
  });
});

describe("time", () => {
  it("reads YYYY as the calendar year, and rounds the local time", () => {
    const settings = { ...byPattern("'y'=YYYY/MMdd/HH-mm/"), timezone: "Asia/Kathmandu" };
    expect(folderOf(settings, { timestampMs: Date.parse("2024-12-30T20:29:59Z") })).toBe("topics/t/y=2024/1231/02-00");
  });

  it.each([
    ["2024-03-01T23:30:00-02", undefined],
    ["2024-03-02 02:30:00.123456", undefined],
    [1_709_343_000_000, undefined],
    [1_709_343_000_000_000n, Schemas.int64({ name: "io.debezium.time.MicroTimestamp" })],
  ])("reads the time %s from a field", (timestamp, schema) => {
    const settings = { ...hourly, "timestamp.extractor": "RecordField", timezone: "Europe/Prague" };
    const record = { value: { timestamp }, valueSchema: schema && Schemas.struct({ timestamp: schema }) };
    expect(folderOf(settings, record)).toBe("topics/t/year=2024/month=03/day=02/hour=02");
  });

  it.each([["2023-02-30"], ["yesterday"], [null], [1e17]])("rejects the time %s", (timestamp) => {
    const settings = { ...hourly, "timestamp.extractor": "RecordField" };
    expect(() => folderOf(settings, { value: { timestamp } })).toThrow(expect.objectContaining({ name: "DataError" }));
  });
});

it.each<[Settings, RegExp]>([
  [byPattern("year=YYYY"), /does not support e/],
  [byPattern("'..'/YYYY"), /folder named/],
  [byPattern("'year"), /not closed/],
  [{ ...byPattern("MMM"), locale: "de-DE" }, /English locale/],
  [{ "partitioner.class": "TimeBasedPartitioner" }, /needs path.format/],
  [{ "partitioner.class": "org.example.FieldPartitioner" }, /must be one of/],
  [byField(""), /needs partition.field.name/],
  [{ timezone: "Mars/Olympus" }, /not a time zone/],
  [{ "topics.dir": "a/../.." }, /cannot contain/],
])("rejects the settings %j", (settings, message) => {
  expect(() => layoutOf(settings)).toThrow(message);
});
