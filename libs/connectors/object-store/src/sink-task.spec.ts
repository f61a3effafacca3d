import { RetriableError, Schemas } from "@moldau/connect";
import { MemoryStore, recordAt, type Settings, startTask } from "./testing/memory-store";

const range = (from: number, to: number) => Array.from({ length: to - from }, (_, index) => recordAt(from + index));
const offsetsInNames = (store: MemoryStore) => [...store.files.keys()].map((key) => Number(/\+(\d+)\./.exec(key)![1]));

async function setUp(settings: Settings) {
  const store = new MemoryStore();
  return { store, ...(await startTask(store, settings)) };
}

describe("rotation", () => {
  it("writes a file for every flush.size records, and confirms no more", async () => {
    const { store, write } = await setUp({ "flush.size": 2 });
    expect(await write(range(0, 5))).toEqual([4]);
    expect(store.texts()).toEqual({
      "topics/t/partition=0/t+0+0000000000.json": '{"n":0}\n{"n":1}\n',
      "topics/t/partition=0/t+0+0000000002.json": '{"n":2}\n{"n":3}\n',
    });
    expect(await write([], true)).toEqual([5]);
  });

  it.each([
    ["rotate.interval.ms", 1700],
    ["rotate.idle.ms", 1700],
    ["rotate.schedule.interval.ms", 1000],
  ])("%s=1000 closes a file without a new record", async (key, dueMs) => {
    const { write, clock } = await setUp({ [key]: 1000 });
    clock.nowMs = 700;
    await write(range(0, 1));
    clock.nowMs = dueMs - 1;
    expect(await write([])).toEqual([0]);
    clock.nowMs = dueMs;
    expect(await write([])).toEqual([1]);
  });

  it("rotates by the records' time, but not for a late record", async () => {
    const { store, write } = await setUp({ "rotate.interval.ms": 100, "timestamp.extractor": "Record" });
    await write(
      [500, 599, 10, 600, 650].map((timestampMs, offset) => recordAt(offset, { timestampMs })),
      true,
    );
    expect(offsetsInNames(store)).toEqual([0, 3]);
  });

  it("stays within the budget with thousands of partitions, and writes the largest first", async () => {
    const budgetBytes = 4 << 20;
    const { store, task, write } = await setUp({ "buffer.bytes.max": budgetBytes });
    await write(Array.from({ length: 2000 }, (_, partition) => recordAt(0, { partition })));
    await write([recordAt(1, { partition: 7, value: "x".repeat(3 << 20) })]);
    expect([...store.files.keys()]).toEqual(["topics/t/partition=7/t+7+0000000000.json"]);
    for (let offset = 2; offset < 6; offset++) {
      await write(
        Array.from({ length: 2000 }, (_, partition) => recordAt(offset, { partition, value: "x".repeat(900) })),
      );
      expect(task.memoryBytes).toBeLessThanOrEqual(budgetBytes);
    }
    await write([], true);
    expect(Object.values(store.texts()).join("").split("\n").length - 1).toBe(10_001);
  });
});

describe("schemas", () => {
  const v1 = Schemas.struct({ a: Schemas.int32() }, { name: "R", version: 1 });
  const v2 = Schemas.struct(
    { a: Schemas.int32(), b: Schemas.string({ defaultValue: "-" }) },
    { name: "R", version: 2 },
  );
  const records = [v1, v2, v1].map((valueSchema, a) =>
    recordAt(a, { valueSchema, value: valueSchema === v1 ? { a } : { a, b: "b" } }),
  );

  it.each([
    ["NONE", ['{"a":0}\n{"a":1,"b":"b"}\n{"a":2}\n']],
    ["BACKWARD", ['{"a":0}\n', '{"a":1,"b":"b"}\n{"a":2,"b":"-"}\n']],
    ["FORWARD", ['{"a":0}\n{"a":1}\n{"a":2}\n']],
  ])("schema.compatibility=%s", async (compatibility, texts) => {
    const { store, write } = await setUp({ "schema.compatibility": compatibility });
    await write(records, true);
    expect(Object.values(store.texts())).toEqual(texts);
  });

  it("keeps one Avro file open for each schema", async () => {
    const { store, write } = await setUp({ "format.class": "AvroFormat" });
    await write([...records, recordAt(3, { valueSchema: { ...v1 }, value: { a: 3 } })], true);
    expect(offsetsInNames(store)).toEqual([0, 1]);
  });
});

describe("logical types", () => {
  const at = Schemas.int64({ name: "io.debezium.time.MicroTimestamp" });
  const timed = { valueSchema: Schemas.struct({ times: Schemas.array(at) }), value: { times: [1] } };
  const AVRO = { "format.class": "AvroFormat" };
  const areTyped = (store: MemoryStore) =>
    [...store.files.values()].map((file) => file.includes('"logicalType":"local-timestamp-micros"'));

  it("converts them in a new folder, also for a later task, and after a reset", async () => {
    const { store, write, warnings } = await setUp(AVRO);
    await write([recordAt(0, timed)], true);
    await store.deleteDocuments("topics/_connect_commits/c/");
    await (await startTask(store, AVRO)).write([recordAt(0, { ...timed, partition: 1 })], true);
    expect([areTyped(store), warnings]).toEqual([[true, true], []]);
  });

  it("converts no new folder with raw.encodings.enabled, but continues a converted one", async () => {
    const raw = { ...AVRO, "raw.encodings.enabled": true };
    const [fresh, converted] = [await setUp(raw), await setUp(AVRO)];
    for (const { write } of [fresh, converted]) await write([recordAt(0, timed)], true);
    await (await startTask(converted.store, raw)).write([recordAt(0, { ...timed, partition: 1 })], true);
    expect([areTyped(fresh.store), areTyped(converted.store)]).toEqual([[false], [true, true]]);
  });

  it.each(["files", "documents"] as const)(
    "keeps the types of an earlier folder that has lost its %s, and warns",
    async (lost) => {
      const { store, write } = await setUp({ ...AVRO, "logical.types": "keep" });
      await write([recordAt(0, timed)], true);
      store[lost].clear();
      const next = await startTask(store, AVRO);
      await next.write([recordAt(0, { ...timed, partition: 1 })], true);
      expect([areTyped(store).at(-1), next.warnings]).toEqual([false, [expect.stringContaining("types: times.")]]);
    },
  );

  it.each([
    [{}, '"1970-01-01T00:00:00.000001"'],
    [{ "logical.types": "keep" }, "1"],
    [{ "json.decimal.format": "BASE64" }, "1"],
  ])("with %j, JSON has %s", async (config, text) => {
    const { store, write, warnings } = await setUp(config);
    await write([recordAt(0, timed)], true);
    expect([Object.values(store.texts()), warnings]).toEqual([[`{"times":[${text}]}\n`], []]);
  });
});

