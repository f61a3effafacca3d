// What every store must pass. The hdfs suite uses these checks too.
import assert from "node:assert/strict";
import { join } from "node:path";
import { errorKindOf, Schemas, type SinkConnector, testSink } from "@moldau/connect";
import { runUnderKills } from "../../../support/connect/sink-under-kills";
import * as allTypes from "./all-types";
import { filesIn, readBack, type Reading } from "./read-back";

export interface Store {
  readonly sink: SinkConnector;
  readonly config: Readonly<Record<string, string>>;
  /** Returns a local copy of a folder, made without Moldau's code. */
  fetch(folder: string): Promise<string>;
}

type Settings = Record<string, string | number | boolean>;

const open = (store: Store, folder: string, settings: Settings) =>
  testSink(store.sink, { config: { ...store.config, "topics.dir": folder, ...settings } });
const range = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

export async function checkFormats(store: Store, { isBrief }: { isBrief: boolean }): Promise<void> {
  const variants = [
    ...["snappy", "none", "gzip", "zstd", "brotli"].map((codec) => ({ format: "Parquet", codec })),
    ...["snappy", "null", "deflate"].map((codec) => ({ format: "Avro", codec })),
  ].filter(({ codec }) => !isBrief || codec === "snappy");
  // The first file has several row groups.
  const countOf = (index: number): number => (index === 0 && !isBrief ? 25_000 : 300);
  for (const [index, { format, codec }] of variants.entries()) {
    const settings = { "format.class": `${format}Format`, [`${format.toLowerCase()}.codec`]: codec };
    const sink = await open(store, "formats", settings);
    const record = (id: number) => ({ topic: `t${index}`, value: allTypes.written(id), valueSchema: allTypes.schema });
    await sink.put(range(countOf(index)).map(record));
    await sink.close();
  }
  const folder = await store.fetch("formats");
  const readings = variants.flatMap(({ format, codec }, index) => {
    const [file] = filesIn(join(folder, `t${index}`)) as [string];
    const query = `SELECT * FROM read_parquet('${file}', hive_partitioning = false)`;
    const all: Reading[] =
      format === "Avro"
        ? [["fastavro", file]]
        : [
            ["pyarrow", file],
            ["duckdb", query],
          ];
    return all.map((reading) => ({ reading, count: countOf(index), name: `${format} ${codec} by ${reading[0]}` }));
  });
  readBack(readings.map(({ reading }) => reading)).forEach((rows, index) => {
    const { count, name } = readings[index]!;
    assert.equal(rows.length, count, name);
    rows.forEach((row, id) => assert.deepEqual({ name, row }, { name, row: allTypes.read(id) }));
  });
  console.log(
    `  ${allTypes.schema.fields.length} columns of all types are read back: ${variants.map((each) => `${each.format} ${each.codec}`).join(", ")}`,
  );
}

export async function checkPartitions(store: Store): Promise<void> {
  const values = ["DE", "../../up", "a/b", "a b+c", "50%", "x=y", "C:\\temp", "..", "Plzeň", "q?&#", "tab\t", null];
  const byField = { "partitioner.class": "FieldPartitioner", "partition.field.name": "place" };
  const fields = await open(store, "partitions", { "format.class": "ParquetFormat", ...byField });
  const valueSchema = Schemas.struct({ id: Schemas.int32(), place: Schemas.string({ optional: true }) });
  await fields.put(values.map((place, id) => ({ topic: "Places", value: { id, place }, valueSchema })));
  await fields.close();

  const byTime = {
    "partitioner.class": "HourlyPartitioner",
    "timestamp.extractor": "Record",
    timezone: "Europe/Prague",
  };
  const times = await open(store, "partitions", {
    "format.class": "JsonFormat",
    "s3.compression.type": "gzip",
    ...byTime,
  });
  const instants = ["2024-03-31T00:59:59Z", "2024-03-31T01:00:00Z", "2024-12-31T23:00:00Z"];
  await times.put(instants.map((text, id) => ({ topic: "times", timestampMs: Date.parse(text), value: { id } })));
  await times.close();

  const folder = await store.fetch("partitions");
  // With Hive partitioning, DuckDB takes a column from the folder's name, not from the file.
  const [places, hours] = readBack([
    ["duckdb", `SELECT place FROM read_parquet('${folder}/Places/*/*.parquet', hive_partitioning = true) ORDER BY id`],
    [
      "duckdb",
      `SELECT concat_ws(' ', year, month, day, hour) AS at FROM read_json('${folder}/times/**/*.json.gz') ORDER BY id`,
    ],
  ]);
  assert.deepEqual(
    places!.map(({ place }) => place),
    values,
  );
  assert.deepEqual(
    hours!.map(({ at }) => at),
    ["2024 03 31 01", "2024 03 31 03", "2025 01 01 00"],
  );
  console.log(`  DuckDB decodes ${values.length} field values and ${instants.length} hours from the folders' names`);
}

