// Window functions. It keeps all rows of a partition. A change computes the partition before and after it, and passes on the rows
// whose values differ. Rows of equal rank are ordered by their text, so both computations agree with the earlier ones.
import type { Row } from "@moldau/rows";
import { idOf } from "../../analysis/inputs";
import { Compiler } from "../../planner/layout";
import { compileWindowValues } from "../functions/window";
import { type NodeOf, outputOf } from "../logical/nodes";
import { isSameRow } from "../state/identity";
import { accountOf, type OperatorContext } from "./account";
import { copiesOf, joined, keyingOf, type Operator, typesOf } from "./operator";

export function window(node: NodeOf<"window">, context: OperatorContext): Operator {
  const { partitionBy, calls } = node;
  const compiler = new Compiler(outputOf(node.from), context);
  const compute = compileWindowValues(node, compiler);
  const account = accountOf(context);
  const keying = keyingOf(compiler, partitionBy);
  const subject = `A partition of ${calls[0]!.expression.call.name.text}`;

  return {
    kind: "window",
    inputs: [keying],
    placedBy: partitionBy.map(idOf),
    prefersBatches: true,
    open({ state, emit }) {
      const stored = state.bag({ name: "", key: keying.types, row: typesOf(compiler.layout) });
      return (partition, [changes = []]) => {
        const parsed = new Map<string, Row>();
        const rowsOf = () =>
          copiesOf(stored, partition, subject).map(({ text, entry }) => ({
            text,
            row: parsed.get(text) ?? parsed.set(text, entry.row).get(text)!,
          }));
        const before = rowsOf();
        for (const change of changes) stored.add(partition, change);
        const after = rowsOf();
        account.spend(before.length + after.length);
        const old = compute(before.map(({ row }) => row));
        const current = account.forKey(node, partition, () => compute(after.map(({ row }) => row)));
        // Both lists are sorted by text, so they are compared in one pass.
        for (let [i, j] = [0, 0]; i < before.length || j < after.length;) {
          const [a, b] = [before[i], after[j]];
          // The smaller text is in only one list. An equal text is in both, and is emitted only if its values have changed.
          const isRemoved = a && (!b || a.text <= b.text);
          const isAdded = b && (!a || b.text <= a.text);
          const isSame = isRemoved && isAdded && isSameRow(old[i]!, current[j]!);
          if (isAdded && !isSame) emit(joined(b!.row, current[j]!), 1);
          if (isRemoved && !isSame) emit(joined(a!.row, old[i]!), -1);
          if (isRemoved) i++;
          if (isAdded) j++;
        }
      };
    },
  };
}
