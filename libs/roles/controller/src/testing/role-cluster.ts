import { type Clock, randomUuid } from "@moldau/base";
import { until, type VirtualClock } from "@moldau/e2e-support";
import { createTestTelemetry, type OwnedTelemetry } from "@moldau/telemetry";
import { DynamicConfig, loadConfig } from "@moldau/config";
import {
  ControllerDefinition,
  type KafkaAnswer,
  type MetadataUpdate,
  QuorumDefinition,
  type RaftEnvelope,
  type RegisterNodeReply,
} from "@moldau/contracts";
import type { HealthFinding } from "@moldau/extensions";
import {
  formatControllers,
  type AuditEvent,
  openAccess,
  type RoleContext,
  type RunningRole,
  systemEnvironment,
} from "@moldau/host";
import {
  applyRecords,
  emptyImage,
  imageOf,
  type MetadataImage,
  readMetadataRecord,
  REGISTERED_LEVELS,
} from "@moldau/metadata";
import { apis, Reader, Writer } from "@moldau/protocol";
import { createServiceRegistry, type LocalServices, noContext, PeerUnavailable, type Service } from "@moldau/rpc";
import { controllerRole } from "../controller-role";

export interface ControllerNode {
  readonly nodeId: number;
  readonly role: RunningRole;
  readonly service: Service<typeof ControllerDefinition>;
  readonly telemetry: OwnedTelemetry;
  readonly failures: Error[];
  findings(): Promise<HealthFinding[]>;
  readonly given: readonly { key: string; value: string }[];
}

/** Controller roles with real directories, and a network that can be disconnected. */
export class RoleCluster {
  readonly audited: AuditEvent[] = [];
  readonly nodes = new Map<number, ControllerNode>();
  /** The controllers whose Raft messages lose the identity of their log. */
  readonly withoutIdentity = new Set<number>();
  private readonly registries = new Map<number, LocalServices>();
  private readonly cut = new Set<number>();

  constructor(
    private readonly ids: readonly number[],
    private readonly directory: string,
    private readonly config: Readonly<Record<string, string>> = {},
    private readonly clock: Clock = systemEnvironment.clock,
  ) {
    if (ids.length > 1) this.format();
  }

  /** Lets the controllers create a cluster, if their directories are empty. */
  format(): void {
    formatControllers(
      this.ids.map((id) => ({ role: "controller", config: new Map([["metadata.log.dir", this.dataOf(id)]]) })),
    );
  }

  private dataOf(nodeId: number): string {
    return `${this.directory}/controller-${nodeId}`;
  }

  async start(nodeId: number, config: Readonly<Record<string, string>> = {}): Promise<ControllerNode> {
    const services = createServiceRegistry();
    const telemetry = createTestTelemetry();
    const failures: Error[] = [];
    const sources: Parameters<NonNullable<RoleContext["facts"]>["provide"]>[0][] = [];
    const overrides = {
      "node.id": String(nodeId),
      "controller.quorum.voters": this.ids.map((id) => `${id}@127.0.0.1:${10_000 + id}`).join(","),
      "metadata.log.dir": this.dataOf(nodeId),
      ...this.config,
      ...config,
    };
    const context: RoleContext<"controller"> = {
      nodeId,
      incarnationId: randomUuid(systemEnvironment.random),
      config: new DynamicConfig(loadConfig({ overrides: new Map(Object.entries(overrides)) })),
      ...systemEnvironment,
      clock: this.clock,
      telemetry,
      peers: {
        node: (to: number) => ({
          describe: async () => this.nodes.get(to) ?? Promise.reject(new PeerUnavailable(`${to} is stopped`, false)),
        }),
        quorum: (to: number) => ({
          step: async (request: RaftEnvelope, call: never) => {
            await new Promise((resolve) => setImmediate(resolve));
            const target = this.registries.get(to)?.implementation(QuorumDefinition);
            if (target === undefined || this.cut.has(to) || this.cut.has(nodeId)) {
              throw new PeerUnavailable(`${to} cannot be reached from ${nodeId}`, false);
            }
            return target.step(this.withoutIdentity.has(nodeId) ? { ...request, identity: undefined } : request, call);
          },
        }),
      } as unknown as RoleContext<"controller">["peers"],
      services,
      observer: undefined as unknown as RoleContext["observer"],
      access: openAccess,
      facts: { provide: (source) => void sources.push(source) } as RoleContext["facts"],
      audit: { write: (event) => this.audited.push(event) },
      fatal: (error) => failures.push(error),
    };
    this.cut.delete(nodeId);
    this.registries.set(nodeId, services);
    const role = await controllerRole.start(context);
    const service = services.implementation(ControllerDefinition)!;
    const given = Object.entries(overrides).map(([key, value]) => ({ key, value }));
    const findings = async () =>
      (await Promise.all(sources.map(async (source) => source()))).flatMap((facts) => facts.findings ?? []);
    const node = { nodeId, role, service, telemetry, failures, findings, given };
    this.nodes.set(nodeId, node);
    return node;
  }

  /** The node can neither send to other controllers nor receive from them. */
  disconnect(nodeId: number): void {
    this.cut.add(nodeId);
  }

