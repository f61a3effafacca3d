// The fields whose times release 0.4 read as text. A statement of that release may apply text functions to them.
import type { Spool } from "../records/spool-topic";
import type { Shape } from "./shape";

export interface FormerText {
  /** The column that contains the field. */
  readonly column: string;
  readonly shape: Shape;
}

export function formerTextsOf({ key, value }: Spool): FormerText[] {
  const { objects, others } = value.shapes;
  const columns: [string, Shape | undefined][] = [
    ["_key", key.shapes.others],
    ["value", others],
    ["value", objects.entry],
    ...objects.fields,
  ];
  return columns.flatMap(([column, root]) =>
    shapesIn(root)
      .filter(({ kinds }) => kinds.has("formerly-text") && !kinds.has("text"))
      .map((shape) => ({ column, shape })),
  );
}

function shapesIn(shape: Shape | undefined): Shape[] {
  return shape ? [shape, ...[shape.element, shape.entry, ...shape.fields.values()].flatMap(shapesIn)] : [];
}
