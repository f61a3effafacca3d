import { assert, SeededRandom } from "@moldau/base";
import { DynamicConfig, loadConfig } from "@moldau/config";
import type {
  AppendRequest,
  DeleteRecordsRequest,
  EpochEndsRequest,
  KafkaCall,
  OffsetsRequest,
  ReadRequest,
  ShareRequest,
} from "@moldau/contracts";
import { openAccess, type RoleContext } from "@moldau/host";
import { imageOf, type MetadataImage, record } from "@moldau/metadata";
import type { ExchangeMemory } from "@moldau/net";
import { chunksOf, Reader, type TaggedField, writeProduceRequest, Writer, writeRequestHeader } from "@moldau/protocol";
import { type CallContext, PeerUnavailable } from "@moldau/rpc";
import { createTestTelemetry, noTracing, type Metrics, type Tracing } from "@moldau/telemetry";
import { anonymousAt, type Identity } from "../connections/identity";
import type { AdvertisePolicy } from "../advertise";
import type { ResponseFrame } from "../requests/call";
import type { Channel } from "../requests/channel";
import { dispatch } from "../requests/dispatch";
import { Gateway } from "../gateway";
import { RequestMetrics } from "../requests/request-metrics";

const random = new SeededRandom(1);

export const topicId = "AAAAAAAAAAAAAAAAAAAAAQ";
const offsetsId = "AAAAAAAAAAAAAAAAAAAAAg";

/** Two brokers, a coordinator in a process of its own, and topic t: partition 0 on broker 1, 1 on broker 2, 2 without a leader. */
export function image({
  leaderOf0 = 1,
  listeners = ["RPC"],
  fenced = [] as readonly number[],
  epochsLater = 0,
  shareGroups = false,
} = {}): MetadataImage {
  const node = (brokerId: number, roles: string[]) => [
    record("RegisterBrokerRecord", {
      brokerId,
      incarnationId: topicId,
      brokerEpoch: 5,
      endPoints: listeners.map((name, i) => ({ name, host: `${name}-${brokerId}`, port: 1 + i, securityProtocol: 0 })),
      rack: null,
      fenced: fenced.includes(brokerId),
      inControlledShutdown: false,
      logDirs: [],
    }),
    record("NodeRolesRecord", { nodeId: brokerId, roles }),
  ];
  const partition = (topic: string, partitionId: number, leader: number) =>
    record("PartitionRecord", {
      partitionId,
      topicId: topic,
      replicas: [Math.max(leader, 1)],
      isr: [Math.max(leader, 1)],
      removingReplicas: [],
      addingReplicas: [],
      leader,
      leaderRecoveryState: 0,
      leaderEpoch: partitionId === 0 ? 3 + epochsLater : 3,
      partitionEpoch: 0,
      directories: [],
    });
  return imageOf(
    [
      record("ClusterIdRecord", { clusterId: "the-cluster" }),
      ...(shareGroups ? [record("FeatureLevelRecord", { name: "share.version", featureLevel: 2 })] : []),
      ...node(1, ["broker"]),
      ...node(2, ["broker"]),
      ...node(101, ["coordinator"]),
      record("TopicRecord", { name: "t", topicId }),
      partition(topicId, 0, leaderOf0),
      partition(topicId, 1, 2),
      partition(topicId, 2, -1),
      record("TopicRecord", { name: "__consumer_offsets", topicId: offsetsId }),
      partition(offsetsId, 0, 1),
      record("ShardOwnerRecord", { topicId: offsetsId, partition: 0, ownerId: 101, ownerEpoch: 4 }),
    ],
    { offset: 9, epoch: 2 },
  );
}

export interface Brokers {
  share?(brokerId: number, request: ShareRequest): Promise<unknown>;
  listOffsets?(brokerId: number, request: OffsetsRequest): Promise<unknown>;
  epochEnds?(brokerId: number, request: EpochEndsRequest): Promise<unknown>;
  append?(brokerId: number, request: AppendRequest, observer: { image: MetadataImage }): Promise<unknown>;
  deleteRecords?(brokerId: number, request: DeleteRecordsRequest): Promise<unknown>;
  read?(brokerId: number, request: ReadRequest, call: CallContext): Promise<unknown>;
  coordinate?(request: KafkaCall): Promise<unknown>;
  waitForMetadata?(offset: number): Promise<void>;
  control?(request: KafkaCall, call: CallContext): Promise<unknown>;
}

export const noMemory: ExchangeMemory = {
  frameIsFree: () => undefined,
  lend: () => undefined,
  acceptsFileRanges: false,
};

