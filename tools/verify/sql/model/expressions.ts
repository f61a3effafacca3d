// Random typed expressions, conditions and aggregates over the value columns.
import type { SeededRandom } from "@moldau/base";
import { departing, quoted, spelled, type Sql, sql } from "./sql-text";
import { SHOPS } from "./workload";

const COMPARISONS = ["=", "<>", "<", "<=", ">", ">="];

export class Expressions {
  /**
   * @param aliases the sources of the query
   * @param isInferred whether the source is an undeclared topic, in which JSON cannot show a DECIMAL or a TIMESTAMP
   */
  constructor(
    private readonly random: SeededRandom,
    private readonly aliases: readonly string[],
    private readonly isInferred = false,
  ) {}

  column(...names: string[]): Sql {
    return sql`${this.random.pick(this.aliases)}.${this.random.pick(names)}`;
  }

  any(): Sql {
    return this.oneOf([
      () => this.integer(2),
      () => this.number(),
      () => this.text(2),
      () => this.column("paid"),
      () => this.condition(1),
      () => this.overflow(),
    ]);
  }

  integer(depth: number): Sql {
    const leaf = () => this.column("quantity", "quantity", "item", "bonus");
    if (depth === 0) return leaf();
    const inner = () => this.integer(depth - 1);
    const small = 2 + this.random.below(5);
    return this.oneOf([
      leaf,
      leaf,
      () => sql`(${inner()} ${this.random.pick(["+", "-", "*"])} ${leaf()})`,
      () => sql`(${inner()} ${spelled({ moldau: "/", duckdb: "//" })} ${small})`,
      () => sql`(${inner()} % ${small})`,
      () => sql`ABS(${inner()})`,
      () => sql`COALESCE(${inner()}, ${small})`,
      () => sql`NULLIF(${inner()}, ${small})`,
      () => sql`CAST(LENGTH(${this.text(depth - 1)}) AS INT)`,
      () => sql`CASE WHEN ${this.condition(depth - 1)} THEN ${inner()} ELSE ${small} END`,
      () =>
        this.isInferred
          ? leaf()
          : sql`EXTRACT(${this.random.pick(["hour", "day", "month", "dow"])} FROM ${this.column("placed")})::INT`,
    ]);
  }

  text(depth: number): Sql {
    const leaf = () => this.column("shop", "note");
    if (depth === 0) return leaf();
    const inner = () => this.text(depth - 1);
    return this.oneOf([
      leaf,
      leaf,
      () => sql`${this.random.pick(["UPPER", "LOWER", "TRIM"])}(${inner()})`,
      () => sql`SUBSTRING(${inner()}, ${1 + this.random.below(3)}, ${1 + this.random.below(3)})`,
      () => sql`REPLACE(${inner()}, 'r', '[r]')`,
      () => sql`COALESCE(${inner()}, '?')`,
      () => sql`CAST(${this.column("amount", "quantity")} AS VARCHAR)`,
      () => sql`(${this.integer(depth - 1)})::TEXT`,
      () => sql`CASE WHEN ${this.condition(depth - 1)} THEN ${inner()} END`,
      () => {
        const [left, right] = [inner(), leaf()];
        return departing("concatenationWithNull", {
          standard: sql`(${left} || ${right})`,
          imitation: sql`CONCAT(${left}, ${right})`,
        });
      },
    ]);
  }

  condition(depth: number): Sql {
    if (depth === 0) return this.comparison(0);
    const inner = () => this.condition(depth - 1);
    return this.oneOf([
      () => this.comparison(depth - 1),
      () => this.comparison(depth - 1),
      () => sql`(${inner()} ${this.random.pick(["AND", "OR", "OR"])} ${inner()})`,
      () => sql`(NOT ${inner()})`,
      () => sql`(${inner()} IS ${this.random.pick(["TRUE", "NOT TRUE"])})`,
    ]);
  }

