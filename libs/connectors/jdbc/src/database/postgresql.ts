/**
 * Implements `Database` for PostgreSQL with the driver pg: quoting, statements, queries of the catalog, and the classification
 * of the server's errors. The driver returns all values as text, so a boolean is "t" or "f".
 *
 * No setting or lock outlasts a transaction, because a pool such as PgBouncer gives the session to another client after each.
 */
import { setTimeout as delay } from "node:timers/promises";
import { ConfigError, DataError, errorKindOf, RetriableError } from "@moldau/connect";
import { checkedSocket, type ForeignKey } from "@moldau/connectors-kit";
import pg from "pg";
import { CopyIn } from "./copy-in";
import {
  type Cell,
  type Column,
  type ColumnType,
  ConstraintError,
  type Database,
  integerRange,
  LiteralError,
  type Lock,
  quoteTable,
  type Rows,
  type TableName,
  type Ties,
  unlessUnsupported,
} from "./database";
import { CONNECT_TIMEOUT_MS, KEEP_ALIVE_MS, type Login } from "./login";

const NAME_BYTES_MAX = 63;
const LOCK_PAUSE_MS = 100;
/** The modifier of a type with a variable length includes the length of its header. */
const HEADER_BYTES = 4;
/** The OIDs of `char` and `varchar`. */
const BOUNDED_TEXT = [1042, 1043];
const CONSTRAINTS = new Map(
  Object.entries({ 23505: "unique", "23P01": "unique", 23503: "foreign key", 23502: "not null" } as const),
);

/** The name and the OID of each kind (pg_type.dat). Where an OID appears twice, the first kind describes a column. */
const TYPES = {
  int16: ["smallint", 21],
  int8: ["smallint", 21],
  int32: ["integer", 23],
  int64: ["bigint", 20],
  float32: ["real", 700],
  float64: ["double precision", 701],
  decimal: ["numeric", 1700],
  boolean: ["boolean", 16],
  bits: ["bit varying", 1562, 1560],
  string: ["text", 25],
  uuid: ["uuid", 2950],
  // Unlike jsonb, json keeps the text as it is.
  json: ["json", 114, 3802],
  bytes: ["bytea", 17],
  date: ["date", 1082],
  time: ["time", 1083],
  zonedTime: ["time with time zone", 1266],
  timestamp: ["timestamp", 1114],
  instant: ["timestamp with time zone", 1184],
  interval: ["interval", 1186],
} as const;

export async function connectPostgresql(login: Login, usesTls = login.tlsMode !== "disable"): Promise<Postgresql> {
  const { host, port, database, user, password, tlsMode } = login;
  const client = new pg.Client({
    stream: () => checkedSocket(login.access, login),
    host,
    port,
    database,
    user,
    // With a string that is empty, the driver would read the worker's PGPASSWORD and .pgpass.
    password: () => password,
    ssl: usesTls && login.tls,
    application_name: "moldau-connect",
    connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
    keepAlive: true,
    keepAliveInitialDelayMillis: KEEP_ALIVE_MS,
    types: { getTypeParser: () => (text: string) => text },
  });
  const connection = new Postgresql(client, login);
  try {
    await client.connect();
    return connection;
  } catch (error) {
    connection.close();
    const hasNoTls = (error as Error).message.includes("does not support SSL");
    if (usesTls && tlsMode === "prefer" && hasNoTls) return connectPostgresql(login, false);
    throw classify(error, login);
  }
}

class Postgresql implements Database {
  readonly dialect = "postgresql";
  readonly name: string;
  /** The statements with which each transaction begins. */
  private readonly settings: string;
  private readonly lockHolders = new Set<Postgresql>();

  constructor(
    private readonly client: pg.Client,
    private readonly login: Login,
  ) {
    this.name = login.database;
    this.settings = localSettings(login);
    // The next statement reports a connection that was lost while it was idle.
    client.on("error", () => undefined);
    login.signal.addEventListener("abort", this.close);
  }

  readonly close = (): void => {
    this.login.signal.removeEventListener("abort", this.close);
    this.client.end().catch(() => undefined);
    for (const holder of this.lockHolders) holder.close();
  };

  quote(name: string): string {
    // The server would shorten a long name without an error.
    if (Buffer.byteLength(name) > NAME_BYTES_MAX || name === "" || name.includes("\0")) {
      throw new DataError(
        `${JSON.stringify(name)} is not a name of 1 to ${NAME_BYTES_MAX} bytes. Rename it with a transform.`,
      );
    }
    return pg.escapeIdentifier(name);
  }