interface GatewayParts {
  monotonicMs?: () => number;
  overrides?: ReadonlyMap<string, string>;
  tracing?: Tracing;
  metrics?: Metrics;
  access?: RoleContext["access"];
  channel?: Channel;
  /** Who sends the requests. */
  identity?: Identity;
}

/** A gateway with brokers that the test implements. Returns functions that send it requests. */
export function startGateway(
  brokers: Brokers = {},
  policy: AdvertisePolicy = { kind: "ports", listener: "PLAINTEXT", own: { host: "gw", port: 9092 } },
  memory: ExchangeMemory = noMemory,
  known: MetadataImage = image(),
  {
    monotonicMs = () => 0,
    overrides,
    tracing = noTracing,
    access = openAccess,
    identity,
    channel = { mute: () => undefined },
    ...parts
  }: GatewayParts = {},
) {
  const telemetry = { ...createTestTelemetry(), tracing, ...parts };
  const waitFor = (offset: number) => brokers.waitForMetadata!(offset);
  const observer = { image: known, caughtUp: true, leaderId: 201, waitFor };
  const context = {
    nodeId: 301,
    config: new DynamicConfig(
      loadConfig({ overrides: new Map([["auto.create.topics.enable", "false"], ...(overrides ?? [])]) }),
    ),
    clock: { nowMs: () => 0, monotonicMs },
    telemetry,
    observer,
    access,
    peers: {
      broker: (brokerId: number) => ({
        append: (request: AppendRequest) => brokers.append!(brokerId, request, observer),
        read: (request: ReadRequest, call: CallContext) => brokers.read!(brokerId, request, call),
        share: (request: ShareRequest) => brokers.share!(brokerId, request),
        listOffsets: (request: OffsetsRequest) => brokers.listOffsets!(brokerId, request),
        deleteRecords: (request: DeleteRecordsRequest) => brokers.deleteRecords!(brokerId, request),
        epochEnds: (request: EpochEndsRequest) => brokers.epochEnds!(brokerId, request),
      }),
      controller: () => ({
        handle: brokers.control ?? (() => Promise.reject(new PeerUnavailable("it cannot be reached", false))),
      }),
      coordinator: () => ({
        handle: brokers.coordinate ?? (() => Promise.reject(new PeerUnavailable("it cannot be reached", false))),
      }),
    },
  } as unknown as RoleContext<"gateway">;
  const gateway = new Gateway(context, policy, () => random.next());
  const metrics = new RequestMetrics(telemetry.metrics);
  /** All requests come from one connection. */
  const client = { port: 1 };
  return (
    apiKey: number,
    apiVersion: number,
    write: (writer: Writer) => void,
    listener = "PLAINTEXT",
    targetNode?: number,
    forControllers = false,
    unknownTags?: TaggedField[],
  ) => {
    gateway.controllerListener = forControllers ? { host: "c", port: 9093, isOfQuorum: true } : undefined;
    const writer = new Writer();
    writeRequestHeader(writer, { apiKey, apiVersion, correlationId: 7, clientId: "spec", unknownTags });
    write(writer);
    const origin = {
      identity: identity ?? anonymousAt("127.0.0.1"),
      client,
      listener,
      forControllers,
      targetNode,
      signal: new AbortController().signal,
      memory,
      channel,
    };
    return dispatch(writer.toBytes(), origin, gateway, metrics);
  };
}

/** Reads an answer after its header: the correlation id, and an empty tag section if the header has one. */
export function read<T>(
  answer: ResponseFrame,
  tags: boolean,
  reader: (reader: Reader, version: number) => T,
  version: number,
): T {
  const bytes = Buffer.concat(chunksOf(answer!));
  assert(bytes.readInt32BE(0) === 7, "an answer to another request");
  return reader(new Reader(bytes, tags ? 5 : 4), version);
}

/** A broker's result for an append. */
export const appended = (request: AppendRequest, baseOffset: number, errorCode = 0) => ({
  partitions: request.partitions.map((partition) => ({
    topicId: partition.topicId,
    partition: partition.partition,
    errorCode,
    errorMessage: "",
    baseOffset,
    logAppendTimeMs: -1,
    logStartOffset: 0,
    recordErrors: [],
    currentLeaderId: errorCode === 0 ? -1 : 2,
    currentLeaderEpoch: errorCode === 0 ? -1 : 8,
  })),
});
/** Encodes a Produce request for partitions of topic t. */
export const produceTo =
  (partitions: number[], acks = -1, records: Uint8Array = Buffer.from("batch")) =>
  (version: number) =>
  (writer: Writer) =>
    writeProduceRequest(
      writer,
      {
        acks,
        timeoutMs: 30_000,
        topicData: [{ name: "t", topicId, partitionData: partitions.map((index) => ({ index, records })) }],
      },
      version,
    );
