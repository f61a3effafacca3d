// Calls of functions: chooses the variant, compiles the arguments and lambdas, and binds the implementation.
import { containsType, type DataType, isReal, type Row, Types, typesEqual, type Value, ValueError } from "@moldau/rows";
import type { CallSite, FunctionDefinition, Implementation, Variant } from "../functions/definition";
import { type Argument, bindPattern, type Bindings, chooseVariant, instantiate } from "../functions/overloads";
import { parseTypePattern, type TypePattern } from "../functions/signature";
import { standardFunction } from "../functions/standard";
import { type Call, type Expression, type Lambda, SqlError, UNIT_MS } from "../syntax";
import { commonType, typeName } from "../values/common-type";
import { converterOf } from "../values/convert";
import { hasVariableScale, withVariableScale } from "../values/database-types";
import { StepCounter } from "../values/limits";
import { budgetOf } from "../values/row-budget";
import {
  atCompileTime,
  coerce,
  compileGuarded,
  constant,
  type Context,
  fixedStepsOf,
  hasSize,
  metered,
  mismatch,
  type Operand,
} from "./operand";
import type { Evaluate } from "./scope";

/** Nested lambdas can double the size of a type at each level. */
const TYPE_NODES_MAX = 10_000;

export interface BoundCall<Bound> extends Pick<CallSite, "types" | "constants"> {
  readonly type: DataType;
  readonly bound: Bound;
  readonly args: readonly Evaluate[];
  readonly acceptsNull: boolean;
}

/**
 * Chooses the variant (overload) that fits the arguments, and binds it: the variant receives the types and constants of this
 * call, and returns its implementation, `bound`.
 */
export function bindCall<Bound>(node: Call, variants: readonly Variant<Bound>[], context: Context): BoundCall<Bound> {
  const given = node.args.map((arg) => {
    if (arg.kind === "timeUnit") return constant(Types.INTEGER, UNIT_MS.get(arg.unit)!, arg.at);
    return arg.kind === "lambda" ? undefined : compileGuarded(arg, context);
  });
  const shapes = node.args.map((arg, index) => shapeOf(arg, given[index]));
  const { variant, parameters, bindings } = chooseVariant(node.name, variants, shapes);
  const operands = parameters.map(({ pattern }, index) => {
    if (pattern.kind === "lambda") return compileLambda(node.args[index] as Lambda, pattern, bindings, context);
    const operand = coerce(given[index]!, instantiate(pattern, bindings, given[index]!.type));
    return { ...operand, evaluate: counted(metered(operand, context).evaluate, context) };
  });
  const types = operands.map(({ type }) => type!);
  const constants = operands.map((operand) => operand.constant);
  const { environment } = context.scope;
  const declared = variant.resultType?.(types, constants) ?? instantiate(parseTypePattern(variant.returns), bindings);
  const type = environment.isStrict ? standardResult(node, declared, given) : declared;
  const bound = atCompileTime(node.at, () => variant.bind({ types, constants, resultType: type, environment }));
  const args = operands.map(({ evaluate }) => evaluate);
  return { type, types, constants, bound, args, acceptsNull: variant.acceptsNull ?? false };
}

/** Adjusts a result type to PostgreSQL's: REAL stays REAL, and some decimals get a variable scale. */
function standardResult({ name }: Call, type: DataType, args: readonly (Operand | undefined)[]): DataType {
  const types = args.map((arg) => arg?.type ?? null);
  if (/^(?:ABS|MAX|MIN|NULLIF|SUM)$/.test(name.text) && isReal(types[0]!)) return Types.REAL;
  if (/^(?:CEIL|CEILING|FLOOR|ROUND|SIGN|TRUNC)$/.test(name.text))
    return withVariableScale(type, args.length > 1 && args[1]!.constant === undefined);
  return withVariableScale(type, name.text === "AVG" || types.some(hasVariableScale));
}

function shapeOf(node: Expression, operand: Operand | undefined): Argument {
  if (node.kind === "lambda") return { kind: "lambda", arity: node.parameters.length };
  if (node.kind === "timeUnit") return { kind: "timeUnit" };
  return { kind: "value", type: operand!.type, isConstant: operand!.constant !== undefined };
}

/** Inside a lambda, counts each result toward the limit on the lambda's work. */
function counted(evaluate: Evaluate, { lambda }: Context): Evaluate {
  return lambda ? (row) => lambda.steps.count(evaluate(row)) : evaluate;
}

