import type { StatesContext } from "./table-entries";
import { TableStates } from "./table-states";

const TABLE = { namespace: "public", name: "orders" };
const TRUNCATION = (states: TableStates) => states.noteTruncated(TABLE);
const MIGRATION = (states: TableStates) => states.suspect(TABLE, { cause: "It was altered", reach: "changed" });
const VACUUM = (states: TableStates) =>
  states.suspect(TABLE, { cause: "It was rewritten", reach: "removed", isUnlikely: true });

it.each([
  ["a truncation", ["surplus-rows"], [TRUNCATION]],
  ["a migration", ["stale-rows"], [MIGRATION]],
  ["a migration after a truncation", ["surplus-rows", "stale-rows"], [TRUNCATION, MIGRATION]],
  ["maintenance", [], [VACUUM]],
])("if the topic cannot be compared, %s opens %j", (_, expected, events) => {
  const keys: string[] = [];
  const incidents = { open: ({ key }: { key: string }) => keys.push(key), resolve: jest.fn() };
  const states = new TableStates({
    connectorName: "shop",
    config: { "skipped.operations": ["t"], "topic.prefix": "shop" },
    properties: {},
    log: { info: jest.fn(), warn: jest.fn(), incidents },
  } as unknown as StatesContext);
  states.noteCreated(TABLE);
  for (const event of events) event(states);
  expect(states.repairs.judge("public.orders", new Error("Its records have no key."))).toBeUndefined();
  expect(keys.map((key) => key.split(":")[0])).toEqual(expected);
});

it.each([
  ["Schema", ["STALE", "STALE", "IN_SYNC"], ["public.заказы", "public.товары"]],
  ["SchemaUnicode", ["IN_SYNC", "IN_SYNC", "IN_SYNC"], []],
])("with the %s strategy, a capture's tables with Cyrillic names are %j", (name, expected, stale) => {
  let statuses!: () => { state: string }[];
  const strategy = `io.debezium.schema.${name}TopicNamingStrategy`;
  const states = new TableStates({
    config: { "topic.prefix": "shop", "topic.delimiter": ".", "topic.naming.strategy": strategy },
    reportTables: (report: typeof statuses) => (statuses = report),
  } as unknown as StatesContext);
  states.list(["заказы", "товары", "цены"].map((each) => ({ namespace: "public", name: each })));
  states.publish();
  expect(statuses().map(({ state }) => state)).toEqual(expected);
  expect([...states.repairs.staleTables()!.keys()]).toEqual(stale);
});

it("knows which tables are partitioned", () => {
  const states = new TableStates({ config: {} } as unknown as StatesContext);
  states.list([TABLE, { ...TABLE, name: "payments", isPartitioned: true }]);
  expect(states.partitioned).toEqual(["public.payments"]);
});
