// Random tables, transactions and migrations, as SQL.
import { type Column, type ColumnType, createTable, definitionOf, type Dialect, type Dice, type Table } from "./schema";

const DRAWS_MAX = 1000;

export class Workload {
  readonly tables: Table[] = [];
  private counter = 0;

  constructor(
    private readonly dialect: Pick<Dialect, "isPostgres" | "traits" | "types"> & {
      readonly publishesAllTables: boolean;
    },
    private readonly dice: Dice,
  ) {}

  newTable(): string[] {
    const { dice, dialect } = this;
    const trait = dice.pick(dialect.traits);
    const table: Table = {
      name: this.newName(),
      id: "id",
      trait,
      mayBeStale: false,
      secondKey: trait === "partitioned" ? ["int"] : dice.oneIn(2) ? dice.pick(dialect.types.key) : undefined,
      columns: Array.from({ length: 2 + dice.below(5) }, () => this.newColumn(dice.pick(dialect.types.all))),
    };
    this.tables.push(table);
    return [...this.create(table), this.insert(table, 2 + dice.below(8))];
  }

  transaction(): string[] {
    const { dice, dialect } = this;
    const changes = (): string[] => Array.from({ length: 1 + dice.below(3) }, () => this.change());
    // It makes MariaDB log the changes that are rolled back.
    const scratch = dialect.isPostgres
      ? []
      : ["CREATE TEMPORARY TABLE scratch (i int)", "DROP TEMPORARY TABLE scratch"];
    const xid = `'x${++this.counter}'`;
    switch (dice.below(dialect.isPostgres ? 6 : 7)) {
      case 0:
        return ["BEGIN", ...changes(), ...scratch, "ROLLBACK"];
      case 1:
        return [
          "BEGIN",
          ...changes(),
          "SAVEPOINT s",
          ...changes(),
          ...scratch,
          "ROLLBACK TO s",
          ...changes(),
          "COMMIT",
        ];
      case 6:
        return [
          `XA START ${xid}`,
          ...changes(),
          `XA END ${xid}`,
          `XA PREPARE ${xid}`,
          `XA ${dice.pick(["COMMIT", "ROLLBACK"])} ${xid}`,
        ];
      default:
        return ["BEGIN", ...changes(), "COMMIT"];
    }
  }

  /** PostgreSQL describes a table only with a change, so it matters whether a row follows. */
  migration(): string[] {
    const table = this.dice.pick(this.tables);
    if (table.trait === "partitioned") return this.partitionMigration(table);
    if (this.dialect.isPostgres && this.dice.oneIn(5)) return this.silentRewrite(table);
    const count = table.columns.length;
    const statements = this.dice.oneIn(2) ? this.harmlessMigration(table) : this.rewritingMigration(table);
    // Without a row in between, a drop and a later addition look like a rename, which would excuse the table.
    const staysIdle = table.columns.length >= count && this.dice.oneIn(2);
    return staysIdle ? statements : [...statements, this.insert(table, 1)];
  }

  /** Draws migrations until one matches. */
  migrationLike(pattern: RegExp): string[] {
    for (let draws = 0; draws < DRAWS_MAX; draws++) {
      const before = structuredClone(this.tables);
      const statements = this.migration();
      if (pattern.test(statements.join(";"))) return statements;
      this.tables.splice(0, before.length, ...before);
    }
    throw new Error(`No migration matches ${pattern}.`);
  }

  /** The stream shows none of these statements. */
  private silentRewrite(table: Table): string[] {
    table.mayBeStale = true;
    if (this.dice.oneIn(2) || !this.dialect.publishesAllTables || table.trait === "partitioned")
      return [`ALTER TABLE ${table.name} ALTER secret TYPE int USING secret + 1`];
    return [
      `ALTER TABLE ${table.name} SET UNLOGGED`,
      `UPDATE ${table.name} SET secret = secret + 1`,
      `ALTER TABLE ${table.name} SET LOGGED`,
    ];
  }