  literal(cell: Cell): string {
    if (cell === null) return "NULL";
    if (typeof cell !== "string") return `E'\\\\x${Buffer.from(cell).toString("hex")}'`;
    if (cell.includes("\0")) throw new DataError("PostgreSQL cannot store the character U+0000 in text.");
    return /['\\]/.test(cell) ? pg.escapeLiteral(cell) : `'${cell}'`;
  }

  typeName({ kind, items }: ColumnType): string {
    return kind === "array" ? `${this.typeName(items!)}[]` : TYPES[kind][0];
  }

  onConflict(keys: readonly string[], others: readonly string[]): string {
    const updates = others.map((name) => `${name} = EXCLUDED.${name}`).join(", ");
    return `ON CONFLICT (${keys.join(", ")}) DO ${updates ? `UPDATE SET ${updates}` : "NOTHING"}`;
  }

  async execute(sql: string): Promise<number> {
    return (await this.query(sql)).rowCount ?? 0;
  }

  copyIn(sql: string, chunks: readonly Buffer[]): Promise<void> {
    return this.send(
      sql,
      (text) => new Promise((resolve, reject) => void this.client.query(new CopyIn(text, chunks, { resolve, reject }))),
    );
  }

  async rows(sql: string): Promise<Cell[][]> {
    return (await this.query(sql)).rows;
  }

  async *select(sql: string, batchSize: number): AsyncIterable<Rows> {
    await this.query("BEGIN READ ONLY");
    try {
      await this.query(`DECLARE result NO SCROLL CURSOR FOR ${sql}`);
      for (let columns: Column[] | undefined; ;) {
        const { fields, rows } = await this.query(`FETCH ${batchSize} FROM result`);
        columns ??= fields.map(({ name, dataTypeID, dataTypeModifier }) => ({
          name,
          isNullable: true,
          ...typeOf(dataTypeID, dataTypeModifier),
        }));
        const binary = columns.flatMap(({ kind }, index) => (kind === "bytes" ? [index] : []));
        for (const row of rows as Cell[][]) {
          for (const index of binary) row[index] &&= Buffer.from((row[index] as string).slice(2), "hex");
        }
        yield { columns, rows };
        if (rows.length < batchSize) return;
      }
    } finally {
      await this.query("ROLLBACK").catch(() => undefined);
    }
  }

  async describe(table: TableName): Promise<Column[]> {
    const { rows } = await this.query(`
      SELECT attname, attnotnull, coalesce(e.oid, b.oid), greatest(atttypmod, t.typtypmod), e.oid IS NOT NULL,
        coalesce(e.typname, b.typname), to_json(a)->>'attgenerated', attidentity,
        pg_get_serial_sequence(attrelid::regclass::text, attname),
        EXISTS (SELECT FROM pg_index WHERE indrelid = attrelid AND indisprimary AND NOT indimmediate AND attnum = ANY (indkey)),
        format_type(atttypid, atttypmod)
      FROM pg_attribute a JOIN pg_type t ON t.oid = atttypid JOIN pg_type b ON b.oid = coalesce(nullif(t.typbasetype, 0), t.oid)
        LEFT JOIN pg_type e ON e.oid = b.typelem AND b.typcategory = 'A'
      WHERE attrelid = to_regclass(${this.literal(quoteTable(this, table))}) AND attnum > 0 AND NOT attisdropped
      ORDER BY attnum`);
    return rows.map(
      ([
        name,
        isRequired,
        oid,
        modifier,
        isArray,
        nativeName,
        generated,
        identity,
        sequence,
        isDeferrable,
        definition,
      ]) => {
        const type = { ...typeOf(Number(oid), Number(modifier)), nativeName: nativeName! };
        return {
          name: name!,
          isNullable: isRequired === "f",
          definition: definition!,
          isGenerated: Boolean(generated),
          isAlwaysIdentity: identity === "a",
          isAutoIncremented: sequence !== null,
          isDeferrableKey: isDeferrable === "t",
          ...(isArray === "t" ? { kind: "array", items: type } : type),
        };
      },
    );
  }

  /**
   * Returns the table's unique indexes, its OID and those of the tables of which it is a partition (`lineage`), and whether it
   * has foreign keys or triggers.
   */
  async ties(table: TableName): Promise<Ties> {
    const [ties] = await this.objects<Ties>(`
      SELECT EXISTS (SELECT FROM pg_constraint WHERE contype = 'f' AND t IN (conrelid, confrelid)) AS "hasForeignKeys",
        EXISTS (SELECT FROM pg_trigger WHERE tgrelid = t AND NOT tgisinternal AND tgenabled = 'O') AS "hasTriggers",
        EXISTS (
          SELECT FROM pg_class WHERE oid = t AND relkind IN ('r', 'p') AND NOT relhasrules AND NOT relrowsecurity
            AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = t AND NOT tgisinternal)
        ) AS "acceptsCopy",
        ARRAY(
          SELECT json_build_object('name', relname, 'isPrimary', indisprimary, 'columns', ${namesOf("indrelid", "indkey[:indnkeyatts - 1]")})
          FROM pg_index JOIN pg_class c ON c.oid = indexrelid WHERE indrelid = t AND indisunique
        ) AS "uniqueIndexes",
        ARRAY(
          WITH RECURSIVE up (id) AS (
            SELECT t::oid UNION ALL
            SELECT inhparent FROM up JOIN pg_inherits ON inhrelid = id JOIN pg_class c ON c.oid = id WHERE relispartition
          ) SELECT id::text FROM up
        ) AS lineage
      FROM to_regclass(${this.literal(quoteTable(this, table))}) t`);
    return ties!;
  }

  foreignKeys(namespace: string | undefined): Promise<ForeignKey[]> {
    const actionOf = (code: string): string => `CASE ${code} WHEN 'c' THEN 'CASCADE' WHEN 'n' THEN 'SET NULL' END`;
    return this.objects(`
      SELECT c.relname AS table, ${namesOf("conrelid", "conkey")} AS columns, ${actionOf("confdeltype")} AS "onDelete",
        p.relname AS parent, ${namesOf("confrelid", "confkey")} AS "parentColumns", ${actionOf("confupdtype")} AS "onUpdate"
      FROM pg_constraint JOIN pg_class c ON c.oid = conrelid JOIN pg_class p ON p.oid = confrelid
        JOIN pg_namespace n ON n.oid = c.relnamespace AND n.oid = p.relnamespace
      WHERE contype = 'f' AND NOT c.relispartition AND nspname = coalesce(${this.literal(namespace ?? null)}, current_schema())`);
  }

  /** PostgreSQL's own subscribers use this setting too. */
  async checkForeignKeys(isOn: boolean): Promise<void> {
    await this.query(`SET LOCAL session_replication_role = ${isOn ? "DEFAULT" : "replica"}`);
  }

  /** The lock must outlast this connection's transactions, so a transaction on a second connection holds it. */
  async lock(digest: string, { waits }: { waits: boolean }): Promise<Lock | undefined> {
    const holder = await connectPostgresql(this.login);
    this.lockHolders.add(holder);
    const release = async (): Promise<void> => {
      holder.client.off("error", this.close);
      this.lockHolders.delete(holder);
      await holder.query("ROLLBACK").catch(() => undefined);
      holder.close();
    };
    // At a higher level, the transaction would keep a snapshot, and so hold back VACUUM.
    const attempt = `BEGIN ISOLATION LEVEL READ COMMITTED; SET LOCAL idle_in_transaction_session_timeout = 0;
      SELECT set_config('transaction_timeout', '0', true) WHERE current_setting('transaction_timeout', true) <> '0';
      SELECT WHERE pg_try_advisory_xact_lock(${BigInt(`0x${digest.slice(1)}`)})`;
    try {
      // A statement that waited would occupy a connection of the pool, which the lock's owner may need.
      while ((await holder.execute(attempt)) === 0) {
        if (!waits) return void (await release());
        await holder.query("ROLLBACK");
        await delay(LOCK_PAUSE_MS);
      }
    } catch (error) {
      await release();
      return unlessUnsupported(error);
    }
    // No work may continue without the lock.
    holder.client.on("error", this.close);
    return { release };
  }

  /** A direct cast would round a float to 15 digits. */
  async alteration(_table: TableName, { name }: Column, change: ColumnType | "nullable"): Promise<string> {
    const column = this.quote(name);
    if (change === "nullable") return `ALTER ${column} DROP NOT NULL`;
    const type = this.typeName(change);
    return `ALTER ${column} TYPE ${type} USING ${column}::text::${type}`;
  }

  async tables(): ReturnType<Database["tables"]> {
    const { rows } = await this.query(`
      SELECT nspname, relname, relkind IN ('v', 'm'), relkind FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
      WHERE relkind IN ('r', 'p', 'v', 'm') AND NOT relispartition AND nspname !~ '^(pg_|information_schema$)'
        AND has_table_privilege(c.oid, 'SELECT')
      ORDER BY 1, 2`);
    return rows.map(([namespace, name, isView, kind]) => ({
      namespace: namespace!,
      name: name!,
      isView: isView === "t",
      isPartitioned: kind === "p",
    }));
  }

  private async objects<T>(sql: string): Promise<T[]> {
    const { rows } = await this.query(`SELECT json_strip_nulls(to_json(result)) FROM (${sql}) result`);
    return rows.map(([json]) => JSON.parse(json!) as T);
  }

  /** Returns the result of the last statement. */
  private async query(sql: string): Promise<pg.QueryArrayResult<(string | null)[]>> {
    const results = await this.send(sql, (text) => this.client.query<(string | null)[]>({ text, rowMode: "array" }));
    return [results].flat().at(-1)!;
  }

  /** The statements of one message form one transaction, which a BEGIN among them keeps open. */
  private async send<T>(sql: string, submit: (text: string) => Promise<T>): Promise<T> {
    // The status I means idle, outside a transaction.
    const text = this.client.getTransactionStatus() === "I" ? this.settings + sql : sql;
    try {
      return await submit(text);
    } catch (error) {
      // The driver reports an error before it has received the status that follows.
      await this.client.query("").catch(() => undefined);
      throw classify(error, this.login, text);
    }
  }
}

/** The settings on which the text of values and the meaning of names depend. */
function localSettings({ currentSchema = "", hasIsoIntervals }: Login): string {
  // As in SQL, only a name in double quotes keeps its case.
  const schemas = (currentSchema.match(/"(?:[^"]|"")*"|[^\s,]+/g) ?? []).map((name) =>
    name.startsWith('"')
      ? name.slice(1, -1).replaceAll('""', '"')
      : name.replace(/[A-Z]/g, (each) => each.toLowerCase()),
  );
  return [
    ...["TimeZone = 'UTC'", "DateStyle = 'ISO'", "extra_float_digits = 3", "bytea_output = 'hex'"],
    ...(hasIsoIntervals ? ["IntervalStyle = iso_8601"] : []),
    ...(schemas.length > 0 ? [`search_path = ${schemas.map(pg.escapeLiteral).join()}`] : []),
  ]
    .map((setting) => `SET LOCAL ${setting}; `)
    .join("");
}

