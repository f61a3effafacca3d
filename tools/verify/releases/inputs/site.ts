// A secured cluster with its services, which keeps its data and its ports while releases replace each other.
import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import { request } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { json } from "node:stream/consumers";
import { type Admin, createAdmin } from "@moldau/client";
import { bundleOf, freePorts, type LocalCluster, Program, startLocalCluster, until } from "../../../support/cluster";
import type { Tree } from "../releases";
import type { Side } from "./lockstep";

export const QUICK_CLUSTER = {
  "group.initial.rebalance.delay.ms": 0,
  "offsets.topic.num.partitions": 1,
  "transaction.state.log.num.partitions": 1,
};
/** The password of every user except the administrator. */
export const PASSWORD = "kT7-generated-Zq2";
const SERVICES = ["registry", "sql", "connect"] as const;
const COMMAND_MS = 180_000;

type Service = (typeof SERVICES)[number];

export type SqlProperties = Readonly<Record<string, string>>;

/** What runs on a site during one round. */
export interface Installation extends Side {
  readonly tree: Tree;
}

export interface CommandResult {
  readonly status: number | null;
  readonly output: string;
  readonly errors: string;
}

export function jaasConfigOf(user: string, password = PASSWORD): string {
  return `org.apache.kafka.common.security.scram.ScramLoginModule required username="${user}" password="${password}";`;
}

export class Site implements Side {
  readonly data: string;
  private installation!: Installation;
  private cluster: LocalCluster | undefined;
  private adminClient: Admin | undefined;
  private readonly relays = new Map<string, Promise<Server>>();

  static async create(folder: string): Promise<Site> {
    mkdirSync(folder, { recursive: true });
    const [kafka, admin, registry, sql, connect] = (await freePorts(5)) as [number, number, number, number, number];
    return new Site(folder, { kafka, admin, registry, sql, connect });
  }

  private constructor(
    readonly folder: string,
    private readonly ports: Readonly<Record<Service | "kafka" | "admin", number>>,
  ) {
    this.data = join(folder, "data");
  }

  get state(): string {
    return this.installation.state;
  }

  get tree(): Tree {
    return this.installation.tree;
  }

  get admin(): Admin {
    return (this.adminClient ??= createAdmin(this.clientOptions()));
  }

  /** The options of a client of the administrator. */
  clientOptions() {
    const sasl = { mechanism: "SCRAM-SHA-512", username: "admin", password: this.passwordOf("admin") } as const;
    return { bootstrap: [`127.0.0.1:${this.ports.kafka}`], tls: { ca: this.caFile }, sasl };
  }

  async start(installation: Installation): Promise<void> {
    this.installation = installation;
    this.cluster = await startLocalCluster({
      data: this.data,
      port: this.ports.kafka,
      adminPort: this.ports.admin,
      config: QUICK_CLUSTER,
      args: ["--secure", "--no-rest", ...SERVICES.flatMap((name) => [`--${name}-port`, `${this.ports[name]}`])],
      launch: (args) =>
        Program.node([bundleOf("standalone", installation.tree.directory), ...args], this.processOptions),
    });
  }

  /** A service loads on its first request, and then reads what it has stored. */
  async untilReady(service: "sql" | "connect", timeoutMs: number): Promise<void> {
    const url = `${await this.url(service, "admin")}/${service === "sql" ? "healthcheck" : "connectors"}`;
    let text = "";
    const isReady = async () => {
      const response = await fetch(url);
      text = await response.text();
      return response.ok && !text.includes('"isHealthy":false');
    };
    await until(() => `${service} is ready: ${text}`, isReady, { timeoutMs, intervalMs: 300 });
  }

  async stop(signal?: NodeJS.Signals): Promise<void> {
    await this.adminClient?.close();
    await this.cluster?.stop(signal);
    this.adminClient = this.cluster = undefined;
  }

  async close(): Promise<void> {
    for (const relay of await Promise.all(this.relays.values())) relay.close().closeAllConnections();
    await this.stop();
  }

