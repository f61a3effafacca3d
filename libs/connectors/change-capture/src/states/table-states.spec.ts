import type { StatesContext } from "./table-entries";
import { TableStates } from "./table-states";

const TABLE = { namespace: "public", name: "orders" };
const TRUNCATION = (states: TableStates) => states.noteTruncated(TABLE);
const MIGRATION = (states: TableStates) => states.suspect(TABLE, { cause: "It was altered", reach: "changed" });
const VACUUM = (states: TableStates) =>
  states.suspect(TABLE, { cause: "It was rewritten", reach: "removed", isUnlikely: true });
const found = (stale?: number, surplus?: number) => ({ stale, surplus });

it.each([
  ["a truncation of no rows", [], [TRUNCATION], found(0, 0)],
  ["a truncation", ["surplus-rows"], [TRUNCATION], found(0, 2)],
  ["a truncation without a comparison", ["surplus-rows"], [TRUNCATION], undefined],
  ["a truncation with expired records", ["surplus-rows"], [TRUNCATION], found()],
  ["a migration after a truncation", ["surplus-rows", "stale-rows"], [TRUNCATION, MIGRATION], undefined],
  ["a migration whose rows all have retained events", [], [MIGRATION], found(0)],
  ["a migration of rows with expired events", ["stale-rows"], [MIGRATION], found()],
  ["maintenance with expired records", [], [VACUUM], found()],
])("%s opens %j", (_, expected, events, comparison) => {
  const keys: string[] = [];
  const incidents = { open: ({ key }: { key: string }) => keys.push(key), resolve: jest.fn() };
  const states = new TableStates({
    connectorName: "shop",
    config: { "skipped.operations": ["t"], "topic.prefix": "shop" },
    properties: {},
    log: { info: jest.fn(), warn: jest.fn(), incidents },
    compareTable: jest.fn(),
  } as unknown as StatesContext);
  states.noteCreated(TABLE);
  for (const event of events) event(states);
  states.report("public.orders", comparison);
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
    tableTopics: {},
    reportTables: (report: typeof statuses) => (statuses = report),
  } as unknown as StatesContext);
  states.list(["заказы", "товары", "цены"].map((each) => ({ namespace: "public", name: each })));
  states.publish();
  expect(statuses().map(({ state }) => state)).toEqual(expected);
  expect([...states.repairs!.staleTables()!.keys()]).toEqual(stale);
});