/** SQL for the names of the columns with these numbers. */
function namesOf(table: string, numbers: string): string {
  return `ARRAY(SELECT attname FROM unnest(${numbers}) WITH ORDINALITY k(number, place)
    JOIN pg_attribute ON attrelid = ${table} AND attnum = number ORDER BY place)`;
}

function typeOf(oid: number, modifier: number): ColumnType {
  const entry = Object.entries(TYPES).find(([, names]) => (names as readonly unknown[]).includes(oid));
  const kind = (entry?.[0] ?? "string") as keyof typeof TYPES;
  if (kind.startsWith("int") && kind !== "interval")
    return { kind, scale: 0, range: integerRange(Number(kind.slice(3))) };
  if (modifier >= 0 && BOUNDED_TEXT.includes(oid)) return { kind, length: modifier - HEADER_BYTES };
  if (modifier >= 0 && /time|instant/i.test(kind)) return { kind, digits: modifier };
  if (kind !== "decimal" || modifier < 0) return { kind };
  // The scale has 11 bits with a sign (make_numeric_typmod in numeric.c).
  const packed = modifier - HEADER_BYTES;
  return { kind, precision: packed >> 16, scale: ((packed & 0x7ff) ^ 1024) - 1024 };
}

/** Classifies an error by SQLSTATE (appendix A of PostgreSQL's manual). */
function classify(cause: unknown, { host, port }: Login, sql = ""): Error {
  if (errorKindOf(cause)) return cause as Error;
  if (!(cause instanceof pg.DatabaseError)) {
    const { message, code } = cause as NodeJS.ErrnoException;
    return new RetriableError(`The connection to PostgreSQL at ${host}:${port} failed: ${message || code}.`, { cause });
  }
  const state = cause.code ?? "";
  const message = `PostgreSQL reports: ${cause.message} (${state}).`;
  const constraint = CONSTRAINTS.get(state);
  if (constraint) return new ConstraintError(message, { cause, constraint, column: cause.column });
  if (state.startsWith("22") && cause.position)
    return new LiteralError(message, {
      cause,
      statementFromLiteral: Array.from(sql)
        .slice(Number(cause.position) - 1)
        .join(""),
    });
  // These blame a value: cardinality, data exceptions, constraints, a view's CHECK OPTION, size limits, and RAISE in a
  // trigger.
  if (/^(21|22|23|44|54|P0001)/.test(state)) return new DataError(message, { cause });
  // These pass: a lost connection, a read-only server, timeouts, deadlocks, exhausted resources, locks, a shutdown and I/O
  // errors. The other errors of the classes 25 and 55, and internal errors (XX), recur with each attempt.
  if (/^(08|25006|25P0[34]|40|53|55006|55P03|57|58)/.test(state)) return new RetriableError(message, { cause });
  if (state.startsWith("28")) return new ConfigError(message, { cause, key: "connection.user" });
  const remedy = state === "42P10" ? " An upsert needs a primary key or a unique index on the key's columns." : "";
  // Only the detail names the object that depends on another.
  const dependent = /^(0A000|2BP01|42804)$/.test(state) && cause.detail ? ` ${cause.detail.replace(/\.?$/, ".")}` : "";
  return new ConfigError(message + dependent + remedy, { cause });
}
