// Arithmetic on INTEGER and BIGINT that notices overflow.
import { divideInt64, type Int64, int64, Overflow, remainderInt64 } from "@moldau/rows";
import type { Environment } from "../functions/definition";
import type { ArithmeticOperator } from "../syntax";

export type IntegerKind = "INTEGER" | "BIGINT";

/** Called with the exact result. If it returns, the result wraps around, as in Java. */
export type OverflowHandler = (exact: Int64, kind: IntegerKind) => void;

/** Overflow is an error in standard SQL. ksqlDB continues, so the processing log gets an entry. */
export function overflowHandler({ isStandard, report }: Environment, subject: string): OverflowHandler {
  return (exact, kind) => {
    if (isStandard) throw new Overflow(`${exact} overflows ${kind}; CAST an operand to a larger type`);
    report?.(`${subject} has wrapped around, because ${exact} overflows ${kind}.`, { isInexact: true });
  };
}

/**
 * The operators for one integer type. Each computes with numbers while the result is certainly in range, and otherwise with
 * bigints.
 */
export function integerOperations(
  kind: IntegerKind,
  onOverflow: OverflowHandler,
): Readonly<Record<ArithmeticOperator, (a: Int64, b: Int64) => Int64>> {
  const [bits, max] = kind === "INTEGER" ? [32, 2 ** 31 - 1] : [64, Number.MAX_SAFE_INTEGER];
  const wrapToType = (exact: bigint): Int64 => {
    const wrapped = BigInt.asIntN(bits, exact);
    if (wrapped !== exact) onOverflow(exact, kind);
    return int64(wrapped);
  };
  return {
    "+": (a, b) =>
      typeof a === "number" && typeof b === "number" && Math.abs(a + b) <= max
        ? a + b
        : wrapToType(BigInt(a) + BigInt(b)),
    "-": (a, b) =>
      typeof a === "number" && typeof b === "number" && Math.abs(a - b) <= max
        ? a - b
        : wrapToType(BigInt(a) - BigInt(b)),
    // Adding 0 turns a negative zero into zero.
    "*": (a, b) =>
      typeof a === "number" && typeof b === "number" && Math.abs(a * b) <= max
        ? a * b + 0
        : wrapToType(BigInt(a) * BigInt(b)),
    "/": (a, b) => (b === -1 ? wrapToType(-BigInt(a)) : divideInt64(a, b)),
    "%": remainderInt64,
  };
}
