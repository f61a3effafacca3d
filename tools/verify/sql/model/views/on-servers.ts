// The whole path: PostgreSQL, a capture or else a connector with another converter for each table, a broker, and SQL servers that are killed.
// The seed also decides whether the tables' topics are compacted meanwhile, whether the shared graph is on disk, and whether the views begin
// with changelogs.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { type Admin, createAdmin } from "@moldau/client";
import { jsonReader } from "@moldau/row-formats";
import type { Field } from "@moldau/rows";
import { parseJson, printJson } from "@moldau/schema-codecs";
import { parseType, resolveType } from "@moldau/sql";
import { Client } from "pg";
import { freePort, type LocalCluster, startLocalCluster, until } from "../../../../support/cluster";
import { ConnectApi } from "../../../../support/connect/connect-api";
import type { PostgresServer } from "../../../../support/connect/postgres-server";
import { readCommitted } from "../../deployment/read-committed";
import { ServerProcess } from "../../deployment/server-process";
import { QUICK_CLUSTER } from "../shared-cluster";
import { rowsOf } from "./oracle";
import { countOf, type Observed, type Sighting, type Subject, type Table, type TextRows, type Write } from "./subject";
import { rowsOfTopic, textOf } from "./text-rows";

/** Undefined is the worker's default, JSON with schemas. */
const CONVERTERS = [undefined, "avro.AvroConverter", "protobuf.ProtobufConverter", "json.JsonSchemaConverter"];

/** Without it, the views would skip most commits. */
const COMMIT_GAP_MS = 60;
const EAGER_COMPACTION = { "cleanup.policy": "compact", "segment.ms": "200", "min.cleanable.dirty.ratio": "0" };

export class OnServers implements Subject {
  readonly patienceMs = 90_000;
  readonly unmarkedTables = new Set<string>();
  private readonly views: string[] = [];
  private readonly seen: Sighting[] = [];
  private readonly together: Sighting[] = [];
  /** The number of records that the topic of a view had when it moved to the shared graph. */
  private readonly recordsBeforeMove = new Map<string, number>();
  private reading: Promise<void> | undefined;
  private isClosed = false;
  /** Of the server that is read continually. */
  private postgresPort = 0;
  private second: ServerProcess | undefined;
  private readonly folder = mkdtempSync(join(tmpdir(), "moldau-sql-views-"));
  private cluster: LocalCluster | undefined;
  private server: ServerProcess | undefined;
  private admin: Admin | undefined;

  constructor(
    private readonly postgres: PostgresServer,
    private readonly seed: number,
  ) {}

  private get migrates(): boolean {
    return this.seed % 4 < 2;
  }

  async capture(tables: readonly Table[]): Promise<void> {
    const cluster = (this.cluster = await startLocalCluster({
      args: ["--no-sql", "--no-rest", "--registry-port", "0", "--connect-port", "0"],
      config: { ...QUICK_CLUSTER, "log.cleaner.backoff.ms": 200 },
    }));
    const admin = (this.admin = createAdmin({ bootstrap: cluster.bootstrap }));
    const registry = await cluster.serviceUrl("registry");
    const connect = new ConnectApi(await cluster.serviceUrl("connect"));
    const { host, port, user, password } = this.postgres;
    const isCaptured = this.seed % 3 !== 0;
    const connectorOf = (table: string) => (isCaptured ? "shop" : table);
    if (!isCaptured) for (const { name } of tables) this.unmarkedTables.add(name);
    for (const [index, name] of [...new Set(tables.map((table) => connectorOf(table.name)))].entries()) {
      const converter = isCaptured ? undefined : CONVERTERS[(this.seed + index) % CONVERTERS.length];
      const settingsOf = (part: string) =>
        converter && {
          [`${part}.converter`]: `io.confluent.connect.${converter}`,
          [`${part}.converter.schema.registry.url`]: registry,
          ...(converter.startsWith("protobuf") && { [`${part}.converter.exact.schemas`]: "true" }),
        };
      await connect.put(name, {
        "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
        ...{ "database.hostname": host, "database.port": port, "database.user": user, "database.password": password },
        ...{ "database.dbname": "postgres", "topic.prefix": name },
        ...(isCaptured ? { capture: true } : { "table.include.list": `public.${name}`, "skipped.operations": "none" }),
        ...{ "slot.name": `${name}_${this.seed}`, "publication.name": `${name}_${this.seed}` },
        ...settingsOf("key"),
        ...settingsOf("value"),
      });
    }
    const start = async (name: string) =>
      ServerProcess.start(cluster.bootstrap, join(this.folder, name), {
        KSQL_KSQL_SCHEMA_REGISTRY_URL: registry,
        KSQL_MOLDAU_VIEWS_SHARED: String(!this.migrates),
        KSQL_KSQL_STREAMS_COMMIT_INTERVAL_MS: "100",
        ...(this.seed % 5 < 2 && { KSQL_MOLDAU_VIEWS_MEMORY_BYTES: "20000" }),
        KSQL_MOLDAU_POSTGRES_LISTENER: `127.0.0.1:${(this.postgresPort = await freePort())}`,
      });
    this.server = await start("first");
    if (this.seed % 2 === 0) this.second = await start("second");
    for (const { name } of tables) {
      const topic = `${connectorOf(name)}.public.${name}`;
      const hasRecords = async () =>
        (await connect.healthyStatus(connectorOf(name))) &&
        (await readCommitted(admin, topic).catch(() => [])).length > 0;
      await until(`${topic} has records`, hasRecords, { intervalMs: 500, timeoutMs: this.patienceMs });
      if (!this.migrates) await admin.alterConfigs({ type: "topic", name: topic }, EAGER_COMPACTION);
      await this.server.run(`CREATE TABLE ${name} WITH (KAFKA_TOPIC='${topic}', CHANGE_FORMAT='debezium');`);
    }
  }

