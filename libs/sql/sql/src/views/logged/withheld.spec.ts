import type { Row } from "@moldau/rows";
import type { RowText } from "../../planner/internal-serde";
import type { TextStore } from "./changes";
import { takeWithheld } from "./withheld";

it("yields each change that an earlier release has withheld once, and leaves only its mark", () => {
  const keys = Array.from({ length: 600 }, (_, id) => `[${1000 + id}]`);
  const entries = new Map([
    ["#", "1"],
    ...keys.map((key) => [key, '0\n1 [1,"a b"]\n-2 [2,"c"]'] as const),
    ["[2000]", "1"],
  ]);
  const store = {
    range: (from: string) => [...entries].flatMap(([key, value]) => (key >= from ? { key, value } : [])),
    put: (key: string) => entries.delete(key),
  } as unknown as TextStore;
  const json = { parse: (text: string) => JSON.parse(text) as Row } as RowText;
  const taken = [...takeWithheld(store, { keys: json, rows: json })];
  expect([taken.map(({ text }) => text), [...entries.keys()]]).toEqual([[...keys, "[2000]"], ["#"]]);
  expect([taken[0], taken.at(-1)]).toMatchObject([
    {
      key: [1000],
      inputs: [
        [
          { row: [1, "a b"], weight: 1 },
          { row: [2, "c"], weight: -2 },
        ],
        [],
      ],
    },
    { key: [2000], inputs: [[], [{ row: [2000], weight: 1 }]] },
  ]);
});
