/**
 * Produce, versions 3–13 (0 is advertised, as Kafka 4.1 does for old librdkafka). Splits the request by partition leader and
 * joins the responses. Rejects appends to internal topics, unknown acks, and transactional records without a transactional id.
 * If a leader moves during an append, an idempotent producer's batch is sent once more, to the new leader and in order. Other appends
 * are never resent here: only the client knows whether that is safe. It gets NOT_LEADER_OR_FOLLOWER with the new leader if the partition
 * has moved (as in Kafka, that does not mean that nothing was written), else REQUEST_TIMED_OUT.
 * Needs Write on each topic, and on the transactional id of transactional records.
 * Quota: the bytes of the request and, if it has a response, the processing time. KIPs: 13, 124 (quotas), 98 (idempotence), 467
 * (record errors), 951 (leader hints), 516 (topic ids, v13).
 */
import { KafkaError, type KafkaErrorCode, type NodeId, ZERO_UUID } from "@moldau/base";
import { type AppendPartition, newAppendResult, type RecordError } from "@moldau/contracts";
import { LoopTurn, mapInTurns, TURN_PARTS } from "@moldau/host";
import { isInternalTopic, type MetadataImage } from "@moldau/metadata";
import { ErrorCounts, type ProduceRequest, readProduceRequest, writeProduceResponse } from "@moldau/protocol";
import { isTransactional, Layout, readInt32 } from "@moldau/record-batch";
import { AclOperation } from "@moldau/security";
import type { Gateway } from "../gateway";
import { BatchSampler } from "../pipeline/batch-sampler";
import { type ResponseFrame, encodeResponse, type Call, decode, nodeEndpoints } from "../requests/call";
import { examineBatches, type ProducedBatch } from "../requests/examine-batches";
import { noteFailure } from "../requests/request-trace";
import { mayUse, TOPIC_DENIED, TRANSACTIONAL_ID } from "../requests/authorization";
import { givesTopicIds } from "../requests/visible-error";
import { AppendOrder } from "../routing/append-order";
import { type Delivery, type PartitionAppend, PartitionAppends } from "../routing/partition-appends";
import { type LeaderRoute, routeToLeader } from "../routing/routes";
import { waitForMirror } from "../requests/waits";
import type { ContextSearch } from "../traces/context-search";

/** From this version on, the response names the new leader and its endpoint. */
const LEADER_HINT_VERSION = 10;
/** From this version on, a leader requires a transactional producer that it does not know to start at sequence 0 (KIP-890). */
const TRANSACTIONS_V2_VERSION = 12;
const EMPTY: never[] = [];
const NO_RECORDS = new Uint8Array(0);
const NO_LEADER = { topicId: ZERO_UUID, leaderId: -1, leaderEpoch: -1 };

type TopicData = ProduceRequest["topicData"][number];
type PartitionResponse = ReturnType<typeof partitionResponse>;

/**
 * One partition of the request. The figures for `countProduced` are noted during routing, while their memory is in the
 * processor's cache.
 */
interface Item extends PartitionAppend, ProducedBatch {
  readonly sizeBytes: number;
}

export function produce(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  return new ProduceCall(call, gateway).serve();
}

/** One Produce request: routes the records of each partition, has `PartitionAppends` deliver them, and builds the response. */
class ProduceCall implements Delivery<ResponseFrame> {
  readonly items: Item[] = [];
  readonly #request: ProduceRequest;
  readonly #order: AppendOrder;
  readonly #bandwidthThrottleMs: number;
  readonly #search: ContextSearch | undefined;
  readonly #isUnauthorized: boolean;

