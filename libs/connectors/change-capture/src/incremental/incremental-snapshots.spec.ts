import {
  ConfigError,
  type Log,
  OffsetState,
  requireConfig,
  Schemas,
  type SourceRecord,
  type Struct,
  type TableTopics,
  type TopicDifference,
} from "@moldau/connect";
import { cascadesHeader, unavailableHeaders } from "@moldau/connectors-kit";
import { remedied } from "@moldau/e2e-support";
import { ChangeCapture } from "../change-capture";
import { changeCaptureConfig } from "../config";
import { IncrementalSnapshots } from "./incremental-snapshots";
import { parseSignal } from "./signal";

const table = { namespace: "s", name: "t" };

/** The table has the rows 1 to 4. Each look at the end of the log finds it one position further. */
async function start(
  state = new OffsetState(),
  { compare, keys }: { compare?: TableTopics["compare"]; keys?: Record<string, string> | undefined } = {},
) {
  const properties = { "topic.prefix": "p", ...keys };
  const config = requireConfig({ config: changeCaptureConfig }, properties);
  const signals: string[] = [];
  let end = 0;
  const open = new Set<string>();
  const locked = new Set<string>();
  const warnings: string[] = [];
  const log: Log = {
    debug() {},
    info() {},
    warn: (message) => void warnings.push(message),
    incidents: { open: ({ key }) => open.add(key), resolve: (key) => open.delete(key) },
  };
  let statuses: () => readonly { state: string }[];
  const context = {
    connectorName: "c",
    config,
    properties,
    state,
    log,
    openSignals: async () => () => signals.splice(0),
    reportTables: (current: typeof statuses) => void (statuses = current),
    ...(compare && { tableTopics: { compare } }),
  };
  const capture = new ChangeCapture({
    context,
    config,
    properties,
    sourceSchema: Schemas.struct({}),
    namespaceKind: "schema",
  });
  capture.states.list([table]);
  capture.states.publish();
  const columns = ["id", "a", "b"].map((name) => ({ name, schema: Schemas.string(), typeName: "text" }));
  const events = capture.table({ ...table, columns, primaryKey: ["id"] });
  const migrate = (reach: "changed" | "removed" = "changed") =>
    capture.states.suspect(table, { cause: "It was altered", reach });
  const snapshots = new IncrementalSnapshots<number>(context, capture, {
    tables: async () => [table],
    endOfLog: async () => ++end,
    async read({ table: { name }, after }) {
      if (locked.has(name)) return undefined;
      if (name !== table.name && name !== "other") throw new ConfigError("It no longer exists.");
      const records: SourceRecord[] = [];
      for (const id of after ? ["4"] : ["1", "2", "3"]) events.read(records, [id, "old", "old"], {});
      return { events, source: { table: name }, records, next: after ? undefined : { order: "id", values: ["3"] } };
    },
  });
  await snapshots.listen();
  async function streamTo(position: number, ...types: string[]): Promise<string[]> {
    signals.push(...types.map((type) => JSON.stringify({ type, data: { "data-collections": ["s.t"] } })));
    const rows: string[] = [];
    for await (const batch of snapshots.advance({ sourceOffset: {} }, (until) => position >= until)) {
      for (const item of batch)
        if (item.topic !== undefined) rows.push(Object.values((item.value as Struct).after ?? ["truncate"]).join(" "));
    }
    return rows;
  }
  return {
    locked,
    capture,
    snapshots,
    events,
    streamTo,
    state,
    open,
    warnings,
    migrate,
    stateOfTable: () => statuses()[0]!.state,
  };
}

it("holds a chunk until the stream has caught up, and never writes a row that is older than its event", async () => {
  const { snapshots, events, streamTo, state } = await start();
  expect(await streamTo(1, "execute-snapshot")).toEqual([]);
  const changes: SourceRecord[] = [];
  events.update(changes, null, ["2", "new", "?"], {});
  changes[0] = { ...changes[0]!, headers: unavailableHeaders(["b"], false) };
  events.delete(changes, ["1", "", ""], {});
  await snapshots.observe(changes);
  expect(await streamTo(2)).toEqual(["2 new old", "3 old old"]);
  expect(await (await start(state)).streamTo(9)).toEqual(["4 old old"]);
});

