// A secured platform in which each role, each HTTP service and each program of the example is a process.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type Admin, createAdmin, httpsOptions, optionsFromProperties } from "@moldau/client";
import { basicAuthorization, HttpClient } from "@moldau/http-client";
import { freePort, launcher, type LocalCluster, Program, startLocalCluster } from "../../support/cluster";
import { temporaryFolder } from "../../support/suites";

export const SERVICES = ["registry", "rest", "sql", "connect"] as const;
export type Service = (typeof SERVICES)[number];
export type Stage = "shop" | "billing" | "cashier" | "mailer";

const root = join(__dirname, "../../..");
const example = (file: string) => join(root, "docs/examples/pipeline", file);

export class Platform {
  readonly folder = temporaryFolder("pipeline");
  readonly programs = new Map<Service | Stage, Program>();
  cluster!: LocalCluster;
  private readonly data = join(this.folder, "data");
  private readonly urls = {} as Record<Service, string>;
  private ports = { port: 0, adminPort: 0 };
  private session = "";

  constructor(private readonly collectorUrl: string) {}

  async start(): Promise<void> {
    for (const name of SERVICES) this.urls[name] = `https://127.0.0.1:${await freePort()}`;
    this.ports.adminPort = await freePort();
    await this.startCluster();
    // The cluster has chosen ports below those of outgoing connections, and keeps them at a restart.
    this.ports.port = Number(this.cluster.bootstrap[0]!.split(":")[1]);
    for (const name of SERVICES) await this.startService(name);
    await this.runExample("setup").printed(/is set up/);
  }

  async stop(): Promise<void> {
    await Promise.all([...this.programs.values()].map((program) => program.stop("SIGKILL")));
    await (this.cluster as LocalCluster | undefined)?.stop();
  }

  async startCluster(): Promise<void> {
    const { urls } = this;
    this.cluster = await startLocalCluster({
      ...this.ports,
      data: this.data,
      args: ["--secure", "--split", "--gateways", "2", "--restart", "never", ...SERVICES.map((name) => `--no-${name}`)],
      config: {
        "group.initial.rebalance.delay.ms": 0,
        "moldau.group.lag.interval.ms": 2_000,
        "moldau.console.schema.registry.url": urls.registry,
        "moldau.console.sql.url": urls.sql,
        "moldau.console.connect.url": urls.connect,
        "moldau.console.trace.urls": urls.rest,
      },
      launch: (args) => Program.node([launcher, ...args], { env: this.env }),
    });
    ({ session: this.session } = await this.console<{ session: string }>("login", this.administrator));
  }

  /** `name` is that of the process, such as `broker-1`. */
  killNode(name: string): void {
    process.kill(Number(readFileSync(join(this.data, "run", `${name}.pid`), "utf8")), "SIGKILL");
  }

  async startService(name: Service): Promise<void> {
    const { registry } = this.urls;
    const client = readFileSync(this.secret("admin/client.properties"), "utf8")
      .split("\n")
      .filter((line) => /^\w/.test(line));
    const https = ["ssl.keystore.type=PEM", `ssl.keystore.location=${this.secret("server/keystore.pem")}`];
    const { command, keys } = {
      registry: { command: ["registry", "--config"], keys: https },
      rest: { command: ["rest", "--config"], keys: [...https, `schema.registry.url=${registry}`] },
      sql: {
        command: ["sql", "server", "--state-dir", join(this.folder, "sql")],
        keys: [
          ...client,
          ...https,
          `ksql.schema.registry.url=${registry}`,
          "ksql.schema.registry.basic.auth.credentials.source=SASL_INHERIT",
        ],
      },
      connect: {
        command: ["connect", "worker"],
        keys: [
          ...https.map((line) => `listeners.https.${line}`),
          ...["config", "offset", "status"].map((kind) => `${kind}.storage.topic=_connect-${kind}`),
          "group.id=connect",
          "moldau.trace.sample.ratio=1",
        ],
      },
    }[name];
    const file = join(this.folder, `${name}.properties`);
    writeFileSync(file, [`listeners=${this.urls[name]}`, ...keys].join("\n"));
    const program = this.command(...command, file);
    this.programs.set(name, program);
    await program.printed(/ ready: /);
  }

  startStage(name: Stage): void {
    this.programs.set(name, this.runExample(name));
  }

  /** Runs the CLI as the administrator, and returns its output whatever its status. */
  async moldau(...args: string[]): Promise<string> {
    const program = this.command(...args);
    await program.ended;
    return program.output;
  }

  async withAdmin(use: (admin: Admin) => Promise<unknown>): Promise<void> {
    const settings = await optionsFromProperties(readFileSync(this.secret("admin/client.properties"), "utf8"));
    const admin = createAdmin({ ...settings, bootstrap: this.cluster.bootstrap });
    await use(admin).finally(() => admin.close());
  }

  async console<T>(path: string, body?: object): Promise<T> {
    const response = await fetch(`${this.cluster.adminUrl}/console/api/${path}`, {
      headers: { "content-type": "application/json", "moldau-session": this.session },
      ...(body && { method: "POST", body: JSON.stringify(body) }),
    });
    if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
    return (await response.json()) as T;
  }

  async request(service: Service, route: string, body?: object, headers = {}) {
    const { user, password } = this.administrator;
    const [method, path] = route.split(" ") as [string, string];
    const http = new HttpClient({ tls: httpsOptions({ ca: this.secret("ca.crt") }), agent: { keepAlive: false } });
    const response = await http.send({
      method,
      url: new URL(path, this.urls[service]),
      headers: { authorization: basicAuthorization(user, password), "content-type": "application/json", ...headers },
      body: body && JSON.stringify(body),
    });
    return { status: response.status, text: response.body.toString() };
  }

  private command(...args: string[]): Program {
    return Program.node([launcher, ...args, "--command-config", this.secret("admin/client.properties")], {
      env: this.clientEnv,
    });
  }

  private runExample(part: Stage | "setup"): Program {
    const imports = ["tsx", pathToFileURL(example("tracing.ts")).href].flatMap((each) => ["--import", each]);
    const env = { ...this.clientEnv, OTEL_SERVICE_NAME: part };
    return Program.node(["--conditions=@moldau/source", ...imports, example("main.ts"), part], { env, cwd: root });
  }

  private get env() {
    return { ...process.env, OTEL_EXPORTER_OTLP_ENDPOINT: this.collectorUrl, OTEL_BSP_SCHEDULE_DELAY: "1000" };
  }

  private get clientEnv() {
    return {
      ...this.env,
      CLIENT_PROPERTIES: this.secret("admin/client.properties"),
      MOLDAU_ADMIN: this.cluster.adminUrl,
      MOLDAU_SCHEMA_REGISTRY: this.urls.registry,
      MOLDAU_REST: this.urls.rest,
      MOLDAU_SQL_SERVER: this.urls.sql,
      MOLDAU_CONNECT: this.urls.connect,
    };
  }

  private get administrator() {
    return { user: "admin", password: readFileSync(this.secret("admin/password"), "utf8").trim() };
  }

  private secret(name: string): string {
    return join(this.data, "security", name);
  }
}