  async create(name: string, select: string, partitions: number | undefined): Promise<void> {
    await this.server!.run(`CREATE VIEW ${name} ${partitions ? `WITH (partitions=${partitions})` : ""} AS ${select};`);
    this.views.push(name);
    this.reading ??= this.readContinually();
  }

  replace(name: string, select: string): Promise<void> {
    return this.server!.run(`CREATE OR REPLACE VIEW ${name} WITH (kafka_topic='${name}') AS ${select};`);
  }

  async write(writes: readonly Write[]): Promise<void> {
    // The truncate event of a connector that is not a capture has no key, so a compacted topic would reject it.
    const needsKeys = !this.migrates && this.unmarkedTables.size > 0;
    const statements = writes.map(({ sql }) => (needsKeys ? sql.replace(/^TRUNCATE/, "DELETE FROM") : sql));
    await this.postgres.query(`BEGIN; ${statements.join(";\n")}; COMMIT;`);
    await delay(COMMIT_GAP_MS);
  }

  /** The leader is killed, because it owns the shared graph. Another server takes over before it returns. */
  async crash(): Promise<void> {
    const leads = async (server: ServerProcess) => (await server.metric("moldau_sql_is_leader")) > 0;
    const { server, second } = this;
    const [leader, other] = second && (await leads(second)) ? [second, server] : [server!, second];
    await leader.program.stop("SIGKILL");
    leader.deleteState();
    if (other) await until("the other server is the leader", () => leads(other));
    await leader.restart();
  }

  async migrate(moving: readonly string[]): Promise<void> {
    if (!this.migrates) return;
    const admin = this.admin!;
    const sizes = async () =>
      String(await Promise.all(this.views.map(async (name) => (await readCommitted(admin, name)).length)));
    const before = await sizes();
    for (const server of this.second ? [this.second, this.server!] : [this.server!]) {
      await server.program.stop();
      server.env.KSQL_MOLDAU_VIEWS_SHARED = "true";
      await server.restart();
    }
    const hasChangelogs = async () =>
      (await admin.listTopics()).some(({ name }) => moving.some((view) => name.includes(`query_CVAS_${view}_`)));
    await until("the changelogs are deleted", async () => !(await hasChangelogs()), {
      intervalMs: 500,
      timeoutMs: this.patienceMs,
    });
    const after = await sizes();
    if (after !== before) throw new Error(`the move has changed the numbers of records from ${before} to ${after}`);
    for (const name of moving) this.recordsBeforeMove.set(name, (await readCommitted(admin, name)).length);
    this.seen.length = 0;
  }