it("reads the other tables while one is locked, and then continues that one after its last row", async () => {
  jest.spyOn(performance, "now").mockReturnValue(0);
  const { snapshots, streamTo, locked, capture } = await start();
  snapshots.request(table, { kind: "initial", after: { order: "id", values: ["3"] } });
  snapshots.request({ ...table, name: "other" });
  locked.add(table.name);
  expect([await streamTo(99), await streamTo(99)].flat()).toHaveLength(4);
  expect(capture.states.unreadTables()).toEqual(["s.t"]);
  locked.clear();
  expect(await streamTo(99)).toEqual(["4 old old"]);
  expect(capture.states.unreadTables()).toEqual([]);
  jest.restoreAllMocks();
});

it("does not call a table in sync whose first snapshot was stopped", async () => {
  const { snapshots, streamTo, stateOfTable } = await start();
  snapshots.request(table, { kind: "initial" });
  await streamTo(0, "stop-snapshot");
  expect(stateOfTable()).toBe("CHECKING");
});

it("writes a held chunk before a cascade into its table", async () => {
  const { snapshots, streamTo } = await start();
  await streamTo(1, "execute-snapshot");
  const deletion = (table: string): SourceRecord => ({
    topic: "parents",
    value: { op: "d" },
    headers: [cascadesHeader([{ table, columns: ["a"], parent: "parents", parentColumns: ["id"] }])],
  });
  const changes = [deletion("other"), deletion("t")];
  await snapshots.observe(changes);
  expect(changes.map(({ value }) => (value as Struct).op)).toEqual(["d", "r", "r", "r", "d"]);
  expect(await streamTo(9)).toEqual(["4 old old"]);
});

it("stores the end of a failed snapshot without waiting for a change", async () => {
  const { snapshots, state } = await start();
  snapshots.request({ ...table, name: "dropped" });
  for await (const _ of snapshots.advance({ sourceOffset: {} }, () => true)) state.takeChanges();
  expect(state.hasChanges).toBe(false);
});

it("resolves the incident of a migration only with a snapshot that began after it", async () => {
  const { streamTo, open, migrate } = await start();
  await streamTo(2, "execute-snapshot");
  migrate();
  expect(await streamTo(9)).toEqual(["4 old old"]);
  await streamTo(9);
  expect([...open]).toEqual(["stale-rows:s.t"]);
  await streamTo(99, "execute-snapshot");
  expect([...open]).toEqual([]);
});

async function* nothing(): AsyncGenerator<never> {
  // The topic has no surplus row.
}

const DIFFERENCE: TopicDifference = {
  isEqual: false,
  hasNewKey: false,
  includes: async () => true,
  outdatedKeys: nothing,
  surplusRows: nothing,
};

it.each([
  [undefined, "IN_SYNC", []],
  ["Their events have expired.", "STALE", ["surplus-rows:s.t"]],
])(
  "repairs a table by itself, also after a restart, and reports remaining rows (%s)",
  async (remainingRows, ...end) => {
    const compare = async () => ({ ...DIFFERENCE, remainingRows });
    const first = await start(undefined, { compare });
    first.migrate("removed");
    for (let round = 0; round < 2; round++) await first.streamTo(1);
    expect([first.stateOfTable(), first.open.has("stale-rows:s.t")]).toEqual(["REPAIRING", true]);

    const { streamTo, open, stateOfTable } = await start(first.state, { compare });
    for (let round = 0; round < 2; round++) await streamTo(1);
    const reported = () => [...open].map((key) => ({ id: key.split(":")[0], message: key }));
    await remedied("stale-rows", reported, async () => expect(await streamTo(9)).toHaveLength(4));
    expect([stateOfTable(), [...open]]).toEqual(end);
  },
);