  /** A table's aggregates must be able to subtract a row. */
  aggregate({ subtracts }: { subtracts: boolean }): Sql {
    const filter = this.random.chance(0.2) ? sql` FILTER (WHERE ${this.condition(1)})` : "";
    const orZero = (standard: Sql) =>
      departing("aggregateOfNothing", { standard, imitation: sql`COALESCE(${standard}, 0)` });
    const subtracting = [
      () => sql`COUNT(*)${filter}`,
      () => sql`COUNT(${this.any()})${filter}`,
      () => orZero(sql`SUM(${this.integer(1)})${filter}`),
      () => orZero(sql`SUM(${this.column("weight", "price")})${filter}`),
      () => orZero(sql`AVG(${this.column("weight", "quantity")})${filter}`),
    ];
    if (subtracts) return this.oneOf(subtracting);
    return this.oneOf([
      ...subtracting,
      () =>
        sql`${this.random.pick(["MIN", "MAX"])}(${this.column("quantity", "bonus", "price", "weight", "note")})${filter}`,
      () => sql`CAST(MAX(${this.column("amount")}) AS VARCHAR)`,
      () => sql`COUNT(DISTINCT ${this.column("shop", "item")})${filter}`,
      () => {
        const value = this.column("weight");
        return departing("variance", {
          standard: sql`STDDEV_SAMP(${value})`,
          imitation: sql`COALESCE(VAR_SAMP(${value}), 0)`,
        });
      },
    ]);
  }

  private number(): Sql {
    return this.oneOf([
      () => this.column("price", "weight"),
      () => sql`(${this.column("price", "weight")} ${this.random.pick(["+", "-", "*"])} ${this.integer(0)})`,
      () => sql`${this.random.pick(["FLOOR", "CEIL", "ABS"])}(${this.column("weight")})`,
      () => sql`(${this.column("weight")} / 4)`,
      () => {
        if (this.isInferred) return this.column("weight");
        const time = sql`date_trunc('${this.random.pick(["hour", "day", "week", "month"])}', ${this.column("placed")} + INTERVAL '90 minutes')`;
        return sql`${spelled({ moldau: "UNIX_TIMESTAMP", duckdb: "epoch_ms" })}(${time})`;
      },
    ]);
  }

  /** Standard SQL has the exact product or an error. ksqlDB wraps around. */
  private overflow(): Sql {
    if (!this.random.chance(0.15)) return this.integer(1);
    const value = this.column("quantity");
    const exact = sql`(${value}::BIGINT * 200000000)`;
    const wrapped = departing("wrapping", {
      standard: exact,
      imitation: sql`((${exact} + 2147483648) % 4294967296 - 2147483648)`,
    });
    return spelled({ moldau: sql`(${value} * 200000000)`, duckdb: wrapped });
  }

  private comparison(depth: number): Sql {
    const { random } = this;
    const not = random.pick(["", "", "NOT "]);
    const twoValued = (standard: Sql) =>
      departing("comparisonWithNull", { standard, imitation: sql`COALESCE(${standard}, FALSE)` });
    const compared = (left: Sql, right: Sql | string | number) =>
      twoValued(sql`(${left} ${random.pick(COMPARISONS)} ${right})`);
    const negatable = (left: Sql, rest: string) =>
      departing("comparisonWithNull", {
        standard: sql`(${left} ${not}${rest})`,
        imitation: sql`(${not}COALESCE(${left} ${rest}, FALSE))`,
      });
    return this.oneOf([
      () => compared(this.integer(depth), random.below(15)),
      () => compared(this.integer(depth), this.integer(0)),
      () => compared(this.column("price", "weight"), "42.5"),
      () => compared(this.text(depth), quoted(random.pick(SHOPS))),
      () =>
        this.isInferred
          ? compared(this.integer(0), 9)
          : compared(this.column("placed"), "TIMESTAMP '2024-02-29 12:00:00'"),
      () => twoValued(sql`(${this.column("paid")} = TRUE)`),
      () => negatable(this.integer(depth), `BETWEEN 2 AND ${5 + random.below(10)}`),
      () => negatable(this.integer(depth), "IN (1, 2, 3, 5, 8)"),
      () => {
        const pattern = quoted(random.pick(["%r%", "G%", "_", "p%"]));
        return sql`(${this.text(depth)} ${not}${random.pick(["LIKE", "ILIKE"])} ${pattern})`;
      },
      () => sql`(${this.column("shop", "quantity", "bonus")} IS ${not}NULL)`,
      () => sql`(${this.integer(0)} IS ${not}DISTINCT FROM ${this.integer(0)})`,
    ]);
  }

  private oneOf(choices: readonly (() => Sql)[]): Sql {
    return this.random.pick(choices)();
  }
}
