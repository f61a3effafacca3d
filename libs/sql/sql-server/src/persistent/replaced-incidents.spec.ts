import type { StoredQuery } from "../commands/service-state";
import { replacedIncidents } from "./replaced-incidents";

const record = (name: string, topic: string, ...keys: string[]) => ({
  name,
  outputs: [topic],
  incidents: keys.map((key) => ({ key, message: "", repair: "", atMs: 1 })),
});
const view = (id: string, topic: string, generation?: number) =>
  ({ id, sink: { topic, view: { ownsTopic: true, generation } } }) as StoredQuery;

it("finds the incidents of a replaced view, except for lost input", () => {
  const records = [
    record("V_0", "v", "missing_column", "lost_input", "invalid_row"),
    record("V_1", "v", "invalid_row"),
  ];
  expect(replacedIncidents(records, [view("V_1", "v", 1)])).toEqual([
    { name: "V_0", key: "missing_column" },
    { name: "V_0", key: "invalid_row" },
  ]);
});

it("leaves the incidents of a topic whose earlier rows remain", () => {
  const records = [record("V_0", "v", "invalid_row"), record("T_1", "t", "invalid_row")];
  expect(replacedIncidents(records, [view("V_2", "v"), view("W_3", "w", 1)])).toEqual([]);
});
