// PostgreSQL holds the tables, and computes what each view must contain.
import { setTimeout as delay } from "node:timers/promises";
import { Decimal } from "@moldau/rows";
import type { PostgresServer } from "../../../../support/connect/postgres-server";
import type { Observed, Sighting, Subject, Table, TextRows } from "./subject";

export type Database = Awaited<ReturnType<PostgresServer["connect"]>>;

const POLL_MS = 500;
/** Warnings about the form of a statement, which say nothing about its rows. */
export const ADVICE = /^(?:A view has no order|A join has no equality)/;
const NUMBER = /^-?\d+(?:\.\d+)?(?:e[+-]?\d+)?$/i;

export async function createTables(database: Database, tables: readonly Table[]): Promise<void> {
  await database.query("DROP SCHEMA public CASCADE; CREATE SCHEMA public");
  for (const { name, columns, key } of tables)
    await database.query(`CREATE TABLE ${name} (${columns}, PRIMARY KEY (${key.join()}))`);
}

export async function rowsOf(database: Database, text: string): Promise<TextRows> {
  return (await database.query({ text, rowMode: "array", types: { getTypeParser: () => String } })).rows;
}

/** PostgreSQL chooses the places of each quotient by its size, and gives at least eight for the values here. */
function canonical(value: string | null): string | null {
  return value !== null && NUMBER.test(value) ? Decimal.parse(value).withScale(8, "half-up").toString() : value;
}

/** Undefined if each result is the same multiset as PostgreSQL's. A report is a failure too, and excuses nothing. */
export function differenceOf({ results, reports }: Observed, expected: TextRows): string | undefined {
  for (const [name, actual] of Object.entries(results)) {
    const surplus = new Map<string, number>();
    for (const [rows, sign] of [
      [actual, 1],
      [expected, -1],
    ] as const) {
      for (const text of rows.map((row) => JSON.stringify(row.map(canonical))))
        surplus.set(text, (surplus.get(text) ?? 0) + sign);
    }
    const wrong = [...surplus].flatMap(([text, count]) =>
      count === 0 ? [] : `${count > 0 ? "extra" : "missing"} ${text}`,
    );
    if (wrong.length > 0) return `${name}: of ${expected.length} rows, ${wrong.slice(0, 4).join(", ")}`;
  }
  const report = reports.find((each) => !ADVICE.test(each));
  return report && `a report without a cause: ${report}`;
}

/** `commits` has the rows of each view after each commit. Undefined if each reader has seen only these, in their order. */
export function anomalyOf(sightings: readonly Sighting[], commits: readonly Sighting["results"][]): string | undefined {
  const textOf = (rows: TextRows) =>
    rows
      .map((row) => JSON.stringify(row.map(canonical)))
      .sort()
      .join(" ");
  const textsOf = (results: Sighting["results"]) =>
    new Map(Object.entries(results).map(([name, rows]) => [name, textOf(rows)]));
  const states = commits.map(textsOf);
  const reached = new Map<string, number>();
  for (const { reader, results } of sightings) {
    const seen = [...textsOf(results)];
    const matches = states.flatMap((state, commit) =>
      seen.every(([name, text]) => state.get(name) === text) ? commit : [],
    );
    const commit = matches.find((each) => each >= (reached.get(reader) ?? 0));
    if (commit === undefined) {
      const kind =
        matches.length === 0
          ? "a state that the database never had"
          : `commit ${matches.at(-1)} after commit ${reached.get(reader)}`;
      return `${reader} had ${kind}: ${seen.map(([name, text]) => `${name} = ${text.slice(0, 300)}`).join("; ")}`;
    }
    reached.set(reader, commit);
  }
  return undefined;
}

export async function judge(subject: Subject, name: string, expected: TextRows): Promise<string | undefined> {
  for (const deadlineMs = performance.now() + subject.patienceMs; ; await delay(POLL_MS)) {
    const difference = await subject.observe(name).then(
      (observed) => differenceOf(observed, expected),
      ({ message }: Error) => message,
    );
    if (difference === undefined || performance.now() >= deadlineMs) return difference;
  }
}