  private partitionMigration(table: Table): string[] {
    const kind = this.dice.below(5);
    if (kind > 2) return [this.newPartition(table), this.insert(table, 4)];
    table.mayBeStale = true;
    const [type, first, ...others] = table.secondKey!;
    if (kind === 0 && others.length > 0) {
      table.secondKey = [type, ...others];
      return [`DROP TABLE ${table.name}_p${first}`];
    }
    if (kind === 1) return this.silentRewrite(table);
    if (this.dice.oneIn(2)) return this.partitionRoundTrip(table);
    // A loaded table becomes a partition. The filters leave out its first name.
    const value = String(++this.counter);
    const [loaded, name] = [`ghost${value}`, `${table.name}_p${value}`];
    table.secondKey = [...table.secondKey!, value];
    return [
      `CREATE TABLE ${loaded} (LIKE ${table.name} INCLUDING ALL)`,
      this.insert({ ...table, name: loaded, secondKey: [type, value] }, 3),
      `ALTER TABLE ${loaded} RENAME TO ${name}`,
      `ALTER TABLE ${table.name} ATTACH PARTITION ${name} FOR VALUES IN (${value})`,
    ];
  }

  /** Afterwards, the table has the same partitions as before. */
  private partitionRoundTrip(table: Table): string[] {
    const [type, first] = table.secondKey!;
    const partition = `${table.name}_p${first}`;
    if (this.dice.oneIn(2))
      return [
        `ALTER TABLE ${table.name} DETACH PARTITION ${partition}; UPDATE ${partition} SET secret = secret + 1;
          ALTER TABLE ${table.name} ATTACH PARTITION ${partition} FOR VALUES IN (${first})`,
      ];
    const brief: Table = { ...table, secondKey: [type] };
    return [`${this.newPartition(brief)}; ${this.insert(brief, 3)}; DROP TABLE ${table.name}_p${brief.secondKey![1]}`];
  }

  private harmlessMigration(table: Table): string[] {
    const { dice, dialect } = this;
    const alter = `ALTER TABLE ${table.name}`;
    const kind = dice.below(8);
    // PostgreSQL's catalog has only the last state, so after a drop or a rewrite, the first values of a new column are unknown.
    table.mayBeStale ||=
      dialect.isPostgres && (kind === 0 || (kind < 3 && table.columns.some(({ isAdded }) => isAdded)));
    table.wasTruncated ||= kind === 0;
    if (kind === 0) return [`TRUNCATE ${table.name}`];
    if (kind < 3 && table.columns.length > 1)
      return [`${alter} DROP COLUMN ${table.columns.splice(dice.below(table.columns.length), 1)[0]!.name}`];
    if (kind === 3) return [`CREATE INDEX i${++this.counter} ON ${table.name} (n)`];
    const type = dice.pick(dialect.types.added);
    const column = {
      name: `c${++this.counter}`,
      type,
      options: dice.pick(["", `DEFAULT ${type[1]}`, `NOT NULL DEFAULT ${type[1]}`]),
      isAdded: true,
    };
    table.columns.push(column);
    return [`${alter} ADD ${definitionOf(column)} ${this.position()}`];
  }

  private rewritingMigration(table: Table): string[] {
    const { dice, dialect } = this;
    const alter = `ALTER TABLE ${table.name}`;
    const column = dice.pick(table.columns);
    const fresh: Column = { name: `c${++this.counter}`, type: ["int", "7"], options: "", isAdded: true };
    table.mayBeStale = true;
    switch (dice.below(7)) {
      case 0:
        return [`${alter} RENAME TO ${(table.name = this.newName())}`];
      case 1:
        return [`${alter} RENAME COLUMN ${table.id} TO ${(table.id = fresh.name)}`];
      case 2:
        return [`${alter} RENAME COLUMN ${column.name} TO ${(column.name = fresh.name)}`];
      case 3:
        table.columns.push(fresh);
        return [`${alter} ADD ${fresh.name} int DEFAULT 5`, `${alter} ALTER ${fresh.name} DROP DEFAULT`];
      case 4:
        column.options = "";
        return [`${alter} DROP COLUMN ${column.name}`, `${alter} ADD ${definitionOf(column)} ${this.position()}`];
      case 5:
        if (!dialect.isPostgres) return [`${alter} MODIFY ${definitionOf(column)} ${this.position()}`];
        Object.assign(column, { type: [`numeric(${20 + this.counter},1)`, "2.5"], options: "", isAdded: false });
        return [
          `${alter} ALTER ${column.name} DROP DEFAULT, ALTER ${column.name} DROP NOT NULL, ALTER ${column.name} TYPE ${column.type[0]} USING n`,
        ];
      default:
        return this.swap(table);
    }
  }

