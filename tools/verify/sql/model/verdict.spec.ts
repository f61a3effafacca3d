import type { Query } from "./queries";
import type { Rows } from "./reference";
import { departing, type Dialect, type Form } from "./sql-text";
import { type Observed, verdictOf } from "./verdict";

const [TEA, RICE] = [
  ["tea", 2, 5],
  ["rice", 1, null],
];
const WITH_ZERO = [TEA, ["rice", 1, 0]];
const ZERO_SUM = "As in ksqlDB, SUM is 0 instead of NULL if all values are NULL.";
const EMPTY_GROUP = "As in ksqlDB, a group stays in the result when its last row leaves the table.";
const query: Query = {
  kind: "GROUP BY on a topic",
  forms: [],
  isTable: true,
  countColumn: 1,
  inferredFrom: "orders",
  text: departing("aggregateOfNothing", { standard: "SUM(bonus)", imitation: "imitation" }),
};

async function outcomeOf(
  form: Form,
  rows: Rows,
  more: Partial<Observed> & { bonuses?: Rows; dialect?: Dialect } = {},
): Promise<string> {
  const results: Record<string, Rows> = { "SUM(bonus)": [TEA, RICE], imitation: WITH_ZERO };
  const reference = { rows: async (text: string) => results[text] ?? more.bonuses ?? [] };
  return (
    await verdictOf(
      query,
      { form, dialect: more.dialect ?? "ksql" },
      { results: { rows }, reports: [], ...more },
      reference,
    )
  ).outcome;
}

describe.each<[Form, string[]]>([
  ["finite", []],
  ["push", []],
  ["persistent", [ZERO_SUM, EMPTY_GROUP]],
])("a %s query", (form, reports) => {
  it("may return its rows in any order", async () =>
    expect(await outcomeOf(form, [RICE, TEA], { reports })).toBe("equal"));

  it.each(
    Object.entries({
      missing: [TEA],
      invented: [TEA, RICE, ["salt", 1, 1]],
      altered: [["tea", 2, 6], RICE],
      repeated: [TEA, RICE, RICE],
      "empty but has a sum": [TEA, RICE, ["salt", 0, 3]],
      "both empty and not": [TEA, RICE, ["tea", 0, 0]],
    }),
  )("fails with a row that is %s", async (_, rows) => expect(await outcomeOf(form, rows, { reports })).toBe("failed"));

  it("fails with a report that has no cause", async () => {
    expect(await outcomeOf(form, [TEA, RICE], { reports: ["A record is late."] })).toBe("failed");
  });
});

it("accepts a departure only with its own report, and never from a finite query", async () => {
  expect(await outcomeOf("push", WITH_ZERO, { reports: [ZERO_SUM] })).toBe("reported");
  expect(await outcomeOf("push", WITH_ZERO, { reports: [EMPTY_GROUP] })).toBe("failed");
  expect(await outcomeOf("finite", WITH_ZERO, { reports: [ZERO_SUM] })).toBe("failed");
});

it("accepts no departure in the standard dialect, with or without a report", async () => {
  expect(await outcomeOf("push", WITH_ZERO, { reports: [ZERO_SUM], dialect: "standard" })).toBe("failed");
  expect(await outcomeOf("push", [TEA, RICE], { reports: [ZERO_SUM], dialect: "standard" })).toBe("failed");
});

it("accepts the loss of the group of NULL only in the topic, for a bare key, and with its report", async () => {
  const grouped = { ...query, hasBareKey: true, text: departing("nullKey", { standard: "all", imitation: "some" }) };
  const reference = { rows: async (text: string) => (text === "all" ? [TEA, RICE] : [TEA]) };
  const outcomeWith = async (scan: Rows, reports: string[], hasBareKey = true) => {
    const [kind, results] = [{ form: "persistent", dialect: "standard" } as const, { topic: [TEA], scan }];
    return (await verdictOf({ ...grouped, hasBareKey }, kind, { results, reports }, reference)).outcome;
  };
  const reports = ["Topic T lacks a group whose key is NULL"];
  expect(await outcomeWith([TEA, RICE], reports)).toBe("reported");
  expect(await outcomeWith([TEA], reports)).toBe("failed");
  expect(await outcomeWith([TEA, RICE], [])).toBe("failed");
  expect(await outcomeWith([TEA, RICE], reports, false)).toBe("failed");
});

it("accepts only the error for a field that no record has", async () => {
  const error = "Column A.BONUS cannot be resolved.";
  expect(await outcomeOf("finite", [], { error })).toBe("reported");
  expect(await outcomeOf("finite", [], { error, bonuses: [[1]] })).toBe("failed");
  expect(await outcomeOf("finite", [], { error: "Cannot read properties of undefined (reading 'bonus')" })).toBe(
    "failed",
  );
  expect(await outcomeOf("finite", [], { reports: ["The field bonus is left out."] })).toBe("failed");
});

it("accepts either of two departures that give the same result, but only with its report", async () => {
  const text: Query["text"] = (followed) =>
    followed.includes("aggregateOfNothing") || followed.includes("nullKey") ? "imitation" : "standard";
  const reference = { rows: async (statement: string) => (statement === "imitation" ? [TEA] : [TEA, RICE]) };
  const outcomeWith = async (...reports: string[]) =>
    (
      await verdictOf(
        { ...query, text },
        { form: "push", dialect: "ksql" },
        { results: { rows: [TEA] }, reports },
        reference,
      )
    ).outcome;
  expect(await outcomeWith(ZERO_SUM)).toBe("reported");
  expect(await outcomeWith("A row was skipped, because a GROUP BY expression is NULL.")).toBe("reported");
  expect(await outcomeWith(EMPTY_GROUP)).toBe("failed");
});
