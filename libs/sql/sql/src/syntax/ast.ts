// The syntax tree. Names are in upper case unless they were quoted. Every node has its position in `at`.
import type { DataType, PrimitiveKind, Value } from "@moldau/rows";
import type { Span } from "./sql-error";

/** A node. */
type At<T> = Readonly<T> & { readonly at: Span };

export type Name = At<{ text: string }>;

export type TypeNode = At<
  | { kind: PrimitiveKind; hasZone?: true }
  | { kind: "DECIMAL"; precision: number; scale: number }
  | { kind: "ARRAY"; element: TypeNode }
  | { kind: "MAP"; key: TypeNode; value: TypeNode }
  | { kind: "STRUCT"; fields: readonly { readonly name: Name; readonly type: TypeNode }[] }
  /** A name from CREATE TYPE. */
  | { kind: "CUSTOM"; name: string; /** Of CHAR(n). */ length?: number }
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
}>;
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
      | { kind: "array"; elements: readonly Expression[] }
      | { kind: "map"; entries: readonly { readonly key: Expression; readonly value: Expression }[] }
      | { kind: "struct"; fields: readonly { readonly name: Name; readonly value: Expression }[] }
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

export type Relation = At<{ name: Name; alias?: Name }>;

/** `WITHIN d` has the same duration before and after. */
export type Within = At<{ before: Duration; after: Duration; grace?: Duration }>;

export type Join = At<{ kind: "INNER" | "LEFT" | "RIGHT" | "FULL"; right: Relation; within?: Within; on: Expression }>;

export type SortKey = At<{ expression: Expression; descending: boolean; nulls?: "FIRST" | "LAST" }>;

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

export interface RowNumberItem {
  readonly kind: "rowNumber";
  readonly partitionBy: readonly Expression[];
  readonly orderBy: readonly SortKey[];
  readonly alias: Name | undefined;
  readonly at: Span;
}

/** `columns` rename the first columns of the query. */
export interface NamedQuery {
  readonly name: Name;
  readonly columns: readonly Name[];
  readonly query: ViewQuery;
}

export type TableExpression =
  | { readonly kind: "name"; readonly name: Name; readonly alias: Name | undefined }
  | ({ readonly kind: "subquery" } & NamedQuery)
  | {
      readonly kind: "INNER" | "LEFT" | "RIGHT" | "CROSS";
      readonly left: TableExpression;
      readonly right: TableExpression;
      readonly on: Expression | undefined;
    };

export interface ViewSelect {
  readonly kind: "select";
  readonly distinct: boolean;
  readonly items: readonly (SelectItem | RowNumberItem)[];
  readonly from: readonly TableExpression[];
  readonly where: Expression | undefined;
  readonly groupBy: readonly Expression[];
  readonly having: Expression | undefined;
  readonly at: Span;
}

/** The query of a view has standard SQL's structure, which ksqlDB's SELECT lacks. */
export interface ViewQuery {
  readonly kind: "viewQuery";
  readonly common: readonly NamedQuery[];
  /** The operands of UNION ALL. */
  readonly terms: readonly (ViewSelect | ViewQuery)[];
  readonly orderBy: readonly SortKey[];
  readonly limit: number | undefined;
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
export type CreateAsSelect = At<Creation & { kind: "createAsSelect"; query: Query }>;

export type Listing = "STREAMS" | "TABLES" | "TOPICS" | "QUERIES" | "FUNCTIONS" | "TYPES" | "PROPERTIES" | "VARIABLES";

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
      /** Without `queryId`: ALL. */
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
    >;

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