it.each([
  [{}, false, []],
  [{ "snapshot.mode": "no_data" }, true, ["missed-changes"]],
  [{ "snapshot.include.collection.list": "s.other" }, true, ["missed-changes"]],
])("after a gap, a table with %j counts as partial: %s", async (keys, isPartial, incidents) => {
  const compare = jest.fn(async () => ({ ...DIFFERENCE, isEqual: true }));
  const { streamTo, open, capture } = await start(undefined, { compare, keys });
  capture.states.repairs.suspectAll("The log is lost", { isGap: true });
  for (let round = 0; round < 3; round++) await streamTo(9);
  expect(compare.mock.calls).toEqual([["s.t", expect.objectContaining({ isPartial })]]);
  expect([...open]).toEqual(incidents);
});

it("pauses, resumes and stops", async () => {
  const { streamTo } = await start();
  expect(await streamTo(9, "execute-snapshot", "unknown", "pause-snapshot")).toEqual([]);
  expect(await streamTo(2, "resume-snapshot")).toHaveLength(3);
  expect(await streamTo(9, "stop-snapshot")).toEqual([]);
});

it("accepts only one condition as a filter", () => {
  const parse = (filter: string) => () =>
    parseSignal(JSON.stringify({ type: "execute-snapshot", data: { "additional-condition": filter } }));
  expect(parse(`("a" IN (1, 2) OR b = 'it''s ); --')`)).not.toThrow();
  for (const filter of ["a; SELECT 1", "a) OR (b", "a = '(') OR (b = ')'", "a -- b", "a = 'b", "a = $$b$$", "a = '\\'"])
    expect(parse(filter)).toThrow("one SQL condition");
});

it.each<{ name: string; locksNoRows: boolean; readMs: number; keys: Record<string, string>; sizes: number[] }>([
  { name: "grow", locksNoRows: true, readMs: 10, keys: {}, sizes: [1024, 2049, 4096, 4096] },
  { name: "stay small if they are slow", locksNoRows: true, readMs: 500, keys: {}, sizes: [1024, 1024, 1024, 1024] },
  { name: "stay small if they lock rows", locksNoRows: false, readMs: 10, keys: {}, sizes: [1024, 1024, 1024, 1024] },
  {
    name: "keep the user's size",
    locksNoRows: true,
    readMs: 10,
    keys: { "incremental.snapshot.chunk.size": "9" },
    sizes: [9, 9, 9, 9],
  },
])("the chunks of a repair $name", async ({ locksNoRows, readMs, keys, sizes }) => {
  let nowMs = 0;
  jest.spyOn(performance, "now").mockImplementation(() => nowMs);
  const properties = { "topic.prefix": "p", ...keys };
  const config = requireConfig({ config: changeCaptureConfig }, properties);
  const tableTopics = { watch() {}, compare: async () => DIFFERENCE };
  const log = { debug() {}, info() {}, warn() {} };
  const context = { connectorName: "c", config, properties, log, tableTopics };
  const sourceSchema = Schemas.struct({});
  const capture = new ChangeCapture({ context, config, properties, sourceSchema, namespaceKind: "schema" });
  capture.states.list([table]);
  const columns = [{ name: "id", schema: Schemas.int32(), typeName: "int4" }];
  const events = capture.table({ ...table, columns, primaryKey: ["id"] });
  const requested: number[] = [];
  const snapshots = new IncrementalSnapshots<number>(context, capture, {
    locksNoRows,
    tables: async () => [table],
    endOfLog: async () => 0,
    async read({ rowsMax }) {
      nowMs += readMs;
      const records: SourceRecord[] = [];
      for (let id = 0; id < rowsMax; id++) events.read(records, [id], {});
      const next = requested.push(rowsMax) < sizes.length ? { order: "id", values: [] } : undefined;
      return { events, source: {}, records, next };
    },
  });
  const advance = async () => {
    for await (const _ of snapshots.advance({ sourceOffset: {} }, () => true));
  };
  const compared = new Promise<void>((resolve) => (snapshots.onSignal = resolve));
  capture.states.suspect(table, { cause: "It was altered", reach: "changed" });
  await advance();
  await compared;
  await advance();
  jest.restoreAllMocks();
  expect(requested).toEqual(sizes);
});
