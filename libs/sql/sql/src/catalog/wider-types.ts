// The changes of a column's type that keep every value, and that views therefore follow by themselves.
import { type DataType, hasMicros, isReal, withoutMicros } from "@moldau/rows";

const WHOLE_DIGITS: Partial<Record<DataType["kind"], number>> = { INTEGER: 10, BIGINT: 19 };

/** Whether `to` is another type than `from`, and has all its values. */
export function isWider(to: DataType, from: DataType): boolean {
  if (to.kind === "ARRAY") return from.kind === "ARRAY" && isWider(to.element, from.element);
  if (to.kind === "BIGINT") return from.kind === "INTEGER" && to.meaning === undefined;
  if (to.kind === "DOUBLE") return isReal(from) && !isReal(to);
  if (hasMicros(to)) return withoutMicros(to).kind === from.kind;
  if (to.kind !== "DECIMAL") return false;
  if (from.kind !== "DECIMAL") return to.precision - to.scale >= (WHOLE_DIGITS[from.kind] ?? Infinity);
  const [whole, places] = [to.precision - to.scale - (from.precision - from.scale), to.scale - from.scale];
  return whole >= 0 && places >= 0 && whole + places > 0;
}