describe("bad records and tombstones", () => {
  it("leaves nothing of a bad record, also not its key", async () => {
    const { store, write, rejected } = await setUp({
      "store.kafka.keys": true,
      "keys.format.class": "JsonFormat",
      "logical.types": "keep",
    });
    const values = [1, "two", null, 4];
    await write(
      values.map((value, key) => recordAt(key, { key, value, valueSchema: Schemas.int32() })),
      true,
    );
    expect(Object.values(store.texts())).toEqual(["0\n3\n", "1\n4\n"]);
    expect(rejected.map(({ message }) => message)).toEqual([
      expect.stringContaining("must be an integer"),
      expect.stringContaining("behavior.on.null.values"),
    ]);
  });

  it("rejects a bad record again after a restart, because its dead letter may be lost", async () => {
    const records = [recordAt(0), recordAt(1, { value: null }), recordAt(2)];
    const { store, write } = await setUp({});
    await write(records, true);
    const next = await startTask(store);
    expect(await next.write(records, true)).toEqual([3]);
    expect([next.rejected.length, store.files.size]).toEqual([1, 1]);
  });

  it("writes the key and the headers of a tombstone", async () => {
    const { store, write } = await setUp({
      "behavior.on.null.values": "write",
      ...{ "store.kafka.keys": true, "keys.format.class": "JsonFormat" },
      ...{ "store.kafka.headers": true, "headers.format.class": "JsonFormat" },
    });
    await write([recordAt(0, { key: "k", value: null, headers: [{ key: "h", value: 1 }] })], true);
    expect(store.texts()).toEqual({
      "topics/t/tombstone/t+0+0000000000.keys.json": '"k"\n',
      "topics/t/tombstone/t+0+0000000000.headers.json": '[{"key":"h","value":"1"}]\n',
    });
  });
});

describe("recovery", () => {
  it("rewrites only the missing file of an interrupted commit, with its interleaved records", async () => {
    const settings = { "partitioner.class": "FieldPartitioner", "partition.field.name": "f" };
    const records = ["a", "b", "a", "b", "a"].map((f, n) => recordAt(n, { value: { f, n } }));
    const { store, write } = await setUp(settings);
    const put = jest.spyOn(store, "put");
    put.mockImplementationOnce(() => Promise.reject(new RetriableError("full")));
    await expect(write(records.slice(0, 4), true)).rejects.toThrow("full");

    put.mockClear();
    const next = await startTask(store, { "flush.size": 1 });
    expect(await next.write(records.slice(0, 2), true)).toEqual([0]);
    expect(await next.write(records.slice(2))).toEqual([5]);
    expect(put.mock.calls.map(([key, bytes]) => [key, Buffer.from(bytes).toString()])).toEqual([
      ["topics/t/f=a/t+0+0000000000.json", '{"f":"a","n":0}\n{"f":"a","n":2}\n'],
      ["topics/t/partition=0/t+0+0000000004.json", '{"f":"a","n":4}\n'],
    ]);
  });

  it("does not write a file again that another program has moved", async () => {
    const { store, write } = await setUp({});
    await write(range(0, 3), true);
    store.files.clear();
    await (await startTask(store)).write(range(0, 4), true);
    expect(offsetsInNames(store)).toEqual([3]);
  });

  it("fails instead of skipping the records of a recreated topic", async () => {
    const { store, write } = await setUp({});
    await write([recordAt(0, { timestampMs: 5 })], true);
    await expect((await startTask(store)).write([recordAt(0, { timestampMs: 6 })])).rejects.toThrow(/was recreated/);
  });

  it("fails at other records with older timestamps", async () => {
    const { store, write } = await setUp({});
    await write([recordAt(0, { timestampMs: 5 })], true);
    await expect((await startTask(store)).write([recordAt(0, { timestampMs: 4 })])).rejects.toThrow(/or restored/);
  });

  it("warns of rewound offsets, and opens an incident if their file is gone", async () => {
    const { store, write } = await setUp({});
    await write(range(0, 3), true);
    for (const expected of [[], ["rewound:t-0"]]) {
      const next = await startTask(store);
      await next.write(range(0, 3), true);
      expect([next.warnings, next.incidents]).toEqual([[expect.stringContaining("Offsets 0 to 2")], expected]);
      store.files.clear();
    }
  });

  it("reports a damaged commit record", async () => {
    const { store, write } = await setUp({});
    store.documents.set("topics/_connect_commits/c/t/0.commit", Buffer.from("{}"));
    await expect(write(range(0, 1))).rejects.toThrow(/0.commit in memory is damaged/);
  });
});
