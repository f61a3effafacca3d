// Chooses the variant of a function that needs the fewest implicit casts.
import { type DataType, hasMicros, Types, typesEqual, withoutMicros } from "@moldau/rows";
import { abbreviate, type Name, SqlError } from "../syntax";
import { asDecimal, commonType, isTemporal, numericRank, typeName, withZoneOf } from "../values/common-type";
import { isContainer } from "../values/compare";
import type { Variant } from "./definition";
import { type Parameter, parametersFor, parseParameters, type TypePattern } from "./signature";

export type Argument =
  /** `type` is null for the literal NULL. */
  | { readonly kind: "value"; readonly type: DataType | null; readonly isConstant: boolean }
  | { readonly kind: "lambda"; readonly arity: number }
  | { readonly kind: "timeUnit" };

/** The types of type variables. */
export type Bindings = Map<string, DataType>;

export interface Match<Bound> {
  readonly variant: Variant<Bound>;
  /** One for each argument. */
  readonly parameters: readonly Parameter[];
  readonly bindings: Bindings;
  /** The number of implicit widening steps that the arguments need, or `NO_MATCH`. */
  readonly cost: number;
}

const NO_MATCH = Infinity;

export function chooseVariant<Bound>(
  name: Name,
  variants: readonly Variant<Bound>[],
  args: readonly Argument[],
): Match<Bound> {
  const matches = variants.map((variant) => match(variant, args)).filter(({ cost }) => cost !== NO_MATCH);
  const [best, second] = matches.sort((a, b) => a.cost - b.cost);
  const given = () => abbreviate(args.map(describe).join(", "));
  if (best === undefined) {
    const valid = variants.map(({ parameters }) => `${name.text}(${parameters})`).join(", ");
    throw new SqlError(`Function ${name.text} does not accept parameters (${given()}). Use ${valid}.`, name.at);
  }
  // As in ksqlDB, a variadic function does not choose between several possible casts.
  const dropsMicros = best.cost > 0 && args.some((arg) => arg.kind === "value" && arg.type && hasMicros(arg.type));
  const hasRival = second !== undefined && (best.cost > 0 || second.cost === 0);
  if ((dropsMicros || hasRival) && best.parameters.some(({ isVariadic }) => isVariadic)) {
    throw new SqlError(`The call ${name.text}(${given()}) is ambiguous. CAST the arguments to one type.`, name.at);
  }
  return best;
}

function describe(argument: Argument): string {
  if (argument.kind === "value") return typeName(argument.type);
  return argument.kind === "lambda" ? "lambda" : "TIME_UNIT";
}

function match<Bound>(variant: Variant<Bound>, args: readonly Argument[]): Match<Bound> {
  const parameters = parametersFor(parseParameters(variant.parameters), args.length);
  const bindings: Bindings = new Map();
  const cost = parameters?.reduce((sum, parameter, index) => sum + costOf(parameter, args[index]!, bindings), 0);
  return { variant, parameters: parameters ?? [], bindings, cost: cost ?? NO_MATCH };
}

function costOf({ pattern, isConstant }: Parameter, argument: Argument, bindings: Bindings): number {
  if (pattern.kind === "lambda") {
    return argument.kind === "lambda" && argument.arity === pattern.parameters.length ? 0 : NO_MATCH;
  }
  if (argument.kind !== "value" || pattern.kind === "timeUnit") return argument.kind === pattern.kind ? 0 : NO_MATCH;
  if (isConstant && !argument.isConstant) return NO_MATCH;
  if (argument.type === null) return 0;
  const isTimeLiteral = argument.isConstant && argument.type.kind === "STRING";
  if (isTimeLiteral && pattern.kind === "exact" && isTemporal(pattern.type) && !hasMicros(pattern.type)) return 1;
  return bindPattern(pattern, argument.type, bindings);
}

/** Binds the variables of the pattern, and returns the number of widening steps, or Infinity. */
export function bindPattern(pattern: TypePattern, type: DataType, bindings: Bindings): number {
  switch (pattern.kind) {
    case "any":
      return 0;
    case "exact":
      return typesEqual(pattern.type, type) ? 0 : widening(type, pattern.type.kind);
    case "decimal":
      return widening(type, "DECIMAL");
    case "variable": {
      const earlier = bindings.get(pattern.name);
      const common = earlier ? commonType(earlier, type) : type;
      if (common === undefined || (pattern.name === "ORDERED" && isContainer(type))) return NO_MATCH;
      bindings.set(pattern.name, common);
      return 0;
    }
    case "array":
      return type.kind === "ARRAY" ? bindPattern(pattern.element, type.element, bindings) : NO_MATCH;
    case "map":
      if (type.kind !== "MAP") return NO_MATCH;
      return bindPattern(pattern.key, type.key, bindings) + bindPattern(pattern.value, type.value, bindings);
    default:
      return NO_MATCH;
  }
}

function widening(from: DataType, to: DataType["kind"]): number {
  // A function without a variant for microseconds receives the milliseconds.
  if (hasMicros(from)) return withoutMicros(from).kind === to ? 1 : NO_MATCH;
  const rank = numericRank(from.kind);
  return rank >= 0 && numericRank(to) >= rank ? numericRank(to) - rank : NO_MATCH;
}

/** The type that a pattern stands for, given the argument's type. A type that only NULL was passed for becomes STRING. */
export function instantiate(pattern: TypePattern, bindings: Bindings, given?: DataType | null): DataType {
  switch (pattern.kind) {
    case "exact":
      return withZoneOf(given, pattern.type);
    case "variable":
      return bindings.get(pattern.name) ?? Types.STRING;
    case "decimal":
      return given ? asDecimal(given) : Types.decimal(1, 0);
    case "array":
      return Types.array(instantiate(pattern.element, bindings, given?.kind === "ARRAY" ? given.element : null));
    case "map":
      return Types.map(instantiate(pattern.key, bindings), instantiate(pattern.value, bindings));
    default:
      return given ?? Types.STRING;
  }
}
