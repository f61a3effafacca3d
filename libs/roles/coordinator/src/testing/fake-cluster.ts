import { kafkaErrorName, type NodeId, randomUuid, shardOf, type Uuid } from "@moldau/base";
import { loadConfig } from "@moldau/config";
import type {
  BrokerDefinition,
  CoordinatorDefinition,
  KafkaCall,
  OffsetsRequest,
  VerifyTransactionRequest,
  WriteMarkersReply,
  WriteMarkersRequest,
} from "@moldau/contracts";
import { until } from "@moldau/e2e-support";
import {
  type Access,
  followDynamicConfig,
  openAccess,
  type RoleContext,
  type RunningRole,
  systemEnvironment,
} from "@moldau/host";
import {
  applyRecords,
  emptyImage,
  type MetadataDelta,
  diffImages,
  type MetadataImage,
  type MetadataRecord,
  record,
} from "@moldau/metadata";
import type { MetadataListener } from "@moldau/metadata-observer";
import { type Draft, Reader, Writer } from "@moldau/protocol";
import { type Peers, PeerUnavailable, type Service } from "@moldau/rpc";
import { withSerialization } from "@moldau/serialized-peers";
import { createTestTelemetry, type Telemetry } from "@moldau/telemetry";
import { coordinatorRole } from "../coordinator-role";
import { fakeBroker, FakePartition } from "./fake-partition";

export const OFFSETS_ID: Uuid = "b2Zmc2V0c0FBQUFBQUFBQQ";
export const ORDERS_ID: Uuid = "b3JkZXJzQUFBQUFBQUFBQQ";
export const TRANSACTIONS_ID: Uuid = "dHJhbnNhY3Rpb25zQUFBQQ";
const SHARE_STATE_ID: Uuid = "c2hhcmVTdGF0ZUFBQUFBQQ";
const BROKER = 1;
export const TRANSACTION_COORDINATOR = 77;

type CoordinatorService = Service<typeof CoordinatorDefinition>;
type BrokerService = Service<typeof BrokerDefinition>;

/** One broker with the partitions of `__consumer_offsets`, metadata written by the test, and coordinators started by it. */
export class FakeCluster {
  readonly partitions: FakePartition[];
  /** The only shard of `__share_group_state`. */
  readonly shareState = new FakePartition();
  readonly telemetry: Telemetry = createTestTelemetry();
  /** End offsets by `topicId:partition`, and the requests for them. */
  readonly ends = new Map<string, number>();
  /** The log start offsets. Without one, a log starts at its end. */
  readonly starts = new Map<string, number>();
  readonly offsetsAsked: OffsetsRequest[] = [];
  /** The answer of the transaction coordinator to `verifyTransaction`. */
  verify: (request: VerifyTransactionRequest) => number | Promise<number> = () => 0;
  /** Figures that the leader reports for every share-partition. */
  queue = {
    startOffset: 0,
    endOffset: 0,
    waiting: 0,
    running: 0,
    delayed: 0,
    deadLettersPending: 0,
    oldestTimestampMs: -1,
  };
  image: MetadataImage = emptyImage();
  private readonly listeners = new Set<MetadataListener>();
  private readonly coordinators: { nodeId: NodeId; service: CoordinatorService; role: RunningRole }[] = [];
  private offset = 0;

  constructor(shards: number) {
    this.partitions = Array.from({ length: shards }, () => new FakePartition());
    this.write([
      record("TopicRecord", { name: "__consumer_offsets", topicId: OFFSETS_ID }),
      ...this.partitions.map((_, partitionId) => partitionRecord(OFFSETS_ID, partitionId)),
      record("TopicRecord", { name: "orders", topicId: ORDERS_ID }),
      partitionRecord(ORDERS_ID, 0),
      partitionRecord(ORDERS_ID, 1),
    ]);
  }

  write(records: readonly MetadataRecord[]): void {
    this.offset += records.length;
    const { image, delta } = applyRecords(this.image, records, { offset: this.offset, epoch: 1 });
    this.image = image;
    for (const listener of this.listeners) listener(delta, image);
  }

  /** Creates `__transaction_state` with one shard, owned by a coordinator on another node. */
  addTransactions(): void {
    this.write([
      record("TopicRecord", { name: "__transaction_state", topicId: TRANSACTIONS_ID }),
      partitionRecord(TRANSACTIONS_ID, 0),
      record("ShardOwnerRecord", {
        topicId: TRANSACTIONS_ID,
        partition: 0,
        ownerId: TRANSACTION_COORDINATOR,
        ownerEpoch: 1,
      }),
    ]);
  }

