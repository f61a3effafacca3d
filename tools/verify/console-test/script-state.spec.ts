import type { ScriptEvent } from "@moldau/console-api";
import { permutationsOf } from "@moldau/e2e-support";
import { applied, idle, type ScriptState } from "../../../libs/services/console-ui/src/state/script-state";

const rows = (id: string): ScriptEvent => ({ type: "rows", rows: [{ id, cells: [id] }], count: 1 });
const statement: ScriptEvent = { type: "statement", at: { start: 0, end: 9 } };
const columns: ScriptEvent = { type: "columns", kind: "table", columns: [{ name: "A" }] };
const warning: ScriptEvent = { type: "warning", text: "warning" };
const message: ScriptEvent = { type: "message", text: "message" };

const stateAfter = (events: ScriptEvent[]) =>
  events.reduce<ScriptState>((state, event) => applied(state, event, 0), { ...idle, phase: "running" });
const partsOf = ({ results }: ScriptState) => results.flatMap(({ parts }) => parts);

it.each<[string, ScriptEvent]>([
  ["done", { type: "end" }],
  ["failed", { type: "error", text: "error" }],
])("shows all that comes before the script is %s, in every order", (phase, last) => {
  const wrong = permutationsOf([statement, columns, rows("a"), rows("b"), warning, message, last]).filter((order) => {
    const state = stateAfter(order);
    const sent = order.slice(0, order.indexOf(last)).flatMap((event) => {
      if (event.type === "rows") return event.rows[0]!.id;
      return "text" in event ? event.text : [];
    });
    const shown = partsOf(state).flatMap((part) => (part.type === "table" ? part.rows.map(({ id }) => id) : part.text));
    return state.phase !== phase || shown.sort().join() !== sent.sort().join();
  });
  expect(wrong).toEqual([]);
});

it("keeps the rows of a query in one table, whatever comes between them", () => {
  for (const order of permutationsOf([rows("a"), rows("a"), rows("b"), warning, { type: "heartbeat" } as const])) {
    const parts = partsOf(stateAfter([statement, warning, columns, ...order]));
    expect(parts).toMatchObject([warning, { columns: [{ name: "A" }], rows: { length: 2 }, count: 3 }, warning]);
  }
});
