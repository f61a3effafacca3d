import {
  literalHeader,
  type Properties,
  requireConfig,
  Schemas,
  type SourceRecord,
  type Struct,
} from "@moldau/connect";
import { ChangeCapture } from "./change-capture";
import { changeCaptureConfig } from "./config";
import { sourceSchema } from "./source-info";

function create(own: Properties = {}): ChangeCapture {
  const properties = { "topic.prefix": "shop", ...own };
  const config = requireConfig({ config: changeCaptureConfig }, properties);
  return new ChangeCapture({
    config,
    properties,
    sourceSchema: sourceSchema("Source", {}),
    namespaceKind: "schema",
  });
}

function tableWith(...names: string[]) {
  const columns = names.map((name) => ({ name, schema: Schemas.string(), typeName: "text" }));
  return { namespace: "public", name: "my table", columns, primaryKey: names.slice(0, 1) };
}

function rowOf(properties: Properties, row: Record<string, string>): unknown {
  const out: SourceRecord[] = [];
  create(properties)
    .table(tableWith(...Object.keys(row)))
    .create(out, Object.values(row), {});
  return (out[0]!.value as Struct).after;
}

describe("ChangeCapture", () => {
  it("matches whole names, and ignores case", () => {
    const capture = create({ "table.include.list": "public.order.,x\\,y.*" });
    const captures = (namespace: string, name: string) => capture.captures({ namespace, name });
    expect([captures("public", "ORDERS"), captures("public", "orders_old"), captures("x,y", "z")]).toEqual([
      true,
      false,
      true,
    ]);
  });

  it("marks and truncates a real value that equals the placeholder, but not an unavailable one", () => {
    const placeholder = "__debezium_unavailable_value";
    const table = tableWith("real", "cut", "unsent");
    const out: SourceRecord[] = [];
    create({ "column.truncate.to.3.chars": ".*(cut|unsent)" })
      .table({ ...table, columns: table.columns.map((column) => ({ ...column, placeholder })) })
      .update(out, null, [placeholder, placeholder, undefined], {});
    expect(out[0]!.value).toMatchObject({ after: { real: placeholder, cut: "__d", unsent: placeholder } });
    expect(out[0]!.headers).toEqual([literalHeader("real")]);
  });

  it("turns a change of the key into a delete, a tombstone and a create, with one offset", () => {
    const out: SourceRecord[] = [];
    create().table(tableWith("id")).update(out, ["a"], ["b"], {}, { at: 1 });
    expect(
      out.map(({ topic, key, value, sourceOffset }) => [topic, key, (value as Struct | null)?.op, sourceOffset]),
    ).toEqual([
      ["shop.public.my_table", { id: "a" }, "d", undefined],
      ["shop.public.my_table", { id: "a" }, undefined, undefined],
      ["shop.public.my_table", { id: "b" }, "c", { at: 1 }],
    ]);
  });

  it("leaves out updates that change only excluded columns", () => {
    const capture = create({ "column.exclude.list": ".*seen", "skip.messages.without.change": "true" });
    const out: SourceRecord[] = [];
    capture.table(tableWith("id", "seen")).update(out, ["a", "1"], ["a", "2"], {});
    expect(out).toEqual([]);
  });

  it("masks before it truncates", () => {
    const properties = { "column.truncate.to.2.chars": ".*(card|note)", "column.mask.with.3.chars": ".*card" };
    expect(rowOf(properties, { id: "abc", card: "4111", note: "long" })).toEqual({
      id: "abc",
      card: "***",
      note: "lo",
    });
  });

  it("rejects a mask that would leave the values visible", () => {
    const capture = create({ "column.mask.with.3.chars": ".*card" });
    expect(() => capture.table(tableWith("card", "name"))).toThrow(/keys of records would show it/);
    const table = tableWith("id");
    const columns = [...table.columns, { name: "card", schema: Schemas.int64(), typeName: "int8" }];
    expect(() => capture.table({ ...table, columns })).toThrow(/not text/);
  });

  it("treats column names as data", () => {
    const row = JSON.parse('{ "__proto__": "a", "\\"}); throw 1; //": "b" }') as Record<string, string>;
    expect(Object.entries(rowOf({}, row) as object)).toEqual(Object.entries(row));
  });

  it("adjusts names for Avro, and rejects a collision", () => {
    expect(rowOf({ "field.name.adjustment.mode": "avro_unicode" }, { "2nd name": "a" })).toEqual({
      _u0032nd_u0020name: "a",
    });
    expect(() => rowOf({ "field.name.adjustment.mode": "avro" }, { "a b": "", a_b: "" })).toThrow(/same field name/);
  });

  it("writes at most one heartbeat in an interval", () => {
    const capture = create({ "heartbeat.interval.ms": "600000" });
    const out: SourceRecord[] = [];
    expect([capture.heartbeat(out), capture.heartbeat(out)]).toEqual([true, false]);
    expect(out).toMatchObject([{ topic: "__debezium-heartbeat.shop", key: { serverName: "shop" } }]);
  });

  it.each<[Properties, RegExp]>([
    [{ "table.include.list": "a", "table.exclude.list": "b" }, /not both/],
    [{ "table.include.list": "(" }, /not a regular expression/],
    [{ "column.mask.with.chars": "a" }, /must have the form/],
    [{ "message.key.columns": "t" }, /TABLE:COLUMN/],
    [{ "snapshot.select.statement.overrides": "a.b" }, /overrides.a.b to a SELECT/],
  ])("rejects %j", (properties, message) => {
    expect(() => create(properties)).toThrow(message);
  });
});
