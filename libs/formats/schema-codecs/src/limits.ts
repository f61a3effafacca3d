import { Mismatch } from "./codec-error";

/** The maximum nesting depth of records, arrays and maps. */
export const DEPTH_MAX = 500;

export function requireDepth(depth: number): void {
  if (depth > DEPTH_MAX) throw new Mismatch(`values are nested more than ${DEPTH_MAX} levels deep`);
}

/**
 * The work that one record may cause, in proportion to its size. Without it, five bytes of Avro are an array of a billion nulls, and
 * thirty definitions of a JSON Schema are a billion comparisons.
 */
export class Budget {
  private steps: number;

  constructor(sizeBytes: number, stepsPerByte = 16) {
    this.steps = (sizeBytes + 4096) * stepsPerByte;
  }

  spend(steps: number): void {
    this.steps -= steps;
    if (this.steps < 0) throw new Mismatch("the record takes too much work for its size");
  }

  /** A name from the schema takes no room in the record, but does in its JSON. */
  spendOnName(name: string): void {
    this.spend(name.length >> 4);
  }
}
