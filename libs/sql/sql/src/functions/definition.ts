// What a function consists of. A function has variants; a call binds the variant that fits its argument types.
import { type DataType, type Value, ValueError } from "@moldau/rows";

/** The ways in which queries of the standard dialect differ from each other. `semanticsOf` finds those of a stored query. */
export interface Semantics {
  /** AT TIME ZONE reads the name of a zone, and a local time that occurs twice, as Java does. */
  readonly hasJavaZones: boolean;
  /** The text of a time with a zone has no offset, and that of an array is `[a, b]`. */
  readonly hasKsqlTexts: boolean;
  /** A name in GROUP BY or ORDER BY refers to a selected column only if it has the same case. */
  readonly hasExactAliases: boolean;
  /** Subqueries do not pass their order on, and GENERATE_SERIES returns one array instead of a set of rows. */
  readonly ignoresOrderAndSets: boolean;
  /** A comparison with a scalar subquery is a join. It has the results of a threshold, but other stores and a higher cost. */
  readonly joinsScalarSubqueries: boolean;
  /**
   * Arrays and bit strings are treated as their texts, infinite times as finite ones, and money as a decimal. A cast to SMALLINT
   * accepts any INTEGER, a lambda cannot compute with NULL, regular expressions are Java's, JSON drops trailing zeros,
   * a JSON scalar has no element, and a quotient has all the places of its type.
   */
  readonly hasLenientTypes: boolean;
  /** A push or persistent query fails instead of skipping a record, or of writing NULL for an expression that has failed. */
  readonly stopsAtFailures: boolean;
}

/** What functions need from outside the core. */
export interface Environment extends Partial<Semantics> {
  /** Milliseconds since the epoch. */
  now(): number;
  /** Returns a number that is at least 0 and below 1. */
  random(): number;
  /** A random (version 4) UUID. */
  uuid(): string;
  digest(algorithm: "md5" | "sha1" | "sha256" | "sha512", bytes: Uint8Array): Uint8Array;
  /** As `Buffer.from(text, encoding)`. */
  toBytes(text: string, encoding: "utf8" | "latin1" | "hex" | "base64"): Uint8Array;
  /** Converts bytes as `Buffer.toString(encoding)` does. */
  toText(bytes: Uint8Array, encoding: "utf8" | "latin1" | "hex" | "base64"): string;
  /** The zone of date functions that are called without one. The default is UTC. */
  readonly timeZone?: string;
  /** The properties of the query, for `ksql.functions.*`. */
  readonly properties?: ReadonlyMap<string, unknown>;
  /** Whether expressions follow standard SQL where ksqlDB departs from it. That is so in pull queries, inserted values and the standard dialect. */
  readonly isStandard?: boolean;
  /** Set only in the standard dialect, which also has PostgreSQL's casts, order, quotients and functions. */
  readonly isStrict?: boolean;
  /** Whether the query is that of a view. */
  readonly isView?: boolean;
  /** The result of NOW() in a query that ends. In other queries, it is the time at which a record is processed. */
  readonly startMs?: number;
  /** Called while a statement is compiled, possibly several times with one message. */
  readonly warn?: ((message: string) => void) | undefined;
  /** Writes to the processing log that a result has wrapped around, or has been cut. */
  readonly report?: ((message: string, details?: { kind?: "cut"; isInexact?: boolean }) => void) | undefined;
}

/** Rejects a form of a function in a push query, or in a persistent query that is not a view. @throws ValueError */
export function requireViewOrPull({ isView, startMs }: Environment): void {
  if (!isView && startMs === undefined)
    throw new ValueError("only views and pull queries have this form of the function");
}

/** Marks a variant that only views and pull queries have. */
export function viewVariant<Bound>(variant: Variant<Bound>): Variant<Bound> {
  return {
    ...variant,
    bind(site) {
      requireViewOrPull(site.environment);
      return variant.bind(site);
    },
  };
}

/** One call in a statement, after implicit casts. */
export interface CallSite {
  /** For a lambda, the type of its result. */
  readonly types: readonly DataType[];
  /** The value of each argument that is constant. */
  readonly constants: readonly (Value | undefined)[];
  readonly resultType: DataType;
  readonly environment: Environment;
}

