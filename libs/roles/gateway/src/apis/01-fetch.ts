/**
 * Fetch, versions 4–18. Resolves the fetch session, splits the request by leader, and merges the responses; the broker
 * waits for the minimum number of bytes. Records are passed on without a copy, or sent directly from the log's files if
 * the log is in this process. Consumers that share ranges, or keep up with few records, are served from the cache instead.
 * Quotas apply to the response's bytes and to the request time; above either quota, the
 * response is empty. A debugging consumer (replica id -2) reads the replica on the node that it is connected to. Needs
 * Read on each topic. KIPs: 13, 124 (quotas), 227 (sessions), 320 (epochs), 392 (closest replica), 516 (topic ids,
 * v13), 595 (divergence), 951 (leader hints, v16).
 */
import { KafkaError, type NodeId, type Piece } from "@moldau/base";
import type { LocalReadResult } from "@moldau/contracts";
import {
  bytesOf,
  bytesOfAll,
  type FetchContext,
  type FetchSessionRequest,
  type PartitionRead,
  type WantedPartition,
} from "@moldau/fetch";
import { LoopTurn, TURN_PARTS } from "@moldau/host";
import type { MetadataImage } from "@moldau/metadata";
import {
  type FetchRequest,
  type FetchRequestFetchPartition,
  readFetchRequest,
  writeFetchResponse,
} from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import {
  type ResponseFrame,
  encodeResponse,
  encodeResponseWithFiles,
  type Call,
  decode,
  nodeEndpoints,
} from "../requests/call";
import { mayUse, mayUseCluster } from "../requests/authorization";
import { noteFailure } from "../requests/request-trace";
import { givesTopicIds } from "../requests/visible-error";
import type { Gateway } from "../gateway";
import { type Fetch, fetchRecords } from "../routing/fetch-records";
import { consumerOf } from "../routing/partition-reads";

const leaderHintVersion = 16;
const divergenceVersion = 12;
const replicaStateVersion = 15;
const readCommitted = 1;
/** The log's offsets in a response with an error. */
const unknownOffsets = { highWatermark: -1, lastStableOffset: -1, logStartOffset: -1 };

export function fetch(call: Call, gateway: Gateway): Promise<ResponseFrame> | ResponseFrame {
  const request = decode(call, readFetchRequest);
  call.requestedWaitMs = request.maxWaitMs;
  const { image } = gateway;
  let parts = 0;
  for (const { partitions } of request.topics) parts += 1 + partitions.length;
  // A request with more than `TURN_PARTS` topics and partitions would block the event loop, so it is served in several
  // iterations.
  if (parts > TURN_PARTS) return fetchInTurns(call, gateway, request);
  const wanted: WantedPartition[] = [];
  for (const topic of request.topics) {
    const topicName = topicNameOf(topic, givesTopicIds(call), image);
    for (const asked of topic.partitions) wanted.push(wantedPartition(topic.topicId, topicName, asked));
  }
  return fetchWanted(call, gateway, request, wanted);
}

async function fetchInTurns(call: Call, gateway: Gateway, request: FetchRequest): Promise<ResponseFrame> {
  const { image } = gateway;
  const turn = new LoopTurn(gateway.clock);
  const wanted: WantedPartition[] = [];
  for (const topic of request.topics) {
    const topicName = topicNameOf(topic, givesTopicIds(call), image);
    for (const asked of topic.partitions) {
      if (turn.isOver()) await turn.next();
      wanted.push(wantedPartition(topic.topicId, topicName, asked));
    }
  }
  return fetchWanted(call, gateway, request, wanted);
}

function fetchWanted(
  call: Call,
  gateway: Gateway,
  request: FetchRequest,
  wanted: readonly WantedPartition[],
): Promise<ResponseFrame> | ResponseFrame {
  const byId = givesTopicIds(call);
  const session = gateway.sessions.resolve(
    sessionRequest(request, wanted, byId, gateway.image),
    call.startedMs,
    call.requester.tenant,
  );
  if ("error" in session) return emptyAnswer(call, gateway.quotas.countFetch(call, 0), session.error, 0);
  call.fetchSession = session;
  gateway.deliveries.groups.noteFetch(call, session);
  const replicaId = call.version < replicaStateVersion ? request.replicaId : request.replicaState.replicaId;
  const consumer = consumerOf(call, gateway, { replicaId, rackId: request.rackId, usesTopicIds: byId });
  const asked = { call, request, session, consumer, authorizer: () => topicAuthorizer(call, gateway, replicaId) };
  return fetchRecords(asked, gateway).then((reads) => respond(asked, gateway, reads));
}

