import { cpSync, existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { KafkaError, type NodeId, randomUuid, type Uuid, ZERO_UUID } from "@moldau/base";
import { loadConfig } from "@moldau/config";
import {
  type AppendPartition,
  type AppendRequest,
  type BrokerDefinition,
  ControllerDefinition,
  type CoordinatorDefinition,
  type ReadPartition,
  type ReadRequest,
  type ReportRecordLossRequest,
} from "@moldau/contracts";
import type { Disk, DiskSpace } from "@moldau/disk";
import { eventually } from "@moldau/e2e-support";
import { followDynamicConfig, openAccess, type RoleContext, type RunningRole, systemEnvironment } from "@moldau/host";
import {
  applyRecords,
  emptyImage,
  type MetadataImage,
  type MetadataRecord,
  record,
  storedDocuments,
} from "@moldau/metadata";
import type { MetadataListener, MetadataObserver } from "@moldau/metadata-observer";
import {
  noContext,
  openLocalStream,
  PeerUnavailable,
  type Peers,
  type Service,
  type StreamAcceptor,
  type StreamReceiver,
  type StreamSender,
} from "@moldau/rpc";
import { withSerialization } from "@moldau/serialized-peers";
import { createTestTelemetry, type Telemetry } from "@moldau/telemetry";
import { createBrokerRole } from "../broker-role";
import type { TieringOptions } from "../tiering/shared";

export const CLUSTER_ID = "moldauTestClusterAAAAA";

type Broker = Service<typeof BrokerDefinition>;

interface Node {
  role: RunningRole;
  service: Broker;
  telemetry: Telemetry;
  directories: string[];
  reachable: boolean;
}

/** A broker's view of the metadata; a test may delay updates. */
class TestObserver implements MetadataObserver {
  image: MetadataImage = emptyImage();
  leaderId = 100;
  caughtUp = true;
  readonly #listeners = new Set<MetadataListener>();

  update(image: MetadataImage, delta: Parameters<MetadataListener>[0]): void {
    this.image = image;
    for (const listener of this.#listeners) listener(delta, image);
  }
  subscribe(listener: MetadataListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
  waitFor(): Promise<void> {
    return Promise.resolve();
  }
}

/**
 * Brokers with real logs in temporary directories, and a minimal controller: it registers and unfences brokers, accepts every ISR change
 * with the right epochs, and moves leaders when a test asks for it. Messages are encoded and decoded as on the network.
 */
export class TestCluster {
  image: MetadataImage = emptyImage();
  readonly nodes = new Map<NodeId, Node>();
  readonly #observers = new Map<NodeId, TestObserver>();
  /** ISR changes are answered only while this is true. */
  acceptsIsrChanges = true;
  /** Coordinators that a test provides, by node. */
  readonly losses: ReportRecordLossRequest[] = [];
  readonly coordinators = new Map<NodeId, Partial<Service<typeof CoordinatorDefinition>>>();
  /** Whether the controller proves that its log has the metadata that a registering broker has applied. */
  hasAppliedMetadata = false;
  /** If true, an error that ends a broker is stored in `fatal` instead of failing the test. */
  expectsFatal = false;
  fatal: Error | undefined;
  /** Called before every disk operation with a path: the returned errno makes it fail. */
  failing: (operation: keyof Disk, path: string) => string | undefined = () => undefined;
  /** Replaces the space that the file system reports for a log directory. */
  spaceOf: (path: string) => DiskSpace | undefined = () => undefined;
  /** Replaces the remote storage of brokers that start later. */
  tiering: TieringOptions = {};
  /** Registrations wait for this promise. */
  registrationsHeld: Promise<void> = Promise.resolve();
  /** Failed directories from heartbeats, by node. */
  readonly offlineLogDirs = new Map<NodeId, string[]>();
  /** The brokers that asked for a controlled shutdown. */
  readonly shutDownsAsked = new Set<NodeId>();
  /** While it returns true, the messages of that stream wait; see `releaseStreams`. */
  holdsStream: (direction: { from: NodeId; to: NodeId }, message: Uint8Array) => boolean = () => false;
  readonly #heldMessages: (() => void)[] = [];
  readonly #streamAcceptors = new Map<NodeId, StreamAcceptor>();
  /** The replication streams that followers have opened, oldest first. */
  readonly streams: StreamSender[] = [];
  readonly #config: Record<string, string>;
  readonly #configOf: (nodeId: NodeId) => Record<string, string>;
  readonly #root = mkdtempSync(join(tmpdir(), "moldau-broker-"));
  #copies = 0;
  #offset = 0;

  constructor(config: Record<string, string> = {}, configOf: (nodeId: NodeId) => Record<string, string> = () => ({})) {
    this.#config = config;
    this.#configOf = configOf;
    this.apply([record("ClusterIdRecord", { clusterId: CLUSTER_ID })]);
  }

  apply(records: readonly MetadataRecord[]): void {
    const { image, delta } = applyRecords(this.image, records, { offset: ++this.#offset, epoch: 1 });
    this.image = image;
    for (const observer of this.#observers.values()) observer.update(image, delta);
  }

  /** The broker gets no metadata until the returned function is called. */
  holdMetadata(nodeId: NodeId): () => void {
    const observer = this.#observers.get(nodeId)!;
    const held: Parameters<TestObserver["update"]>[] = [];
    observer.update = (...update) => void held.push(update);
    return () => {
      observer.update = (...update) => TestObserver.prototype.update.apply(observer, update);
      for (const update of held) observer.update(...update);
    };
  }

  async startBroker(nodeId: NodeId, directories = [join(this.#root, String(nodeId))]): Promise<Broker> {
    const observer = new TestObserver();
    observer.image = this.image;
    // As the real observer does: a late subscriber gets all metadata so far at once.
    Object.assign(observer, {
      subscribe: (listener: MetadataListener) => {
        listener(applyRecordsOf(this.image), this.image);
        return TestObserver.prototype.subscribe.call(observer, listener);
      },
    });
    const telemetry = createTestTelemetry();
    const offered: { service?: Broker } = {};
    const given = {
      "node.id": String(nodeId),
      "process.roles": "broker",
      "log.dirs": directories.join(","),
      listeners: `PLAINTEXT://127.0.0.1:${9000 + nodeId},RPC://127.0.0.1:${9100 + nodeId}`,
      "replica.fetch.wait.max.ms": "200",
      "moldau.durability": "buffer",
      ...this.#config,
      ...this.#configOf(nodeId),
    };
    const context: RoleContext<"broker"> = {
      nodeId,
      incarnationId: randomUuid(systemEnvironment.random),
      config: followDynamicConfig(loadConfig({ overrides: new Map(Object.entries(given)) }), nodeId, observer),
      ...systemEnvironment,
      disk: this.#disk,
      telemetry,
      peers: withSerialization({
        ...this.#peers,
        broker: (id) => this.#peerBroker(id),
        openStream: this.#streamOpener(nodeId),
      }),
      services: {
        offer: (_definition, implementation) => {
          offered.service = implementation as unknown as Broker;
        },
        offerStreams: (accept) => this.#streamAcceptors.set(nodeId, accept),
        onCaller: () => () => undefined,
      },
      observer,
      access: openAccess,
      fatal: (error) => {
        if (!this.expectsFatal) throw error;
        this.fatal = error;
      },
    };
    this.#observers.set(nodeId, observer);
    const role = await createBrokerRole(this.tiering).start(context);
    const service = offered.service!;
    this.nodes.set(nodeId, { role, service, telemetry, directories, reachable: true });
    await eventually(() => {
      // Tests decide when a replica joins the ISR.
      const reasons = role.notReady().filter((reason) => !reason.includes("not in sync yet"));
      if (reasons.length > 0) throw new Error(reasons.join("; "));
    });
    return service;
  }

  /** Creates a log directory with this name. */
  directory(name: string): string {
    return join(this.#root, name);
  }

  /** Clean stop. */
  async stopBroker(nodeId: NodeId): Promise<void> {
    const node = this.nodes.get(nodeId)!;
    this.nodes.delete(nodeId);
    this.#observers.delete(nodeId);
    this.#streamAcceptors.delete(nodeId);
    await node.role.drain();
    await node.role.stop();
  }

  /** Copies a broker's directories as `kill -9` would leave them now. */
  crashImage(nodeId: NodeId): string[] {
    const copy = ++this.#copies;
    return this.nodes.get(nodeId)!.directories.map((directory, i) => {
      const to = join(this.#root, `copy-${copy}-${i}`);
      copyLiveDirectory(directory, to);
      rmSync(join(to, ".lock"), { force: true });
      return to;
    });
  }

  broker(nodeId: NodeId): Broker {
    return withSerialization(this.#peers).broker(nodeId);
  }

  /** Its responses are not copied, as for a gateway in the same process. */
  brokerInProcess(nodeId: NodeId): Broker {
    return this.#peers.broker(nodeId);
  }

  createTopic(
    name: string,
    partitions: number,
    replicas: readonly NodeId[],
    configs: Record<string, string> = {},
  ): Uuid {
    const topicId = Buffer.from(`${name}-${this.#offset}`.padEnd(16, "_").slice(0, 16)).toString("base64url");
    this.apply([
      record("TopicRecord", { name, topicId }),
      ...Object.entries(configs).map(([key, value]) =>
        record("ConfigRecord", { resourceType: 2, resourceName: name, name: key, value }),
      ),
      ...Array.from({ length: partitions }, (_, partitionId) =>
        record("PartitionRecord", {
          partitionId,
          topicId,
          replicas,
          isr: replicas,
          removingReplicas: [],
          addingReplicas: [],
          leader: replicas[partitionId % replicas.length]!,
          leaderRecoveryState: 0,
          leaderEpoch: 0,
          partitionEpoch: 0,
          directories: [],
        }),
      ),
    ]);
    return topicId;
  }

  /** Sets one key of a topic's configuration. */
  configure(topic: string, name: string, value: string): void {
    this.apply([record("ConfigRecord", { resourceType: 2, resourceName: topic, name, value })]);
  }

  createTenant(name: string): void {
    this.apply([storedDocuments.tenants.tenant.record({ name, prefix: `${name}.`, limits: {} }, name)]);
  }

  /** Elects a leader, with the same ISR or another one. */
  elect(topicId: Uuid, partitionId: number, leader: NodeId, isr?: readonly NodeId[]): void {
    this.apply([record("PartitionChangeRecord", { topicId, partitionId, leader, isr })]);
  }

  async stop(): Promise<void> {
    for (const nodeId of [...this.nodes.keys()]) await this.stopBroker(nodeId);
    rmSync(this.#root, { recursive: true, force: true });
  }

  /** Delivers the messages that `holdsStream` has held, and holds no further ones. */
  releaseStreams(): void {
    this.holdsStream = () => false;
    for (const deliver of this.#heldMessages.splice(0)) deliver();
  }

  /** A broker as other brokers see it: if it becomes unreachable, the responses to waiting fetches are lost too. */
  #peerBroker(nodeId: NodeId): Broker {
    const service = this.#peers.broker(nodeId);
    const read: Broker["read"] = async (request, call) => {
      const reply = await service.read(request, call);
      if (this.nodes.get(nodeId)?.reachable === false) throw new PeerUnavailable(`broker ${nodeId} is gone`, true);
      return reply;
    };
    return { ...service, read };
  }

  #streamOpener(followerId: NodeId): Peers["openStream"] {
    return (leaderId, follower) => {
      const holding = (receiver: StreamReceiver, direction: { from: NodeId; to: NodeId }): StreamReceiver => ({
        onClose: (reason) => receiver.onClose(reason),
        onMessage: (message, release) => {
          if (!this.nodes.get(leaderId)?.reachable) stream.close(`broker ${leaderId} is not there`);
          else if (this.holdsStream(direction, message))
            this.#heldMessages.push(() => receiver.onMessage(message, release));
          else receiver.onMessage(message, release);
        },
      });
      const accept = this.#streamAcceptors.get(leaderId);
      const stream: StreamSender = openLocalStream(
        accept && ((id, sender) => holding(accept(id, sender), { from: followerId, to: leaderId })),
        followerId,
        holding(follower, { from: leaderId, to: followerId }),
      );
      this.streams.push(stream);
      return stream;
    };
  }

  /** The real disk, with the errors that `failing` returns. */
  readonly #disk: Disk = new Proxy(systemEnvironment.disk, {
    get: (disk, operation: keyof Disk) => {
      if (operation === "rules") return disk.rules;
      if (operation === "space") return async (path: string) => this.spaceOf(path) ?? disk.space(path);
      const work = disk[operation] as (...args: unknown[]) => unknown;
      return (...args: unknown[]) => {
        const path = args[0];
        const code = typeof path === "string" ? this.failing(operation, path) : undefined;
        if (code !== undefined) return Promise.reject(Object.assign(new Error(`${code}: ${operation}`), { code }));
        return work.apply(disk, args);
      };
    },
  });

  readonly #controller: Service<typeof ControllerDefinition> = {
    registerNode: async (request) => {
      await this.registrationsHeld;
      this.apply([
        record("RegisterBrokerRecord", {
          brokerId: request.nodeId,
          incarnationId: request.incarnationId,
          brokerEpoch: -1,
          endPoints: request.endpoints,
          rack: request.rack ?? null,
          fenced: true,
          inControlledShutdown: false,
          logDirs: request.logDirs,
        }),
      ]);
      return {
        errorCode: 0,
        errorMessage: "",
        nodeEpoch: this.image.offset,
        leaderId: 100,
        clusterId: CLUSTER_ID,
        hasAppliedMetadata: this.hasAppliedMetadata,
      };
    },
    heartbeat: async (request) => {
      const node = this.image.brokers.get(request.nodeId);
      this.offlineLogDirs.set(request.nodeId, request.offlineLogDirs);
      const reply = { errorCode: 0, isFenced: false, isCaughtUp: true, shouldShutDown: false, leaderId: 100 };
      if (node?.epoch !== request.nodeEpoch) return { ...reply, errorCode: KafkaError.STALE_BROKER_EPOCH };
      if (request.wantShutDown) {
        this.shutDownsAsked.add(request.nodeId);
        return { ...reply, shouldShutDown: true };
      }
      if (request.metadataOffset < request.nodeEpoch) return { ...reply, isFenced: true, isCaughtUp: false };
      if (node.fenced) this.apply([record("UnfenceBrokerRecord", { id: request.nodeId, epoch: request.nodeEpoch })]);
      return reply;
    },
    alterPartition: async (request) => ({
      errorCode: this.acceptsIsrChanges ? 0 : KafkaError.NOT_CONTROLLER,
      leaderId: 100,
      partitions: !this.acceptsIsrChanges
        ? []
        : request.partitions.map((change) => {
            const { topicId, partition, leaderRecoveryState } = change;
            const before = this.image.partition(topicId, partition)!;
            const fits = before.leaderEpoch === change.leaderEpoch && before.partitionEpoch === change.partitionEpoch;
            const isr = change.newIsr.map(({ brokerId }) => brokerId);
            if (fits)
              this.apply([
                record("PartitionChangeRecord", { topicId, partitionId: partition, isr, leaderRecoveryState }),
              ]);
            const now = this.image.partition(topicId, partition)!;
            return {
              topicId,
              partition,
              errorCode: fits ? 0 : KafkaError.INVALID_UPDATE_VERSION,
              leaderId: now.leader,
              leaderEpoch: now.leaderEpoch,
              isr: [...now.isr],
              leaderRecoveryState: 0,
              partitionEpoch: now.partitionEpoch,
            };
          }),
    }),
    assignReplicasToDirs: async ({ brokerId, replicas }) => {
      for (const { topicId, partition: partitionId, directoryId } of replicas) {
        const { replicas: nodes, directories: known } = this.image.partition(topicId, partitionId)!;
        const directories = nodes.map((each, i) => (each === brokerId ? directoryId : (known[i] ?? ZERO_UUID)));
        this.apply([record("PartitionChangeRecord", { topicId, partitionId, directories })]);
      }
      return { errorCode: 0, results: [], leaderId: 100 };
    },
    changeMirror: () => Promise.reject(new Error("not in this test")),
    reportRecordLoss: (request) => {
      this.losses.push(request);
      return Promise.resolve({ errorCode: KafkaError.NONE, leaderId: -1 });
    },
    reportRewinds: () => Promise.resolve({ errorCode: KafkaError.NONE, leaderId: -1 }),
    exchangeTenantUsage: () => Promise.reject(new Error("not in this test")),
    admitConnections: () => Promise.reject(new Error("not in this test")),
    changeTenant: () => Promise.reject(new Error("not in this test")),
    changeWorkloads: () => Promise.reject(new Error("not in this test")),
    reportClientLoad: () => Promise.reject(new Error("not in this test")),
    divideQuotas: () => Promise.reject(new Error("not in this test")),
    allocateProducerIds: () => Promise.reject(new Error("not in this test")),
    handle: () => Promise.reject(new Error("not in this test")),
    recoverReply: () => Promise.reject(new Error("not in this test")),
    watchMetadata: () => {
      throw new Error("not in this test");
    },
  };

  readonly #peers: Peers = {
    broker: (nodeId) => {
      const node = this.nodes.get(nodeId);
      if (!node?.reachable) throw new PeerUnavailable(`broker ${nodeId} is not there`, false);
      return node.service;
    },
    controller: () => this.#controller,
    coordinator: (nodeId) => {
      const coordinator = this.coordinators.get(nodeId);
      if (!coordinator) throw new PeerUnavailable(`coordinator ${nodeId} is not there`, false);
      const others = () => Promise.reject(new Error("not in this test"));
      return {
        handle: others,
        verifyTransaction: others,
        writeMarkers: others,
        prepareShards: others,
        findGroups: others,
        findTransactions: others,
        ...coordinator,
      };
    },
    quorum: () => {
      throw new Error("not in this test");
    },
    node: () => {
      throw new Error("not in this test");
    },
    probe: () => Promise.resolve("alive"),
    onPeer: () => () => undefined,
  };
}

function applyRecordsOf(image: MetadataImage) {
  // A delta with everything, as from the empty image.
  return {
    before: emptyImage(),
    after: image,
    topics: new Map(
      [...image.topicsById.values()].map((topic) => [
        topic.id,
        {
          id: topic.id,
          name: topic.name,
          kind: "created" as const,
          partitions: new Set(topic.partitions.map(({ partition }) => partition)),
        },
      ]),
    ),
    nodes: new Set(image.brokers.keys()),
    configs: [],
    shards: new Map(),
    featuresChanged: false,
    producerIdsChanged: false,
    clientQuotasChanged: false,
    aclsChanged: false,
    scramCredentialsChanged: false,
    delegationTokensChanged: false,
  };
}

export function appendOf(
  topicId: Uuid,
  records: Uint8Array,
  options: Partial<AppendRequest> & Partial<AppendPartition> = {},
): AppendRequest {
  const { acks = -1, timeoutMs = 30_000, transactionalId = "", produceVersion = 9, internal = false } = options;
  const { partition = 0, leaderEpoch = -1, ownerEpoch = -1, claimOffset = -1 } = options;
  const partitions = [{ topicId, partition, leaderEpoch, ownerEpoch, claimOffset, records }];
  return { acks, timeoutMs, transactionalId, produceVersion, internal, partitions };
}

export function readOf(topicId: Uuid, options: Partial<ReadRequest> & Partial<ReadPartition> = {}): ReadRequest {
  const partition: ReadPartition = {
    topicId,
    partition: options.partition ?? 0,
    currentLeaderEpoch: options.currentLeaderEpoch ?? -1,
    fetchOffset: options.fetchOffset ?? 0,
    lastFetchedEpoch: options.lastFetchedEpoch ?? -1,
    logStartOffset: -1,
    maxBytes: 1024 * 1024,
    highWatermark: -1,
  };
  return {
    replicaId: options.replicaId ?? -1,
    replicaEpoch: options.replicaEpoch ?? -1,
    maxWaitMs: options.maxWaitMs ?? 0,
    minBytes: options.minBytes ?? 1,
    maxBytes: options.maxBytes ?? 50 * 1024 * 1024,
    isolationLevel: options.isolationLevel ?? 0,
    partitions: options.partitions ?? [partition],
    rackId: options.rackId ?? "",
  };
}

export { noContext };

/**
 * Copies a directory of a running broker. The copy blocks the broker, but a rename or deletion that it has already begun can still
 * remove a listed file. The copy then starts again, which ends because the broker begins nothing new.
 */
function copyLiveDirectory(from: string, to: string): void {
  try {
    cpSync(from, to, { recursive: true });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT" || !existsSync(from)) throw error;
    rmSync(to, { recursive: true, force: true });
    copyLiveDirectory(from, to);
  }
}