  /** Creates `__share_group_state`, or moves its shard. */
  addShareState(ownerId: NodeId, ownerEpoch = 1): void {
    const topicId = SHARE_STATE_ID;
    const topic = [record("TopicRecord", { name: "__share_group_state", topicId }), partitionRecord(topicId, 0)];
    const owner = record("ShardOwnerRecord", { topicId, partition: 0, ownerId, ownerEpoch });
    this.write([...(this.image.topicsById.has(topicId) ? [] : topic), owner]);
  }

  assign(partition: number, ownerId: NodeId, ownerEpoch: number): void {
    this.write([record("ShardOwnerRecord", { topicId: OFFSETS_ID, partition, ownerId, ownerEpoch })]);
  }

  assignAll(ownerId: NodeId, ownerEpoch: number): void {
    this.partitions.forEach((_, partition) => this.assign(partition, ownerId, ownerEpoch));
  }

  shardOf(groupId: string): FakePartition {
    return this.partitions[shardOf(groupId, this.partitions.length)]!;
  }

  /** Starts a coordinator on its own node. */
  async startCoordinator(
    nodeId: NodeId,
    options: Record<string, string> = {},
    { caughtUp = true, access = openAccess }: { caughtUp?: boolean; access?: Access } = {},
  ): Promise<FakeCoordinator> {
    let service: CoordinatorService | undefined;
    const peers: Peers = withSerialization({
      broker: (asked) => {
        if (asked !== BROKER) throw new PeerUnavailable(`no node ${asked}`, false);
        const listOffsets: BrokerService["listOffsets"] = (request) => {
          this.offsetsAsked.push(request);
          return Promise.resolve({
            partitions: request.partitions.map(({ topicId, partition, timestamp }) => ({
              topicId,
              partition,
              errorCode: 0,
              timestamp: -1,
              offset:
                (timestamp === -2 ? this.starts.get(`${topicId}:${partition}`) : undefined) ??
                this.ends.get(`${topicId}:${partition}`) ??
                -1,
              leaderEpoch: 0,
            })),
          });
        };
        const describeSharePartitions: BrokerService["describeSharePartitions"] = ({ partitions }) =>
          Promise.resolve({
            partitions: partitions.map((each) => ({
              ...each,
              errorCode: 0,
              retentionUsedPermille: 0,
              deadLetterProblem: "",
              ...this.queue,
            })),
          });
        return {
          ...fakeBroker({ [OFFSETS_ID]: this.partitions, [SHARE_STATE_ID]: [this.shareState] }),
          listOffsets,
          describeSharePartitions,
        };
      },
      coordinator: (asked) => {
        const unused = (): Promise<never> => Promise.reject(new Error("not part of this test"));
        const verifyTransaction: CoordinatorService["verifyTransaction"] = async (request) => {
          if (asked !== TRANSACTION_COORDINATOR) throw new PeerUnavailable(`no node ${asked}`, false);
          const errorCode = await this.verify(request);
          return { partitions: request.partitions.map((partition) => ({ ...partition, errorCode })) };
        };
        const started = this.coordinators.find((each) => each.nodeId === asked)?.service;
        const prepareShards: CoordinatorService["prepareShards"] = (request, call) =>
          started?.prepareShards(request, call) ?? unused();
        const handle: CoordinatorService["handle"] = (request, call) => started?.handle(request, call) ?? unused();
        return {
          handle,
          writeMarkers: unused,
          verifyTransaction,
          prepareShards,
          findGroups: unused,
          findTransactions: unused,
        };
      },
      controller: () => {
        throw new Error("not part of this test");
      },
      quorum: () => {
        throw new Error("not part of this test");
      },
      node: () => {
        throw new Error("not part of this test");
      },
      probe: () => Promise.resolve("alive"),
      onPeer: () => () => undefined,
    });
    const settings = {
      "process.roles": "broker,coordinator",
      "node.id": String(nodeId),
      "controller.quorum.voters": "201@127.0.0.1:1",
      "group.initial.rebalance.delay.ms": "0",
      "offsets.commit.timeout.ms": "30000",
      ...options,
    };
    const incarnationId = randomUuid(systemEnvironment.random);
    this.write([
      record("RegisterBrokerRecord", {
        brokerId: nodeId,
        incarnationId,
        brokerEpoch: -1,
        endPoints: [],
        rack: null,
        fenced: false,
        inControlledShutdown: false,
        logDirs: [],
      }),
      record("NodeRolesRecord", { nodeId, roles: ["broker", "coordinator"] }),
    ]);
    const listeners = new Set<MetadataListener>();
    let frozen: MetadataImage | undefined;
    const imageNow = (): MetadataImage => frozen ?? this.image;
    const forward: MetadataListener = (delta: MetadataDelta, image) => {
      if (frozen === undefined) for (const listener of listeners) listener(delta, image);
    };
    this.listeners.add(forward);
    const observer: RoleContext["observer"] = {
      get image() {
        return imageNow();
      },
      leaderId: 201,
      caughtUp,
      subscribe(listener) {
        listeners.add(listener);
        listener(diffImages(emptyImage(), imageNow()), imageNow());
        return () => listeners.delete(listener);
      },
      waitFor: () => Promise.resolve(),
    };
    const context: RoleContext<"coordinator"> = {
      nodeId,
      incarnationId,
      config: followDynamicConfig(loadConfig({ overrides: new Map(Object.entries(settings)) }), nodeId, observer),
      ...systemEnvironment,
      telemetry: this.telemetry,
      peers,
      services: {
        offer: (_definition, implementation) => {
          service = implementation as unknown as CoordinatorService;
        },
        onCaller: () => () => undefined,
      },
      observer,
      access,
      fatal: (error) => {
        throw error;
      },
    };
    const role = await coordinatorRole.start(context);
    this.coordinators.push({ nodeId, service: service!, role });
    return new FakeCoordinator(service!, role, () => (frozen = this.image));
  }

