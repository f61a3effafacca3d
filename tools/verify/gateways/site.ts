// A secured cluster of separate processes, from the commands and files of docs/operations/roles.md.
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { ClientOptions } from "@moldau/client";
import { freePort, launcher, Program, ServerNode } from "../../support/cluster";
import { temporaryFolder } from "../../support/suites";

export const BROKER_IDS = [1, 2, 3];
export const PASSWORD = "tea-at-five";
export const PATIENCE = { timeoutMs: 120_000, intervalMs: 500 };
const CONTROLLER_ID = 101;
const manual = readFileSync(join(__dirname, "../../../docs/operations/roles.md"), "utf8");

type Keys = Readonly<Record<string, string | number>>;

/** The port is for clients, if the node is a gateway. */
export type Node = ServerNode & { readonly port: number };

export const bootstrapOf = (nodes: readonly Pick<Node, "port">[]): string =>
  nodes.map(({ port }) => `127.0.0.1:${port}`).join();

export class Site {
  readonly folder = temporaryFolder("gateways");
  readonly caFile = join(this.folder, "certs/ca.crt");
  /** The first gateway of the default pool, which stays until the end. */
  gateway!: Node;
  coordinator!: Node;
  private readonly programs: Program[] = [];
  /** By node id, or else by role, or `server`. */
  private readonly certificates = new Map<string, string>();
  private controllerPort = 0;

  /** All nodes get these keys in addition. */
  constructor(private readonly keys: Keys = {}) {}

  async open(): Promise<void> {
    for (const [, line] of manual.matchAll(/^moldau (cert .*)$/gm)) {
      const args = line!.replace("'*.gateways.example'", "127.0.0.1").split(" ");
      const program = this.run(args);
      assert.equal(await program.ended, 0, program.output);
      const names = args[1] === "server" ? ["server"] : args.slice(args.includes("any") ? -1 : 2);
      for (const [i, path] of program.output.match(/^certs.(?:node|any|server)[^\s:]*/gm)!.entries())
        this.certificates.set(names[i]!, resolve(this.folder, path));
    }
    mkdirSync(join(this.folder, "users"));
    writeFileSync(join(this.folder, "users/admin"), PASSWORD);
    this.controllerPort = await freePort();
    [this.gateway, this.coordinator] = await Promise.all([
      this.start("gateway"),
      this.start("coordinator"),
      this.start("controller", { "node.id": CONTROLLER_ID }),
      ...BROKER_IDS.map((id) => this.start("broker", { "node.id": id })),
    ]);
  }

  /** `isReachable: false` omits a gateway's RPC listener. */
  async start(role: string, keys: Keys = {}, { isReachable = true } = {}): Promise<Node> {
    const [port, adminPort, rpcPort] = await Promise.all([freePort(BROKER_IDS), freePort(), freePort()]);
    const file = join(this.folder, `${role}-${port}.properties`);
    const config = new RegExp(`^process.roles=${role}\n[^\`]*`, "m")
      .exec(manual)![0]
      .replace(/voters=.*/, `voters=${CONTROLLER_ID}@127.0.0.1:${this.controllerPort}`)
      .replace(
        /(?<name>,?RPC:..):19092/,
        isReachable ? `$<name>127.0.0.1:${role === "controller" ? this.controllerPort : rpcPort}` : "",
      )
      .replace("//:9092", `//127.0.0.1:${port}`)
      .replace("=:9644", `=127.0.0.1:${adminPort}`)
      .replace("/etc/moldau/node", this.certificates.get(String(keys["node.id"] ?? role))!)
      .replace("/etc/moldau/server", this.certificates.get("server")!)
      .replace("/etc/moldau", this.folder)
      .replace("/var/lib/moldau", join(this.folder, String(port)));
    const options = Object.entries({ ...this.keys, ...keys }).flatMap(([key, value]) => ["-o", `${key}=${value}`]);
    if (role === "controller") await this.format(file, config);
    const launch = (args: string[]) => this.run(["server", "--strict", ...args]);
    return Object.assign(await ServerNode.start({ name: `the ${role}`, config, file, args: options, launch }), {
      port,
    });
  }

  private async format(file: string, config: string): Promise<void> {
    writeFileSync(file, config);
    const program = this.run([
      "kafka-storage",
      "format",
      "--config",
      file,
      "--cluster-id",
      "gateways",
      "--ignore-formatted",
    ]);
    assert.equal(await program.ended, 0, program.output);
  }

  client(gateway = this.gateway): ClientOptions {
    const sasl = { mechanism: "SCRAM-SHA-512", username: "admin", password: PASSWORD } as const;
    return { bootstrap: [bootstrapOf([gateway])], tls: { ca: readFileSync(this.caFile, "utf8") }, sasl };
  }

  /** Starts a command or a service with a user's credentials. */
  runAs(user: string, ...args: string[]): Program {
    const file = join(this.folder, `${user}-${this.programs.length}.properties`);
    const lines = [
      `bootstrap.servers=${bootstrapOf([this.gateway])}`,
      "security.protocol=SASL_SSL",
      "ssl.truststore.location=certs/ca.crt",
      "sasl.mechanism=SCRAM-SHA-512",
      `sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="${user}" password="${PASSWORD}";`,
    ];
    writeFileSync(file, lines.join("\n"));
    return this.run([...args, "--command-config", file]);
  }

  /** Runs a command, and returns its output with a last line such as `status 0`. */
  async moldau(command: string, user = "admin"): Promise<string> {
    const program = this.runAs(user, ...command.split(" "));
    await program.ended;
    return `${program.output}${program.exit}`;
  }

  async close(): Promise<void> {
    await Promise.all(this.programs.map((program) => program.stop("SIGKILL")));
  }

  private run(args: readonly string[]): Program {
    const program = Program.node([launcher, ...args], { cwd: this.folder });
    this.programs.push(program);
    return program;
  }
}

/** The sum of a node's series that begin with the text. */
export async function metricOf(node: Node, series: string): Promise<number> {
  return (await node.metrics())(new RegExp(`^${series.replace("{", "\\{")}`));
}
