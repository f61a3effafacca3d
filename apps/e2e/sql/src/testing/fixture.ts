import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Admin, type ClientOptions, createAdmin, createProducer, type Producer } from "@moldau/client";
import { type Ask, callerOf } from "@moldau/e2e-support";
import { type RunningSqlServer, type SqlServerOptions, startSqlServer } from "@moldau/sql-server";
import { startCluster, type TestCluster, type TestClusterOptions } from "@moldau/testkit";

export type Entity = Record<string, unknown>;

/** Sends statements and queries to one server. */
export class SqlCaller {
  readonly request: Ask;
  readonly properties: Record<string, string> = { "auto.offset.reset": "earliest" };

  constructor(
    readonly url: string,
    options?: Parameters<typeof callerOf>[1],
  ) {
    this.request = callerOf(url, options);
  }

  /** The response to statements, which start new queries at the earliest offset. */
  send<Body = Entity>(ksql: string) {
    return this.request<Body>("POST /ksql", { ksql, streamsProperties: this.properties });
  }

  /** The results of statements that must succeed. */
  async run<Result = Entity>(ksql: string): Promise<Result[]> {
    const { status, text, body } = await this.send<Result[]>(ksql);
    if (status !== 200) throw new Error(`${status} for ${ksql}: ${text}`);
    return body;
  }

  query(sql: string) {
    const body = { sql, properties: this.properties };
    return this.request("POST /query-stream", body, { accept: "application/vnd.ksqlapi.delimited.v1" });
  }

  /** The rows of a query that ends. */
  async rows(sql: string): Promise<unknown[]> {
    const { status, text } = await this.query(sql);
    if (status !== 200) throw new Error(`${status} for ${sql}: ${text}`);
    const [, ...lines] = text.trim().split("\n");
    return lines.map((line): unknown => JSON.parse(line));
  }

  /** The warning in the response header of a query that ends. */
  async warningOf(sql: string): Promise<string | undefined> {
    const response = await fetch(`${this.url}/query-stream`, { method: "POST", body: JSON.stringify({ sql }) });
    await response.text();
    return response.headers.get("moldau-warning") ?? undefined;
  }

  /** The id and the state of the query that writes a source. */
  async writerOf(source: string): Promise<{ id: string; state: string }> {
    const [shown] = await this.run<{ queries: { id: string; state: string; sinks: string[] }[] }>("SHOW QUERIES;");
    return shown!.queries.find(({ sinks }) => sinks.includes(source))!;
  }
}

/** A cluster and its SQL servers, for all tests of a file. */
export class Fixture {
  cluster!: TestCluster;
  client!: ClientOptions;
  admin!: Admin;
  producer!: Producer;
  readonly folder = mkdtempSync(join(tmpdir(), "moldau-sql-test-"));
  readonly warnings: string[] = [];
  private readonly servers: RunningSqlServer[] = [];

  constructor({ config, ...options }: TestClusterOptions, sasl?: ClientOptions["sasl"]) {
    jest.setTimeout(90_000);
    beforeAll(async () => {
      const quick = {
        "transaction.state.log.num.partitions": "2",
        "group.min.session.timeout.ms": "100",
        "group.initial.rebalance.delay.ms": "0",
        "auto.create.topics.enable": "false",
      };
      this.cluster = await startCluster({ ...options, config: { ...quick, ...config } });
      this.client = { bootstrap: this.cluster.bootstrap, sasl };
      this.admin = createAdmin(this.client);
      this.producer = createProducer(this.client);
    });
    afterAll(async () => {
      await Promise.all([this.admin, this.producer, ...this.servers].map((each) => each.close()));
      await this.cluster.stop();
      rmSync(this.folder, { recursive: true, force: true });
    });
  }

  /** A server has the same state directory at each start with its name. */
  async start(name: string, options: Partial<SqlServerOptions> = {}): Promise<RunningSqlServer> {
    const { registryUrl: url } = this.cluster;
    const server = await startSqlServer({
      client: this.client,
      host: "127.0.0.1",
      port: 0,
      stateDir: join(this.folder, name),
      registry: url === undefined ? undefined : { url },
      heartbeatIntervalMs: 30,
      retryInitialMs: 50,
      runtime: { commitIntervalMs: 20 },
      log: (level, message) => void (["warn", "error"].includes(level) && this.warnings.push(message)),
      ...options,
    });
    this.servers.push(server);
    return server;
  }

  async topics(): Promise<string[]> {
    return (await this.admin.listTopics()).map(({ name }) => name);
  }
}
