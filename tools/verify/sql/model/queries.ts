// Random queries. Only their columns C0, C1, … are compared; push and persistent forms also select the key that they need.
import type { SeededRandom } from "@moldau/base";
import { Expressions } from "./expressions";
import { byForm, departing, type Form, list, spelled, type Sql, sql } from "./sql-text";
import { STREAMS, TABLES, type Workload } from "./workload";

export interface Query {
  readonly kind: string;
  readonly forms: readonly Form[];
  /** Without the `EMIT` clause. */
  readonly text: Sql;
  readonly emit?: "FINAL";
  /** With `EMIT FINAL`, the condition of the windows that have closed. A pull query also returns the others, and warns of that. */
  readonly closed?: string;
  readonly isTable: boolean;
  /** Some results are due only when later records have closed their windows. */
  readonly needsLaterRecords?: boolean | undefined;
  /** The stream whose JSON topic it reads without a declaration. */
  readonly inferredFrom?: string | undefined;
  readonly isOrdered?: boolean;
  /** A condition that finds every row of the persistent table by its key. */
  readonly lookup?: string | undefined;
  /** Whether it groups by one expression, so that the key of a record cannot hold the group of NULL. */
  readonly hasBareKey?: boolean | undefined;
  /** The index of `COUNT(*)`, if groups can lose all their rows. */
  readonly countColumn?: number | undefined;
}

/** Persistent copies of a stream and a table, so that queries also read the output of others. */
export const COPIES = { copied_orders: "orders", copied_items: "items" } as const;

/** What a `SELECT` reads. */
interface Input extends Pick<Query, "needsLaterRecords"> {
  readonly kind: string;
  readonly forms: readonly Form[];
  readonly from: Sql;
  readonly aliases: readonly string[];
  readonly isTable: boolean;
  /** The key column of its rows. */
  readonly key: string;
}

const ALL: readonly Form[] = ["finite", "push", "persistent"];
const CONTINUOUS: readonly Form[] = ["push", "persistent"];
const GRACE = "GRACE PERIOD 1 MINUTE";
const GRACE_MS = 60_000;

export class Queries {
  private readonly key: string;

  constructor(
    private readonly random: SeededRandom,
    private readonly workload: Workload,
  ) {
    this.key = workload.hasStructKeys ? "k" : "id";
  }

  draw(): Query {
    const plain = () => this.source(this.random.chance(0.4));
    return this.random.pick([
      () => this.projection(plain()),
      () => this.grouped(plain()),
      () => this.grouped(plain()),
      () => this.windowed(),
      () => this.windowed(),
      () => this.projection(this.join()),
      () => this.projection(this.join()),
      () => this.grouped(this.join()),
      () => this.lookup(plain()),
      () => this.report(plain(), false),
      () => this.report(plain(), false),
      () => this.undeclared(),
    ])();
  }

  private source(isTable: boolean): Input {
    const name = this.random.pick(isTable ? [...TABLES, "copied_items"] : [...STREAMS, "copied_orders"]);
    return {
      kind: isTable ? "table" : "stream",
      forms: ALL,
      from: sql`${name} a`,
      aliases: ["a"],
      isTable,
      key: `a.${this.key}`,
    };
  }