  async observe(name: string): Promise<Observed> {
    const { columns, rows, warning } = await this.select(name, this.server!);
    return {
      results: {
        store: rows,
        driver: await this.ask(`SELECT * FROM ${name}`),
        topic: rowsOfTopic(columns, await readCommitted(this.admin!, name)),
      },
      reports: warning ? [warning] : [],
    };
  }

  /** A transaction marker takes an offset, so a consumer can stop wherever the offsets have a gap. */
  async sightings(names: readonly string[]): Promise<Sighting[]> {
    const sightings = this.seen.filter(({ results }) => Object.keys(results).every((name) => names.includes(name)));
    for (const name of names) {
      const [{ columns }, records] = [await this.select(name, this.server!), await readCommitted(this.admin!, name)];
      for (const [index, { offset }] of records.entries()) {
        if (records[index + 1]?.offset === offset + 1 || index + 1 < (this.recordsBeforeMove.get(name) ?? 0)) continue;
        sightings.push({
          reader: `the topic of ${name}`,
          results: { [name]: rowsOfTopic(columns, records.slice(0, index + 1)) },
        });
      }
    }
    if (names.length > 1)
      await until("a query has read several views", () => this.countTogether().then(() => this.together.length > 0));
    return [...sightings, ...this.together];
  }

  /** A request can fail during a crash. A view that has not been computed yet must wait or fail too. */
  private async readContinually(): Promise<void> {
    for (let turn = 0; !this.isClosed; turn++) {
      await delay(5);
      const name = this.views[turn % this.views.length]!;
      const rows = await this.ask(`SELECT * FROM ${name}`).catch(() => undefined);
      if (rows) this.seen.push({ reader: `a reader of ${name}`, results: { [name]: rows } });
      if (turn % 4 === 0) await this.countTogether().catch(() => undefined);
    }
  }

  private async followingViews(): Promise<string[]> {
    const response = await fetch(`${(this.second ?? this.server!).url}/ksql`, {
      method: "POST",
      body: '{"ksql":"SHOW VIEWS;"}',
    });
    const [{ views }] = (await response.json()) as [{ views: { name: string; followsCommits: boolean }[] }];
    return views.flatMap(({ name, followsCommits }) => (followsCommits ? name : []));
  }

  /** One query over all views that claim to follow commits. */
  private async countTogether(): Promise<void> {
    const names = await this.followingViews();
    if (names.length < 2) return;
    const rows = await this.ask(names.map((name) => `SELECT '${name}', COUNT(*) FROM ${name}`).join(" UNION ALL "));
    const results = Object.fromEntries(rows.map(([name, count]) => [countOf(name!), [[count!]]]));
    this.together.push({ reader: "a query over several views", results });
  }

  /** Reads as drivers do, which show no notices. */
  private async ask(text: string): Promise<TextRows> {
    const client = new Client({ host: "127.0.0.1", port: this.postgresPort, user: "model" }).on("error", () => {});
    try {
      await client.connect();
      return await rowsOf(client, text);
    } finally {
      await client.end();
    }
  }

  private async select(
    name: string,
    { url }: ServerProcess,
  ): Promise<{ columns: Field[]; rows: TextRows; warning: string | null }> {
    const response = await fetch(`${url}/query-stream`, {
      method: "POST",
      body: JSON.stringify({ sql: `SELECT * FROM ${name};` }),
    });
    const [head, ...lines] = (await response.text()).trim().split("\n");
    if (!response.ok) throw new Error(head);
    const { columnNames, columnTypes } = JSON.parse(head!) as Record<"columnNames" | "columnTypes", string[]>;
    const columns = columnNames.map((each, index) => ({
      name: each,
      type: resolveType(parseType(columnTypes[index]!)),
    }));
    const rows = lines.map((line) =>
      textOf(
        columns,
        (parseJson(line) as unknown[]).map((json, index) => jsonReader(columns[index]!.type)(printJson(json))),
      ),
    );
    return { columns, rows, warning: response.headers.get("moldau-warning") };
  }

  async close(): Promise<void> {
    this.isClosed = true;
    const stops = [this.server?.program, this.second?.program, this.cluster].flatMap(
      (each) => each?.stop("SIGKILL") ?? [],
    );
    await Promise.all([this.admin?.close(), this.reading, ...stops]);
    await this.postgres.query("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active");
    rmSync(this.folder, { recursive: true, force: true });
  }
}
