import { Types } from "@moldau/rows";
import {
  applyCommand,
  type Catalog,
  type CatalogChange,
  type Command,
  COMMAND_VERSION,
  EMPTY_CATALOG,
  type Source,
} from "./index";

const stream = (name: string, statement = `CREATE ${name}`): Source => ({
  ...{ name, kind: "STREAM", topic: name, partitions: 1, replicas: 1, readOnly: false, statement },
  columns: [{ name: "V", type: Types.INTEGER, role: "value" }],
  keyFormat: { name: "KAFKA" },
  valueFormat: { name: "JSON" },
});
const copy = (sink: Source, replaces?: string): CatalogChange => ({
  kind: "createQuery",
  replaces,
  query: {
    kind: "CREATE",
    statement: sink.statement,
    select: "",
    sink,
    sources: [stream("A")],
    types: [],
    properties: {},
  },
});
const drop = (name: string): CatalogChange => ({ kind: "dropSource", source: stream(name), deletesTopic: false });
const apply = (catalog: Catalog, change: CatalogChange) =>
  applyCommand(catalog, { ...change, version: 1, statement: "" });
const after = (...changes: CatalogChange[]) =>
  changes.reduce(
    (catalog, change) => apply(catalog, change).catalog,
    apply(EMPTY_CATALOG, { kind: "createSource", source: stream("A") }).catalog,
  );

it("never gives two queries the same id", () => {
  const { stopped, catalog } = apply(after(copy(stream("B"))), drop("B"));
  expect([stopped[0]?.id, apply(catalog, copy(stream("B"))).started?.id]).toEqual(["CSAS_B_0", "CSAS_B_1"]);
});

it("keeps the id and the pause of a replaced query", () => {
  const paused = after(copy(stream("B")), { kind: "controlQuery", action: "PAUSE" });
  expect(apply(paused, copy(stream("B", "second"), "CREATE B"))).toMatchObject({
    started: { id: "CSAS_B_0", isPaused: true, statement: "second" },
    stopped: [],
  });
});

it.each<[string, CatalogChange, CatalogChange]>([
  ["already exists", copy(stream("B")), copy(stream("B"))],
  ["changed or dropped A", drop("A"), copy(stream("B"))],
  ["changed or dropped A", { kind: "createSource", source: stream("A", "altered"), replaces: "CREATE A" }, drop("A")],
  ["these queries use it: CSAS_B_0", copy(stream("B")), drop("A")],
])("rejects the second of two concurrent commands: %s", (reason, first, second) => {
  expect(() => apply(after(first), second)).toThrow(reason);
});

it("rejects a command of a later release", () => {
  expect(() => applyCommand(EMPTY_CATALOG, { version: COMMAND_VERSION + 1 } as unknown as Command)).toThrow(
    "Upgrade this server",
  );
});