  private join(): Input {
    const { random, key } = this;
    const stream = random.pick(["orders", "orders", "copied_orders"]);
    const table = random.pick(["items", "items", "copied_items"]);
    const byKeys = spelled({ moldau: `a.${key} = b.${key}`, duckdb: "a.id = b.id" });
    const byItem = spelled({ moldau: `${this.asKey("a.item")} = b.${key}`, duckdb: "a.item = b.id" });
    const kind = random.pick(["stream-stream", "stream-table", "table-table", "foreign-key"] as const);
    const type = random.pick(
      kind === "stream-stream" || kind === "table-table" ? ["INNER", "LEFT", "RIGHT", "FULL"] : ["INNER", "LEFT"],
    );
    const onKeys = kind === "table-table" || (kind !== "foreign-key" && random.chance(0.5));
    const on = onKeys ? byKeys : byItem;
    // The column of the side that may be absent cannot be the key.
    const leftKey = onKeys ? `a.${key}` : this.asKey("a.item");
    const input = {
      kind: `${kind} join`,
      forms: CONTINUOUS,
      aliases: ["a", "b"],
      isTable: !kind.startsWith("stream"),
      key: { FULL: "ROWKEY", LEFT: leftKey }[type] ?? `b.${key}`,
    };
    switch (kind) {
      case "stream-stream": {
        const within = spelled({
          moldau: sql`WITHIN 30 SECONDS ${GRACE} ON ${on}`,
          duckdb: sql`ON ${on} AND ABS(a.ts - b.ts) <= 30000`,
        });
        return {
          ...input,
          needsLaterRecords: type !== "INNER",
          from: sql`${stream} a ${type} JOIN shipments b ${within}`,
        };
      }
      case "stream-table": {
        const current = sql`${table}_versions b ON ${on} AND a.ts >= b.ts AND a.ts < b.until`;
        return {
          ...input,
          from: sql`${stream} a ${type} JOIN ${spelled({ moldau: sql`${table} b ON ${on}`, duckdb: current })}`,
        };
      }
      case "table-table":
        return { ...input, from: sql`${table} a ${type} JOIN stocks b ON ${on}` };
      case "foreign-key":
        return { ...input, key: `a.${key}`, from: sql`${table} a ${type} JOIN stocks b ON ${on}` };
    }
  }

  private projection(input: Input): Query {
    const expressions = new Expressions(this.random, input.aliases);
    const repartitions = input.kind === "stream" && this.random.chance(0.3);
    const key = repartitions ? "a.shop" : input.key;
    // A column of PARTITION BY or of a join condition would become the key, which the comparison does not read.
    const asValue = (column: Sql) =>
      ["a.item", key].includes(column("push")) ? sql`${continuous("AS_VALUE")}(${column})` : column;
    const columns = this.several(() => asValue(expressions.any()));
    const partitionBy = repartitions ? continuous(" PARTITION BY a.shop") : "";
    return {
      ...input,
      text: sql`SELECT ${continuous(`${key} AS k0, `)}${named(columns)} FROM ${input.from} ${this.where(expressions)}${partitionBy}`,
      lookup: input.isTable ? this.allKeys("k0") : undefined,
    };
  }

  private grouped(input: Input): Query {
    const expressions = new Expressions(this.random, input.aliases);
    const keys = this.groupKeys(expressions, input.aliases.length === 1);
    const aggregates = [sql`COUNT(*)`, ...this.several(() => expressions.aggregate({ subtracts: input.isTable }))];
    const having = this.random.chance(0.25)
      ? ` HAVING COUNT(*) ${this.random.pick([">", "<"])} ${1 + this.random.below(6)}`
      : "";
    const where = this.where(expressions, hasKeys(keys));
    return {
      kind: `GROUP BY on a ${input.kind}`,
      forms: input.forms,
      needsLaterRecords: input.needsLaterRecords,
      isTable: true,
      text: sql`SELECT ${selected(keys, aggregates)} FROM ${input.from} ${where} GROUP BY ${list(keys)}${having}`,
      hasBareKey: keys.length === 1,
      countColumn: input.isTable ? keys.length : undefined,
      lookup: keys.length === 1 && keys[0]!("push") === "a.id" ? this.allKeys("k0") : undefined,
    };
  }