  /** Runs the installed command with the credentials of a user. */
  moldau(user: string, words: readonly string[], input = ""): Promise<CommandResult> {
    const launcher = join(this.installation.tree.directory, "apps/cli/bin/moldau.cjs");
    const args = [launcher, ...words, "--command-config", this.propertiesOf(user)];
    return new Promise((resolve) => {
      const options = { ...this.processOptions, timeout: COMMAND_MS, killSignal: "SIGKILL" as const };
      const child = execFile(process.execPath, args, options, (_, output, errors) =>
        resolve({ status: child.exitCode, output, errors }),
      );
      child.stdin!.on("error", () => undefined).end(input);
    });
  }

  /** Returns the command's output. @throws with its message, unless it exits with status 0 */
  async succeed(user: string, words: readonly string[], input?: string): Promise<string> {
    const { status, output, errors } = await this.moldau(user, words, input);
    if (status !== 0) throw new Error(`exit status ${status}: ${errors || output}`);
    return output;
  }

  /** A plain URL that leads to a service with a user's credentials, because the releases' generators know neither TLS nor users. */
  async url(service: Service, user: string, sqlProperties?: SqlProperties): Promise<string> {
    const key = JSON.stringify([service, user, sqlProperties]);
    if (!this.relays.has(key)) this.relays.set(key, this.relay(this.ports[service], user, sqlProperties));
    return `http://127.0.0.1:${((await this.relays.get(key)!).address() as AddressInfo).port}`;
  }

  /** The release's programs have no parameter for properties, so the relay adds `sqlProperties` to their requests. */
  private async relay(port: number, user: string, sqlProperties: SqlProperties | undefined): Promise<Server> {
    const target = {
      host: "127.0.0.1",
      port,
      agent: false,
      ca: readFileSync(this.caFile),
      auth: `${user}:${this.passwordOf(user)}`,
    };
    const server = createServer({ keepAliveTimeout: 0 }, (incoming, outgoing) => {
      const headers = { ...incoming.headers, host: `127.0.0.1:${port}` };
      if (sqlProperties) delete headers["content-length"];
      const forwarded = request({ ...target, method: incoming.method, path: incoming.url, headers }, (response) => {
        outgoing.writeHead(response.statusCode!, response.headers).flushHeaders();
        pipeline(response, outgoing, () => forwarded.destroy());
      });
      forwarded.on(
        "error",
        ({ message }) => outgoing.headersSent || outgoing.writeHead(502).end(JSON.stringify({ message })),
      );
      if (!sqlProperties) return void incoming.pipe(forwarded);
      const field = incoming.url === "/query-stream" ? "properties" : "streamsProperties";
      const withProperties = (body: Record<string, object>) => ({
        ...body,
        [field]: { ...body[field], ...sqlProperties },
      });
      json(incoming).then(
        (body) => forwarded.end(JSON.stringify(withProperties(body as Record<string, object>))),
        (error: Error) => forwarded.destroy(error),
      );
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    return server;
  }

  private get caFile(): string {
    return join(this.data, "security/ca.crt");
  }

  private get processOptions() {
    const own = { PATH: process.env["PATH"], HOME: this.folder, MOLDAU_ADMIN: `http://127.0.0.1:${this.ports.admin}` };
    return {
      cwd: this.folder,
      env: { ...own, KSQL_KSQL_STREAMS_AUTO_OFFSET_RESET: "earliest" },
    };
  }

  private passwordOf(user: string): string {
    return user === "admin" ? readFileSync(join(this.data, "security/admin/password"), "utf8").trim() : PASSWORD;
  }

  private propertiesOf(user: string): string {
    const { kafka, registry, sql, connect } = this.ports;
    const properties = {
      "bootstrap.servers": `127.0.0.1:${kafka}`,
      "security.protocol": "SASL_SSL",
      "sasl.mechanism": "SCRAM-SHA-512",
      "sasl.jaas.config": jaasConfigOf(user, this.passwordOf(user)),
      "ssl.truststore.type": "PEM",
      "ssl.truststore.location": this.caFile.replaceAll("\\", "/"),
      "schema.registry.url": `https://127.0.0.1:${registry}`,
      "ksql.server.url": `https://127.0.0.1:${sql}`,
      "connect.url": `https://127.0.0.1:${connect}`,
    };
    // Commands of one user run side by side, so each gets its own file.
    const path = join(this.folder, `${crypto.randomUUID()}.properties`);
    writeFileSync(
      path,
      Object.entries(properties)
        .map((entry) => `${entry.join("=")}\n`)
        .join(""),
    );
    return path;
  }
}
