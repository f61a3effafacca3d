import {
  ConfigError,
  type Log,
  OffsetState,
  requireConfig,
  Schemas,
  type SourceRecord,
  type Struct,
} from "@moldau/connect";
import { unavailableHeaders } from "@moldau/connectors-kit";
import { ChangeCapture } from "../change-capture";
import { changeCaptureConfig } from "../config";
import { IncrementalSnapshots } from "./incremental-snapshots";
import { parseSignal } from "./signal";
import { reportStaleRows } from "./stale-rows";

const table = { namespace: "s", name: "t" };

/** The table has the rows 1 to 4. Each look at the end of the log finds it one position further. */
async function start(state = new OffsetState()) {
  const properties = { "topic.prefix": "p" };
  const config = requireConfig({ config: changeCaptureConfig }, properties);
  const capture = new ChangeCapture({
    config,
    properties,
    sourceSchema: Schemas.struct({}),
    namespaceKind: "schema",
  });
  const columns = ["id", "a", "b"].map((name) => ({ name, schema: Schemas.string(), typeName: "text" }));
  const events = capture.table({ ...table, columns, primaryKey: ["id"] });
  const signals: string[] = [];
  let end = 0;
  const open = new Set<string>();
  const log: Log = {
    debug() {},
    info() {},
    warn() {},
    incidents: { open: ({ key }) => open.add(key), resolve: (key) => open.delete(key) },
  };
  const migrate = () => reportStaleRows({ connectorName: "c", config, state, log }, table, "It was altered");
  const snapshots = new IncrementalSnapshots<number>(
    {
      connectorName: "c",
      config,
      state,
      log,
      openSignals: async () => () => signals.splice(0),
    },
    capture,
    {
      tables: async () => [table],
      endOfLog: async () => ++end,
      async read({ table: { name }, after }) {
        if (name !== table.name) throw new ConfigError("It no longer exists.");
        const records: SourceRecord[] = [];
        for (const id of after ? ["4"] : ["1", "2", "3"]) events.read(records, [id, "old", "old"], {});
        return { layout: events.layout, records, next: after ? undefined : { order: "id", values: ["3"] } };
      },
    },
  );
  await snapshots.listen();
  async function streamTo(position: number, ...types: string[]): Promise<string[]> {
    signals.push(...types.map((type) => JSON.stringify({ type, data: { "data-collections": ["s.t"] } })));
    const rows: string[] = [];
    for await (const batch of snapshots.advance({ sourceOffset: {} }, (until) => position >= until)) {
      for (const item of batch)
        if (item.topic !== undefined) rows.push(Object.values((item.value as Struct).after as object).join(" "));
    }
    return rows;
  }
  return { snapshots, events, streamTo, state, open, migrate };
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
  expect([...open]).toEqual(["stale-rows:s.t"]);
  await streamTo(99, "execute-snapshot");
  expect([...open]).toEqual([]);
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
