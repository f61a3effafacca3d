import { setTimeout as delay } from "node:timers/promises";
import { loadConfig } from "@moldau/config";
import { type Role, type RoleName, type RunningHost, startHost } from "@moldau/host";
import { brokerRole } from "@moldau/roles-broker";
import { controllerRole } from "@moldau/roles-controller";
import { coordinatorRole } from "@moldau/roles-coordinator";
import { createGatewayRole } from "@moldau/roles-gateway";
import { withSerialization } from "@moldau/serialized-peers";
import { createTestTelemetry, type Telemetry } from "@moldau/telemetry";
import type { FaultRule } from "../faults/fault-rule";
import { FaultyServers } from "../faults/faulty-servers";
import { type Progress, progressOf } from "./progress";
import { type ServiceOptions, Services, type ServiceUrls } from "./services";

export interface NodesToStart {
  readonly nodes: readonly { nodeId: number; roles: readonly RoleName[]; config: [string, string][] }[];
  readonly direct: boolean;
  readonly readyMs: number;
}

/** Runs nodes and services in one process. Arguments and results can be sent as JSON. */
export interface Runner {
  /** Resolves when the nodes are ready, with their addresses for clients. */
  startNodes(wanted: NodesToStart): Promise<string[]>;
  stopNodes(): Promise<void>;
  startServices(wanted: ServiceOptions): Promise<ServiceUrls>;
  setFaults(rules: readonly FaultRule[]): Promise<void>;
  cutConnections(filter: { clientId?: string | undefined }): Promise<number>;
  progress(stoppedNodeIds: readonly number[]): Promise<Progress>;
  metrics(): Promise<string>;
  /** Stops everything cleanly. */
  close(): Promise<void>;
  /** Stops everything as quickly as possible. */
  kill(): Promise<void>;
}

const READY_POLL_MS = 5;

export class LocalRunner implements Runner {
  readonly #servers = new FaultyServers();
  readonly #services = new Services();
  readonly #roles: Readonly<Record<RoleName, Role>> = {
    controller: controllerRole,
    broker: brokerRole,
    coordinator: coordinatorRole,
    gateway: createGatewayRole({
      createServer: (options) => this.#servers.create(options),
      loadMirrorAgent: () => import("@moldau/mirror-agent"),
    }),
  };
  #host: RunningHost | undefined;

  constructor(private readonly telemetry: Telemetry = createTestTelemetry()) {}

  async startNodes({ nodes, direct, readyMs }: NodesToStart): Promise<string[]> {
    const failures: Error[] = [];
    const host = await startHost({
      nodes: nodes.map(({ nodeId, config, roles }) => ({
        nodeId,
        config: loadConfig({ overrides: new Map(config) }),
        roles: roles.map((name) => this.#roles[name]),
      })),
      telemetry: this.telemetry,
      onFatal: (error) => failures.push(error),
      wrapPeers: direct ? undefined : withSerialization,
    });
    this.#host = host;
    for (const deadlineMs = Date.now() + readyMs; ; await delay(READY_POLL_MS)) {
      const waiting = host.notReady();
      if (waiting.length === 0) return host.kafkaAddresses();
      if (failures.length > 0 || Date.now() > deadlineMs) {
        throw failures[0] ?? new Error(`the cluster is not ready: ${waiting.join("; ")}`);
      }
    }
  }

  async stopNodes(): Promise<void> {
    await this.#host?.stop();
    this.#servers.forgetServers();
  }

  startServices(wanted: ServiceOptions): Promise<ServiceUrls> {
    return this.#services.start(wanted);
  }

  setFaults(rules: readonly FaultRule[]): Promise<void> {
    return Promise.resolve(this.#servers.setRules(rules));
  }

  cutConnections({ clientId }: { clientId?: string | undefined }): Promise<number> {
    return Promise.resolve(this.#servers.cutConnections(clientId));
  }

  async progress(stoppedNodeIds: readonly number[]): Promise<Progress> {
    if (this.#host === undefined) return { metadataOffsets: [], pending: ["a node is starting"] };
    return progressOf(this.#host, stoppedNodeIds);
  }

  metrics(): Promise<string> {
    return this.telemetry.metrics.render();
  }

  async close(): Promise<void> {
    this.#servers.setRules([]);
    await this.#services.close();
    await this.stopNodes();
  }

  /** Roles that share a process with the test can only be stopped cleanly. */
  kill(): Promise<void> {
    return this.close();
  }
}
