// Appends a value that depends on the time. The store has all rows, in the order of what is compared with the time, and the time for
// which they were last passed on. Each second, only the rows between the old and the new bound are computed again.
import type { Row, Value } from "@moldau/rows";
import { valuesEqual } from "../../values/compare";
import { CLOCK } from "../logical/clock";
import type { NodeOf } from "../logical/nodes";
import type { Changes, ViewSteps } from "./changes";
import { orderKeyOf } from "./order-key";
import { StoredRows } from "./stored-rows";

const TICK_MS = 1000;
const TIME_KEY = "time";
const ROWS = "rows";

export function clock(steps: ViewSteps, input: Changes, { column, range }: NodeOf<"clock">): Changes {
  const { environment } = steps.context;
  const compiler = steps.compiler([CLOCK, ...input.layout]);
  const { evaluate } = compiler.value(column.expression);
  const valueAt = (nowMs: number, row: Row): Value => evaluate([nowMs, ...row]);
  const by = range && compiler.value(range.by);
  const encode = by && orderKeyOf(by.type, { descending: false, at: range.by.at });
  const boundAt = compiler.value(range?.bound ?? column.expression).evaluate;
  const { parse } = steps.textOf(input.layout);

  const stream = steps.keyed(
    steps.nameOf("clock"),
    [{ ...input, by: [] }],
    ({ store, emit }) => {
      const rows = new StoredRows(store, environment);
      /** Returns whether a row has changed. */
      const advance = (fromMs: number, toMs: number): boolean => {
        const bounds = [boundAt([fromMs]), boundAt([toMs])];
        if (valuesEqual(bounds[0]!, bounds[1]!)) return false;
        const keys = encode && !bounds.includes(null) ? bounds.map(encode).sort() : undefined;
        let hasChanged = false;
        for (const { text, count } of keys ? rows.between(ROWS, keys[0]!, keys[1]!) : rows.scan(ROWS)) {
          const row = parse(text);
          const [old, current] = [valueAt(fromMs, row), valueAt(toMs, row)];
          if (valuesEqual(old, current)) continue;
          emit([...row, current], count);
          emit([...row, old], -count);
          hasChanged = true;
        }
        return hasChanged;
      };
      return ({ inputs: [changes = []] }) => {
        const stored = store.get(TIME_KEY);
        const wallMs = environment.now();
        // The time of a view does not go back when its task moves to a server with a slower clock.
        const nowMs = Math.max(wallMs, Number(stored ?? wallMs));
        const hasChanged = stored !== null && advance(Number(stored), nowMs);
        // While no row changes, the stored time stays as good as the current one, so an idle view writes nothing.
        if (hasChanged || changes.length > 0) store.put(TIME_KEY, String(nowMs));
        for (const change of changes) {
          rows.add(by ? `${ROWS}\n${encode!(by.evaluate([nowMs, ...change.row]))}` : ROWS, change);
          emit([...change.row, valueAt(nowMs, change.row)], change.weight);
        }
      };
    },
    { tickMs: TICK_MS },
  );
  return { layout: [...input.layout, column], branches: [{ stream, isInternal: true, placedBy: [] }] };
}