function respond(
  asked: Fetch,
  gateway: Gateway,
  reads: readonly PartitionRead[],
): Promise<ResponseFrame> | ResponseFrame {
  const { call, request, session } = asked;
  const recordBytes = bytesOfAll(reads);
  const throttleTimeMs = gateway.quotas.countFetch(call, recordBytes);
  if (throttleTimeMs > 0) return emptyAnswer(call, throttleTimeMs, KafkaError.NONE, session.emptyAnswer());
  countFetched(call, gateway, reads);
  const response = new FetchResponseBuilder(call, gateway, session, request);
  if (reads.length > TURN_PARTS) return respondInTurns(response, gateway, reads, recordBytes);
  for (const read of reads) response.add(read);
  return response.build(recordBytes);
}

async function respondInTurns(
  response: FetchResponseBuilder,
  { clock }: Gateway,
  reads: readonly PartitionRead[],
  recordBytes: number,
): Promise<ResponseFrame> {
  const turn = new LoopTurn(clock);
  for (const read of reads) {
    if (turn.isOver()) await turn.next();
    response.add(read);
  }
  return response.build(recordBytes);
}

/**
 * Returns a check of whether the client may read a topic. A client that claims to be a replica needs ClusterAction
 * instead. Each topic is authorized once, for its first partition.
 */
function topicAuthorizer(call: Call, gateway: Gateway, replicaId: NodeId): (topic: string) => boolean {
  if (replicaId >= 0) {
    const mayReplicate = mayUseCluster(call, gateway, AclOperation.CLUSTER_ACTION);
    return () => mayReplicate;
  }
  let last: string | undefined;
  let mayRead = false;
  return (topic) => {
    if (topic !== last) mayRead = mayUse(call, gateway, AclOperation.READ, topic);
    last = topic;
    return mayRead;
  };
}

/** Counts each topic once, and then only those of its partitions that have records. */
function countFetched(call: Call, { image, pipeline, clients }: Gateway, reads: readonly PartitionRead[]): void {
  let last: string | undefined;
  for (const { wanted, result } of reads) {
    const bytes = bytesOf(result!);
    if (bytes === 0 && wanted.topicName === last) continue;
    last = wanted.topicName;
    const { errorCode } = result!;
    if (errorCode !== 0 && !image.topicsByName.has(last)) continue;
    pipeline.traffic.count(call, "fetch", last, bytes, errorCode);
    clients.table.countTopic(call, "fetch", last, bytes, errorCode);
  }
}

/** Returns an empty result if a topic id is unknown. */
function topicNameOf(topic: { topic: string; topicId: string }, byId: boolean, image: MetadataImage): string {
  return byId ? (image.topicsById.get(topic.topicId)?.name ?? "") : topic.topic;
}

function wantedPartition(topicId: string, topicName: string, asked: FetchRequestFetchPartition): WantedPartition {
  const { partition, currentLeaderEpoch, fetchOffset, lastFetchedEpoch, logStartOffset, partitionMaxBytes } = asked;
  return {
    topicId,
    topicName,
    partition,
    currentLeaderEpoch,
    fetchOffset,
    lastFetchedEpoch,
    logStartOffset,
    partitionMaxBytes,
  };
}

function sessionRequest(
  request: FetchRequest,
  wanted: readonly WantedPartition[],
  byId: boolean,
  image: MetadataImage,
): FetchSessionRequest {
  const forgotten: Pick<WantedPartition, "topicId" | "topicName" | "partition">[] = [];
  for (const topic of request.forgottenTopicsData) {
    const topicName = topicNameOf(topic, byId, image);
    for (const partition of topic.partitions) forgotten.push({ topicId: topic.topicId, topicName, partition });
  }
  return { sessionId: request.sessionId, sessionEpoch: request.sessionEpoch, usesTopicIds: byId, wanted, forgotten };
}

