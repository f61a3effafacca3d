import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Entry, type Place, RowFiles } from "./row-files";

const LONG = "x".repeat(50);
const table = (key: string, cell: string | null): Entry => ({ side: "table", key, cells: ["same", cell] });
const copy = (key: string, cell: string | undefined, place: Place = [0, 10, 10]): Entry => ({
  side: "copy",
  key,
  cells: cell === undefined ? undefined : ["same", cell],
  place,
});

it.each([40, 1 << 20])("names the rows that differ, with %d characters of memory", async (lengthMax) => {
  const directory = mkdtempSync(join(tmpdir(), "row-files-"));
  const files = new RowFiles(directory, lengthMax);
  files.truncate([0, 5, 5]);
  for (const entries of [
    [table("updated", "é\u2028"), copy("updated", "old"), copy("updated", "é\u2028", [0, 11, 9])],
    [table("moved", "new"), copy("moved", "new", [1, 0, 20]), copy("moved", "old")],
    [copy("deleted", "old"), copy("deleted", undefined, [0, 11, 11]), copy("truncated", "old", [0, 4, 5])],
    [table("busy", "new"), copy("busy", "old"), { side: "event", key: "busy" } as const],
    [table("1", `${LONG}a`), copy("1", `${LONG}b`), table("2", null), copy("2", ""), table("3", ""), copy("4", "")],
  ])
    await files.add(entries);
  expect(
    await files.compare(["a", "b"], () => undefined).finally(() => rmSync(directory, { recursive: true })),
  ).toEqual({
    rows: { equal: 2, changing: 1, different: 2, missing: 1, extra: 1 },
    differences: [
      { kind: "different", key: "1", columns: ["b"] },
      { kind: "different", key: "2", columns: ["b"] },
      { kind: "missing", key: "3", columns: [] },
      { kind: "extra", key: "4", columns: [] },
    ],
  });
});

it.each([
  [true, { changing: 1, missing: 2 }, [{ kind: "missing", key: "shared", columns: [] }]],
  [false, { changing: 0, missing: 0 }, []],
])("counts the rows that share a key (one row for each key: %s)", async (hasOneRowPerKey, rows, differences) => {
  const directory = mkdtempSync(join(tmpdir(), "row-files-"));
  const files = new RowFiles(directory);
  await files.add([table("shared", "a"), table("shared", "b"), table("shared", "c"), copy("shared", "c")]);
  await files.add([table("moved", "a"), table("moved", "b"), copy("moved", "b"), { side: "event", key: "moved" }]);
  expect(
    await files
      .compare(["a", "b"], () => undefined, { hasOneRowPerKey })
      .finally(() => rmSync(directory, { recursive: true })),
  ).toEqual({ rows: { equal: 2, different: 0, extra: 0, ...rows }, differences });
});
