// PostgreSQL's infinite dates and timestamps are stored as the ends of JavaScript's range of times, with which a computation would
// give a finite result. An expression therefore computes with a stand-in, and its result is replaced.
import { type DataType, INFINITE_MS, Types, type Value, ValueError } from "@moldau/rows";
import { unitName } from "../functions/postgresql/dates";
import { type Expression, roundedTimeOf } from "../syntax";
import { converterOf } from "../values/convert";
import type { Operand } from "./operand";

/** The result for an infinite operand with this sign. @throws ValueError */
type Rule = (sign: number, type: DataType) => Value;

const isPointInTime = (type: DataType | null) => type?.kind === "DATE" || type?.kind.startsWith("TIMESTAMP") === true;
const infinityOf = (sign: number, type: DataType) => converterOf(Types.TIMESTAMP, type)!(sign * INFINITE_MS);

function fail(): never {
  throw new ValueError("an infinite date or timestamp has no such result; test it with ISFINITE in a CASE");
}

const staysInfinite: Rule = (sign, type) => (isPointInTime(type) ? infinityOf(sign, type) : fail());
const isNull: Rule = () => null;
/** A DECIMAL has no infinity. */
const growsInfinite: Rule = (sign, type) => (type.kind === "DOUBLE" ? sign * Infinity : fail());

const COMPUTES_WITH_TIME =
  /^(?:DATE_TRUNC|DATE_BIN|TIMEZONE|CONVERT_TZ|(?:DATE|TIMESTAMP)(?:ADD|SUB)|AGE(?:_PART|_MILLISECONDS)?|(?:UNIX|FORMAT)_(?:DATE|TIMESTAMP))$/;

function ruleOf(node: Expression): Rule | undefined {
  if (node.kind === "arithmetic" || node.kind === "atTimeZone") return staysInfinite;
  if (node.kind === "cast")
    return /^TIME(?!STAMP)/.test((roundedTimeOf(node.type)?.exact ?? node.type).kind) ? isNull : undefined;
  if (node.kind !== "call") return undefined;
  const [name, unit] = [node.name.text, node.args[0]];
  if (name === "TO_CHAR") return isNull;
  if (name !== "EXTRACT" && name !== "DATE_PART") return COMPUTES_WITH_TIME.test(name) ? staysInfinite : undefined;
  // The other parts repeat as time passes, so they have no limit.
  return unit?.kind !== "literal" || /^(?:epoch|year|isoyear)$/.test(unitName(unit.value)) ? growsInfinite : isNull;
}

interface InfinityWatch {
  /** Call it for each operand of the expression. */
  operand(operand: Operand): Operand;
  result(result: Operand): Operand;
}

/** Undefined if the expression does not compute with times. */
export function watchInfinities(node: Expression): InfinityWatch | undefined {
  const rule = ruleOf(node);
  if (!rule) return undefined;
  // Evaluation is synchronous and never recursive, so one slot is enough.
  let sign = 0;
  let hasTimes = false;
  return {
    operand(operand) {
      const { type, evaluate } = operand;
      if (!isPointInTime(type) || operand.constant !== undefined) return operand;
      hasTimes = true;
      const [min, max] = [-1, 1].map((each) => infinityOf(each, type!)) as [number, number];
      const finite: Operand["evaluate"] = (row) => {
        const time = evaluate(row) as number | null;
        if (time === null || (time > min && time < max)) return time;
        sign = time < 0 ? -1 : 1;
        return 0;
      };
      return { ...operand, evaluate: finite };
    },
    result(result) {
      if (!hasTimes) return result;
      const { type, evaluate } = result;
      const replaced: Operand["evaluate"] = (row) => {
        sign = 0;
        const value = evaluate(row);
        return sign === 0 || value === null ? value : rule(sign, type!);
      };
      return { ...result, evaluate: replaced };
    },
  };
}