  async stop(): Promise<void> {
    for (const { role } of this.coordinators) await role.stop();
  }
}

export class FakeCoordinator {
  constructor(
    private readonly service: CoordinatorService,
    readonly role: RunningRole,
    /** Stops receiving metadata, like a process that was suspended. */
    readonly ignoreMetadata: () => void,
  ) {}

  /** Sends a client's request and decodes the answer. */
  async call<Q, R>(
    api: {
      key: number;
      version: number;
      write: (writer: Writer, message: Q, version: number) => void;
      read: (reader: Reader, version: number) => R;
    },
    request: NoInfer<Q>,
    signal?: AbortSignal,
    sender: Partial<Pick<KafkaCall, "clientId" | "principal">> = {},
  ): Promise<R> {
    const writer = new Writer();
    api.write(writer, request, api.version);
    const call: KafkaCall = {
      apiKey: api.key,
      apiVersion: api.version,
      clientId: "client",
      principal: "User:ANONYMOUS",
      clientHost: "10.0.0.1",
      listener: "PLAINTEXT",
      body: writer.toBytes(),
      targetNodeId: -1,
      byDelegationToken: false,
      ...sender,
    };
    const answer = await this.service.handle(call, { traceparent: "", deadlineMs: 0, callerNodeId: 301, signal });
    if (answer.errorCode) throw new Error(kafkaErrorName(answer.errorCode));
    const reader = new Reader(answer.body);
    const reply = api.read(reader, api.version);
    expect(reader.remaining).toBe(0);
    return reply;
  }

  /** Ends transactions in its shards, like the transaction coordinator. */
  writeMarkers(request: WriteMarkersRequest): Promise<WriteMarkersReply> {
    return this.service.writeMarkers(request, {
      traceparent: "",
      deadlineMs: 0,
      callerNodeId: TRANSACTION_COORDINATOR,
    });
  }

  /** Waits until all of its shards are loaded. */
  async ready(): Promise<void> {
    await until(() => this.role.notReady().length === 0);
  }
}

export type { Draft };

export function partitionRecord(topicId: Uuid, partitionId: number): MetadataRecord {
  return record("PartitionRecord", {
    partitionId,
    topicId,
    replicas: [BROKER],
    isr: [BROKER],
    removingReplicas: [],
    addingReplicas: [],
    leader: BROKER,
    leaderRecoveryState: 0,
    leaderEpoch: 0,
    partitionEpoch: 0,
    directories: ["AAAAAAAAAAAAAAAAAAAAAA"],
  });
}
