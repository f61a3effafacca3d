// The syntax tree. Names are in upper case unless they were quoted. Every node has its position in `at`.
import type { DataType, PrimitiveKind, Value } from "@moldau/rows";
import type { Span } from "@moldau/sql-catalog";

/** A node. */
type At<T> = Readonly<T> & { readonly at: Span };

export type Name = At<{ text: string }>;

/**
 * The name of a stream, table or view. In the standard dialect, it can have a schema and a database. `path` then has the parts as
 * they were written, and `text` is the name that a view of that schema has in the catalog.
 */
export type RelationName = Name & { readonly path?: readonly string[] | undefined };

export type TypeNode = At<
  | { kind: PrimitiveKind; hasZone?: true }
  | { kind: "DECIMAL"; precision: number; scale: number }
  | { kind: "ARRAY"; element: TypeNode }
  | { kind: "MAP"; key: TypeNode; value: TypeNode }
  | { kind: "STRUCT"; fields: readonly { readonly name: Name; readonly type: TypeNode }[] }
  /** A name from CREATE TYPE. */
  | { kind: "CUSTOM"; name: string; /** The n of CHAR(n), VARCHAR(n) and TIMESTAMP(n). */ length?: number }
>;

export type TimeUnit = "MILLISECONDS" | "SECONDS" | "MINUTES" | "HOURS" | "DAYS";
export type ArithmeticOperator = "+" | "-" | "*" | "/" | "%";
export type ComparisonOperator = "=" | "<>" | "<" | "<=" | ">" | ">=" | "IS DISTINCT FROM" | "IS NOT DISTINCT FROM";

/** `type` is null for NULL. `text` is the literal in SQL. A minus sign before a number belongs to the literal. */
export type Literal = At<{ kind: "literal"; type: DataType | null; value: Value; text: string }>;
export type ColumnReference = At<{ kind: "column"; source?: string; name: string }>;
/** `COUNT(*)` has no arguments, and `a || b` is a call of CONCAT. */
export type Call = At<{
  kind: "call";
  name: Name;
  args: readonly Expression[];
  /** This and `filter` apply only to aggregate functions. */
  distinct?: boolean;
  filter?: Expression;
  /** The order of an aggregate function's rows. After WITHIN GROUP, the sorted values are the input themselves. */
  orderBy?: readonly SortKey[];
  isWithinGroup?: boolean;
}>;

/** The ends are distances from the current row: negative before it, and infinite if they are unbounded. */
export interface Frame {
  readonly unit: "ROWS" | "RANGE" | "GROUPS";
  readonly start: number;
  readonly end: number;
  /** The distances of RANGE are intervals, in milliseconds. */
  readonly isOfTime?: true | undefined;
}

export interface WindowDefinition {
  /** A window of the WINDOW clause. The parser replaces it with its definition. */
  readonly base?: Name;
  readonly partitionBy: readonly Expression[];
  readonly orderBy: readonly SortKey[];
  readonly frame?: Frame;
}

export type Lambda = At<{ kind: "lambda"; parameters: readonly string[]; body: Expression }>;

export type Expression =
  | Literal
  | ColumnReference
  | Call
  | Lambda
  | At<
      /** A parameter of an enclosing lambda. */
      | { kind: "parameter"; name: string }
      /** The first argument of TIMESTAMPADD and similar functions. */
      | { kind: "timeUnit"; unit: TimeUnit }
      /** Months have no fixed length, so they are kept apart. `text` is the content of the literal. */
      | { kind: "interval"; months: number; ms: number; text: string }
      | { kind: "field"; base: Expression; name: Name }
      | { kind: "subscript"; base: Expression; index: Expression }
      | { kind: "sign"; operator: "+" | "-"; operand: Expression }
      | { kind: "arithmetic"; operator: ArithmeticOperator; left: Expression; right: Expression }
      | { kind: "comparison"; operator: ComparisonOperator; left: Expression; right: Expression }
      /** Two or more operands. */
      | { kind: "logical"; operator: "AND" | "OR"; operands: readonly Expression[] }
      | { kind: "not"; operand: Expression }
      | { kind: "isNull"; negated: boolean; operand: Expression }
      | { kind: "between"; negated: boolean; operand: Expression; low: Expression; high: Expression }
      | { kind: "in"; negated: boolean; operand: Expression; list: readonly Expression[] }
      | {
          kind: "like";
          negated: boolean;
          ignoresCase?: boolean;
          operand: Expression;
          pattern: Expression;
          escape?: string;
        }
      | { kind: "case"; operand?: Expression; branches: readonly CaseBranch[]; otherwise?: Expression }
      | { kind: "cast"; operand: Expression; type: TypeNode }
      | { kind: "atTimeZone"; operand: Expression; zone: string }
      | ({ kind: "window"; call: Call } & WindowDefinition)
      /** `operand` is the left side of IN. */
      | { kind: "subquery"; use: "VALUE" | "EXISTS" | "IN" | "ARRAY"; operand?: Expression; query: ViewQuery }
      | { kind: "array"; elements: readonly Expression[] }
      | { kind: "map"; entries: readonly { readonly key: Expression; readonly value: Expression }[] }
      /** With `isRow`, the planner has made it of a relation's columns, which keep their types. */
      | { kind: "struct"; fields: readonly { readonly name: Name; readonly value: Expression }[]; isRow?: true }
    >;