function emptyAnswer(call: Call, throttleTimeMs: number, errorCode: number, sessionId: number): ResponseFrame {
  return encodeResponse(call, writeFetchResponse, { throttleTimeMs, errorCode, sessionId, responses: [] });
}

interface TopicData {
  topic: string;
  topicId: string;
  partitions: ReturnType<typeof partitionData>[];
}

/** Collects the partitions of a response by topic, except the partitions that the session may omit. */
class FetchResponseBuilder {
  /** The leaders that the response names. */
  #hinted: NodeId[] | undefined;
  readonly #topics: TopicData[] = [];
  /** The topics after the first, by id or name; undefined while the response has only one topic. */
  #byKey: Map<string, TopicData> | undefined;

  constructor(
    private readonly call: Call,
    private readonly gateway: Gateway,
    private readonly session: FetchContext,
    private readonly request: FetchRequest,
  ) {}

  add(read: PartitionRead): void {
    const { wanted } = read;
    const result = read.result!;
    noteFailure(this.call, result.errorCode, wanted.topicName, read.nodeId);
    const { version } = this.call;
    if (!this.session.include(wanted, result, bytesOf(result))) return;
    const hint = version >= leaderHintVersion && namesNewLeader(result);
    if (hint) (this.#hinted ??= []).push(result.currentLeaderId);
    this.gateway.sentFromFiles.value += result.recordsInFile?.length ?? 0;
    if (result.sampled !== undefined) {
      const source = { topic: wanted.topicName, partition: wanted.partition, reader: this.request };
      this.gateway.deliveries.add(this.call, source, result.sampled);
    }
    const isReadCommitted = this.request.isolationLevel === readCommitted;
    this.#topicOf(wanted).partitions.push(partitionData(result, hint, version, isReadCommitted));
  }

  build(recordBytes: number): Piece[] {
    const { call, gateway } = this;
    const response = encodeResponseWithFiles(call, writeFetchResponse, {
      throttleTimeMs: 0,
      errorCode: 0,
      sessionId: this.session.sessionId,
      responses: this.#topics,
      nodeEndpoints: this.#hinted === undefined ? [] : nodeEndpoints(this.#hinted, gateway.endpointsForClient(call)),
    });
    gateway.quotas.countFetchOverhead(call, response, recordBytes);
    return response;
  }

  #topicOf({ topicId, topicName }: WantedPartition): TopicData {
    const byId = givesTopicIds(this.call);
    const key = byId ? topicId : topicName;
    const first = this.#topics[0];
    if (first !== undefined && key === (byId ? first.topicId : first.topic)) return first;
    let topic = this.#byKey?.get(key);
    if (topic !== undefined) return topic;
    topic = { topic: topicName, topicId, partitions: [] };
    this.#topics.push(topic);
    if (first !== undefined) (this.#byKey ??= new Map()).set(key, topic);
    return topic;
  }
}

function namesNewLeader({ errorCode, currentLeaderId }: LocalReadResult): boolean {
  const isMoved = errorCode === KafkaError.NOT_LEADER_OR_FOLLOWER || errorCode === KafkaError.FENCED_LEADER_EPOCH;
  return isMoved && currentLeaderId >= 0;
}

function partitionData(result: LocalReadResult, hint: boolean, version: number, isReadCommitted: boolean) {
  const { highWatermark, lastStableOffset, logStartOffset } = result.errorCode === 0 ? result : unknownOffsets;
  return {
    partitionIndex: result.partition,
    errorCode: result.errorCode,
    highWatermark,
    lastStableOffset,
    logStartOffset,
    divergingEpoch:
      version >= divergenceVersion && result.divergingEpoch >= 0
        ? { epoch: result.divergingEpoch, endOffset: result.divergingEndOffset }
        : undefined,
    currentLeader: hint ? { leaderId: result.currentLeaderId, leaderEpoch: result.currentLeaderEpoch } : undefined,
    abortedTransactions: isReadCommitted && result.errorCode === 0 ? result.aborted : null,
    preferredReadReplica: result.preferredReadReplica,
    records: result.recordsInFile ?? result.recordsPassedOn ?? result.records,
  };
}
