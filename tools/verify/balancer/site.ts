import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts, launcher, Program, ServerNode } from "../../support/cluster";

export const CONTROLLER = 100;
export const PATIENCE = { timeoutMs: 300_000, intervalMs: 500 };

interface Node {
  readonly host: string;
  readonly clientPort: number;
  readonly config: Readonly<Record<string, string | number>>;
  server?: ServerNode;
}

/** A controller and brokers in separate processes. On Linux, each has its own loopback address, which makes it a machine. */
export class Site {
  private readonly directory = mkdtempSync(join(tmpdir(), "moldau-balancer-"));
  private readonly nodes = new Map<number, Node>();
  private voters = "";

  constructor(private readonly config: Readonly<Record<string, string | number>>) {}

  get bootstrap(): string[] {
    return [...this.nodes].flatMap(([id, { host, clientPort, server }]) =>
      id !== CONTROLLER && server ? `${host}:${clientPort}` : [],
    );
  }

  /** The controller must be first. */
  async start(nodeId: number): Promise<void> {
    const node = this.nodes.get(nodeId) ?? (await this.configure(nodeId));
    const { config } = node;
    const file = join(this.directory, `${nodeId}.properties`);
    node.server = new ServerNode({ name: `node ${nodeId}`, config, file, args: ["--shared-config"] });
    await node.server.untilReady();
  }

  async stop(nodeId: number, signal: NodeJS.Signals): Promise<void> {
    const node = this.nodes.get(nodeId)!;
    await node.server?.program.stop(signal);
    delete node.server;
  }

  /** The sum of a node's series that match. */
  async metric(nodeId: number, series: RegExp): Promise<number> {
    return (await this.nodes.get(nodeId)!.server!.metrics())(series);
  }

  /** Runs a command, and returns its output with a last line such as `status 0`. */
  async moldau(command: string): Promise<string> {
    const program = Program.node([launcher, ...command.split(" "), "--bootstrap", this.bootstrap.join()]);
    await program.ended;
    return `${program.output}${program.exit}`;
  }

  async close(): Promise<void> {
    await Promise.all([...this.nodes.keys()].map((id) => this.stop(id, "SIGKILL")));
    rmSync(this.directory, { recursive: true, force: true });
  }

  private async configure(nodeId: number): Promise<Node> {
    const [clientPort, rpcPort, adminPort] = (await freePorts(3)) as [number, number, number];
    const host = process.platform === "linux" ? `127.0.0.${nodeId}` : "127.0.0.1";
    const isController = nodeId === CONTROLLER;
    if (isController) this.voters = `${nodeId}@${host}:${rpcPort}`;
    const config = {
      "node.id": nodeId,
      "process.roles": isController ? "controller" : "broker,coordinator,gateway",
      listeners: `${isController ? "" : `PLAINTEXT://${host}:${clientPort},`}RPC://${host}:${rpcPort}`,
      "controller.quorum.voters": this.voters,
      "log.dirs": join(this.directory, `data-${nodeId}`),
      "moldau.admin.listener": `127.0.0.1:${adminPort}`,
      ...this.config,
    };
    const node = { host, clientPort, config };
    this.nodes.set(nodeId, node);
    return node;
  }
}
