// A statement is planned before its parameters have values, to find their types and those of its result. NULL stands in for
// a value, except where the planner needs a constant or a type.
import type { Expression, Span } from "@moldau/sql";
import { type PostgresType, typeOfName } from "../types/postgres-types";
import { constantOf } from "./parameters";

interface StandIn {
  /** Matches the text around the parameter, which is written as `$`. */
  readonly context: RegExp;
  readonly type: string;
  readonly value: string;
}

const STAND_INS: readonly StandIn[] = [
  { context: /\b(?:LIMIT|OFFSET|FIRST|NEXT) \$/i, type: "int8", value: "1" },
  { context: /\bdate_(?:trunc|part) ?\( ?\$/i, type: "text", value: "day" },
  { context: /\bTIME ZONE \$/i, type: "text", value: "UTC" },
  // asyncpg looks up unknown types with a parameter of type oid[], which it knows without a lookup.
  { context: /\$ ?:: ?oid ?\[/i, type: "_oid", value: "" },
  {
    context: /\$ ?:: ?interval\b|\b(?:now\(\)|current_timestamp) ?[-+] ?\$(?! ?[*:])/i,
    type: "interval",
    value: "1 day",
  },
];
const OPERAND = /[-+*/%] ?\$(?! ?::)|\$ ?[-+*/%]/;
const CONTEXT_LENGTH = 40;

/** The text around a parameter, with a single `$` in its place. */
function contextOf({ source: { text }, start, end }: Span): string {
  const part = (from: number, to: number) => text.slice(Math.max(0, from), to).replaceAll("$", "").replace(/\s+/g, " ");
  return `${part(start - CONTEXT_LENGTH, start)}$${part(end, end + CONTEXT_LENGTH)}`;
}

function standInAt(at: Span): StandIn | undefined {
  const text = contextOf(at);
  return STAND_INS.find(({ context }) => context.test(text));
}

/**
 * Guesses the type of the parameter at `at`. `certain` follows from the syntax, and `likely` applies if the plan does not tell
 * the type.
 */
export function typesAt(at: Span): { certain: PostgresType | undefined; likely: PostgresType } {
  const certain = standInAt(at)?.type;
  return {
    certain: certain === undefined ? undefined : typeOfName(certain),
    likely: typeOfName(OPERAND.test(contextOf(at)) ? "numeric" : "text")!,
  };
}

/** A dummy value with which the statement can be planned. `type` is undefined while the type of the parameter is unknown. */
export function standInFor(type: PostgresType | undefined, at: Span): Expression {
  if (type === undefined)
    return OPERAND.test(contextOf(at))
      ? constantOf("1", typeOfName("int4")!, at)
      : { kind: "literal", type: null, value: null, text: "NULL", at };
  if (type.category === "N") return constantOf("1", type, at);
  if (type.name === "interval") return constantOf("1 day", type, at);
  const text = type.category === "S" ? standInAt(at)?.value : undefined;
  return constantOf(text ?? null, type, at);
}
