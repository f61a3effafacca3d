import type { Admin } from "@moldau/client";
import { formatType, Types } from "@moldau/rows";
import { compileSchema, writeSchemaId } from "@moldau/schema-codecs";
import { inferSource, memoryPorts, sourceCodec } from "./index";
import { sampleTopic } from "./sample-topic";
import { Workbench } from "./testing/workbench";

const recordOf = (value: Uint8Array | string) => ({
  ...{ topic: "t", partition: 0, offset: 0, timestampMs: 0, headers: [] },
  key: null,
  value: Buffer.from(value),
});

describe("columns from JSON samples", () => {
  const SAMPLE = '{"id":1,"refund":null,"http":{"status":200},"items":[{"n":1}]}';

  async function infer(sample: string, ports = memoryPorts()) {
    await ports.topics.create("t", {});
    ports.topics.samples.set("t", [recordOf(sample)]);
    return (await inferSource("t", ports))!;
  }

  it.each([
    ['{"id":2,"trace":"t-1"}', "Field trace is left out"],
    ['{"id":2,"ID":3}', "Field id is left out"],
    ['{"http":{"status":500,"reason":"disk full"}}', "Field HTTP->reason is left out"],
    ['{"items":[{"n":1,"unit":"kg"}]}', "Field ITEMS->unit is left out"],
    ['{"refund":120}', "REFUND has values that are not strings"],
  ])("warn about %s, each time", async (value, warning) => {
    const { read } = sourceCodec(await infer(SAMPLE));
    const misfits = [];
    for (const each of [value, value, SAMPLE]) misfits.push((await read(recordOf(each))).misfit);
    expect(misfits).toEqual([expect.stringContaining(warning), expect.stringContaining(warning), undefined]);
  });

  it("neither warn nor fail because of fields that a query does not use", async () => {
    const { read } = sourceCodec(await infer(SAMPLE), undefined, new Map([["ID", Types.BIGINT]]));
    const { row, misfit } = await read(recordOf('{"id":2,"refund":9,"http":7,"trace":1}'));
    expect([row.slice(0, 3), misfit]).toEqual([[2, null, null], undefined]);
  });

  it("keep integers beyond 64 bits as numbers", async () => {
    const { columns } = await infer('{"id":18446744073709551615}');
    expect(formatType(columns[0]!.type)).toBe("DECIMAL(38, 0)");
  });

  it("keep fractions that a double would round", async () => {
    const { columns } = await infer('{"a":12345678901234567.89,"b":[9007199254740993,0.5],"c":0.10000000000000001}');
    expect(columns.map(({ type }) => formatType(type))).toEqual(["DECIMAL(38, 2)", "ARRAY<DECIMAL(38, 1)>", "DOUBLE"]);
  });

  it("warn about a field with the name of a system column", async () => {
    const sample = '{"id":1,"n":2,"rowtime":5}';
    const { read } = sourceCodec(
      await infer(sample),
      undefined,
      new Map([
        ["ID", Types.BIGINT],
        ["ROWTIME", Types.BIGINT],
      ]),
    );
    expect((await read(recordOf(sample))).misfit).toContain("Field rowtime is left out");
  });

  it("warn once in the processing log of a persistent query", async () => {
    const bench = new Workbench();
    await infer('{"id":1}', bench.ports);
    await bench.run("CREATE STREAM s AS SELECT * FROM t;");
    for (const value of ['{"id":2,"late":1}', '{"id":3,"late":2}']) await bench.produce(recordOf(value));
    expect(await bench.rowsOf("S")).toEqual([[2], [3]]);
    expect(bench.log).toMatchObject([{ isKept: true, message: expect.stringContaining("Field late") as string }]);
  });
});

describe("a sample", () => {
  it("has the committed records after aborted ones, and none of an open transaction", async () => {
    const [abortedEnd, stableEnd, end] = [40, 50, 60];
    const admin = {
      listOffsets: async (_partitions: unknown, where: string, options?: { isolation: string }) =>
        new Map([["t-0", where === "earliest" ? 0 : options?.isolation === "read_committed" ? stableEnd : end]]),
      async readRecords({ offset }: { offset: number }, { isolation }: { isolation?: string }) {
        const offsets = Array.from({ length: 5 }, (_, index) => offset + index);
        const visible = offsets.filter((each) => each >= abortedEnd || isolation !== "read_committed");
        return { records: visible.map((each) => ({ ...recordOf(`${each}`), offset: each })), nextOffset: offset + 5 };
      },
    };
    const samples = await sampleTopic(admin as unknown as Admin, "t", 1);
    expect(samples.map(({ value }) => Number(Buffer.from(value!)))).toEqual([40, 41, 42, 43, 44, 45, 46, 47, 48, 49]);
  });
});

describe("columns from an Avro schema", () => {
  const record = (name: string, ...fields: object[]) => ({ type: "record", name, fields });
  const lines = (...fields: object[]) => ({
    name: "lines",
    type: ["null", { type: "array", items: record("Line", { name: "sku", type: "string" }, ...fields) }],
  });

  async function version({ ports }: Workbench, fields: object[], value: object) {
    const source = { schema: JSON.stringify(record("Payment", ...fields)) };
    const codec = compileSchema(source).codec();
    await ports.topics.create("t", {});
    const id = await ports.registry.register("t-value", source);
    return recordOf(Buffer.concat([writeSchemaId({ id }, codec), codec.encode(value)]));
  }

  const first = (bench: Workbench) =>
    version(bench, [{ name: "amt", type: "int" }, lines()], { amt: 5, lines: [{ sku: "a" }] });
  const second = (bench: Workbench) =>
    version(
      bench,
      [
        { name: "amount", aliases: ["amt"], type: "long" },
        lines({ name: "count", type: "int", default: 1 }),
        { name: "currency", type: "string", default: "EUR" },
      ],
      { amount: 7, lines: null, currency: "CZK" },
    );

  it("give an older record the defaults and the renamed fields", async () => {
    const bench = new Workbench();
    const old = await first(bench);
    await second(bench);
    const { row, misfit } = await sourceCodec((await inferSource("t", bench.ports))!, bench.ports.registry).read(old);
    expect([row.slice(0, 3), misfit]).toEqual([[5, [["a", 1]], "EUR"], undefined]);
    await bench.run("CREATE STREAM s (amount DOUBLE, currency STRING) WITH (kafka_topic='t', value_format='AVRO');");
    await bench.produce(old);
    expect(await bench.rowsOf("S")).toEqual([[5, "EUR"]]);
  });

  it("follow a later rename, and warn about a later field", async () => {
    const bench = new Workbench();
    await first(bench);
    const { read } = sourceCodec((await inferSource("t", bench.ports))!, bench.ports.registry);
    const { row, misfit } = await read(await second(bench));
    expect([row[0], misfit]).toEqual([7, expect.stringContaining("is left out")]);
  });
});

it("keeps the spelling of a schema's fields for PRINT", async () => {
  const ports = memoryPorts();
  ports.topics.shapes.set("t", { partitions: 1, replicas: 1 });
  const schema = JSON.stringify({ type: "record", name: "R", fields: [{ name: "cityId", type: "int" }] });
  await ports.registry.register("t-value", { schemaType: "AVRO", schema });
  expect((await inferSource("t", ports, { keepsCase: true }))!.columns.at(-1)).toMatchObject({ name: "cityId" });
});
