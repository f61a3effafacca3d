import { ExactNumber } from "@moldau/schema-codecs";
import { type Datum, Shape } from "../columns/shape";

export type Part = "key" | "value";

/** The keys or the values of a topic. The fields of a value's objects are columns, so they are kept apart from other values. */
export class PartShapes {
  readonly objects = new Shape();
  readonly others = new Shape();
  /** For the formats without structure: whether every one is text. */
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