export type ExpressionOf<Kind extends Expression["kind"]> = Extract<Expression, { kind: Kind }>;

export interface CaseBranch {
  readonly when: Expression;
  readonly result: Expression;
}

export type SelectItem = At<
  | { kind: "expression"; expression: Expression; alias?: Name }
  /** `*` or `source.*`. */
  | { kind: "all"; source?: Name }
  /** `struct->*`. */
  | { kind: "allFields"; base: Expression }
>;

export type Duration = At<{ amount: number; unit: TimeUnit; ms: number }>;

export type Window = At<
  { retention?: Duration; grace?: Duration } & (
    | { kind: "TUMBLING"; size: Duration }
    | { kind: "HOPPING"; size: Duration; advance: Duration }
    | { kind: "SESSION"; gap: Duration }
  )
>;

/** `isOnly` is FROM ONLY, which leaves out the tables that inherit from it. */
export type Relation = At<{ name: RelationName; alias?: Name; isOnly?: true }>;

/** `WITHIN d` has the same duration before and after. */
export type Within = At<{ before: Duration; after: Duration; grace?: Duration }>;

export type Join = At<{ kind: "INNER" | "LEFT" | "RIGHT" | "FULL"; right: Relation; within?: Within; on: Expression }>;

export type SortKey = At<{
  expression: Expression;
  descending: boolean;
  nulls?: "FIRST" | "LAST";
  /** The planner has taken it from the order of the rows in FROM. */
  isInherited?: true;
}>;

/** The list of a clause that is absent is empty. */
export type Query = At<{
  kind: "query";
  distinct?: boolean;
  select: readonly SelectItem[];
  /** Absent in a query such as `SELECT 1`. */
  from?: Relation;
  joins: readonly Join[];
  window?: Window;
  where?: Expression;
  groupBy: readonly Expression[];
  partitionBy: readonly Expression[];
  having?: Expression;
  emit?: "CHANGES" | "FINAL";
  orderBy: readonly SortKey[];
  limit?: number;
  offset?: number;
}>;

/** `columns` rename the first columns of the query. */
export interface NamedQuery {
  readonly name: Name;
  readonly columns: readonly Name[];
  readonly query: ViewQuery;
}

export type JoinedTables = At<{
  kind: Join["kind"] | "CROSS";
  left: TableExpression;
  right: TableExpression;
  within?: Within;
  on?: Expression;
  using?: readonly Name[];
  isNatural?: true;
}>;

/** A function in FROM. With `hasOrdinality`, a second column numbers its rows. */
export type FunctionTable = At<{
  kind: "function";
  call: Call;
  hasOrdinality: boolean;
  name: Name;
  columns: readonly Name[];
}>;

export type TableExpression =
  | ({ readonly kind: "name" } & Relation)
  | ({ readonly kind: "subquery"; readonly isLateral?: true | undefined } & NamedQuery)
  | FunctionTable
  | JoinedTables;

export interface ViewSelect {
  readonly kind: "select";
  readonly distinct: boolean;
  readonly distinctOn: readonly Expression[];
  readonly items: readonly SelectItem[];
  readonly from: readonly TableExpression[];
  readonly where: Expression | undefined;
  readonly groupBy: readonly Expression[];
  /** The sets of ROLLUP, CUBE and GROUPING SETS, as indexes into `groupBy`. */
  readonly groupingSets?: readonly (readonly number[])[] | undefined;
  readonly having: Expression | undefined;
  readonly at: Span;
}

export type SetOperator = `${"UNION" | "EXCEPT" | "INTERSECT"}${"" | " ALL"}`;

/** A query of the standard dialect. A `Query` of ksqlDB's dialect is one SELECT without subqueries. */
export interface ViewQuery {
  readonly kind: "viewQuery";
  readonly common: readonly NamedQuery[];
  /** The operator combines the terms from left to right. */
  readonly operator: SetOperator;
  readonly terms: readonly (ViewSelect | ViewQuery)[];
  readonly orderBy: readonly SortKey[];
  readonly limit: number | undefined;
  readonly offset: number | undefined;
  readonly at: Span;
}