  async stop(nodeId: number): Promise<void> {
    const node = this.nodes.get(nodeId);
    this.nodes.delete(nodeId);
    await node?.role.drain();
    await node?.role.stop();
    this.registries.delete(nodeId);
  }

  async stopAll(): Promise<void> {
    for (const nodeId of [...this.nodes.keys()]) await this.stop(nodeId);
  }

  /** The active controller among those that are connected. */
  async active(): Promise<ControllerNode> {
    return until("an active controller", async () => {
      for (const node of this.nodes.values()) {
        if (this.cut.has(node.nodeId)) continue;
        const reply = await node.service.allocateProducerIds({ nodeId: -1, nodeEpoch: -1 }, noContext);
        if (reply.errorCode === 0) return node;
      }
      return undefined;
    });
  }
}

/** Follows the metadata stream of a controller, like `libs/drivers/metadata-observer` does. */
export class Follower {
  image: MetadataImage = emptyImage();
  readonly updates: MetadataUpdate[] = [];
  done = false;
  private pieces: MetadataUpdate[] = [];
  private readonly aborter = new AbortController();
  private readonly running: Promise<void>;

  constructor(service: Service<typeof ControllerDefinition>, fromOffset = 0) {
    this.running = this.run(service, fromOffset);
  }

  private async run(service: Service<typeof ControllerDefinition>, fromOffset: number): Promise<void> {
    const call = { ...noContext, signal: this.aborter.signal };
    for await (const update of service.watchMetadata({ nodeId: 9, fromOffset, clusterId: "" }, call)) {
      this.updates.push(update);
      const position = { offset: update.lastOffset, epoch: update.epoch };
      if (update.snapshotBegin) this.pieces = [];
      if (update.snapshotBegin || this.pieces.length > 0) {
        this.pieces.push(update);
        if (!update.snapshotEnd) continue;
        const records = this.pieces.flatMap((piece) => piece.records);
        this.image = imageOf(records.map(readMetadataRecord), position);
        this.pieces = [];
      } else if (update.records.length > 0) {
        if (this.image.offset < 0) throw new Error("the first update is not a snapshot");
        this.image = applyRecords(this.image, update.records.map(readMetadataRecord), position).image;
      }
    }
    this.done = true;
  }

  async stop(): Promise<void> {
    this.aborter.abort();
    await this.running;
  }

  /** Resolves when the controller has ended the stream. */
  ended(): Promise<void> {
    return this.running;
  }
}

/** Sends a request of a client, and decodes the answer. */
export async function ask<S>(
  node: Pick<ControllerNode, "service">,
  apiKey: number,
  apiVersion: number,
  request: object,
  principal = "User:ANONYMOUS",
): Promise<{ answer: KafkaAnswer; response: S }> {
  const api = apis.get(apiKey)!;
  const writer = new Writer();
  api.writeRequest(writer, request, apiVersion);
  const answer = await node.service.handle(
    { ...kafkaCall(apiKey, apiVersion, writer.toBytes()), principal },
    noContext,
  );
  const response = answer.errorCode === undefined ? api.readResponse(new Reader(answer.body), apiVersion) : undefined;
  return { answer, response: response as S };
}

export function kafkaCall(apiKey: number, apiVersion: number, body: Uint8Array) {
  return {
    apiKey,
    apiVersion,
    body,
    clientId: "test",
    principal: "User:ANONYMOUS",
    clientHost: "127.0.0.1",
    listener: "PLAINTEXT",
    targetNodeId: -1,
    byDelegationToken: false,
  };
}

/** Registers a node, and sends the heartbeat that unfences it. */
export async function join(
  node: Pick<ControllerNode, "service">,
  nodeId: number,
  roles: string[] = ["broker", "coordinator"],
  incarnation: { incarnationId?: string; previousIncarnationIds?: string[] } = {},
): Promise<RegisterNodeReply> {
  const reply = await node.service.registerNode(
    {
      nodeId,
      clusterId: "",
      incarnationId: `${nodeId}`.padStart(22, "A"),
      roles,
      endpoints: [{ name: "RPC", host: "127.0.0.1", port: 20_000 + nodeId, securityProtocol: 0 }],
      logDirs: [],
      previousNodeEpoch: -1,
      previousIncarnationIds: [],
      ...REGISTERED_LEVELS,
      ...incarnation,
    },
    noContext,
  );
  if (reply.errorCode === 0) await beat(node, nodeId, reply.nodeEpoch);
  return reply;
}

export function beat(node: Pick<ControllerNode, "service">, nodeId: number, nodeEpoch: number) {
  return node.service.heartbeat(
    {
      nodeId,
      nodeEpoch,
      metadataOffset: nodeEpoch,
      metadataEpoch: 1,
      wantFence: false,
      wantShutDown: false,
      offlineLogDirs: [],
    },
    noContext,
  );
}

/** Advances the clock by 10 ms before each check of the condition. */
export function advanceUntil(clock: VirtualClock, what: string, condition: () => unknown): Promise<unknown> {
  return until(what, async () => (await condition()) || void (await clock.advance(10)), { intervalMs: 1 });
}
