// Appends a key to rows that may be equal: the digest of the row, and the number of its copy.
import { Types } from "@moldau/rows";
import { idOf } from "../../analysis/inputs";
import { rowText } from "../../planner/internal-serde";
import { Compiler } from "../../planner/layout";
import { NO_SPAN } from "../../syntax";
import type { ViewColumn } from "../logical/nodes";
import { NO_KEY } from "../state/state";
import { digestOf } from "../state/text-state";
import { accountOf, type OperatorContext } from "./account";
import { joined, keyingOf, type Operator, typesOf } from "./operator";

const reference = { kind: "column", source: "", name: "ROWKEY", at: NO_SPAN } as const;
export const GENERATED_KEY: ViewColumn = { id: idOf(reference), type: Types.STRING, reference };

export function generatedKey(columns: readonly ViewColumn[], context: OperatorContext): Operator {
  const { environment } = context;
  const account = accountOf(context);
  const { print } = rowText(typesOf(columns), environment);
  const by = columns.map((column) => column.reference);
  return {
    kind: "copies",
    inputs: [keyingOf(new Compiler(columns, context), by)],
    // All changes of such a key come from one task, which is all that the next step needs.
    placedBy: [GENERATED_KEY.id],
    prefersBatches: false,
    open({ state, emit }) {
      const copies = state.bag({ name: "", row: [Types.STRING], print: ([digest]) => digest as string });
      return (_key, [changes = []]) => {
        for (const { row, text = print(row), weight } of changes) {
          const digest = digestOf(text, environment);
          const lowest = copies.add(NO_KEY, { row: [digest], weight }) + Math.min(weight, 0);
          account.spend(Math.abs(weight));
          for (let copy = 1; copy <= Math.abs(weight); copy++)
            emit(joined(row, [`${digest}-${lowest + copy}`]), Math.sign(weight));
        }
      };
    },
  };
}