export type SourceKind = "STREAM" | "TABLE";

/** An entry of a WITH clause. A name in single quotes keeps its case. Names are distinct. */
export type Property = At<{ name: Name; value: Literal }>;

export type ColumnDefinition = At<{
  name: Name;
  type: TypeNode;
  constraint?: "KEY" | "PRIMARY KEY" | "HEADERS" | "HEADER";
  /** The argument of `HEADER('key')`. */
  headerKey?: string;
}>;

interface Creation {
  sourceKind: SourceKind;
  name: Name;
  orReplace: boolean;
  ifNotExists: boolean;
  properties: readonly Property[];
}

/** `readOnly` is CREATE SOURCE. `columns` is empty if they are to be inferred. */
export type CreateSource = At<
  Creation & { kind: "createSource"; readOnly: boolean; columns: readonly ColumnDefinition[] }
>;
export type CreateAsSelect = At<Creation & { kind: "createAsSelect"; query: Query; isMaterializedView?: boolean }>;

export type Listing =
  | "STREAMS"
  | "TABLES"
  | "VIEWS"
  | "TOPICS"
  | "QUERIES"
  | "FUNCTIONS"
  | "TYPES"
  | "PROPERTIES"
  | "VARIABLES";

export type Statement =
  | Query
  | CreateSource
  | CreateAsSelect
  | At<
      | (Creation & NamedQuery & { kind: "createView" })
      | { kind: "insertSelect"; target: Name; properties: readonly Property[]; query: Query }
      | { kind: "insertValues"; target: Name; columns: readonly Name[]; values: readonly Expression[] }
      | { kind: "alterSource"; sourceKind: SourceKind; name: Name; addColumns: readonly ColumnDefinition[] }
      | {
          kind: "dropSource";
          sourceKind: SourceKind;
          name: Name;
          ifExists: boolean;
          deleteTopic: boolean;
          isView?: boolean;
          cascade?: boolean;
        }
      | { kind: "createType"; name: Name; ifNotExists: boolean; type: TypeNode }
      | { kind: "dropType"; name: Name; ifExists: boolean }
      /** `all` is SHOW ALL TOPICS. */
      | { kind: "show"; listing: Listing; all: boolean; extended: boolean }
      | { kind: "describeSource"; name: Name; extended: boolean }
      | { kind: "describeSources"; sourceKind: SourceKind; extended: boolean }
      | { kind: "describeFunction"; name: Name }
      | { kind: "explain"; statement: Statement }
      | { kind: "explainQuery"; queryId: Name }
      /** The topic keeps its case. */
      | { kind: "print"; topic: Name; fromBeginning: boolean; interval?: number; limit?: number }
      /** A statement for one query, or for ALL if it has no `queryId`. */
      | { kind: "controlQuery"; action: "PAUSE" | "RESUME" | "TERMINATE"; queryId?: Name }
      | { kind: "set" | "alterSystem"; name: Name; value: string }
      | { kind: "unset"; name: Name }
      | { kind: "define"; name: Name; value: string }
      | { kind: "undefine"; name: Name }
      | { kind: "runScript"; path: string }
      | { kind: "assertTopic"; exists: boolean; topic: Name; properties: readonly Property[]; timeout?: Duration }
      | { kind: "assertSchema"; exists: boolean; subject?: Name; id?: number; timeout?: Duration }
      /** This and the next statement belong to test scripts. `tombstone` is ASSERT NULL VALUES. */
      | {
          kind: "assertValues";
          tombstone: boolean;
          target: Name;
          columns: readonly Name[];
          values: readonly Expression[];
        }
      | { kind: "assertSource"; source: CreateSource }
      | ConnectorStatement
      | CaptureStatement
    >;

/** CREATE TABLES FROM CAPTURE, which declares all tables of a capture. `Statement` adds its position. */
export interface CaptureStatement {
  kind: "createCapturedTables";
  capture: Name;
  replaces: boolean;
  ifNotExists: boolean;
}

/** A statement about Kafka Connect, without its position. */
export type ConnectorStatement =
  | {
      kind: "createConnector";
      type: "SOURCE" | "SINK";
      name: Name;
      ifNotExists: boolean;
      properties: readonly Property[];
    }
  | { kind: "dropConnector"; name: Name; ifExists: boolean }
  | { kind: "describeConnector"; name: Name }
  | { kind: "showConnectors"; type?: "SOURCE" | "SINK" }
  | { kind: "showConnectorPlugins" };

export type StatementOf<Kind extends Statement["kind"]> = Statement & { readonly kind: Kind };