/** The operand evaluates to a function, which only an implementation with a lambda parameter ever sees. */
function compileLambda(
  node: Lambda,
  pattern: Extract<TypePattern, { kind: "lambda" }>,
  bindings: Bindings,
  context: Context,
): Operand {
  // Evaluation is synchronous and never recursive, so one slot for each parameter is enough.
  const slots: Value[] = [null, null, null];
  const parameters = new Map(context.lambda?.parameters);
  for (const [index, name] of node.parameters.entries()) {
    parameters.set(name, { type: instantiate(pattern.parameters[index]!, bindings), evaluate: () => slots[index]! });
  }
  const steps = context.lambda?.steps ?? new StepCounter();
  const body = context.compile(node.body, { ...context, lambda: { parameters, steps } });
  const type = resultOfLambda(body, pattern.result, bindings);
  // Arithmetic widens a DECIMAL, so the state of REDUCE is rounded back to its type.
  const narrow = body.type?.kind === "DECIMAL" ? converterOf(body.type, type) : undefined;
  const evaluate: Evaluate = narrow ? (row) => narrow(body.evaluate(row)) : coerce(body, type).evaluate;
  const isOutermost = context.lambda === undefined;
  const [budget, fixedSteps] = [budgetOf(context.scope.environment), fixedStepsOf(node)];
  const close = (row: Row) => {
    if (isOutermost) steps.reset();
    return (a: Value, b: Value, c: Value) => {
      slots[0] = a;
      slots[1] = b;
      slots[2] = c;
      budget.charge(fixedSteps);
      return steps.count(evaluate(row));
    };
  };
  return { type, evaluate: close as unknown as Evaluate, at: node.at };
}

function resultOfLambda(body: Operand, result: TypePattern, bindings: Bindings): DataType {
  let nodes = 0;
  if (body.type && containsType(body.type, () => ++nodes > TYPE_NODES_MAX)) {
    throw new SqlError(`The type of the lambda's result has more than ${TYPE_NODES_MAX} parts.`, body.at);
  }
  if (result.kind === "variable" && !bindings.has(result.name)) {
    if (body.type === null) throw mismatch(body, "a result with a type");
    bindPattern(result, body.type, bindings);
  }
  const type = instantiate(result, bindings);
  const common = commonType(type, body.type ?? type);
  const areDecimals = common?.kind === "DECIMAL" && type.kind === "DECIMAL";
  if (common === undefined || !(areDecimals || typesEqual(common, type))) {
    throw mismatch(body, typeName(type));
  }
  return type;
}

/** Calls an implementation with the values of the arguments. Errors get the name of the function. */
export function invocation<Result>(name: string, call: BoundCall<Implementation<Result>>): (row: Row) => Result | null {
  const invoke = specialize(call.bound as (...args: Value[]) => Result, call.args, !call.acceptsNull);
  return (row) => {
    try {
      return invoke(row);
    } catch (error) {
      throw error instanceof ValueError ? new ValueError(`${name}: ${error.message}`, { cause: error }) : error;
    }
  };
}

/** Avoids an array of arguments for the usual counts. */
function specialize<Result>(run: (...args: Value[]) => Result, args: readonly Evaluate[], propagatesNull: boolean) {
  const [first, second, third] = args as [Evaluate, Evaluate, Evaluate];
  switch (args.length) {
    case 1:
      return (row: Row) => {
        const a = first(row);
        return propagatesNull && a === null ? null : run(a);
      };
    case 2:
      return (row: Row) => {
        const a = first(row);
        const b = second(row);
        return propagatesNull && (a === null || b === null) ? null : run(a, b);
      };
    case 3:
      return (row: Row) => {
        const a = first(row);
        const b = second(row);
        const c = third(row);
        const hasNull = a === null || b === null || c === null;
        return propagatesNull && hasNull ? null : run(a, b, c);
      };
    default:
      return (row: Row) => {
        const values = args.map((arg) => arg(row));
        return propagatesNull && values.includes(null) ? null : run(...values);
      };
  }
}

/** JavaScript limits the number of arguments of a call. */
const ARGUMENTS_MAX = 1000;

const KIND_NAMES = { SCALAR: "a scalar", TABLE: "a table", AGGREGATE: "an aggregate" } as const;

export function functionOf<Kind extends FunctionDefinition["kind"]>(node: Call, kind: Kind, { scope }: Context) {
  const definition = scope.functions.get(node.name);
  if (definition.kind !== kind) {
    const reason = `${definition.name} is ${KIND_NAMES[definition.kind]} function, which cannot be used here.`;
    throw new SqlError(reason, node.name.at);
  }
  if (kind !== "AGGREGATE" && (node.distinct || node.filter)) {
    throw new SqlError(`${node.distinct ? "DISTINCT" : "FILTER"} applies only to aggregate functions.`, node.at);
  }
  if (node.args.length > ARGUMENTS_MAX) throw new SqlError(`A call has at most ${ARGUMENTS_MAX} arguments.`, node.at);
  return definition as Extract<FunctionDefinition, { kind: Kind }>;
}

export function compileScalarCall(node: Call, context: Context): Operand {
  const { functions, environment } = context.scope;
  // The standard dialect (`isStrict`) has functions of its own, which apply only if the registry has none of that name.
  const isPlain = environment.isStrict && !node.distinct && !node.filter && !functions.find(node.name.text);
  const own = isPlain ? standardFunction(node.name.text) : undefined;
  const {
    name,
    variants,
    standardVariants = variants,
  } = own ? { name: node.name.text, variants: own, standardVariants: own } : functionOf(node, "SCALAR", context);
  const call = bindCall(node, environment.isStrict ? standardVariants : variants, context);
  const invoke = counted(invocation(name, call), context);
  const budget = budgetOf(context.scope.environment);
  return { type: call.type, evaluate: hasSize(call.type) ? (row) => budget.produce(invoke(row)) : invoke, at: node.at };
}
