// Public types for libraries that offer another client's API on top of this one, such as `moldau/kafkajs`.
import type { OnReadOpts, Socket } from "node:net";
import type { Admin, TopicDescription } from "./admin";
import type { ClientOptions } from "./common";
import type { GroupMember, GroupProtocol } from "./group-member";
import type { TopicPartitionName } from "./outcomes";
import type { PartitionReader, PartitionReaders, PartitionReadersOptions } from "./partition-readers";
import type {
  DeliveryListener,
  Producer,
  ProducerOptions,
  ProducerQueue,
  TransactionalProducer,
  TransactionalProducerOptions,
} from "./producing";
import type { IncomingRecord, RecordPlace } from "./records";

/** The parts of a client, which share their connections and metadata. Closing one part closes the connections of all. */
export interface ClientParts {
  readonly admin: Admin;
  producer(
    options: Omit<ProducerOptions, keyof ClientOptions>,
    hooks: ProducerHooks,
  ): Producer & ProducerQueue & EncodedSender;
  transactionalProducer(
    options: Omit<TransactionalProducerOptions, keyof ClientOptions>,
    hooks: ProducerHooks,
  ): TransactionalProducer & ProducerQueue;
  readers(options: Omit<PartitionReadersOptions, keyof ClientOptions>, hooks: FetchHooks): BatchReaders;
  joinGroup(protocols: GroupProtocols): GroupMember;
  /** The cached metadata of a topic. A refresh replaces the object. */
  topic(name: string): TopicDescription | undefined;
  nodeIds(): number[];
  /** Refreshes the metadata of topics, and waits briefly for topics that are being created. */
  findTopics(names: readonly string[], options: { autoCreate: boolean }): Promise<void>;
  /** Refreshes the metadata of topics. Those that do not exist, or may not be described, leave the cache. */
  refreshTopics(names: readonly string[]): Promise<void>;
  /** Unlike `Admin.describeGroups`, it does not decode what the members have sent. */
  describeClassicGroup(groupId: string): Promise<ClassicGroup>;
  /** Replaces the addresses that are tried when no known node responds. */
  setBootstrap(addresses: readonly string[]): void;
  close(): Promise<void>;
}

export interface ConnectionHooks {
  /** Replaces `net.connect` and the option `tls`. A socket that was created without `onread` is read through its events. */
  openSocket?: ((to: { host: string; port: number; onread: OnReadOpts }, onConnect: () => void) => Socket) | undefined;
  /** Replaces the option `sasl`. */
  sasl?: CustomSasl | undefined;
  /** The time limit for connecting and authenticating. Default: 10 s. */
  connectMs?: number | undefined;
  /** Shortens the time limit of each request, except for fetches and joins, which wait at the broker. */
  requestMsMax?: number | undefined;
  /** Ends the retries of a call or a batch before `timeoutMs`. */
  mayRetry?(progress: { retries: number; elapsedMs: number }): boolean;
  /** Called after each response and each request timeout. It must not throw. */
  onRequest?(request: CompletedRequest): void;
}

export interface CustomSasl {
  mechanism: string;
  /** `exchange` sends one message of the mechanism, and returns the server's response. */
  authenticate(
    node: { host: string; port: number },
    exchange: (message: Uint8Array) => Promise<Uint8Array>,
  ): Promise<void>;
}

export interface CompletedRequest {
  address: string;
  apiKey: number;
  apiName: string;
  apiVersion: number;
  correlationId: number;
  durationMs: number;
  /** Undefined after a timeout. */
  responseBytes: number | undefined;
}

export interface ProducerHooks {
  /** The maximum number of requests in flight to one node. Default: 5. */
  requestsMax?: number | undefined;
  /** Read when a batch of the topic is sent. `codec` is Kafka's id, and `replicationMsMax` limits the leader's wait for its followers. */
  settingsOf?(topic: string): { codec: number; replicationMsMax: number } | undefined;
  /**
   * Returns one object for all records of a call, which replaces `settingsOf`. Records share a batch only if their settings are
   * equal, and a rejected record takes its call's other records in the batch with it.
   */
  callOf?(listener: DeliveryListener): { readonly codec: number; readonly replicationMsMax: number } | undefined;
  /** Called with the response for a batch, immediately before the listeners of its records. */
  onResponse?(response: { logAppendTimeMs: number; logStartOffset: number }): void;
}

export interface EncodedSender {
  /** Sends a record batch without gaps, which is written whole or not at all. Resolves with its first offset. */
  sendEncoded(at: TopicPartitionName, batch: Uint8Array): Promise<RecordPlace>;
}

export interface FetchHooks {
  /** `fetch.min.bytes`. Default: 1. */
  fetchBytesMin?: number | undefined;
  /** `max.partition.fetch.bytes`. Default: 1 MiB. */
  partitionBytesMax?: number | undefined;
  /** Called before each fetch. The function that it returns is called after a successful response. */
  onFetch?(nodeId: number): () => void;
}

export interface BatchReaders extends PartitionReaders {
  open(from: Parameters<PartitionReaders["open"]>[0]): BatchReader;
}

export interface BatchReader extends PartitionReader {
  /** Works like `read`, but stops at the end of a batch: one response, and as many more as fit into `partitionBytesMax`. */
  readBatch(recordsMax: number): IncomingRecord[];
  /** Whether `readBatch` has stopped before that end. */
  readonly isWithinBatch: boolean;
  /** Works like `read`, but returns the next record batch as it is stored, which may begin before `position`. */
  readEncoded(): Uint8Array | undefined;
}

/** Works like `GroupProtocol`, for a member that offers several protocols, of which the coordinator selects one. */
export interface GroupProtocols extends Omit<GroupProtocol, "name" | "metadata" | "assign" | "onAssigned"> {
  rebalanceTimeoutMs: number;
  /** Returns the protocols in order of preference. Called for each join. */
  offers(): { name: string; metadata: Uint8Array }[];
  assign(
    members: readonly { memberId: string; metadata: Uint8Array }[],
    protocolName: string,
  ): Promise<{ memberId: string; assignment: Uint8Array }[]>;
  onAssigned(assignment: Uint8Array, generation: { leaderId: string; protocolName: string }): void;
  onHeartbeat?(): void;
}

export interface ClassicGroup {
  /** "Dead" if there is no classic group with this id. */
  state: string;
  protocolType: string;
  protocol: string;
  members: {
    memberId: string;
    clientId: string;
    clientHost: string;
    memberMetadata: Uint8Array;
    memberAssignment: Uint8Array;
  }[];
}
