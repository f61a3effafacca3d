// A client's view of its cluster: nodes, topics with their leaders, and coordinators. It routes requests to them over a `ConnectionPool`.
import { setMaxListeners } from "node:events";
import { KafkaError, type Uuid } from "@moldau/base";
import { callTag, type MetadataResponse } from "@moldau/protocol";
import type { ClientOptions, ConnectionHooks } from "./api";
import { type Call, calls, type RequestFor } from "./calls";
import { check, isClientError, KafkaClientError, refused } from "./client-error";
import type { Connection } from "./connection";
import { ConnectionPool, type Lane, laneKey } from "./connection-pool";
import { Events } from "./events";
import { NodeRefresh } from "./node-refresh";
import { type Address, parseAddress } from "./parse-address";
import { backoffAfter, type RetryOptions, withRetries } from "./retry";
import { type LeaderHint, mergeTopic, type TopicInfo, withLeader } from "./topic-info";
import type { TopicPartition } from "./topic-partition";
import { Traffic } from "./traffic";
import { whileResponsible } from "./while-responsible";

export interface NodeInfo {
  nodeId: number;
  host: string;
  port: number;
  rack: string | null;
}

export type CoordinatorOf = "group" | "transaction";
const coordinatorTypes = { group: 0, transaction: 1 } as const;

export interface CallOptions {
  lane?: Lane;
  timeoutMs?: number;
  /** The trace that the request belongs to. */
  traceparent?: string | undefined;
  /**
   * Marks a request for the leader of these partitions, which may take `waitMs` to respond. If the node is silent for longer
   * and no longer leads any of them, the call rejects without waiting for the timeout.
   */
  asLeader?: { partitions: readonly TopicPartition[]; waitMs: number };
}

/** Sends a request to the node that `withCoordinator` has found. */
export type Ask = <Q, S>(call: Call<Q, S>, request: RequestFor<Q>, options?: CallOptions) => Promise<S>;

/** Rounds through all addresses before a client that has never reached any node gives up: about 1.5 seconds. */
const FIRST_CONTACT_ROUNDS = 5;
const DEFAULT_TIMEOUT_MS = 30_000;
/** A node that has been silent for so long may have lost its partitions or groups. */
const SILENT_MS = 2_000;
/** A request's timeout is the time that it may wait at the broker, plus this margin. */
export const ANSWER_SLACK_MS = 5_000;

/** Errors after which the coordinator is looked up again. */
const coordinatorMoved: readonly number[] = [
  KafkaError.NOT_COORDINATOR,
  KafkaError.COORDINATOR_NOT_AVAILABLE,
  KafkaError.NETWORK_EXCEPTION,
  KafkaError.REQUEST_TIMED_OUT,
];

export class Cluster {
  readonly clientId: string;
  /** Time limit of a public call, retries included. Milliseconds. */
  readonly timeoutMs: number;
  private readonly traceparent: () => string | undefined;
  readonly events: Events;
  /** Totals over all connections. */
  readonly traffic = new Traffic();
  private bootstrap: Address[] = [];
  private readonly nodesById = new Map<number, NodeInfo>();
  private readonly topics = new Map<string, TopicInfo>();
  private readonly coordinators = new Map<string, NodeInfo>();
  private readonly pool: ConnectionPool;
  /** The Metadata requests in flight, by their topics. Concurrent callers share one request. */
  private readonly refreshes = new Map<string, Promise<MetadataResponse>>();
  private readonly closing = new AbortController();
  private readonly nodeRefresh = new NodeRefresh(() => this.metadata([]));

  constructor(
    options: ClientOptions,
    readonly hooks: ConnectionHooks = {},
  ) {
    this.setBootstrap(options);
    this.clientId = options.clientId ?? "moldau-client";
    this.timeoutMs = options.timeoutMs ?? DEFAULT_TIMEOUT_MS;
    this.traceparent = options.traceparent ?? (() => undefined);
    this.events = new Events(options.onEvent);
    // Every waiting call adds a listener.
    setMaxListeners(0, this.closing.signal);
    const { clientId, traffic, events, signal } = this;
    const onLost = () => {
      if (this.nodesById.size > 0) this.nodeRefresh.connectionLost();
    };
    const addresses = () => [...this.nodesById.values(), ...this.bootstrap];
    this.pool = new ConnectionPool(options, { clientId, traffic, events, hooks, signal, onLost, addresses });
  }

