// Compares what one form of a query has returned with DuckDB's result.
import type { Query } from "./queries";
import type { Reference, Rows } from "./reference";
import { type Departure, DEPARTURES, type Dialect, type Form } from "./sql-text";

export interface Observed {
  /** Each way to read the result: a persistent table has its topic, a scan and a lookup. */
  readonly results: Readonly<Record<string, Rows>>;
  /** Warnings, and entries of the processing log. */
  readonly reports: readonly string[];
  readonly error?: string | undefined;
}

export type Verdict =
  | { outcome: "equal" }
  | { outcome: "reported"; cause: string }
  | { outcome: "failed"; why: string };

/** Sums of doubles depend on the order of their terms. */
const isClose = (a: unknown, b: unknown): boolean =>
  a === b ||
  (typeof a === "number" && typeof b === "number" && Math.abs(a - b) <= 1e-9 * (1 + Math.min(Math.abs(a), 1e4)));
const isSameRow = (a: readonly unknown[], b: readonly unknown[]): boolean =>
  a.length === b.length && a.every((value, index) => isClose(value, b[index]));

function differenceOf({ actual, expected }: { actual: Rows; expected: Rows }, isOrdered: boolean): string | undefined {
  const missing = [...expected];
  const extra = actual.filter((row) => {
    const index = missing.findIndex((other) => isSameRow(row, other));
    if (index >= 0) missing.splice(index, 1);
    return index < 0;
  });
  const some = (rows: Rows) => `${rows.length} ${JSON.stringify(rows.slice(0, 3))}`;
  if (missing.length + extra.length > 0)
    return `of ${expected.length} rows, missing: ${some(missing)}, extra: ${some(extra)}`;
  return isOrdered && !actual.every((row, index) => isSameRow(row, expected[index]!)) ? "the order differs" : undefined;
}

/** The smaller subsets come first. */
function subsetsOf<T>(values: readonly T[]): T[][] {
  const all = values.reduce<T[][]>((subsets, value) => subsets.flatMap((subset) => [subset, [...subset, value]]), [[]]);
  return all.sort((a, b) => a.length - b.length);
}

const NULL_GROUP = /lacks a group whose key is NULL/;

const canDepart = (query: Query, departure: Departure) => query.text([departure]) !== query.text([]);

/** Whether the text reports a product of the model that does not fit an INTEGER. */
function isOverflow(text: string): boolean {
  const product = Number(/(-?\d+) overflows INTEGER; CAST/.exec(text)?.[1]);
  return Math.abs(product) >= 2 ** 31 && product % 200_000_000 === 0;
}

/** The departures that can change the result. `departs` is set for the push and persistent queries of ksqlDB's dialect. */
function departuresOf(query: Query, departs: boolean): Departure[] {
  if (!departs) return [];
  const used = (Object.keys(DEPARTURES) as Departure[]).filter((each) => canDepart(query, each));
  return query.countColumn === undefined ? used : [...used, "emptyGroup"];
}

/** A group without rows occurs once, and its aggregates are those of no values. */
function withoutEmptyGroups(rows: Rows, countColumn: number): Rows {
  const keyOf = (row: readonly unknown[]) => row.slice(0, countColumn);
  const isEmpty = (row: readonly unknown[]) =>
    row.slice(countColumn).every((value) => isClose(value, 0)) &&
    rows.filter((other) => isSameRow(keyOf(other), keyOf(row))).length === 1;
  return rows.filter((row) => !isEmpty(row));
}

/** No record of the workload is late, unreadable in a used column, or lost, so any other report is a false alarm. */
function hasCause(report: string, query: Query, departs: boolean): boolean {
  if (departs && report.startsWith("As in ksqlDB")) return true;
  if (DEPARTURES.nullKey.test(report) && query.kind.includes("join")) return true;
  return departuresOf(query, departs).some((departure) => DEPARTURES[departure].test(report));
}

export async function verdictOf(
  query: Query,
  { form, dialect }: { form: Form; dialect: Dialect },
  observed: Observed,
  reference: Pick<Reference, "rows">,
): Promise<Verdict> {
  const { results, reports, error } = observed;
  const departs = dialect === "ksql" && form !== "finite";
  const departures = departuresOf(query, departs);
  // The error that stops a persistent query is in the processing log.
  const errors =
    form === "persistent" ? reports.filter((report) => report.includes('"kafkaStreamsThreadError":{')) : [error ?? ""];
  if (!departs && canDepart(query, "wrapping") && errors.some(isOverflow))
    return { outcome: "reported", cause: "overflow" };
  if (error !== undefined) {
    // The sample has all records of these small topics, so a field is unknown only while no record has it.
    const isUnknownField =
      query.inferredFrom !== undefined &&
      /Column \S*bonus\S* cannot be resolved/i.test(error) &&
      (await reference.rows(`SELECT 1 FROM ${query.inferredFrom} WHERE bonus IS NOT NULL`)).length === 0;
    return isUnknownField ? { outcome: "reported", cause: "unknown field" } : { outcome: "failed", why: error };
  }
  const isNullGroup = (report: string) =>
    !departs && form === "persistent" && query.hasBareKey === true && NULL_GROUP.test(report);
  const falseAlarm = reports.find((report) => !isNullGroup(report) && !hasCause(report, query, departs));
  if (falseAlarm !== undefined) return { outcome: "failed", why: `a report without a cause: ${falseAlarm}` };

  async function differenceWith(followed: readonly Departure[]): Promise<string | undefined> {
    const whole = await reference.rows(query.text(followed));
    for (const [name, rows] of Object.entries(results)) {
      // Only the topic may lack the group, and only after its report.
      const lacksNulls = name === "topic" && reports.some(isNullGroup);
      const expected = lacksNulls ? await reference.rows(query.text(["nullKey"])) : whole;
      const actual = followed.includes("emptyGroup") ? withoutEmptyGroups(rows, query.countColumn!) : rows;
      const difference = differenceOf({ actual, expected }, query.isOrdered === true);
      if (difference !== undefined) return `${name}: ${difference}`;
    }
    return undefined;
  }

  const isReported = (departure: Departure) => reports.some((report) => DEPARTURES[departure].test(report));
  // Different departures can give the same result, for example if WHERE removes the row whose key is NULL.
  let silent: Departure[] | undefined;
  for (const followed of subsetsOf(departures)) {
    if ((await differenceWith(followed)) !== undefined) continue;
    if (reports.some(isNullGroup)) return { outcome: "reported", cause: "nullGroup" };
    if (followed.length === 0) return { outcome: "equal" };
    if (followed.every(isReported)) return { outcome: "reported", cause: followed[0]! };
    silent ??= followed.filter((departure) => !isReported(departure));
  }
  if (silent) return { outcome: "failed", why: `no report of ${silent.join(" and ")}` };
  const why = await differenceWith(departures.filter(isReported));
  return { outcome: "failed", why: [why, ...[...new Set(reports)].slice(0, 3)].join("\n    ") };
}