export async function checkFencing(store: Store): Promise<void> {
  const settings = { "format.class": "JsonFormat" };
  const [stale, current] = [await open(store, "fencing", settings), await open(store, "fencing", settings)];
  const records = (ids: number[]) => ids.map((id) => ({ offset: id, value: { id } }));
  await stale.put(records([0]));
  await stale.flush({ isFinal: true });
  await stale.put(records([1, 2, 3]));
  await current.put(records([0, 1, 2]));
  await current.flush({ isFinal: true });
  await assert.rejects(stale.close(), /Another task has changed/);
  await current.put(records([3, 4]));
  await current.close();
  expectIds(await store.fetch("fencing"), 5);
  console.log("  a task that has lost its partition cannot commit");
}

/** `interrupt` makes the store unavailable, and returns the function that restores it. */
export async function checkOutage(store: Store, interrupt: () => Promise<() => Promise<void>>): Promise<void> {
  const sink = await open(store, "outage", { "format.class": "JsonFormat", "flush.size": 10 });
  await sink.put(range(25).map((id) => ({ value: { id } })));
  const restore = await interrupt();
  const error = await sink.flush().catch((error: unknown) => error);
  assert.equal(errorKindOf(error), "retriable", String(error));
  await restore();
  assert.equal((await sink.flush())[0]!.offset, 20);
  await sink.close();
  expectIds(await store.fetch("outage"), 25);
  console.log(`  an outage is retried: ${(error as Error).message}`);
}

/** Folders and rotation depend on the wall clock, which Confluent's connector cannot write exactly once. */
export async function checkKills(store: Store, workerProperties: Record<string, string> = {}): Promise<void> {
  const { count, kills } = await runUnderKills({
    workerProperties,
    config: {
      ...{ "connector.class": store.sink.name, ...store.config, "topics.dir": "kills" },
      ...{ "format.class": "ParquetFormat", "flush.size": 700, "rotate.schedule.interval.ms": 1000 },
      ...{ "partitioner.class": "TimeBasedPartitioner", "path.format": "mmssS", "partition.duration.ms": 100 },
    },
    recordOf: (id) => ({ key: `k${id}`, id }),
  });
  const folder = await store.fetch("kills");
  const query = `SELECT count(*) AS rows, count(DISTINCT id) AS ids, max(id) AS last FROM '${folder}/events/*/*.parquet'`;
  assert.deepEqual(readBack([["duckdb", query]]), [[{ rows: count, ids: count, last: count - 1 }]]);
  const files = filesIn(join(folder, "events")).length;
  console.log(`  ${count} records are in ${files} Parquet files exactly once, after ${kills} kills of the worker`);
}

function expectIds(folder: string, count: number): void {
  const [rows] = readBack([["duckdb", `SELECT id FROM '${folder}/**/*.json' ORDER BY id`]]);
  assert.deepEqual(
    rows!.map(({ id }) => id),
    range(count),
  );
}
