import { rmSync } from "node:fs";
import { bundleOf, freePort, Program } from "../../../support/cluster";

const REQUEST_TIMEOUT_MS = 120_000;

/** The standalone SQL server. It keeps its port and its state directory over restarts. */
export class ServerProcess {
  program!: Program;

  private constructor(
    readonly url: string,
    private readonly stateDir: string,
    readonly env: NodeJS.ProcessEnv,
    private readonly nodeArguments: readonly string[],
  ) {}

  static async start(
    bootstrap: readonly string[],
    stateDir: string,
    env: NodeJS.ProcessEnv = {},
    nodeArguments: readonly string[] = [bundleOf("sql")],
  ): Promise<ServerProcess> {
    const url = `http://127.0.0.1:${await freePort()}`;
    const settings = {
      KSQL_BOOTSTRAP_SERVERS: bootstrap.join(),
      KSQL_LISTENERS: url,
      KSQL_KSQL_STREAMS_STATE_DIR: stateDir,
      KSQL_KSQL_STREAMS_AUTO_OFFSET_RESET: "earliest",
      ...env,
    };
    const server = new ServerProcess(url, stateDir, settings, nodeArguments);
    await server.restart();
    return server;
  }

  async restart(): Promise<void> {
    this.program = Program.node(this.nodeArguments, { env: { ...process.env, ...this.env } });
    await this.program.printed(/^SQL server ready/m);
  }

  deleteState(): void {
    rmSync(this.stateDir, { recursive: true, force: true });
  }

  get(path: string): Promise<string> {
    return this.request(path);
  }

  async run(ksql: string): Promise<void> {
    await this.request("/ksql", { ksql });
  }

  /** The rows of a query that ends, as JSON text, which keeps large numbers exact. */
  async rows(sql: string): Promise<string[]> {
    return (await this.request("/query-stream", { sql })).trim().split("\n").slice(1);
  }

  /** The sum of all series of a metric. */
  async metric(name: string): Promise<number> {
    const samples = (await this.get("/metrics")).matchAll(new RegExp(`^${name}(?:\\{.*\\})? (\\S+)$`, "gm"));
    return [...samples].reduce((sum, [, value]) => sum + Number(value), 0);
  }

  private async request(path: string, body?: object): Promise<string> {
    const response = await fetch(this.url + path, {
      signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
      ...(body && { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) }),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${path} returned ${response.status}: ${text}`);
    return text;
  }
}
