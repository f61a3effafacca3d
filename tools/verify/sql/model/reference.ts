// The model: DuckDB with the committed rows.
import { type DuckDBConnection, DuckDBDecimalValue, DuckDBInstance } from "@duckdb/node-api";
import { COPIES } from "./queries";
import { quoted } from "./sql-text";
import type { Row, Source } from "./workload";

export type Rows = readonly (readonly unknown[])[];

export const COLUMNS = {
  item: "INT",
  shop: "VARCHAR",
  quantity: "INT",
  amount: "BIGINT",
  price: "DECIMAL(8, 2)",
  weight: "DOUBLE",
  paid: "BOOLEAN",
  note: "VARCHAR",
  placed: "TIMESTAMP",
  bonus: "INT",
} as const;

function literalsOf({ id, timeMs, values }: Row, position: number): string {
  const literals = (Object.keys(COLUMNS) as (keyof typeof COLUMNS)[]).map((name) => {
    const value = values?.[name] ?? null;
    if (value === null) return "NULL";
    return name === "placed" ? `epoch_ms(${value})` : quoted(String(value));
  });
  return `(${id}, ${position}, ${timeMs}, ${values === null}, ${literals.join(", ")})`;
}

/** A table has its current rows, and as NAME_versions each row with the time `until` which it was current. */
function statementsOf(name: string, { isTable, phases }: Source): string {
  const log = isTable ? `${name}_log` : name;
  const columns = Object.entries(COLUMNS).map((column) => column.join(" "));
  const committed = phases.flat().filter(({ isAborted }) => !isAborted);
  const rows = `CREATE TABLE ${log} (id INT, sequence INT, ts BIGINT, deleted BOOLEAN, ${columns.join(", ")});
    INSERT INTO ${log} VALUES ${committed.map(literalsOf).join(", ")};`;
  if (!isTable) return rows;
  const forever = Number.MAX_SAFE_INTEGER;
  return `${rows}
    CREATE TABLE ${name}_versions AS
      SELECT *, LEAD(ts, 1, ${forever}) OVER (PARTITION BY id ORDER BY sequence) AS until FROM ${log} QUALIFY NOT deleted;
    CREATE TABLE ${name} AS SELECT * FROM ${name}_versions WHERE until = ${forever};`;
}

export class Reference {
  private readonly results = new Map<string, Rows>();

  private constructor(
    private readonly instance: DuckDBInstance,
    private readonly connection: DuckDBConnection,
  ) {}

  /** With the rows up to and including `lastPhase`. */
  static async open(sources: readonly Source[], lastPhase: number): Promise<Reference> {
    const instance = await DuckDBInstance.create(":memory:", { threads: "1", autoinstall_known_extensions: "false" });
    const connection = await instance.connect();
    for (const source of sources.map((each) => ({ ...each, phases: each.phases.slice(0, lastPhase + 1) }))) {
      await connection.run(statementsOf(source.name, source));
      for (const [copy, original] of Object.entries(COPIES)) {
        if (original === source.name) await connection.run(statementsOf(copy, source));
      }
    }
    return new Reference(instance, connection);
  }

  async rows(query: string): Promise<Rows> {
    if (!this.results.has(query)) {
      const plain = (value: unknown) =>
        value instanceof DuckDBDecimalValue ? value.toDouble() : typeof value === "bigint" ? Number(value) : value;
      const result = await this.connection.runAndReadAll(query);
      this.results.set(
        query,
        result.getRows().map((row) => row.map(plain)),
      );
    }
    return this.results.get(query)!;
  }

  close(): void {
    this.connection.closeSync();
    this.instance.closeSync();
  }
}