/**
 * Computes a result from the arguments, whose JavaScript types follow from the signature. A lambda arrives as a
 * function, and a time unit as its milliseconds. It must not modify an argument.
 * @throws ValueError
 */
export type Implementation<Result = Value> = (...args: never[]) => Result;

/** The steps of an aggregation. None of them modifies a state: each returns a new one, or the one it was given. */
export interface Aggregator<State extends Value = Value> {
  readonly stateType: DataType;
  readonly initial: State;
  add(state: State, ...args: never[]): State;
  /** Takes back an `add`. Only a function that has it can aggregate a table. */
  undo?(state: State, ...args: never[]): State;
  /** Combines two sessions. */
  merge(first: State, second: State): State;
  result(state: State): Value;
  /** The same function with a larger state, if `undo` is absent or would leave rounding errors. */
  readonly reversible?: Aggregator | undefined;
}

export interface Variant<Bound> {
  /** For example `text STRING, [start INT]`. The syntax is in signature.ts. */
  readonly parameters: string;
  /** A type in the syntax of the parameters. With `resultType`, it serves only as documentation. */
  readonly returns: string;
  readonly resultType?: (types: readonly DataType[], constants: CallSite["constants"]) => DataType;
  /** Unless this is set, a scalar function returns NULL if an argument is NULL, and a table function returns no rows. */
  readonly acceptsNull?: boolean;
  /** Called once for each call in a statement. @throws ValueError to reject the statement */
  readonly bind: (site: CallSite) => Bound;
}

interface Definition<Kind, Bound> {
  readonly kind: Kind;
  /** The name, in upper case. */
  readonly name: string;
  readonly category: string;
  readonly description: string;
  readonly variants: readonly Variant<Bound>[];
  /** These variants replace `variants` in the standard dialect. */
  readonly standardVariants?: readonly Variant<Bound>[];
  /** Whether the types of the function's arguments keep their meanings, such as JSON or UUID. */
  readonly readsMeanings?: true;
}

export type ScalarFunction = Definition<"SCALAR", Implementation>;
/** Returns one value for each output row. */
export type TableFunction = Definition<"TABLE", Implementation<readonly Value[]>>;
export type AggregateFunction = Definition<"AGGREGATE", Aggregator>;
export type FunctionDefinition = ScalarFunction | TableFunction | AggregateFunction;

/** Variants, by the names of functions. */
export type VariantsByName = Readonly<Record<string, readonly Variant<Implementation>[]>>;

/** Returns a constructor for the scalar functions of a category. */
export function scalarsOf(category: string) {
  return (name: string, description: string, ...variants: Variant<Implementation>[]): ScalarFunction => ({
    kind: "SCALAR",
    name,
    category,
    description,
    variants,
  });
}

/** A variant whose implementation is the same for every call, and never sees NULL. */
export function strict(parameters: string, returns: string, implementation: Implementation): Variant<Implementation> {
  return { parameters, returns, bind: () => implementation };
}

/** A variant whose implementation is the same for every call, and handles NULL itself. */
export function nullable(parameters: string, returns: string, implementation: Implementation): Variant<Implementation> {
  return { parameters, returns, acceptsNull: true, bind: () => implementation };
}

/** A variant whose implementation depends on the call, and never sees NULL. */
export function bound<Bound>(parameters: string, returns: string, bind: (site: CallSite) => Bound): Variant<Bound> {
  return { parameters, returns, bind };
}

/** Remembers the last result. Patterns and zones are nearly always the same for every row. */
export function rememberLast<T>(compute: (text: string) => T): (text: string) => T {
  let last: { text: string; result: T } | undefined;
  return (text) => (last?.text === text ? last : (last = { text, result: compute(text) })).result;
}

export function aggregate(name: string, description: string, ...variants: Variant<Aggregator>[]): AggregateFunction {
  return { kind: "AGGREGATE", name, category: "AGGREGATE", description, variants };
}
