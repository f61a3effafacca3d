/**
 * Implements `Database` for MySQL and MariaDB with the driver mysql2: quoting, statements, queries of the catalog, and the
 * classification of the server's errors.
 */
import { setTimeout as delay } from "node:timers/promises";
import { ConfigError, DataError, errorKindOf, RetriableError } from "@moldau/connect";
import { checkedSocket, type ForeignKey, parseForeignKeys } from "@moldau/connectors-kit";
import mysql from "mysql2";
import {
  type Cell,
  type Column,
  type ColumnType,
  ConstraintError,
  type Database,
  type Lock,
  quoteTable,
  type Rows,
  type StatementOptions,
  TableLimitError,
  type TableName,
  type Ties,
  unlessUnsupported,
} from "./database";
import { CONNECT_TIMEOUT_MS, KEEP_ALIVE_MS, type Login } from "./login";
import { MysqlSession, VARIABLES } from "./mysql-session";
import { columnOfField, SCALE_MAX, typeNameOf, typeOfName } from "./mysql-types";

const MARIADB_SCALE_MAX = 38;
const LOCK_PAUSE_MS = 100;
const NUMBER = /^-?\d+(\.\d+)?$/;
const DATE_KINDS = new Set(["date", "timestamp", "instant"]);

/** Errors that a value causes, but whose SQLSTATE is not of class 22 or 23: invalid text, a check, a name, a SIGNAL. */
const DATA_ERRORS = new Set([1265, 1366, 1300, 3819, 4025, 1059, 1166, 1644, 1153, 3988]);
const CONSTRAINTS = new Map(
  Object.entries({
    1062: "unique",
    1451: "foreign key",
    1452: "foreign key",
    1048: "not null",
    1364: "not null",
  } as const),
);
/** Too many parts of a key, too long a key, too long a name, too many columns, too wide a row, a key of an unsuitable type. */
const TABLE_LIMITS = new Set([1070, 1071, 1709, 1103, 1117, 1118, 1170, 3152, 4028]);
/** InnoDB's limits as the cause of "Can't create table". */
const ENGINE_LIMITS = /\(errno: (139|185)\b/;
/** A full disk or table, too many connections, a shutdown, locks, a replica, an interrupted statement. */
const OUTAGES = new Set([3, 1021, 1030, 1040, 1053, 1114, 1180, 1203, 1205, 1213, 1290, 1317, 1836, 1927, 4031]);

export async function connectMysql(login: Login, usesTls = login.tlsMode !== "disable"): Promise<Mysql> {
  const { host, port, database, user, password, tlsMode, allowPublicKeyRetrieval } = login;
  const client = mysql.createConnection({
    stream: checkedSocket(login.access, login).connect().setNoDelay().setKeepAlive(true, KEEP_ALIVE_MS),
    host,
    port,
    database,
    user,
    password,
    allowPublicKeyRetrieval,
    ...(usesTls && { ssl: login.tls }),
    flags: ["-LOCAL_FILES"],
    connectTimeout: CONNECT_TIMEOUT_MS,
    charset: "utf8mb4",
    multipleStatements: true,
    disableEval: true,
    rowsAsArray: true,
    // The driver would turn a shape into objects without its SRID.
    typeCast: (field, next) => (field.type === "GEOMETRY" ? field.buffer() : next()),
    dateStrings: true,
    jsonStrings: true,
    supportBigNumbers: true,
    bigNumberStrings: true,
  });
  const connection = new Mysql(client, login);
  try {
    await connection.start();
    return connection;
  } catch (error) {
    connection.close();
    const hasNoTls = ((error as Error).cause as mysql.QueryError | undefined)?.code === "HANDSHAKE_NO_SSL_SUPPORT";
    if (usesTls && tlsMode === "prefer" && hasNoTls) return connectMysql(login, false);
    throw error;
  }
}

class Mysql implements Database {
  readonly dialect = "mysql";
  readonly name: string;
  scaleMax = SCALE_MAX;
  private isMariadb = false;
  private checksForeignKeys = true;
  private session!: MysqlSession;
  private readonly lockHolders = new Set<Mysql>();
  /** Fails the running statement. The driver does not do that after `destroy`, or while it streams a result. */
  private interrupt: ((error: Error) => void) | undefined;

  constructor(
    private readonly client: mysql.Connection,
    private readonly login: Login,
  ) {
    this.name = login.database;
    client.on("error", (error: Error) => this.interrupt?.(error));
    login.signal.addEventListener("abort", this.close);
  }

  async start(): Promise<void> {
    const [[version, charset, collation, ...values]] = await this.send<[string[]]>(`
      SELECT version(), @@character_set_client,
        (SELECT default_collate_name FROM information_schema.character_sets WHERE character_set_name = 'utf8mb4'),
        ${VARIABLES.map((name) => `@@${name}`).join()}`);
    const found = Object.fromEntries(
      VARIABLES.map((name, index) => [name, name.endsWith("_timeout") ? Number(values[index]) : values[index]!]),
    );
    // A server can be set to ignore the character set that a client names when it connects.
    if (charset !== "utf8mb4") await this.send("SET NAMES utf8mb4");
    this.session = new MysqlSession(found, collation!);
    this.isMariadb = version!.includes("MariaDB");
    if (this.isMariadb) this.scaleMax = MARIADB_SCALE_MAX;
  }

  readonly close = (): void => {
    this.login.signal.removeEventListener("abort", this.close);
    this.client.destroy();
    for (const holder of this.lockHolders) holder.close();
    this.interrupt?.(new Error("the connection was closed"));
  };

  quote(name: string): string {
    return mysql.escapeId(name, true);
  }

  literal(cell: Cell, { scale, kind }: ColumnType): string {
    if (cell === null) return "NULL";
    if (typeof cell !== "string") return `X'${Buffer.from(cell).toString("hex")}'`;
    // The server compares a FLOAT as the double that equals it, so the shortest digits would not find its row.
    const float = kind === "float32" && cell.trim() !== "" ? Math.fround(Number(cell)) : NaN;
    if (Number.isFinite(float)) return `'${float}'`;
    // The server compares a number with a string as doubles, which cannot tell large keys apart.
    return (scale !== undefined || kind === "bits") && NUMBER.test(cell) ? cell : mysql.escape(cell);
  }

  typeName(type: ColumnType, key?: readonly ColumnType[]): string {
    return typeNameOf(type, { key, isMariadb: this.isMariadb });
  }

  onConflict(keys: readonly string[], others: readonly string[]): string {
    const updates = (others.length > 0 ? others : keys).map((name) => `${name} = VALUES(${name})`);
    return `ON DUPLICATE KEY UPDATE ${updates.join(", ")}`;
  }

  async execute(sql: string): Promise<number> {
    const result = await this.query<mysql.ResultSetHeader | unknown[]>(
      this.checksForeignKeys ? sql : this.withoutForeignKeys(sql),
    );
    return Array.isArray(result) ? result.length : result.affectedRows;
  }

  async rows(sql: string): Promise<Cell[][]> {
    const rows = await this.query<(Cell | number)[][]>(sql);
    return rows.map((row) => row.map((cell) => (typeof cell === "number" ? String(cell) : cell)));
  }

  async *select(sql: string, batchSize: number): AsyncIterable<Rows> {
    await this.query("START TRANSACTION READ ONLY");
    // A prepared statement returns floats exactly, while the text protocol returns six digits.
    const stream = this.client.execute(sql).stream({ highWaterMark: batchSize });
    this.interrupt = (error) => stream.destroy(error);
    let columns: Column[] = [];
    let rows: Cell[][] = [];
    const cellOf = (cell: Cell | number, index: number): Cell => {
      if (typeof cell === "number") return String(cell);
      const isDate = this.login.readsZeroDatesAsNull && DATE_KINDS.has(columns[index]!.kind);
      return isDate && String(cell).startsWith("0000-00-00") ? null : cell;
    };
    stream.on("fields", (fields: mysql.FieldPacket[]) => (columns = fields.map(columnOfField)));
    try {
      for await (const row of stream as AsyncIterable<(Cell | number)[]>) {
        rows.push(row.map(cellOf));
        if (rows.length < batchSize) continue;
        yield { columns, rows };
        rows = [];
      }
    } catch (error) {
      throw classify(error, this.login);
    }
    this.client.unprepare(sql);
    await this.query("ROLLBACK");
    yield { columns, rows };
  }

  async describe({ namespace = this.name, name }: TableName): Promise<Column[]> {
    const rows = await this.query<(string | number | null)[][]>(`
      SELECT column_name, is_nullable, data_type, column_type, extra, collation_name FROM information_schema.columns
      WHERE table_schema = ${mysql.escape(namespace)} AND table_name = ${mysql.escape(name)} ORDER BY ordinal_position`);
    const mayBeJson = ([, , type, , , collation]: unknown[]) => type === "longtext" && collation === "utf8mb4_bin";
    // MariaDB's JSON is text with a check.
    const creation = this.isMariadb && rows.some(mayBeJson) ? await this.createStatement({ namespace, name }) : "";
    const isJson = (column: unknown) => creation.includes(` CHECK (json_valid(${this.quote(String(column))}))`);
    return rows.map(([name, isNullable, type, definition, extra, collation]) => ({
      name: String(name),
      nativeName: String(type),
      definition: isJson(name) ? "json" : [definition, collation].filter(Boolean).join(" COLLATE "),
      isGenerated: /(VIRTUAL|STORED) GENERATED/.test(String(extra)),
      isAutoIncremented: String(extra).includes("auto_increment"),
      isNullable: isNullable === "YES",
      looseCollation: String(collation).endsWith("_ci") ? String(collation) : undefined,
      mayReadAsNull: this.login.readsZeroDatesAsNull && DATE_KINDS.has(typeOfName(String(definition)).kind),
      ...typeOfName(String(definition)),
    }));
  }

  /** Returns the table's unique indexes, and whether it has foreign keys. */
  async ties({ namespace = this.name, name }: TableName): Promise<Ties> {
    const rows = await this.query<[string, string, string | null][]>(`
      SELECT constraint_name, column_name, referenced_table_name FROM information_schema.key_column_usage
      WHERE table_schema = ${mysql.escape(namespace)} AND table_name = ${mysql.escape(name)}`);
    const unique = rows.filter(([, , parent]) => parent === null);
    const uniqueIndexes = [...new Set(unique.map(([index]) => index))].map((name) => ({
      name,
      isPrimary: name === "PRIMARY",
      columns: unique.flatMap(([index, column]) => (index === name ? column : [])),
    }));
    return { uniqueIndexes, hasForeignKeys: unique.length < rows.length, hasTriggers: false };
  }

  async foreignKeys(namespace = this.name): Promise<ForeignKey[]> {
    const children = await this.query<[string][]>(`
      SELECT DISTINCT table_name FROM information_schema.key_column_usage
      WHERE table_schema = ${mysql.escape(namespace)} AND referenced_table_name IS NOT NULL`);
    const keys: ForeignKey[] = [];
    for (const [name] of children)
      keys.push(...parseForeignKeys(name, { statement: await this.createStatement({ namespace, name }) }));
    return keys;
  }

  checkForeignKeys(isOn: boolean): Promise<void> {
    this.checksForeignKeys = isOn;
    return Promise.resolve();
  }

  /** MySQL has no setting that ends with a transaction, so each statement turns the checks off for itself. */
  private withoutForeignKeys(sql: string): string {
    return sql.replace(/^\s*(INSERT|UPDATE|DELETE)\b/, (verb) =>
      this.isMariadb
        ? `SET STATEMENT foreign_key_checks = 0 FOR ${verb}`
        : `${verb} /*+ SET_VAR(foreign_key_checks = OFF) */`,
    );
  }

  /** The lock belongs to a session, so a transaction on a second connection keeps that session until the lock is released. */
  async lock(digest: string, { waits }: { waits: boolean }): Promise<Lock | undefined> {
    const holder = await connectMysql(this.login);
    this.lockHolders.add(holder);
    const release = async (): Promise<void> => {
      holder.client.off("error", this.close);
      this.lockHolders.delete(holder);
      for (const sql of [`DO RELEASE_LOCK('moldau ${digest}')`, "ROLLBACK"])
        await holder.query(sql).catch(() => undefined);
      holder.close();
    };
    try {
      // A statement that waited would occupy a connection of the pool, which the lock's owner may need.
      for (;;) {
        await holder.query("BEGIN");
        if ((await holder.rows(`SELECT GET_LOCK('moldau ${digest}', 0)`))[0]![0] !== "0") break;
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

  async withOptions(options: StatementOptions, work: () => Promise<void>): Promise<void> {
    const former = this.session.options;
    this.session.options = { ...former, ...options };
    await work().finally(() => (this.session.options = former));
  }

  /** MODIFY replaces the whole definition, so it must repeat the column's other attributes. */
  async alteration(table: TableName, column: Column, change: ColumnType | "nullable"): Promise<string> {
    const start = `  ${this.quote(column.name)} `;
    const line = (await this.createStatement(table)).split("\n").find((each) => each.startsWith(start)) ?? "";
    const definition = line.slice(start.length).replace(/,$/, "");
    if (change === "nullable") return `MODIFY${start}${definition.replace(" NOT NULL", "")}`;
    // A column that keeps its kind keeps its character set, and TIMESTAMP its meaning.
    const string = change.length === undefined ? "LONGTEXT" : `VARCHAR(${change.length})`;
    const kept = change.kind === column.kind && { string, instant: "TIMESTAMP(6)" }[column.kind as string];
    return `MODIFY${start}${definition.replace(/^\w+(\([\d,]+\))?( unsigned)?( zerofill)?/, kept || this.typeName(change))}`;
  }

  async tables(): ReturnType<Database["tables"]> {
    const schemas = this.name ? "= database()" : "NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')";
    const rows = await this.query<string[][]>(
      `SELECT table_schema, table_name, table_type FROM information_schema.tables WHERE table_schema ${schemas} ORDER BY 1, 2`,
    );
    return rows.map(([namespace, name, type]) => ({
      namespace: this.name || namespace!,
      name: name!,
      isView: type === "VIEW",
    }));
  }

  private async createStatement(table: TableName): Promise<string> {
    return (await this.query<string[][]>(`SHOW CREATE TABLE ${quoteTable(this, table)}`))[0]![1]!;
  }

  private async query<Result>(sql: string): Promise<Result> {
    const { text, index, cleanup } = this.session.messageOf(sql);
    try {
      return index === undefined ? await this.send<Result>(text) : (await this.send<Result[]>(text))[index]!;
    } catch (error) {
      const isRejected = ((error as Error).cause as mysql.QueryError | undefined)?.sqlState !== undefined;
      if (cleanup && isRejected) await this.send(cleanup).catch(() => undefined);
      throw error;
    }
  }

  private send<Result>(sql: string): Promise<Result> {
    return new Promise((resolve, reject) => {
      const fail = (this.interrupt = (error) => reject(classify(error, this.login)));
      this.client.query(sql, (error, result) => (error ? fail(error) : resolve(result as Result)));
    });
  }
}

/** Decides whether an error blames a record (data), is an outage (retriable), or needs an operator (config). */
function classify(cause: unknown, { host, port }: Login): Error {
  if (errorKindOf(cause)) return cause as Error;
  const { message, code, errno = 0, sqlState } = cause as mysql.QueryError;
  if (sqlState === undefined) {
    return new RetriableError(`The connection to MySQL at ${host}:${port} failed: ${message || code}.`, { cause });
  }
  const text = `MySQL reports: ${message} (${errno}).`;
  const constraint = CONSTRAINTS.get(String(errno));
  if (constraint) return new ConstraintError(text, { cause, constraint, column: /'(.*?)' /.exec(message)?.[1] });
  if (DATA_ERRORS.has(errno) || /^2[23]/.test(sqlState)) return new DataError(text, { cause });
  if (TABLE_LIMITS.has(errno) || ENGINE_LIMITS.test(message)) return new TableLimitError(text, { cause });
  if (OUTAGES.has(errno) || sqlState.startsWith("08")) return new RetriableError(text, { cause });
  return new ConfigError(text, { cause, ...(sqlState === "28000" && { key: "connection.user" }) });
}
