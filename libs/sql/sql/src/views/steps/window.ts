// Window functions. The store keeps all rows of a partition. A change computes the partition before and after it, and passes on the
// rows whose values differ. Rows of equal rank are ordered by their text, so both computations agree with the earlier ones.
import type { Row } from "@moldau/rows";
import { idOf } from "../../analysis/inputs";
import { compileWindowValues } from "../functions/window";
import type { NodeOf } from "../logical/nodes";
import type { Changes, ViewSteps } from "./changes";
import { StoredRows } from "./stored-rows";

interface Copy {
  readonly text: string;
  readonly row: Row;
}

export function window(steps: ViewSteps, input: Changes, node: NodeOf<"window">): Changes {
  const { partitionBy, calls } = node;
  const compute = compileWindowValues(node, steps.compiler(input.layout));
  const { parse } = steps.textOf(input.layout);
  const { print } = steps.textOf(calls);
  const subject = `A partition of ${calls[0]!.expression.call.name.text}`;

  const stream = steps.keyed(steps.nameOf("window"), [{ ...input, by: partitionBy }], ({ store, emit }) => {
    const stored = new StoredRows(store, steps.context.environment);
    return ({ text: partition, inputs: [changes = []] }) => {
      const parsed = new Map<string, Row>();
      const copiesOf = (): Copy[] =>
        stored
          .copies(partition, subject)
          .map((text) => ({ text, row: parsed.get(text) ?? parsed.set(text, parse(text)).get(text)! }));
      const before = copiesOf();
      for (const change of changes) stored.add(partition, change);
      const after = copiesOf();
      const [old, current] = [before, after].map((copies) => compute(copies.map(({ row }) => row))) as [Row[], Row[]];
      // Both lists are sorted by text, so they are compared in one pass.
      for (let [i, j] = [0, 0]; i < before.length || j < after.length;) {
        const [a, b] = [before[i], after[j]];
        const [isRemoved, isAdded] = [a && (!b || a.text <= b.text), b && (!a || b.text <= a.text)];
        const isSame = isRemoved && isAdded && print(old[i]!) === print(current[j]!);
        if (isAdded && !isSame) emit([...b!.row, ...current[j]!], 1);
        if (isRemoved && !isSame) emit([...a!.row, ...old[i]!], -1);
        if (isRemoved) i++;
        if (isAdded) j++;
      }
    };
  });
  return {
    layout: [...input.layout, ...calls],
    branches: [{ stream, isInternal: true, placedBy: partitionBy.map(idOf) }],
  };
}