  private windowed(): Query {
    const { random } = this;
    const input = this.source(false);
    const expressions = new Expressions(random, input.aliases);
    // The closing rows must reach every task of a query with EMIT FINAL.
    const isFinal = random.chance(0.25);
    const keys = isFinal
      ? [random.pick([this.id(), expressions.column("item", "shop")])]
      : this.groupKeys(expressions, true);
    const where = this.where(isFinal ? undefined : expressions, hasKeys(keys));
    const shape = random.pick(["TUMBLING", "HOPPING", "SESSION"] as const);
    const minutes = random.pick(shape === "SESSION" ? [1, 2] : [2, 4, 6]);
    const [sizeMs, advanceMs] = [minutes * 60_000, (shape === "HOPPING" ? minutes / 2 : minutes) * 60_000];
    const size = {
      TUMBLING: `SIZE ${minutes} MINUTES`,
      HOPPING: `SIZE ${minutes} MINUTES, ADVANCE BY ${minutes / 2} MINUTES`,
      SESSION: `${minutes} MINUTES`,
    }[shape];
    const options = byForm({
      finite: "",
      otherwise: `, RETENTION 2 DAYS${isFinal || random.chance(0.7) ? `, ${GRACE}` : ""}`,
    });
    const aggregates = this.several(() => expressions.aggregate({ subtracts: false }));
    const columns = selected(keys, [sql`WINDOWSTART`, sql`WINDOWEND`, ...aggregates]);

    const rows = sql`SELECT a.* FROM ${input.from} ${where}`;
    const ofKey = sql`PARTITION BY ${list(keys)}`;
    const starts = sql`SELECT a.*, COALESCE(ts - LAG(ts) OVER (${ofKey} ORDER BY ts) > ${sizeMs}, TRUE) AS starts FROM (${rows}) a`;
    const numbered = sql`SELECT a.*, SUM(starts::INT) OVER (${ofKey} ORDER BY ts) AS session FROM (${starts}) a`;
    const windows =
      shape === "SESSION"
        ? sql`SELECT a.*, MIN(ts) OVER (${ofKey}, session) AS WINDOWSTART, MAX(ts) OVER (${ofKey}, session) AS WINDOWEND FROM (${numbered}) a`
        : sql`SELECT a.*, ts - ts % ${advanceMs} - n * ${advanceMs} AS WINDOWSTART, WINDOWSTART + ${sizeMs} AS WINDOWEND FROM (${rows}) a, range(${sizeMs / advanceMs}) earlier(n)`;
    const closed = isFinal ? ` WHERE WINDOWEND + ${GRACE_MS} <= ${this.workload.closingMs}` : "";
    return {
      kind: `${shape} window`,
      forms: isFinal ? CONTINUOUS : ALL,
      isTable: true,
      hasBareKey: keys.length === 1,
      ...(isFinal && { emit: "FINAL", closed, needsLaterRecords: true }),
      text: spelled({
        moldau: sql`SELECT ${columns} FROM ${input.from} WINDOW ${shape} (${size}${options}) ${where} GROUP BY ${list(keys)}`,
        duckdb: sql`SELECT ${columns} FROM (${windows}) a${closed} GROUP BY ${list(keys)}, WINDOWSTART, WINDOWEND`,
      }),
    };
  }

  private lookup(input: Input): Query {
    const expressions = new Expressions(this.random, input.aliases);
    const ids = this.several(() => this.random.below(this.workload.ids + 1));
    const moldau =
      ids.length === 1
        ? `${input.key} = ${this.asKey(ids[0]!)}`
        : `${input.key} IN (${ids.map((id) => this.asKey(id)).join(", ")})`;
    const columns = named([this.id(), ...this.several(() => expressions.any())]);
    return {
      kind: `lookup in a ${input.kind}`,
      forms: ["finite"],
      isTable: input.isTable,
      text: sql`SELECT ${columns} FROM ${input.from} WHERE ${spelled({ moldau, duckdb: `a.id IN (${ids.join(", ")})` })}`,
    };
  }