  /** As a tool for online schema changes does it. */
  private swap(table: Table): string[] {
    const ghost = { ...table, name: `ghost${this.counter}` };
    const list = this.namesOf(table).join();
    return [
      ...this.create(ghost),
      `${this.insertInto(ghost)} SELECT ${list} FROM ${table.name}`,
      `UPDATE ${ghost.name} SET secret = ${this.counter}`,
      `DROP TABLE ${table.name}`,
      `ALTER TABLE ${ghost.name} RENAME TO ${table.name}`,
    ];
  }

  private change(): string {
    const { dice } = this;
    const table = dice.pick(this.tables);
    const { name, id, trait } = table;
    const where = `WHERE (${id} + ${dice.below(5)}) % ${2 + dice.below(4)} = 0`;
    const kind = dice.below(7);
    if (kind < 2) return this.insert(table, 1 + dice.below(3));
    if (kind === 2) return `DELETE FROM ${name} ${where}`;
    // New ids are positive and below 10,000, so neither update can produce a duplicate.
    if (kind < 5 && trait === "deferrable") return `UPDATE ${name} SET ${id} = ${id} - 1`;
    if (kind === 3 && trait !== "identity")
      return `UPDATE ${name} SET ${id} = ${id} ${dice.pick(["+", "-"])} 10000 ${where}`;
    const column = dice.pick(table.columns);
    return `UPDATE ${name} SET n = n + 1${kind === 6 ? `, ${column.name} = ${this.valueOf(column)}` : ""} ${where}`;
  }

  private create(table: Table): string[] {
    const { name, trait } = table;
    if (trait === "partitioned") return [`${createTable(table)} PARTITION BY LIST (k)`, this.newPartition(table)];
    const identity =
      trait === "index" ? `USING INDEX ${name}_pkey` : trait === "full" || trait === "deferrable" ? "FULL" : undefined;
    return [createTable(table), ...(identity ? [`ALTER TABLE ${name} REPLICA IDENTITY ${identity}`] : [])];
  }

  private newPartition(table: Table): string {
    const value = String(++this.counter);
    table.secondKey = [...table.secondKey!, value];
    return `CREATE TABLE ${table.name}_p${value} PARTITION OF ${table.name} FOR VALUES IN (${value})`;
  }

  private insert(table: Table, count: number): string {
    const row = () => [
      ++this.counter,
      ...(table.secondKey ? [this.dice.pick(table.secondKey.slice(1))] : []),
      0,
      1,
      ...table.columns.map((each) => this.valueOf(each)),
    ];
    // Descending ids make the updates of a deferrable key collide.
    return `${this.insertInto(table)} VALUES ${Array.from({ length: count }, () => `(${row().join()})`)
      .reverse()
      .join()}`;
  }

  private insertInto(table: Table): string {
    return `INSERT INTO ${table.name} (${this.namesOf(table).join()})${table.trait === "identity" ? " OVERRIDING SYSTEM VALUE" : ""}`;
  }

  namesOf({ id, secondKey, columns }: Table): string[] {
    return [id, ...(secondKey ? ["k"] : []), "n", "secret", ...columns.map(({ name }) => name)];
  }

  private valueOf({ type, options }: Column): string {
    return !options.includes("NOT NULL") && this.dice.oneIn(5) ? "NULL" : this.dice.pick(type.slice(1));
  }

  private newColumn(type: ColumnType): Column {
    const options = this.dice.pick([
      "NULL",
      "NOT NULL",
      ...(this.dialect.types.added.includes(type) ? [`DEFAULT ${type[1]}`] : []),
    ]);
    return { name: `c${++this.counter}`, type, options };
  }

  /** MySQL's snapshots follow the order of names. */
  private newName(): string {
    return `t${this.dice.pick(["a", "m", "z"])}${++this.counter}`;
  }

  private position(): string {
    return this.dialect.isPostgres ? "" : this.dice.pick(["", "FIRST", "AFTER n"]);
  }
}
