// Nodes with files of Apache Kafka. Each has a host of its own, so that all calls between them use their ports.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadConfig } from "@moldau/config";
import { freePorts, until } from "@moldau/e2e-support";
import { isOfKafka, nodeOfKafka, type RunningHost, startHost } from "@moldau/host";
import { brokerRole } from "@moldau/roles-broker";
import { controllerRole } from "@moldau/roles-controller";
import { coordinatorRole } from "@moldau/roles-coordinator";
import { createGatewayRole } from "@moldau/roles-gateway";
import type { Peers } from "@moldau/rpc";
import { createLogger, createTestTelemetry } from "@moldau/telemetry";

export type Settings = Record<string, string>;

export interface KafkaNode {
  readonly id: number;
  readonly ports: Record<"client" | "broker" | "controller", number>;
  readonly host: RunningHost;
  /** The node's own connections to the others. */
  readonly peers: Peers;
  /** The messages that it has logged as warnings or errors. */
  readonly warnings: string[];
  metrics(): string | Promise<string>;
}

/** The listeners are CLIENT, BROKER and CONTROLLER. */
export class KafkaNodes {
  readonly nodes: KafkaNode[] = [];
  private readonly directory = mkdtempSync(join(tmpdir(), "moldau-kafka-nodes-"));
  private voters = "";

  /** Starts a cluster with a node for each value of `process.roles`, and waits until it is ready. Ids count from 1. */
  async start(roles: readonly string[], settingsOf: (roles: string) => Settings): Promise<void> {
    const ports = await freePorts(3 * roles.length);
    const voterOf = (own: string, i: number) =>
      own.includes("controller") ? `${i + 1}@127.0.0.1:${ports[3 * i]}` : [];
    this.voters = roles.flatMap(voterOf).join();
    for (const [i, own] of roles.entries()) if (own.includes("controller")) this.format(i + 1);
    await Promise.all(roles.map((own, i) => this.add(i + 1, own, settingsOf(own), ports.slice(3 * i))));
    this.nodes.sort((a, b) => a.id - b.id);
    await this.ready(this.nodes);
  }

  private format(id: number): void {
    const directory = join(this.directory, String(id));
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, "bootstrap.checkpoint"), "");
  }

  async ready(nodes: readonly KafkaNode[]): Promise<void> {
    const reasons = () => nodes.flatMap(({ host }) => host.notReady());
    const state = () => [...reasons(), ...this.nodes.flatMap(({ warnings }) => warnings)].join("\n");
    await until(state, () => reasons().length === 0);
  }

  /** Starts a node, which need not become ready. */
  async add(id: number, roles: string, settings: Settings, given?: number[]): Promise<KafkaNode> {
    const [controller, broker, client] = (given ?? (await freePorts(3))) as [number, number, number];
    const listeners = [
      ...(roles.includes("broker") ? [`CLIENT://127.0.0.1:${client}`, `BROKER://127.0.0.1:${broker}`] : []),
      ...(roles.includes("controller") ? [`CONTROLLER://127.0.0.1:${controller}`] : []),
    ];
    const file: Settings = {
      "node.id": String(id),
      "process.roles": roles,
      listeners: listeners.join(),
      "controller.listener.names": "CONTROLLER",
      "inter.broker.listener.name": "BROKER",
      "controller.quorum.voters": this.voters,
      "log.dirs": join(this.directory, String(id)),
      ...settings,
    };
    const loaded = loadConfig({ overrides: new Map(Object.entries(file)) });
    const config = isOfKafka(loaded) ? nodeOfKafka(loaded) : loaded;
    const warnings: string[] = [];
    const write = (line: string) => void warnings.push((JSON.parse(line) as { msg: string }).msg);
    const log = createLogger({ service: "test", nodeId: id, level: "warn", destination: { write } });
    const telemetry = createTestTelemetry(log);
    const all = [controllerRole, brokerRole, coordinatorRole, createGatewayRole()];
    let peers!: Peers;
    const host = await startHost({
      nodes: [{ nodeId: id, config, roles: all.filter(({ name }) => config.list("process.roles").includes(name)) }],
      telemetry,
      onFatal: (error) => write(JSON.stringify({ msg: `fatal: ${error.message}` })),
      startWaitMs: 100,
      wrapPeers: (own) => (peers = own),
    });
    const node = {
      id,
      ports: { client, broker, controller },
      host,
      peers,
      warnings,
      metrics: () => telemetry.metrics.render(),
    };
    this.nodes.push(node);
    return node;
  }

  async stop(): Promise<void> {
    // A controlled shutdown needs a quorum, so the other nodes stop first, and then all controllers together.
    for (const isVoter of [false, true]) {
      const group = this.nodes.filter(
        ({ id }) => this.voters.split(",").some((each) => each.startsWith(`${id}@`)) === isVoter,
      );
      await Promise.all(group.map(({ host }) => host.stop()));
    }
    rmSync(this.directory, { recursive: true, force: true });
  }
}
