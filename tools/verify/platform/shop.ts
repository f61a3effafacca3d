// The manual's example with its database, its cluster, the HTTP services and a receiver of spans.
import { once } from "node:events";
import { cpSync, mkdirSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { httpsOptions } from "@moldau/client";
import { basicAuthorization, HttpClient } from "@moldau/http-client";
import type { Health } from "@moldau/inspect";
import type { Client } from "pg";
import { freePort } from "../../support/cluster";
import { PostgresServer } from "../../support/connect/postgres-server";
import { describesHostDisk } from "../pipeline/host-disk";
import { type Service, SERVICES } from "../pipeline/platform";
import { type Span, spansOf } from "../pipeline/spans";
import { ADMIN, CA, Cluster, createCertificates, KEYSTORE, type User } from "./cluster";
import { EXAMPLE } from "./installation";
import type { Machine } from "./machine";

/** The parts of the example in each process. */
const PARTS = { streams: ["billing", "analytics"], workers: ["cashier", "clerk"], consumer: ["dashboard"] };
export const APPLICATIONS = Object.keys(PARTS) as (keyof typeof PARTS)[];
export type ClientName = Service | keyof typeof PARTS;
export const CLIENTS: readonly ClientName[] = [...SERVICES, ...APPLICATIONS];

export const FORMER_WORKER = "former-connect";
export const FILES = ["-f", "resources", "--secrets", "secrets", "--owner", "default", "--prune"];

export class Shop {
  user: User = { username: "shop", password: "shop-secret" };
  /** The cluster that the shop uses now. */
  cluster!: Cluster;
  /** Connections to the captured database, and to its copy. */
  source!: Client;
  reports!: Client;
  /** The `topics.dir` of the Parquet files. */
  lakeFolder = "topics";
  readonly spans: Span[] = [];
  /** The standard output and standard error of the example's programs, across their restarts. */
  readonly printed: string[] = [];
  readonly warnings: string[] = [];
  private postgres: PostgresServer | undefined;
  private readonly urls = {} as Record<Service, string>;
  private readonly http: HttpClient;
  private readonly receiver = createServer((request, response) => {
    text(request).then(
      (body) => {
        if (request.url === "/v1/traces") this.spans.push(...spansOf(body));
        response.end("{}");
      },
      () => response.destroy(),
    );
  });

  constructor(readonly machine: Machine) {
    this.http = new HttpClient({ tls: httpsOptions({ ca: machine.path(CA) }) });
  }

  async createDatabases(): Promise<void> {
    this.postgres = await PostgresServer.start({ timezone: "UTC" });
    for (const name of ["shop", "reports"]) await this.postgres.query(`CREATE DATABASE ${name}`);
    this.source = await this.postgres.connect("shop");
    this.reports = await this.postgres.connect("reports");
    for (const file of [join(EXAMPLE, "tables.sql"), join(__dirname, "model.sql")])
      await this.source.query(readFileSync(file, "utf8"));
  }

  async deploy(): Promise<void> {
    const { machine, urls } = this;
    const { host, port, user, password } = this.postgres!;
    const receiverPort = await freePort();
    await once(this.receiver.listen(receiverPort, "127.0.0.1"), "listening");
    for (const name of SERVICES) urls[name] = `https://127.0.0.1:${await freePort()}`;
    Object.assign(machine.variables, {
      OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${receiverPort}`,
      OTEL_BSP_SCHEDULE_DELAY: "1000",
      MOLDAU_SCHEMA_REGISTRY: urls.registry,
      MOLDAU_REST: urls.rest,
      MOLDAU_SQL_SERVER: urls.sql,
      MOLDAU_CONNECT: urls.connect,
      SHOP_DB_HOST: host,
      SHOP_DB_PORT: `${port}`,
      SHOP_DB_USER: user,
      SHOP_DB_PASSWORD: password,
      SHOP_LAKE: machine.path("lake"),
      SHOP_MAIL_PORT: `${await freePort()}`,
    });
    mkdirSync(machine.path("lake"));
    cpSync(join(EXAMPLE, "resources"), machine.path("resources"), { recursive: true });
    await createCertificates(machine);
    this.cluster = await Cluster.create(machine, "primary", [this.user]);
    await Promise.all([this.start(SERVICES), this.startParts("mailbox", ["mailbox"]).printed(/is open/)]);
    const env = { CLIENT_PROPERTIES: this.cluster.clientFile(ADMIN) };
    await machine.run(["node", machine.installation.example, "setup"], { env });
    await this.apply();
    await this.start(APPLICATIONS);
  }

  async close(): Promise<void> {
    await this.machine.killAll();
    await this.postgres?.stop();
    this.receiver.close();
  }

  async start(names: readonly ClientName[]): Promise<void> {
    await Promise.all(SERVICES.filter((name) => names.includes(name)).map((name) => this.startService(name)));
    for (const name of APPLICATIONS) if (names.includes(name)) this.startParts(name, PARTS[name]);
  }

  async stop(names: readonly ClientName[], signal?: NodeJS.Signals): Promise<void> {
    await Promise.all(names.map((name) => this.machine.stop(name, signal)));
  }

  async apply(): Promise<void> {
    this.machine.write("secrets/shop/password", this.user.password);
    await this.cluster.moldau("apply", ...FILES, "--yes");
  }

  /** Changes a file of the resources. */
  edit(name: string, { from, to }: { from: string; to: string }): void {
    const content = readFileSync(this.machine.path("resources", name), "utf8");
    expect(content).toContain(from);
    this.machine.write(`resources/${name}`, content.replace(from, to));
  }

  async health(): Promise<Health> {
    const { status, stdout, output } = await this.cluster.attempt("cluster", "health", "--output", "json");
    if (stdout === "") throw new Error(output);
    const health = JSON.parse(stdout) as Health;
    expect(status).toBe(health.status === "healthy" ? 0 : 1);
    return { ...health, warnings: health.warnings.filter((warning) => !describesHostDisk(warning)) };
  }

  /** Runs a command line that Moldau has printed. */
  async follow(advice: string): Promise<void> {
    console.log(`  $ ${advice}`);
    await this.machine.run(["sh", "-c", advice], { env: this.cluster.variables });
  }

  /** Starts a second Connect worker, on a cluster that the shop does not use now. Returns its URL. */
  async startFormerWorker(cluster: Cluster): Promise<string> {
    const url = `https://127.0.0.1:${await freePort()}`;
    await this.startService("connect", { cluster, url, processName: FORMER_WORKER });
    return url;
  }

  /** A request with a body is a POST. `path` may be a whole URL. */
  async request({ username, password }: User, service: Service, path: string, body?: object, headers = {}) {
    const authorization = basicAuthorization(username, password);
    const response = await this.http.send({
      method: body ? "POST" : "GET",
      url: new URL(path, this.urls[service]),
      headers: { authorization, "content-type": "application/json", ...headers },
      body: body && JSON.stringify(body),
    });
    return { status: response.status, text: response.body.toString() };
  }

  private startParts(name: string, parts: readonly string[]) {
    const { machine, cluster } = this;
    const CLIENT_PROPERTIES = machine.write(`${name}.properties`, ...cluster.clientProperties(this.user));
    // Streams applications keep their state in the temporary directory.
    const env = { CLIENT_PROPERTIES, TMPDIR: machine.path(cluster.name) };
    const program = machine.start(name, ["node", machine.installation.example, ...parts], env);
    createInterface({ input: program.child.stdout! }).on("line", (line) => this.printed.push(line));
    createInterface({ input: program.child.stderr! }).on("line", (line) => this.warnings.push(line));
    return program;
  }

  private async startService(
    name: Service,
    { cluster = this.cluster, url = this.urls[name], processName = name as string } = {},
  ): Promise<void> {
    const { machine, urls } = this;
    const https = ["ssl.keystore.type=PEM", `ssl.keystore.location=${KEYSTORE}`];
    const registry = `schema.registry.url=${urls.registry}`;
    const converter = [
      registry,
      `schema.registry.ssl.truststore.location=${machine.path(CA)}`,
      `basic.auth.user.info=${ADMIN.username}:${ADMIN.password}`,
    ];
    const { command, keys } = {
      registry: { command: ["registry", "--config"], keys: https },
      rest: { command: ["rest", "--config"], keys: [...https, registry] },
      sql: {
        command: ["sql", "server", "--state-dir", machine.path(cluster.name, "sql")],
        keys: [
          ...cluster.clientProperties(ADMIN),
          ...https,
          `ksql.${registry}`,
          "ksql.schema.registry.basic.auth.credentials.source=SASL_INHERIT",
        ],
      },
      connect: {
        command: ["connect", "worker"],
        keys: [
          readFileSync(join(EXAMPLE, "connect.properties"), "utf8"),
          ...https.map((line) => `listeners.https.${line}`),
          ...converter.flatMap((line) => [`key.converter.${line}`, `value.converter.${line}`]),
          "group.id=moldau-connect",
          "config.storage.topic=_moldau-connect-configs",
          "offset.storage.topic=_moldau-connect-offsets",
          "status.storage.topic=_moldau-connect-status",
          `connector.allowed.paths=${machine.path("lake")}`,
        ],
      },
    }[name];
    const file = machine.write(`${processName}.properties`, `listeners=${url}`, ...keys);
    await machine.start(processName, ["moldau", ...command, file], cluster.variables).printed(/ ready: /);
  }
}
