import { ExactNumber } from "@moldau/schema-codecs";
import { type Datum, Shape } from "../columns/shape";

export type Part = "key" | "value";

/** The keys or the values of a topic. The fields of a value's objects are columns, so they are kept apart from other values. */
export class PartShapes {
  readonly objects = new Shape();
  readonly others = new Shape();
  /** Whether every value is text, for the formats without structure. */
  isText = true;

  constructor(readonly part: Part) {}

  of(isObject: boolean): Shape {
    return isObject && this.part === "value" ? this.objects : this.others;
  }
}

export function isPlainObject(datum: Datum): boolean {
  if (typeof datum !== "object" || datum === null) return false;
  return !(Array.isArray(datum) || datum instanceof Map || datum instanceof Uint8Array || datum instanceof ExactNumber);
}
