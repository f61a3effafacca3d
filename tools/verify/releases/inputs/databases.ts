// A PostgreSQL server for each site, and the release's generator of tables and transactions.
import { Client } from "pg";
import type * as Postgres from "../../connect/model/postgres";
import type * as Schema from "../../connect/model/schema";
import type * as Generator from "../../connect/model/workload";
import { loadTools } from "../load";
import type { Tree } from "../releases";
import type { Site } from "./site";

/** The manual asks for a role with REPLICATION that owns its tables. The release's `startPostgres` creates it. */
export const OWNER = { user: "app", password: "wQ4-generated-Lm8" };

/** Databases log no rows for other migrations, and the time of a connector's repair would decide the events. */
const LOGGED_MIGRATIONS = ["ALTER TABLE \\w+ DROP COLUMN", "TRUNCATE", "ALTER TABLE \\w+ ADD"].map(
  (start) => new RegExp(`^${start} [^;]*;INSERT [^;]*$`),
);

export interface Database {
  readonly port: number;
  /** With the owner's password. */
  readonly url: string;
  /** Returns the rows of the last statement, as text. */
  query(sql: string): Promise<Schema.Row[]>;
}

/** Statements, drawn by the release's model test of change capture. */
export interface Changes {
  readonly tables: readonly Schema.Table[];
  /** Creates and fills the tables. */
  readonly setup: readonly string[];
  /** Creates the tables in another database, without rows. */
  readonly schema: readonly string[];
  drawRound(): string[];
}

export class Databases {
  private readonly servers = new Map<Site, Promise<Schema.Dialect>>();
  private readonly opened = new Map<string, Promise<Database>>();
  private readonly clients: Client[] = [];

  constructor(private readonly release: Tree) {}

  /** Creates the database on its first use. */
  open(site: Site, name: string): Promise<Database> {
    const key = `${site.folder} ${name}`;
    if (!this.opened.has(key)) this.opened.set(key, this.create(site, name));
    return this.opened.get(key)!;
  }

  async execute(site: Site, name: string, statements: readonly string[]): Promise<void> {
    const database = await this.open(site, name);
    for (const statement of statements) await database.query(statement);
  }

  async drawChanges(
    site: Site,
    { seed, tables, isBrief }: { seed: number; tables: number; isBrief: boolean },
  ): Promise<Changes> {
    const { Workload, Dice, createTable } = this.tools;
    const server = await this.serverOf(site);
    const types = { ...server.types, all: await this.columnTypes(site) };
    const workload = new Workload({ ...server, types, publishesAllTables: false }, new Dice(seed));
    const setup = Array.from({ length: tables }, () => workload.newTable()).flat();
    const migrates = !isBrief && workload.tables.some(({ trait }) => trait !== "partitioned");
    const draw = (migration: RegExp) => [
      ...workload.transaction(),
      ...(migrates ? [workload.migrationLike(migration).join(";")] : []),
    ];
    return {
      tables: workload.tables,
      setup,
      schema: workload.tables.map((table) => createTable(table)),
      drawRound: () => [...LOGGED_MIGRATIONS.flatMap(draw), ...workload.transaction()],
    };
  }

  /** Large values are left out. A connector reads them again after an update, so its events would depend on its delay. */
  async columnTypes(site: Site): Promise<Schema.ColumnType[]> {
    const { all } = (await this.serverOf(site)).types;
    return all
      .map(([sql, ...values]): Schema.ColumnType => [sql, ...values.filter((each) => !each.startsWith("(SELECT"))])
      .filter((type) => type.length > 1);
  }

  async close(): Promise<void> {
    await Promise.all(this.clients.map((client) => client.end()));
    for (const server of this.servers.values()) await (await server).stop();
  }

  private get tools() {
    type Tools = typeof Postgres & typeof Schema & typeof Generator;
    return loadTools<Tools>(this.release, ["connect/model/postgres", "connect/model/schema", "connect/model/workload"]);
  }

  private serverOf(site: Site): Promise<Schema.Dialect> {
    if (!this.servers.has(site)) this.servers.set(site, this.tools.startPostgres());
    return this.servers.get(site)!;
  }

  private async create(site: Site, name: string): Promise<Database> {
    const server = await this.serverOf(site);
    await server.administer(`CREATE DATABASE ${name} OWNER ${OWNER.user}`);
    const port = Number(server.sourceConfig["database.port"]);
    const client = new Client({ ...OWNER, host: "127.0.0.1", port, database: name });
    this.clients.push(client);
    await client.connect();
    const query = async (text: string) =>
      [await client.query<Schema.Row>({ text, types: { getTypeParser: () => String } })].flat().at(-1)!.rows;
    await query(
      "CREATE EXTENSION hstore; CREATE TYPE mood AS ENUM ('sad', 'ok'); CREATE DOMAIN positive AS int CHECK (VALUE > 0)",
    );
    return { port, query, url: `postgresql://${OWNER.user}:${OWNER.password}@127.0.0.1:${port}/${name}` };
  }
}
