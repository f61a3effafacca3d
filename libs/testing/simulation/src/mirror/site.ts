import { type Admin, createProtocolClient, type ProtocolClient } from "@moldau/client";
import { OPERATING_SYSTEMS } from "@moldau/disk";
import { emptyImage, type MetadataImage } from "@moldau/metadata";
import type { TopicPartition } from "../clients/client";
import { type NodeEnvironment, type NodeRole, SimulatedNode } from "../node/simulated-node";
import type { MirrorPlan, SitePlan } from "./mirror-plan";

const FIRST_IDS = { controller: 201, broker: 1, coordinator: 101, gateway: 301 } as const;
/** The clusters share one network, so their node ids differ. */
const IDS_PER_SITE = 10;
/** Longer than any pause, so that a member leaves its group only when it is closed. */
export const GROUP_SESSION_MS = 25_000;

/** Each cluster accepts less than its source by default. */
export function messageBytesMaxOf(index: number): string {
  return String(900_000 - 100_000 * index);
}

/** One of the clusters of a run. */
export class Site {
  readonly name: string;
  readonly plan: SitePlan;
  readonly nodes: SimulatedNode[] = [];
  readonly bootstrap: string[] = [];
  /** The newest committed metadata. Faults and waits use it; the checks do not. */
  image: MetadataImage = emptyImage();
  activeController: SimulatedNode | undefined;
  onImage: ((before: MetadataImage) => void) | undefined;
  /** Its nodes are not restarted. */
  isDead = false;
  #client: ProtocolClient | undefined;

  constructor(index: number, run: MirrorPlan, environment: NodeEnvironment) {
    this.name = "ABC"[index]!;
    const plan = (this.plan = run.sites[index]!);
    const idsOf = (role: NodeRole) => {
      const length = role === "coordinator" ? 1 : plan[`${role}s`];
      return Array.from({ length }, (_, i) => FIRST_IDS[role] + IDS_PER_SITE * index + i);
    };
    const voters = idsOf("controller");
    for (const role of ["controller", "broker", "coordinator", "gateway"] as const) {
      for (const nodeId of idsOf(role)) {
        const isOwnGateway = role === "broker" && plan.gateways === 0;
        // A standalone gateway opens further ports, one for each node id.
        const bootstrapPort = isOwnGateway ? 9_000 + nodeId : role === "gateway" ? 1_000 * (nodeId - 280) : undefined;
        const config = {
          "node.id": String(nodeId),
          "process.roles": isOwnGateway ? "broker,gateway" : role,
          listeners: `${bootstrapPort ? `PLAINTEXT://sim:${bootstrapPort},` : ""}RPC://sim:${19_000 + nodeId}`,
          "controller.quorum.voters": voters.map((id) => `${id}@sim:${19_000 + id}`).join(),
          [role === "controller" ? "metadata.log.dir" : "log.dirs"]: "/data",
          ...(role === "gateway" && { "moldau.advertise": "ports" }),
          ...sharedConfig(run, plan),
          ...(!run.hasDefaults && { "message.max.bytes": messageBytesMaxOf(index) }),
        };
        const system = OPERATING_SYSTEMS[run.seed % OPERATING_SYSTEMS.length]!;
        const spec = { nodeId, role, bootstrapPort, voters, system, config: new Map(Object.entries(config)) };
        const onControllerImage = (image: MetadataImage): void => this.#observe(node, image);
        const node = new SimulatedNode(spec, { ...environment, onControllerImage });
        this.nodes.push(node);
        if (bootstrapPort !== undefined) this.bootstrap.push(`sim:${bootstrapPort}`);
      }
    }
  }

  get client(): ProtocolClient {
    return (this.#client ??= createProtocolClient({ bootstrap: this.bootstrap, timeoutMs: 15_000 }));
  }

  get admin(): Admin {
    return this.client.admin;
  }

  get isReady(): boolean {
    return this.nodes.every(({ isReady }) => isReady);
  }

  /** Whether all nodes are ready, and all replicas are in sync. */
  get isWhole(): boolean {
    const partitions = [...this.image.topicsById.values()].flatMap(({ partitions }) => partitions);
    return (
      this.isReady && partitions.every(({ leader, isr, replicas }) => leader >= 0 && isr.length === replicas.length)
    );
  }

  /** A partition stays offline if a power failure has taken all of its records, until an operator accepts that. */
  async stopWaitingForEmptyLogs(): Promise<void> {
    if (this.isWhole || !this.nodesOf("broker").every(({ isReady }) => isReady)) return;
    const { partitions } = (await this.admin.compareReplicas([]))!;
    const empty = partitions.flatMap(({ topic, partition, emptied }) => (emptied ? { topic, partition } : []));
    if (empty.length > 0) await this.admin.electLeaders("unclean", empty);
  }

  /** A broker's process counts as a gateway if it has one. */
  nodesOf(role: NodeRole): SimulatedNode[] {
    return this.nodes.filter((node) =>
      role === "gateway" ? node.spec.bootstrapPort !== undefined : node.role === role,
    );
  }

  node(nodeId: number): SimulatedNode {
    return this.nodes.find((node) => node.nodeId === nodeId)!;
  }

  partitionsOf(topics: readonly string[]): TopicPartition[] {
    return topics.flatMap(
      (topic) => this.image.topicsByName.get(topic)?.partitions.map(({ partition }) => ({ topic, partition })) ?? [],
    );
  }

  stateOf({ topic, partition }: TopicPartition) {
    return this.image.topicsByName.get(topic)?.partitions[partition];
  }

  #observe(controller: SimulatedNode, image: MetadataImage): void {
    const before = this.image;
    if (image.offset < before.offset) return;
    this.image = image;
    this.activeController = controller;
    this.onImage?.(before);
  }
}

function sharedConfig({ syncIntervalMs, hasDefaults }: MirrorPlan, { brokers, fsync, sessionTimeoutMs }: SitePlan) {
  const inSync = String(Math.max(1, brokers - 1));
  const sizes = {
    "default.replication.factor": String(brokers),
    "min.insync.replicas": inSync,
    "offsets.topic.num.partitions": "1",
    "offsets.topic.replication.factor": String(brokers),
    "transaction.state.log.num.partitions": "1",
    "transaction.state.log.replication.factor": String(brokers),
    "transaction.state.log.min.isr": inSync,
    "moldau.disk.reserve.bytes": "4096",
    "log.cleaner.dedupe.buffer.size": "12000",
  };
  if (hasDefaults) return sizes;
  return {
    ...sizes,
    "moldau.durability": fsync ? "fsync" : "buffer",
    "broker.session.timeout.ms": String(sessionTimeoutMs),
    "broker.heartbeat.interval.ms": String(sessionTimeoutMs / 4),
    "replica.lag.time.max.ms": "4000",
    "auto.create.topics.enable": "false",
    "moldau.balancer.mode": "off",
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:ANONYMOUS",
    "group.initial.rebalance.delay.ms": "0",
    "group.consumer.min.session.timeout.ms": String(GROUP_SESSION_MS),
    "group.consumer.session.timeout.ms": String(GROUP_SESSION_MS),
    "log.cleaner.backoff.ms": "1000",
    ...(syncIntervalMs && { "moldau.mirror.sync.interval.ms": String(syncIntervalMs) }),
  };
}
