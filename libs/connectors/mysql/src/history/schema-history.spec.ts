import { OffsetState } from "@moldau/connect";
import type { BinlogEvent } from "../binlog/events";
import { parseStatement } from "../binlog/statements";
import { FieldType } from "../binlog/table-map";
import { OutlineStore } from "./outline-store";
import { SchemaHistory } from "./schema-history";

const t = { namespace: "db", name: "t" };
const event = { file: "binlog.1", pos: 4, nextPos: 5 } as BinlogEvent;
const parse = (sql: string) => parseStatement(sql, { database: "db", lowersNames: false });
const CREATE = "CREATE TABLE t (a int, b int, c int, CONSTRAINT p PRIMARY KEY (b, A), KEY i (c))";

/** The catalog has the column `now`, and the binlog has the statements `later` after the reader's position. */
function open(later: string[] = ["DROP TABLE t"]) {
  const state = new OffsetState();
  const history = new SchemaHistory(
    {
      state,
      selection: { hasTable: ({ name }) => name === "t", hasDatabase: () => true },
      catalog: {
        settledTable: async () => ({ ...t, primaryKey: [], columns: [{ name: "now", type: "int", nullable: true }] }),
      },
      async *statementsAfter() {
        yield* later.map(parse);
      },
    },
    undefined,
  );
  return {
    history,
    async run(script: string): Promise<string> {
      for (const statement of script.split(";").map(parse)) {
        if (statement.kind === "tables") await history.apply(statement.changes, event);
        else history.dropDatabase("db");
      }
      return history.mark!;
    },
    /** What a task that restarts at this mark knows. */
    at(mark: string): string {
      const entry = new OutlineStore(state, mark).get(t);
      if (typeof entry === "string") return entry;
      return `${entry.columns.map(({ name, members }) => name + (members ? `(${members.join("|")})` : "")).join(" ")} / ${entry.primaryKey.join(" ")}`;
    },
  };
}

test.each([
  [
    "ALTER TABLE t ADD d int DEFAULT 1 COMMENT 'after a' FIRST, ADD COLUMN `after` decimal(5,2) AFTER d",
    "d after a b c / b a",
  ],
  ["ALTER TABLE t CHANGE a b int, CHANGE COLUMN b a int", "b a c / a b"],
  ["ALTER TABLE t MODIFY a int AFTER z, RENAME COLUMN c TO z, ALGORITHM = COPY", "b z a / b a"],
  ["ALTER TABLE t DROP PRIMARY KEY, DROP a, ADD a serial PRIMARY KEY, DROP INDEX i", "b c a / a"],
  [
    "ALTER TABLE t ADD (period int UNIQUE KEY, e enum('it''s', \"x,) \")), ADD CONSTRAINT f FOREIGN KEY (a) REFERENCES u (a)",
    "a b c period e(it's|x,)) / b a",
  ],
  ["ALTER TABLE t ADD COLUMN IF NOT EXISTS c int FIRST, DROP COLUMN IF EXISTS z", "a b c / b a"],
  ["CREATE TABLE g LIKE t; ALTER TABLE g DROP c; RENAME TABLE t TO old, g TO t", "a b / b a"],
  ["CREATE TABLE IF NOT EXISTS t (z int KEY)", "a b c / b a"],
  ["DROP DATABASE db; CREATE TABLE IF NOT EXISTS t (z int KEY)", "z / z"],
  ["ALTER TABLE t ADD e enum('\\n')", "unknown"],
  ["ALTER TABLE t ADD d int REFERENCES first (id)", "unknown"],
  ["ALTER TABLE t ADD SYSTEM VERSIONING", "unknown"],
  ["CREATE OR REPLACE TABLE t (a int) SELECT 1 AS b", "unknown"],
])("%s", async (script, expected) => {
  const task = open();
  expect(task.at(await task.run(`${CREATE};${script}`))).toBe(expected);
});

test("keeps an outline until a later offset is stored", async () => {
  const task = open();
  const marks = [
    await task.run(CREATE),
    await task.run("ALTER TABLE t DROP c"),
    await task.run("ALTER TABLE t DROP b"),
  ];
  task.history.onStored(marks[1]!);
  expect(marks.map((mark) => task.at(mark))).toEqual(["absent", "a b / b a", "a / a"]);
});

test("takes names from the catalog only if no later statement has changed them", async () => {
  const map = { columns: [{ type: FieldType.int, size: 0, scale: 0, nullable: true }], primaryKey: [] };
  const complete = (later: string) => open([later]).history.complete(t, map, event);
  expect(await complete("CREATE INDEX i ON t (now)")).toMatchObject({ columns: [{ name: "now" }] });
  await expect(complete("ALTER TABLE t DROP old, ADD now int")).rejects.toThrow("are unknown");
});