  constructor(
    private readonly call: Call,
    private readonly gateway: Gateway,
  ) {
    const request = (this.#request = decode(call, readProduceRequest));
    this.#order = call.client.appendOrder ??= new AppendOrder();
    this.#bandwidthThrottleMs = gateway.quotas.countProduce(call);
    this.#search = gateway.producerTraces.searchOf(call);
    this.#isUnauthorized = isUnauthorizedTransaction(call, gateway, request);
  }

  serve(): Promise<ResponseFrame> {
    const { call, gateway } = this;
    const request = this.#request;
    let parts = 0;
    for (const { partitionData } of request.topicData) parts += 1 + partitionData.length;
    // A request with more than `TURN_PARTS` topics and partitions would block the event loop, so it is served in several
    // iterations.
    if (parts > TURN_PARTS || call.client.routing !== undefined || gateway.mirrors.holdOf(request) !== undefined)
      return this.#deliverAfter(() => this.#routeInTurns());
    const { image } = gateway;
    this.#order.beginRequest();
    for (const topic of request.topicData) {
      const error = this.#topicError(image, topic);
      for (const partition of topic.partitionData) this.#route(image, topic, partition, error);
    }
    const examining = examineBatches(this.items, this.#search, gateway.clock);
    return examining === undefined ? this.#deliver() : this.#deliverAfter(() => examining);
  }

  /**
   * Serves a request that is split over several event-loop iterations, has a large batch, or is held for a mirror's promotion. The
   * connection's next requests wait until this request's records are forwarded, to keep their order.
   */
  async #deliverAfter(prepare: () => Promise<void>): Promise<ResponseFrame> {
    const { client } = this.call;
    const earlier = client.routing;
    const { promise: routing, resolve: endRouting } = Promise.withResolvers<void>();
    client.routing = routing;
    try {
      if (earlier !== undefined) await earlier;
      await prepare();
      return this.#deliver();
    } finally {
      if (client.routing === routing) client.routing = undefined;
      endRouting();
    }
  }

  async #routeInTurns(): Promise<void> {
    const { call, gateway } = this;
    const held = gateway.mirrors.holdOf(this.#request);
    if (held !== undefined) await waitForMirror(call, gateway.context, held);
    const { image } = gateway;
    const turn = new LoopTurn(gateway.clock);
    this.#order.beginRequest();
    for (const topic of this.#request.topicData) {
      const error = this.#topicError(image, topic);
      for (const partition of topic.partitionData) {
        if (turn.isOver()) await turn.next();
        this.#route(image, topic, partition, error);
      }
    }
    await examineBatches(this.items, this.#search, gateway.clock);
  }

  #deliver(): Promise<ResponseFrame> {
    if (this.#search) this.gateway.producerTraces.joinTraces(this.call, this.items);
    return new PartitionAppends(this.call, this.gateway, this.#request, this.#order, this).deliver();
  }

  #nameOf(image: MetadataImage, { name, topicId }: TopicData): string | undefined {
    return givesTopicIds(this.call) ? image.topicsById.get(topicId)?.name : name;
  }

  #topicError(image: MetadataImage, topic: TopicData): KafkaErrorCode | undefined {
    if (this.#isUnauthorized) return KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    return checkTopic(this.call, this.gateway, this.#nameOf(image, topic), this.#request.acks);
  }

  #route(
    image: MetadataImage,
    topic: TopicData,
    { index, records }: TopicData["partitionData"][number],
    topicError: KafkaErrorCode | undefined,
  ): void {
    const { acks, transactionalId } = this.#request;
    const { name, topicId } = topic;
    const byId = givesTopicIds(this.call);
    const route = routeToLeader(image, byId ? { id: topicId } : { name }, index);
    const bytes = records ?? NO_RECORDS;
    const leaderChecksStart = transactionalId !== null && this.call.version >= TRANSACTIONS_V2_VERSION;
    // Without responses a client retries nothing, and may disconnect before a delayed batch is sent.
    const sequenced =
      acks === 0 ? undefined : this.#order.enter(byId ? topicId : name, index, bytes, leaderChecksStart);
    const exists = byId || route.error === undefined || image.topicsByName.has(name);
    const item = newItem(route, exists ? this.#nameOf(image, topic) : undefined, index, bytes, sequenced, topicError);
    this.items.push(item);
  }

  onDelivered(failed: PartitionAppend | undefined): Promise<ResponseFrame> | ResponseFrame {
    const { call, gateway, items } = this;
    countProduced(call, gateway, items);
    if (failed !== undefined) noteFailure(call, failed.result!.errorCode, (failed as Item).topic, failed.leaderId);
    if (this.#request.acks === 0) return endWithoutResponse(call, gateway, items, failed);
    if (items.length > TURN_PARTS) return this.#respondInTurns(failed);
    const partitions: PartitionResponse[] = [];
    for (const item of items) partitions.push(partitionResponse(call, item));
    return this.#respond(partitions, failed);
  }

  async #respondInTurns(failed: PartitionAppend | undefined): Promise<ResponseFrame> {
    const { call, gateway, items } = this;
    return this.#respond(await mapInTurns(gateway.clock, items, (item) => partitionResponse(call, item)), failed);
  }

  #respond(partitions: PartitionResponse[], failed: PartitionAppend | undefined): ResponseFrame {
    const { call, gateway } = this;
    const isOverLimit = failed?.result!.errorCode === KafkaError.POLICY_VIOLATION;
    // A tenant whose records are rejected by a limit is throttled, so that its retries do not load the cluster.
    const pauseMs = isOverLimit ? (call.client.tenantTraffic?.countRejection(call.channel) ?? 0) : 0;
    return encodeResponse(call, writeProduceResponse, {
      throttleTimeMs: gateway.quotas.produceThrottleMs(call, Math.max(this.#bandwidthThrottleMs, pauseMs)),
      responses: groupByTopic(this.#request, partitions),
      nodeEndpoints: failed === undefined ? EMPTY : hintedEndpoints(call, gateway, this.items),
    });
  }
}

function countProduced(call: Call, { pipeline, clients }: Gateway, items: readonly Item[]): void {
  const sampler = (call.client.sampler ??= new BatchSampler());
  for (const { topic, recordCount, sizeBytes, append, result } of items) {
    const { errorCode } = result!;
    // Duplicates of jobs are expected, and the batch comes again without them.
    if (errorCode === KafkaError.DUPLICATE_RESOURCE) continue;
    // A request with several batches is expensive enough to be counted exactly.
    const weight = errorCode === 0 && items.length === 1 ? sampler.weightOf(append.topicId, call.startedMs) : 1;
    if (weight === 0 || topic === undefined) continue;
    pipeline.traffic.count(call, "produce", topic, weight * recordCount, errorCode);
    clients.table.countTopic(call, "produce", topic, weight * sizeBytes, errorCode);
  }
}

function claimedRecordCount(records: Uint8Array): number {
  return records.length < Layout.records ? 0 : readInt32(records, Layout.recordCount);
}

/** Whether the request has transactional records, but no transactional id that the client may write with. */
function isUnauthorizedTransaction(call: Call, gateway: Gateway, request: ProduceRequest): boolean {
  const { transactionalId: id, topicData } = request;
  if (id !== null && gateway.access.allows(call.requester, AclOperation.WRITE, TRANSACTIONAL_ID, id)) return false;
  for (const { partitionData } of topicData)
    for (const { records } of partitionData) if (claimsTransaction(records)) return true;
  return false;
}

/** Whether a client's records claim to belong to a transaction. The broker validates everything else. */
function claimsTransaction(records: Uint8Array | null): boolean {
  const flags = records?.[Layout.attributes + 1];
  return flags !== undefined && isTransactional(flags);
}

/** The error for all partitions of a topic. `name` is undefined for an unknown topic id. */
function checkTopic(call: Call, gateway: Gateway, name: string | undefined, acks: number): KafkaErrorCode | undefined {
  if (name !== undefined && !mayUse(call, gateway, AclOperation.WRITE, name)) return TOPIC_DENIED;
  if (acks !== -1 && acks !== 0 && acks !== 1) return KafkaError.INVALID_REQUIRED_ACKS;
  return name !== undefined && isInternalTopic(name) ? KafkaError.INVALID_TOPIC_EXCEPTION : undefined;
}

/** A partition's records with their leader, or with the error that keeps them from being sent. */
function newItem(
  route: LeaderRoute,
  topic: string | undefined,
  partition: number,
  records: Uint8Array,
  sequenced: PartitionAppend["sequenced"],
  topicError: KafkaErrorCode | undefined,
): Item {
  const { topicId, leaderId, leaderEpoch } = route.error === undefined ? route : NO_LEADER;
  const append: AppendPartition = { topicId, partition, leaderEpoch: -1, ownerEpoch: -1, claimOffset: -1, records };
  const error = topicError ?? (records.length === 0 ? KafkaError.INVALID_RECORD : route.error);
  const result = error === undefined ? undefined : newAppendResult(append, error);
  return {
    append,
    sequenced,
    leaderId,
    leaderEpoch,
    result,
    topic,
    recordCount: claimedRecordCount(records),
    sizeBytes: records.length,
    isDenied: topicError !== undefined,
    contexts: undefined,
    isTooLarge: false,
  };
}

/** With acks=0, there is no response: closing the connection is the only way to report that records were rejected. */
function endWithoutResponse(
  call: Call,
  gateway: Gateway,
  items: readonly Item[],
  failed: PartitionAppend | undefined,
): null {
  gateway.quotas.countExemptWork(call);
  if (failed === undefined) return null;
  call.errors = new ErrorCounts();
  for (const { result } of items) call.errors.add(result!.errorCode);
  throw new Error(`a produce request with acks=0 failed with error ${failed.result!.errorCode}`);
}

/** `partitions` are in the order of the request. */
function groupByTopic<T>({ topicData }: ProduceRequest, partitions: T[]) {
  const topics = [];
  let next = 0;
  for (const { name, topicId, partitionData } of topicData) {
    const from = next;
    next += partitionData.length;
    topics.push({
      name,
      topicId,
      partitionResponses: topicData.length === 1 ? partitions : partitions.slice(from, next),
    });
  }
  return topics;
}

function partitionResponse(call: Call, item: PartitionAppend) {
  const result = item.result!;
  return {
    index: item.append.partition,
    errorCode: result.errorCode,
    baseOffset: result.baseOffset,
    logAppendTimeMs: result.logAppendTimeMs,
    logStartOffset: result.logStartOffset,
    recordErrors: result.recordErrors.length === 0 ? EMPTY : result.recordErrors.map(recordError),
    errorMessage: result.errorMessage === "" ? null : result.errorMessage,
    currentLeader: leaderHint(call, item),
  };
}

function recordError({ batchIndex, message }: RecordError) {
  return { batchIndex, batchIndexErrorMessage: message === "" ? null : message };
}

function leaderHint(call: Call, { result }: PartitionAppend): { leaderId: NodeId; leaderEpoch: number } | undefined {
  const { errorCode, currentLeaderId, currentLeaderEpoch } = result!;
  const hasMoved = errorCode === KafkaError.NOT_LEADER_OR_FOLLOWER || errorCode === KafkaError.FENCED_LEADER_EPOCH;
  if (!hasMoved || currentLeaderId < 0 || call.version < LEADER_HINT_VERSION) return undefined;
  return { leaderId: currentLeaderId, leaderEpoch: currentLeaderEpoch };
}

function hintedEndpoints(call: Call, gateway: Gateway, items: readonly PartitionAppend[]) {
  const leaderIds = items.flatMap((item) => leaderHint(call, item)?.leaderId ?? []);
  return nodeEndpoints(leaderIds, gateway.endpointsForClient(call));
}
