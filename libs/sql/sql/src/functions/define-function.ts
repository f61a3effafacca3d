// Functions that operators write in TypeScript.
import { type DataType, Types, type Value, ValueError } from "@moldau/rows";
import { parseType, quoteName, resolveType } from "../syntax";
import type { Aggregator, CallSite, FunctionDefinition } from "./definition";
import { parseParameters } from "./signature";
import { fromUserValue, ignorePromises, toUserValue, type UserValue } from "./user-values";

type Arguments<Parameters extends readonly string[]> = {
  -readonly [Index in keyof Parameters]: Parameters[Index] extends `${string} ${infer Type}` ? UserValue<Type> : never;
};

interface Declaration<Parameters extends readonly string[], Returns extends string> {
  readonly name: string;
  readonly description?: string;
  /** A name and a SQL type each, such as `"price DOUBLE"`. A row with a NULL argument never reaches the function. */
  readonly parameters: Parameters;
  readonly returns: Returns;
}

export interface UserScalar<P extends readonly string[], R extends string> extends Declaration<P, R> {
  readonly kind?: "scalar";
  evaluate(...args: Arguments<P>): UserValue<R> | null;
}

export interface UserTable<P extends readonly string[], R extends string> extends Declaration<P, R> {
  readonly kind: "table";
  /** One value for each output row. */
  evaluate(...args: Arguments<P>): readonly (UserValue<R> | null)[];
}

export interface UserAggregate<P extends readonly string[], R extends string, S extends string> extends Declaration<
  P,
  R
> {
  readonly kind: "aggregate";
  /** The SQL type in which the state is stored. */
  readonly state: S;
  readonly initial: UserValue<S>;
  add(state: UserValue<S>, ...args: Arguments<P>): UserValue<S>;
  /** Takes back an `add`. Required to aggregate a table. */
  undo?(state: UserValue<S>, ...args: Arguments<P>): UserValue<S>;
  /** Combines two sessions. */
  merge(first: UserValue<S>, second: UserValue<S>): UserValue<S>;
  result(state: UserValue<S>): UserValue<R> | null;
}

type AnyAggregate = UserAggregate<string[], string, string>;
type AnyFunction = UserScalar<string[], string> | UserTable<string[], string> | AnyAggregate;

/**
 * Declares a function. Functions are synchronous; an exception counts as a failed expression. Several declarations of
 * one name and kind are its variants.
 * @throws Error for an invalid name or type, or for a missing or asynchronous method
 */
export function defineFunction<const P extends readonly string[], R extends string>(
  scalar: UserScalar<P, R>,
): FunctionDefinition;
export function defineFunction<const P extends readonly string[], R extends string>(
  table: UserTable<P, R>,
): FunctionDefinition;
export function defineFunction<const P extends readonly string[], R extends string, S extends string>(
  aggregate: UserAggregate<P, R, S>,
): FunctionDefinition;
export function defineFunction(declaration: Declaration<readonly string[], string>): FunctionDefinition {
  const user = declaration as AnyFunction;
  checkMembers(user);
  const name = user.name.toUpperCase();
  if (quoteName(name) !== name) throw new Error(`"${user.name}" cannot be the name of a function.`);
  const signature = { parameters: user.parameters.join(", "), returns: user.returns };
  if (parseParameters(signature.parameters).some(({ pattern }) => pattern.kind === "lambda")) {
    throw new Error(`The function ${name} cannot have a lambda as a parameter.`);
  }
  const resultType = resolveType(parseType(user.returns));
  const about = { name, category: "OTHER", description: user.description ?? "" };
  if (user.kind === "aggregate") {
    const stateType = resolveType(parseType(user.state));
    const bind = (site: CallSite) => aggregatorOf(user, stateType, site);
    return { ...about, kind: "AGGREGATE", variants: [{ ...signature, bind }] };
  }
  if (user.kind === "table") {
    const bind = ({ types }: CallSite) => {
      const evaluate = adapt(user.evaluate, types, Types.array(resultType));
      return (...args: Value[]) => (evaluate(...args) ?? []) as readonly Value[];
    };
    return { ...about, kind: "TABLE", variants: [{ ...signature, bind }] };
  }
  const bind = ({ types }: CallSite) => adapt(user.evaluate, types, resultType);
  return { ...about, kind: "SCALAR", variants: [{ ...signature, bind }] };
}

/** Nothing checks the types of a file before it is loaded. */
function checkMembers(user: AnyFunction): void {
  if (typeof user.name !== "string") throw new Error("A function needs a name.");
  const invalid = (problem: string) => new Error(`The function ${user.name} ${problem}.`);
  if (!["scalar", "table", "aggregate"].includes(user.kind ?? "scalar")) {
    throw invalid('needs the kind "scalar", "table" or "aggregate"');
  }
  if (!Array.isArray(user.parameters)) throw invalid('needs a list of parameters, such as ["text STRING"]');
  if (typeof user.returns !== "string") throw invalid('needs the type of its result, such as returns: "STRING"');
  if (user.kind === "aggregate" && typeof user.state !== "string") throw invalid("needs the type of its state");
  const methods = user.kind === "aggregate" ? ["add", "merge", "result", ...(user.undo ? ["undo"] : [])] : ["evaluate"];
  for (const method of methods) {
    const run: unknown = Reflect.get(user, method);
    if (typeof run !== "function") throw invalid(`needs the method ${method}`);
    if (run.constructor.name.startsWith("Async")) throw invalid(`must be synchronous, but ${method} is async`);
  }
}

function adapt(run: (...args: never[]) => unknown, types: readonly DataType[], resultType: DataType) {
  return (...args: Value[]): Value => {
    let result: unknown;
    try {
      result = run(...args.map((arg, index) => toUserValue(arg, types[index]!) as never));
      return fromUserValue(result, resultType);
    } catch (error) {
      ignorePromises(result);
      throw new ValueError(error instanceof Error ? error.message : String(error), { cause: error });
    }
  };
}

function aggregatorOf(user: AnyAggregate, stateType: DataType, { types, resultType }: CallSite): Aggregator {
  const step = (run: AnyAggregate["add"]) => {
    const adapted = adapt(run, [stateType, ...types], stateType);
    return (state: Value, ...args: Value[]) => (args.includes(null) ? state : adapted(state, ...args));
  };
  return {
    stateType,
    initial: fromUserValue(user.initial, stateType),
    add: step(user.add),
    undo: user.undo && step(user.undo),
    merge: adapt(user.merge, [stateType, stateType], stateType),
    result: adapt(user.result, [stateType], resultType),
  };
}