  /** The clauses that only finite queries have. */
  private report(input: Input, isInferred: boolean): Query {
    const { random } = this;
    const expressions = new Expressions(random, input.aliases, isInferred);
    const common = { forms: ["finite"], isTable: false } as const;
    const rest = sql`FROM ${input.from} ${this.where(expressions)}`;
    if (random.chance(0.35)) {
      const aggregates = this.several(() => expressions.aggregate({ subtracts: false }));
      return { ...common, kind: `totals of a ${input.kind}`, text: sql`SELECT ${named(aggregates)} ${rest}` };
    }
    const columns = this.several(() =>
      random.pick([expressions.integer(1), expressions.text(1), expressions.column("price", "weight")]),
    );
    // Rows that are equal in all columns may come in any order.
    const order = columns.map(
      (_, index) =>
        `${random.pick([`c${index}`, index + 1])} ${random.pick(["ASC", "DESC"])} NULLS ${random.pick(["FIRST", "LAST"])}`,
    );
    const page = random.pick(["", ` LIMIT ${1 + random.below(20)}`, ` LIMIT 7 OFFSET ${random.below(10)}`]);
    return {
      ...common,
      kind: `ORDER BY on a ${input.kind}`,
      isOrdered: true,
      text: sql`SELECT ${random.pick(["", "DISTINCT "])}${named(columns)} ${rest} ORDER BY ${list(order)}${page}`,
    };
  }

  private undeclared(): Query {
    const name = this.random.pick(STREAMS);
    const from = sql`${spelled({ moldau: `\`${name}-topic\``, duckdb: name })} a`;
    const isJson = this.workload.sources.some((source) => source.name === name && source.format === "JSON");
    return {
      ...this.report({ ...this.source(false), kind: "topic", from }, true),
      inferredFrom: isJson ? name : undefined,
    };
  }

  private where(expressions: Expressions | undefined, alsoInDuckdb: Sql = sql`TRUE`): Sql {
    const condition = expressions && this.random.chance(0.6) ? expressions.condition(2) : undefined;
    return spelled({
      moldau: condition ? sql`WHERE ${condition}` : "",
      duckdb: sql`WHERE ${condition ?? "TRUE"} AND ${alsoInDuckdb}`,
    });
  }

  private groupKeys(expressions: Expressions, mayUseKey: boolean): Sql[] {
    return this.random.pick([
      () => [mayUseKey ? this.id() : expressions.column("item")],
      () => [expressions.column("item", "shop")],
      () => [sql`COALESCE(${expressions.column("shop")}, '?')`],
      () => [sql`(${expressions.column("quantity")} % 3)`, expressions.column("paid")],
    ])();
  }

  private id(): Sql {
    return spelled({ moldau: this.workload.hasStructKeys ? "a.k->id" : "a.id", duckdb: "a.id" });
  }

  private asKey(id: string | number): string {
    return this.workload.hasStructKeys ? `STRUCT(id := ${id})` : String(id);
  }

  private allKeys(column: string): string {
    return `${column} IN (${Array.from({ length: this.workload.ids + 2 }, (_, id) => this.asKey(id)).join(", ")})`;
  }

  private several<T>(draw: () => T): T[] {
    return Array.from({ length: 1 + this.random.below(3) }, draw);
  }
}

const continuous = (part: Sql | string): Sql =>
  spelled({ moldau: byForm({ finite: "", otherwise: part }), duckdb: "" });
const named = (columns: readonly Sql[]): Sql => list(columns.map((column, index) => sql`${column} AS c${index}`));

function hasKeys(keys: readonly Sql[]): Sql {
  const imitation = keys.reduce((all, key) => sql`${all} AND ${key} IS NOT NULL`, sql`TRUE`);
  return departing("nullKey", { standard: "TRUE", imitation });
}

/** The keys are also copied into the value, where the comparison reads them. */
function selected(keys: readonly Sql[], others: readonly Sql[]): Sql {
  const copies = keys.map((key) => sql`${continuous("AS_VALUE")}(${key})`);
  return sql`${continuous(sql`${list(keys.map((key, index) => sql`${key} AS k${index}`))}, `)}${named([...copies, ...others])}`;
}
