import type { DayLine } from "./day-client";
import { type DayFile, judgeDay } from "./day-verdict";

let nowMs = 0;
const handled = (...offsets: number[]): DayLine[] =>
  offsets.map((offset) => ({ kind: "handled", partition: 0, offset, key: "k", beganMs: nowMs++, endedMs: nowMs++ }));
const member = (name: string, lines: DayLine[], wasKilled = false): DayFile => ({ name, group: "g", wasKilled, lines });
const written: DayFile = {
  name: "producer",
  group: "",
  wasKilled: false,
  lines: [0, 1, 2].map((offset) => ({ kind: "written", partition: 0, offset })),
};

it("nothing is wrong if members share the work", () => {
  expect(judgeDay([written, member("a", handled(0, 1)), member("b", handled(2))]).violations).toEqual([]);
});

it.each([
  ["a record that nobody handled", [member("a", handled(0, 1))], "1 records were never handled"],
  ["a record before an earlier one", [member("a", handled(1, 0, 2))], "handled before earlier ones"],
  ["a record twice", [member("a", handled(0, 1)), member("b", handled(1, 2))], "handled twice although"],
])("finds %s", (_name, members, expected) => {
  expect(judgeDay([written, ...members]).violations.join()).toContain(expected);
});

it("a killed member explains repeated records", () => {
  const { violations, groups } = judgeDay([written, member("a", handled(0, 1), true), member("b", handled(1, 2))]);
  expect(violations).toEqual([]);
  expect(groups[0]!.repeated).toBe(1);
});

it("finds disorder between members, and in one that was killed later", () => {
  for (const members of [
    [member("a", handled(1)), member("b", handled(0, 2))],
    [member("a", handled(1, 0, 2), true)],
  ]) {
    expect(judgeDay([written, ...members]).violations.join()).toContain("handled before earlier ones");
  }
});

it("a kill does not explain the repetition of what was committed", () => {
  const killed = member("a", [...handled(0, 1), { kind: "committed", partition: 0, offset: 1 }], true);
  const { groups } = judgeDay([written, killed, member("b", handled(0, 1, 2))]);
  expect(groups[0]).toMatchObject({ repeated: 2, unexplained: 1 });
});

it("lost partitions explain the repetition of what was begun before, not of what came later", () => {
  const [begun] = handled(0);
  const lost = member("a", [{ kind: "unclean", why: "lost", atMs: nowMs++ }, begun!, ...handled(1)]);
  const { groups } = judgeDay([written, lost, member("b", handled(0, 1, 2))]);
  expect(groups[0]).toMatchObject({ repeated: 2, unexplained: 1 });
});

it("finds memory that grows", () => {
  const lines = Array.from({ length: 100 }, (_, i): DayLine => ({ kind: "memory", memoryMb: 100 + 2 * i }));
  expect(
    judgeDay([{ ...written, lines: [...written.lines, ...lines] }, member("a", handled(0, 1, 2))]).violations,
  ).toEqual(["producer: memory grew from 174 to 274 MB"]);
});
