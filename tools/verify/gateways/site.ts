// A secured cluster of separate processes, from the folders of `moldau init`.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClientOptions } from "@moldau/client";
import { freePort, launcher, Program, ServerNode } from "../../support/cluster";
import { temporaryFolder } from "../../support/suites";

export const BROKER_IDS = [1, 2, 3];
export const PASSWORD = "tea-at-five";
export const PATIENCE = { timeoutMs: 120_000, intervalMs: 500 };
const CONTROLLER_ID = 101;

type Keys = Readonly<Record<string, string | number>>;

/** The port is for clients, if the node is a gateway. */
export type Node = ServerNode & { readonly port: number };

export const bootstrapOf = (nodes: readonly Pick<Node, "port">[]): string =>
  nodes.map(({ port }) => `127.0.0.1:${port}`).join();

export class Site {
  readonly folder = temporaryFolder("gateways");
  readonly caFile = join(this.folder, "cluster/ca.crt");
  /** The first gateway of the default pool, which stays until the end. */
  gateway!: Node;
  coordinator!: Node;
  private readonly programs: Program[] = [];
  private controllerPort = 0;

  /** All nodes get these keys in addition. */
  constructor(private readonly keys: Keys = {}) {}

  async open(): Promise<void> {
    const hosts = ["controllers", "coordinators", "gateways"].map((role) => `--${role}=127.0.0.1`);
    await this.succeed("init", "--no-profile", ...hosts, "--brokers", ...BROKER_IDS.map((id) => `127.0.0.${id}`));
    this.controllerPort = await freePort();
    [this.gateway, this.coordinator] = await Promise.all([
      this.start("gateway"),
      this.start("coordinator"),
      this.start("controller", { "node.id": CONTROLLER_ID }),
      ...BROKER_IDS.map((id) => this.start("broker", { "node.id": id })),
    ]);
    writeFileSync(join(this.folder, "password"), PASSWORD);
    const asAdministrator = [
      "--command-config=cluster/admin/client.properties",
      `--bootstrap=${bootstrapOf([this.gateway])}`,
    ];
    await this.succeed("user", "passwd", "admin", "--password-file=password", ...asAdministrator);
  }

  /** Starts a node from its folder, on free ports. `isReachable: false` omits a gateway's RPC listener. */
  async start(role: string, keys: Keys = {}, { isReachable = true } = {}): Promise<Node> {
    const [port, adminPort, rpcPort] = await Promise.all([freePort(BROKER_IDS), freePort(), freePort()]);
    const folder = join(this.folder, "cluster", `${role}-${keys["node.id"] ?? 1}`);
    const listeners = [
      ...(role === "gateway" ? [`SASL_SSL://127.0.0.1:${port}`] : []),
      ...(isReachable ? [`RPC://127.0.0.1:${role === "controller" ? this.controllerPort : rpcPort}`] : []),
    ];
    const config = readFileSync(join(folder, "node.properties"), "utf8")
      .replace(/(?<=^(advertised\.)?listeners=).*/gm, listeners.join())
      .replace(/(?<=admin\.listener=).*/, `127.0.0.1:${adminPort}`)
      .replace(/(?<=(servers=|voters=\d+@)).*/g, `127.0.0.1:${this.controllerPort}`);
    const file = join(folder, `${port}.properties`);
    const options = Object.entries({ ...this.keys, ...keys }).flatMap(([key, value]) => ["-o", `${key}=${value}`]);
    const launch = (args: string[]) => this.run(["server", "--strict", ...args]);
    return Object.assign(await ServerNode.start({ name: `the ${role}`, config, file, args: options, launch }), {
      port,
    });
  }

  private async succeed(...args: string[]): Promise<void> {
    const program = this.run(args);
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
      "ssl.truststore.location=cluster/ca.crt",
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