  setBootstrap(options: ClientOptions): void {
    if (options.bootstrap.length === 0) {
      throw new KafkaClientError("no bootstrap address; give at least one host:port", KafkaError.INVALID_REQUEST);
    }
    this.bootstrap = options.bootstrap.map((address) => parseAddress(address, options));
  }

  /** Aborted when the client is closed. */
  get signal(): AbortSignal {
    return this.closing.signal;
  }

  /** Whether a node has reported that its share groups withhold a record until the time in the record's delay header. */
  get delaysJobs(): boolean {
    return this.pool.delaysJobs;
  }

  nodes(): NodeInfo[] {
    return [...this.nodesById.values()].sort((a, b) => a.nodeId - b.nodeId);
  }

  /** Finalized level of a feature, as reported on the connections so far; 0 where the cluster is too old. Source: KIP-584. */
  featureLevel(name: string): number {
    return this.pool.featureLevel(name);
  }

  /** Cached metadata of a topic; undefined before the first metadata answer, and for a deleted topic. */
  topic(name: string): TopicInfo | undefined {
    return this.topics.get(name);
  }

  /** Caches the leader and its address from an error response, if they are newer than the cached metadata (KIP-951). */
  followHint({ topic, partition }: TopicPartition, hint: LeaderHint, endpoints: readonly NodeInfo[]): void {
    const known = this.topics.get(topic);
    const hinted = known && withLeader(known, partition, hint);
    if (hinted === undefined || hinted === known) return;
    this.topics.set(topic, hinted);
    const node = endpoints.find(({ nodeId }) => nodeId === hint.leaderId);
    if (node !== undefined) this.rememberNode(node);
  }

  /** The topic's name, if this id is known; a re-created topic has a new id. */
  topicName(topicId: Uuid): string | undefined {
    for (const topic of this.topics.values()) if (topic.topicId === topicId) return topic.name;
    return undefined;
  }

  /** Looks up topics by id (KIP-516) and caches them; deleted ones are skipped. One attempt. */
  async metadataById(topicIds: readonly Uuid[]): Promise<void> {
    this.remember(
      await this.askAny(calls.metadata, {
        topics: topicIds.map((topicId) => ({ topicId, name: null })),
        allowAutoTopicCreation: false,
        unknownTags: [callTag("deduplication", true)],
      }),
    );
  }

  /** Repeats `attempt` after retriable errors until `timeoutMs` (by default the client's) is over. */
  retry<T>(attempt: (number: number) => Promise<T>, options: Partial<RetryOptions> = {}): Promise<T> {
    const again = options.again ?? ((error): boolean => error.retriable);
    const startedMs = performance.now();
    const mayRetry = (retries: number): boolean =>
      this.hooks.mayRetry?.({ retries, elapsedMs: performance.now() - startedMs }) ??
      (this.pool.hasReachedNode || retries < FIRST_CONTACT_ROUNDS);
    return withRetries(
      {
        deadlineMs: options.deadlineMs ?? startedMs + this.timeoutMs,
        signal: options.signal ?? this.closing.signal,
        again: (error, number) => again(error, number) && mayRetry(number),
        pauseMs: options.pauseMs,
        onRetry: (error, number, pauseMs) => this.events.emit({ type: "retry", error, attempt: number + 1, pauseMs }),
      },
      attempt,
    );
  }

  /**
   * Fetches metadata of these topics (null: all) from any node and caches it. One attempt per address; errors of topics are in
   * the response.
   */
  metadata(topics: readonly string[] | null, options: { autoCreate?: boolean } = {}): Promise<MetadataResponse> {
    const { autoCreate = false } = options;
    const key = topics === null ? "*" : `${autoCreate}:${[...topics].sort().join(",")}`;
    let running = this.refreshes.get(key);
    if (running === undefined) {
      running = this.fetchMetadata(topics, autoCreate).finally(() => this.refreshes.delete(key));
      this.refreshes.set(key, running);
    }
    return running;
  }

