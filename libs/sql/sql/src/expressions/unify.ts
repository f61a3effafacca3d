// The one type of the elements of a constructor or an IN list. Literals adapt to the elements before them:
// '10' is a number after a number, and 10 is a string after a string.
import { type DataType, Decimal, excerpt, Types, ValueError } from "@moldau/rows";
import { SqlError } from "../syntax";
import { commonType, comparableType, isNumeric, isTemporal, mergeFields, typeName } from "../values/common-type";
import { parseBoolean } from "../values/convert";
import { typeOfAlternatives } from "../values/database-types";
import { mismatch, type Operand } from "./operand";

/** Null if all operands are NULL. */
export function unify(operands: readonly Operand[], start: DataType | null = null): DataType | null {
  let type = start;
  for (const operand of operands) {
    const wider: DataType | null | undefined = type === null ? operand.type : widen(type, operand);
    if (wider === undefined) throw mismatch(operand, typeName(type));
    type = wider;
  }
  return type;
}

/** As in PostgreSQL, a string literal takes the type of the other operands, wherever it stands. */
export function unifyWithLiterals(operands: readonly Operand[]): DataType {
  const isText = ({ constant }: Operand) => typeof constant === "string";
  let type: DataType | null = null;
  for (const operand of operands) {
    if (operand.type === null || isText(operand)) continue;
    const wider: DataType | undefined = comparableType(type ?? operand.type, operand.type);
    if (wider === undefined) throw mismatch(operand, typeName(type));
    type = wider;
  }
  const types = operands.flatMap((operand) => (isText(operand) ? [] : (operand.type ?? [])));
  return typeOfAlternatives(unify(operands.filter(isText), type) ?? Types.STRING, types);
}

/**
 * The type that holds both `target` and the operand, or undefined. The parts of a constructor, and literals, adapt to
 * `target`.
 */
function widen(target: DataType, operand: Operand): DataType | undefined {
  const { type, parts, constant } = operand;
  if (type === null) return target;
  if (parts && target.kind === "ARRAY" && type.kind === "ARRAY") return Types.array(unify(parts, target.element)!);
  if (parts && target.kind === "MAP" && type.kind === "MAP") {
    const every = (offset: number) => parts.filter((_, index) => index % 2 === offset);
    return Types.map(unify(every(0), target.key)!, unify(every(1), target.value)!);
  }
  if (parts && target.kind === "STRUCT" && type.kind === "STRUCT") {
    return mergeFields(target.fields, type.fields, (field, index) => widen(field, parts[index]!));
  }
  if (constant === undefined || constant === null) return commonType(target, type);
  if (target.kind === "STRING" && (isNumeric(type) || type.kind === "BOOLEAN")) return target;
  if (typeof constant !== "string" || target.kind === "STRING") return commonType(target, type);
  if (isTemporal(target) || (target.kind === "BOOLEAN" && parseBoolean(constant) !== undefined)) return target;
  const written = isNumeric(target) ? numericTypeOf(constant) : undefined;
  if (written) return commonType(target, written);
  throw new SqlError(`Invalid input syntax for type ${typeName(target)}: ${excerpt(constant)}.`, operand.at);
}

function numericTypeOf(text: string): DataType | undefined {
  try {
    const number = Decimal.parse(text.trim());
    const { unscaled, precision, scale } = number.withScale(Math.max(number.scale, 0));
    if (/[.e]/i.test(text) || BigInt.asIntN(64, unscaled) !== unscaled) {
      return Types.decimal(Math.max(precision, scale), scale);
    }
    return BigInt.asIntN(32, unscaled) === unscaled ? Types.INTEGER : Types.BIGINT;
  } catch (error) {
    if (error instanceof ValueError) return undefined;
    throw error;
  }
}
