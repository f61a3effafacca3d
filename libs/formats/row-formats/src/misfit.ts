// Columns that were inferred from some records, or from one schema, may not describe the other records.
import type { DataType, Field } from "@moldau/rows";
import { indexOfField } from "./conversion";

/** A part of a record that is read without an error, but not faithfully. */
export interface Misfit {
  /** `hidden`: no column or struct field takes it. `text`: it is not a string, and is read as one. */
  readonly kind: "hidden" | "text";
  /** Field names, from the outermost one. */
  readonly path: readonly string[];
}

export type MisfitListener = (misfit: Misfit) => void;

/** A field of a resolved schema whose value another field repeats under a new name. */
export interface RenamedField extends Field {
  readonly isRenamed?: boolean;
}

/** A field of a resolved schema that holds only a default. */
interface AddedField extends Field {
  readonly isAdded?: boolean;
}

/** What the conversion of a schema's type to the type of the columns loses. */
export function misfitsOf(from: DataType, to: DataType, path: readonly string[] = []): Misfit[] {
  if (to.kind === "STRING") return from.kind === "STRING" ? [] : [{ kind: "text", path }];
  if (from.kind === "ARRAY" && to.kind === "ARRAY") return misfitsOf(from.element, to.element, path);
  if (from.kind === "MAP" && to.kind === "MAP") return misfitsOf(from.value, to.value, path);
  if (from.kind !== "STRUCT" || to.kind !== "STRUCT") return [];
  const targets = new Map(to.fields.map((field) => [indexOfField(from.fields, field.name), field]));
  return from.fields.flatMap(({ name, type, isRenamed, isAdded }: RenamedField & AddedField, index): Misfit[] => {
    const target = targets.get(index);
    if (target) return misfitsOf(type, target.type, [...path, target.name]);
    return isRenamed || isAdded ? [] : [{ kind: "hidden", path: [...path, name] }];
  });
}