  /** Drops the cached metadata of a topic. */
  forgetTopic(name: string): void {
    this.topics.delete(name);
  }

  /** Metadata of one topic; rejects with the topic's error. One attempt. */
  async topicMetadata(name: string, options: { autoCreate?: boolean } = {}): Promise<TopicInfo> {
    const answer = await this.metadata([name], options);
    const topic = answer.topics.find((candidate) => candidate.name === name);
    if (topic === undefined) throw refused(`topic ${name}`, KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
    check(`topic ${name}`, topic.errorCode);
    return this.topics.get(name)!;
  }

  /** Sends a request to a node, and connects first if necessary. It makes one attempt. */
  async call<Q, S>(
    nodeId: number,
    call: Call<Q, S>,
    request: RequestFor<Q>,
    { lane = "main", timeoutMs = this.timeoutMs, traceparent = this.traceparent(), asLeader }: CallOptions = {},
  ): Promise<S> {
    const node = await this.node(nodeId);
    const key = laneKey(lane, node, nodeId);
    const answer = this.pool
      .get(key, node)
      .then((connection) => connection.request(call, request, timeoutMs, traceparent));
    if (asLeader === undefined) return answer;
    const { partitions, waitMs } = asLeader;
    return whileResponsible(answer, {
      checkIntervalMs: waitMs + SILENT_MS,
      isResponsible: async () => {
        await this.metadata([...new Set(partitions.map(({ topic }) => topic))]);
        return partitions.some(({ topic, partition }) => this.leaderOf(topic, partition) === nodeId);
      },
      giveUp: () => this.pool.closeOne(key, `node ${nodeId} is not responding, and its partitions have other leaders`),
    });
  }

  /** The connection of a lane to a node, for a session that the node ties to its connection. */
  async connectionTo(nodeId: number, lane: Lane): Promise<Connection> {
    const node = await this.node(nodeId);
    return this.pool.get(laneKey(lane, node, nodeId), node);
  }

  /** Sends a request that has no response; resolves when it was written to the socket. */
  async callWithoutAnswer<Q, S>(
    nodeId: number,
    call: Call<Q, S>,
    request: RequestFor<Q>,
    traceparent = this.traceparent(),
  ): Promise<void> {
    const node = await this.node(nodeId);
    const connection = await this.pool.get(laneKey("main", node, nodeId), node);
    return connection.requestWithoutAnswer(call, request, traceparent);
  }

  /** Sends a request to any node, and also to the next node if the first is silent. The request must be safe to execute twice. */
  askAny<Q, S>(call: Call<Q, S>, request: RequestFor<Q>): Promise<S> {
    const traceparent = this.traceparent();
    return this.pool.askAny((connection) => connection.request(call, request, this.timeoutMs, traceparent));
  }

  /** Sends a request to the first node that accepts a connection. Unlike `askAny`, it never sends the request twice. */
  async callAny<Q, S>(call: Call<Q, S>, request: RequestFor<Q>): Promise<S> {
    return (await this.anyConnection()).request(call, request, this.timeoutMs, this.traceparent());
  }

  /** A connection to any reachable node. */
  anyConnection(): Promise<Connection> {
    return this.pool.any();
  }

  /**
   * Runs `work` with a function that sends requests to the coordinator of a group or transactional id. Looks the coordinator up
   * again if it has moved, and retries retriable errors. `work` must throw the errors that it finds in the coordinator's responses.
   */
  withCoordinator<T>(
    id: string,
    work: (ask: Ask) => Promise<T>,
    options: Partial<RetryOptions> & { of?: CoordinatorOf } = {},
  ): Promise<T> {
    const { of = "group" } = options;
    const pauseMs = (error: KafkaClientError, attempt: number) =>
      options.pauseMs?.(error, attempt) ?? (this.pool.hasReachedNode ? backoffAfter(error.code, attempt) : undefined);
    return this.retry(
      async () => {
        const node = await this.coordinator(id, of);
        try {
          return await work((call, request, { lane = "group", timeoutMs = this.timeoutMs } = {}) => {
            const key = laneKey(lane, node, node.nodeId);
            const ask = async () => {
              const connection = await this.pool.get(key, node);
              return connection.request(call, request, timeoutMs, this.traceparent());
            };
            return whileResponsible(ask(), {
              checkIntervalMs: SILENT_MS,
              isResponsible: async () => (await this.findCoordinator(id, of)).nodeId === node.nodeId,
              giveUp: () =>
                this.pool.closeOne(
                  key,
                  `node ${node.nodeId} is not responding, and ${of} ${id} has another coordinator`,
                ),
            });
          });
        } catch (error) {
          const key = `${of}:${id}`;
          if (isClientError(error, ...coordinatorMoved) && this.coordinators.get(key) === node) {
            this.coordinators.delete(key);
          }
          throw error;
        }
      },
      { ...options, pauseMs },
    );
  }

  /** The coordinator of a group or transactional id, from the cache after the first lookup. One attempt. */
  async coordinator(id: string, of: CoordinatorOf = "group"): Promise<NodeInfo> {
    const known = this.coordinators.get(`${of}:${id}`);
    if (known !== undefined) return known;
    const node = await this.findCoordinator(id, of);
    this.coordinators.set(`${of}:${id}`, node);
    return node;
  }

  /** Drops the cached coordinator of an id that is no longer used. */
  forgetCoordinator(id: string, of: CoordinatorOf): void {
    this.coordinators.delete(`${of}:${id}`);
  }

  private async findCoordinator(id: string, of: CoordinatorOf): Promise<NodeInfo> {
    const keyType = coordinatorTypes[of];
    const answer = await this.askAny(calls.findCoordinator, (version) =>
      version >= 4 ? { keyType, coordinatorKeys: [id] } : { keyType: version >= 1 ? keyType : 0, key: id },
    );
    const found = answer.coordinators.find(({ key }) => key === id) ?? answer;
    check(`coordinator of ${of} ${id}`, found.errorCode, found.errorMessage);
    return { nodeId: found.nodeId, host: found.host, port: found.port, rack: null };
  }

  /** Closes all connections; pending calls reject. */
  close(): Promise<void> {
    this.closing.abort();
    this.nodeRefresh.stop();
    this.pool.close();
    return Promise.resolve();
  }

  private async fetchMetadata(topics: readonly string[] | null, autoCreate: boolean): Promise<MetadataResponse> {
    const answer = await this.askAny(calls.metadata, (version) => ({
      // In version 0 an empty list means all topics; no caller passes one.
      topics: topics?.map((name) => ({ name })) ?? (version === 0 ? [] : null),
      // Older versions always create missing topics.
      allowAutoTopicCreation: version >= 4 ? autoCreate : true,
      unknownTags: version >= 10 ? [callTag("formerTopicIds", true), callTag("deduplication", true)] : [],
    }));
    if (topics === null) this.topics.clear();
    this.remember(answer);
    return answer;
  }

  private remember(answer: MetadataResponse): void {
    this.nodesById.clear();
    for (const node of answer.brokers) this.rememberNode(node);
    for (const topic of answer.topics) {
      if (topic.name === null) continue;
      if (topic.errorCode === 0) this.topics.set(topic.name, mergeTopic(this.topics.get(topic.name), topic));
      else this.topics.delete(topic.name);
    }
  }

  private rememberNode({ nodeId, host, port, rack }: NodeInfo): void {
    this.nodesById.set(nodeId, { nodeId, host, port, rack });
  }

  private async node(nodeId: number): Promise<NodeInfo> {
    if (!this.nodesById.has(nodeId)) await this.metadata([]);
    const node = this.nodesById.get(nodeId);
    if (node !== undefined) return node;
    throw new KafkaClientError(`node ${nodeId} is not currently in the cluster`, KafkaError.NETWORK_EXCEPTION);
  }

  private leaderOf(topic: string, partition: number): number {
    return this.topics.get(topic)?.partitions[partition]?.leader ?? -1;
  }
}
