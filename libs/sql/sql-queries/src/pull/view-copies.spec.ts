import { type Row, Types } from "@moldau/rows";
import type { Source } from "@moldau/sql";
import type { RunningTable, ViewSnapshot } from "../host";
import type { MemoryAccount } from "../running/memory-account";
import { QueryRun } from "../running/query-run";
import { TimeSlices } from "../running/time-slices";
import type { RowScan } from "./row-scan";
import { ViewCopies } from "./view-copies";

const SOURCE = {
  columns: [
    { name: "ID", type: Types.INTEGER, role: "key" },
    ...["TEXT", "NOTE", "PAGE"].map((name) => ({ name, type: Types.STRING, role: "value" })),
  ],
} as unknown as Source;

const rowOf = ([id]: Row, text: string): Row => [
  id!,
  text,
  `note ${id as number}`,
  `page ${id as number}`.padEnd(1000),
];

/** A view whose rows are a key, a text, a short note and a long page, and that counts the entries read from its store. */
class View {
  reads = 0;
  readonly open = new Set<Set<number>>();
  private readonly rows = new Map(Array.from({ length: 1000 }, (_, id) => [id, "first"]));
  readonly table = {
    materialization: { store: "result", rowOf },
    topology: { snapshot: () => this.snapshot() },
  } as unknown as RunningTable;

  commit(id: number, text: string | undefined): void {
    if (text === undefined) this.rows.delete(id);
    else this.rows.set(id, text);
    for (const changed of this.open) changed.add(id);
  }

  snapshot(): ViewSnapshot {
    const [rows, changed] = [new Map(this.rows), new Set<number>()];
    this.open.add(changed);
    const entryOf = (id: number) => {
      this.reads++;
      return rows.has(id) ? { key: [id], value: rows.get(id) } : null;
    };
    return {
      rows: async (positions) =>
        [...rows.keys()].map((id) =>
          rowOf([id], entryOf(id)!.value!).map((value, position) => (positions.includes(position) ? value : null)),
        ),
      store: { getTimestamped: ([id]: [number]) => entryOf(id) } as never,
      problem: undefined,
      get retainedBytes() {
        return changed.size;
      },
      changedKeys: () => [...changed].map((id) => [id]),
      close: () => void this.open.delete(changed),
    };
  }
}

let copies: ViewCopies;
afterEach(() => copies.close());

/** A column of the keys from 5 to 7. */
async function read(view: View, snapshot = view.snapshot(), limit = Infinity, column = "TEXT"): Promise<string> {
  const texts: unknown[] = [];
  const position = SOURCE.columns.findIndex(({ name }) => name === column);
  const sink = { add: (row: Row) => void texts.push(row[position]), isFull: false, flush: () => undefined, warn() {} };
  const run = new QueryRun(sink, limit, {} as MemoryAccount, new AbortController().signal, new TimeSlices());
  const matches = ([id]: Row) => (id as number) >= 5 && (id as number) <= 7;
  const used = new Map(["ID", column].map((name) => [name, Types.STRING]));
  const scan = {
    query: {},
    source: SOURCE,
    access: { leadingRange: { from: 5, to: 7 } },
    matches,
    used,
  } as unknown as RowScan;
  await copies.read(view.table, snapshot, scan, run, (row) => run.emit(row));
  snapshot.close();
  return texts.join();
}

it("reads only the changed keys after the first scan, for newer and older snapshots", async () => {
  const view = new View();
  copies = new ViewCopies(() => 1 << 20);
  const [first, oldest] = [view.snapshot(), view.snapshot()];
  view.commit(5, "second");
  expect([await read(view, first), view.reads]).toEqual(["first,first,first", 1000]);
  view.commit(6, undefined);
  expect([await read(view), view.reads]).toEqual(["second,first", 1002]);
  expect([await read(view, oldest), await read(view)]).toEqual(["first,first,first", "second,first"]);
  expect([view.reads, view.open.size]).toEqual([1006, 1]);
  copies.close();
  expect([view.open.size, copies.bytes]).toEqual([0, 0]);
});

it("copies the columns that scans have read, as far as they fit", async () => {
  const view = new View();
  copies = new ViewCopies(() => 1 << 20);
  const readsOf = async (column: string) => {
    view.reads = 0;
    const texts = await read(view, view.snapshot(), Infinity, column);
    return `${texts.slice(0, 6)} ${view.reads}`;
  };
  const results = [];
  for (const column of ["TEXT", "TEXT", "NOTE", "TEXT", "PAGE", "NOTE", "PAGE", "NOTE"])
    results.push(await readsOf(column));
  expect(results.slice(0, 5)).toEqual(["first, 1000", "first, 0", "note 5 1000", "first, 0", "page 5 1000"]);
  expect(results.slice(6)).toEqual(["page 5 1000", "note 5 0"]);
});

it.each([
  ["a scan that LIMIT has ended", 1 << 20, 1],
  ["a view that exceeds the limit", 10_000, Infinity],
])("keeps no copy of %s", async (_, bytesMax, limit) => {
  const view = new View();
  copies = new ViewCopies(() => bytesMax);
  await read(view, view.snapshot(), limit);
  expect([copies.bytes, view.open.size, await read(view)]).toEqual([0, 0, "first,first,first"]);
});
