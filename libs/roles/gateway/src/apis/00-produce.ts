/**
 * Produce, versions 3–13 (0 is advertised, as Kafka 4.1 does for old librdkafka). Splits the request by partition leader and
 * joins the answers. Refuses appends to internal topics, unknown acks, and transactional records without a transactional id.
 * If a leader moves during an append, an idempotent producer's batch is sent once more, to the new leader. Other appends are never
 * repeated here: only the client knows whether that is safe. It gets NOT_LEADER_OR_FOLLOWER with the new leader if the partition has
 * moved (as in Kafka, that does not mean that nothing was written), else REQUEST_TIMED_OUT.
 * Needs Write on each topic, and on the transactional id of transactional records.
 * Quota: the bytes of the request and, if it is answered, the processing time. KIPs: 13, 124 (quotas), 98 (idempotence), 467
 * (record errors), 951 (leader hints), 516 (topic ids, v13).
 */
import { KafkaError, type NodeId, ZERO_UUID } from "@moldau/base";
import { newAppendResult, type AppendPartition, type AppendResult } from "@moldau/contracts";
import { LoopTurn } from "@moldau/host";
import { isInternalTopic } from "@moldau/metadata";
import { HEADER_BYTES, isTransactional, Layout } from "@moldau/record-batch";
import { AclOperation } from "@moldau/security";
import {
  type Draft,
  type ProduceRequest,
  type ProduceResponse,
  readProduceRequest,
  writeProduceResponse,
} from "@moldau/protocol";
import { type Answer, answer, type Call, decode, nodeEndpoints, callContext } from "../requests/call";
import { mayUse, TOPIC_DENIED, TRANSACTIONAL_ID } from "../requests/rights";
import { joinProducer, noteFailure, openHop } from "../requests/request-trace";
import { givesTopicIds } from "../requests/visible-error";
import { AppendWindow, isSequenceGap } from "../routing/append-window";
import { askLeader } from "../routing/ask-leader";
import { codeOf, deadlineFor } from "../routing/forward";
import type { Gateway } from "../gateway";
import { groupByNode, leaderAfter, routeToLeader } from "../routing/routes";

/** From this version on, the answer names the new leader and its endpoint. */
const leaderHintVersion = 10;
/** How long a refusal waits for the metadata by which the broker is not the leader any more. */
const METADATA_WAIT_MS = 250;

interface LeaderHint {
  leaderId: NodeId;
  leaderEpoch: number;
}

interface Item {
  append: AppendPartition;
  leaderId: NodeId;
  result: AppendResult | undefined;
}

/**
 * Connections whose large request is being split over several turns of the event loop. Their next requests wait until its records
 * are sent on, since the requests of one connection must keep their order.
 */
const beingSplit = new WeakMap<object, Promise<void>>();

export async function produce(call: Call, gateway: Gateway): Promise<Answer> {
  const request = decode(call, readProduceRequest);
  const { image, quotas } = gateway;
  const bandwidthThrottleMs = quotas.countProduce(call);
  if (call.span !== undefined) call.span = joinProducer(call.span, recordsOf(request));
  const byId = givesTopicIds(call);
  const acksKnown = request.acks === -1 || request.acks === 0 || request.acks === 1;
  const { transactionalId } = request;
  const isNobodys =
    (transactionalId === null ||
      !gateway.access.allows(call.requester, AclOperation.WRITE, TRANSACTIONAL_ID, transactionalId)) &&
    request.topicData.some(({ partitionData }) => partitionData.some(({ records }) => isOfTransaction(records)));
  const { client } = call;
  while (beingSplit.has(client)) await beingSplit.get(client);
  let letOthersOn: (() => void) | undefined;
  const turn = new LoopTurn(gateway.clock);
  const items: Item[] = [];
  let appended: Promise<unknown>;
  try {
    for (const topic of request.topicData) {
      const name = byId ? image.topicsById.get(topic.topicId)?.name : topic.name;
      const isDenied = name !== undefined && !mayUse(call, gateway, AclOperation.WRITE, name);
      for (const data of topic.partitionData) {
        if (turn.isOver()) {
          if (!letOthersOn) beingSplit.set(client, new Promise((resolve) => (letOthersOn = resolve)));
          await turn.next();
        }
        const route = routeToLeader(image, byId ? { id: topic.topicId } : { name: topic.name }, data.index);
        const error = isNobodys
          ? KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
          : isDenied
            ? TOPIC_DENIED
            : !acksKnown
              ? KafkaError.INVALID_REQUIRED_ACKS
              : name !== undefined && isInternalTopic(name)
                ? KafkaError.INVALID_TOPIC_EXCEPTION
                : data.records === null || data.records.length === 0
                  ? KafkaError.INVALID_RECORD
                  : route.error;
        const append: AppendPartition = {
          topicId: "topicId" in route ? route.topicId : ZERO_UUID,
          partition: data.index,
          leaderEpoch: -1,
          ownerEpoch: -1,
          claimOffset: -1,
          records: data.records ?? new Uint8Array(0),
        };
        const leaderId = "leaderId" in route ? route.leaderId : -1;
        items.push({ append, leaderId, result: error === undefined ? undefined : newAppendResult(append, error) });
      }
    }
    appended = appendAll(call, gateway, items, request);
  } finally {
    if (letOthersOn) {
      beingSplit.delete(client);
      letOthersOn();
    }
  }
  const place = (client.appends ??= new AppendWindow()).enter(appended);
  await appended;
  // After a timeout the append may still be in the log's queue and read this memory.
  let failed = items.find(hasFailed);
  if (failed === undefined) call.memory.frameIsFree();
  else {
    const results = items.map(({ result }) => result!);
    place.note(results);
    await repeatAtNewLeaders(call, gateway, items, request);
    if (results.some(isSequenceGap)) redirectAfterGaps(call, gateway, items, await place.missedBefore());
    failed = items.find(hasFailed);
    if (failed !== undefined) noteFailure(call, failed.result!.errorCode);
  }
  if (request.acks === 0) {
    // With acks=0 there is no answer: closing the connection is the only way to report that records were refused.
    quotas.countExemptWork(call);
    if (failed) throw new Error(`a produce request with acks=0 failed with error ${failed.result!.errorCode}`);
    return null;
  }
  const hint = (item: Item) => {
    const { errorCode, currentLeaderId, currentLeaderEpoch } = item.result!;
    return call.version >= leaderHintVersion &&
      (errorCode === KafkaError.NOT_LEADER_OR_FOLLOWER || errorCode === KafkaError.FENCED_LEADER_EPOCH) &&
      currentLeaderId >= 0
      ? { leaderId: currentLeaderId, leaderEpoch: currentLeaderEpoch }
      : undefined;
  };
  const responses: Draft<ProduceResponse["responses"][number]>[] = [];
  const answering = new LoopTurn(gateway.clock);
  let next = 0;
  for (const { name, topicId, partitionData } of request.topicData) {
    const partitionResponses = [];
    for (let end = next + partitionData.length; next < end; next++) {
      if (answering.isOver()) await answering.next();
      partitionResponses.push(partitionResponse(items[next]!, hint(items[next]!)));
    }
    responses.push({ name, topicId, partitionResponses });
  }
  const hinted = failed && items.flatMap((item) => hint(item)?.leaderId ?? []);
  return answer(call, writeProduceResponse, {
    throttleTimeMs: quotas.produceThrottleMs(call, bandwidthThrottleMs),
    responses,
    nodeEndpoints: hinted === undefined ? [] : nodeEndpoints(hinted, gateway.endpointsForClient(call)),
  });
}

function hasFailed({ result }: Item): boolean {
  return result!.errorCode !== KafkaError.NONE;
}

/**
 * Spares idempotent producers their back-off: the new leader recognises a batch that the old one has written (KIP-98). If it does not
 * take the batch, the client gets the first refusal, and repeats its requests itself, in order.
 */
async function repeatAtNewLeaders(call: Call, gateway: Gateway, items: Item[], request: ProduceRequest): Promise<void> {
  const repeats = items.flatMap((item) => {
    const { append, result } = item;
    if (result!.errorCode !== KafkaError.NOT_LEADER_OR_FOLLOWER || !hasSequence(append.records)) return [];
    const leaderId = leaderAfter(gateway.image, append, item.leaderId)?.currentLeaderId ?? -1;
    if (leaderId < 0) return [];
    // A leader in this process sets the offset in place, and the old one may still be writing these bytes.
    const records = Buffer.from(append.records).fill(0, Layout.baseOffset, Layout.batchLength);
    const again: Item = { append: { ...append, records }, leaderId, result: undefined };
    return [{ item, again }];
  });
  await appendAll(
    call,
    gateway,
    repeats.map(({ again }) => again),
    request,
  );
  for (const { item, again } of repeats) if (!hasFailed(again)) item.result = again.result;
}

/**
 * Hides the gaps in a producer's sequence that the move of a leader has made: librdkafka would raise its epoch, and write again what the
 * old leader has written. The client gets what a node that is not the leader answers in Kafka, and sends its requests again in order.
 * Source: rd_kafka_handle_idempotent_Produce_error.
 */
function redirectAfterGaps(
  call: Call,
  gateway: Gateway,
  items: readonly Item[],
  wasMissed: (partition: AppendPartition) => boolean,
): void {
  const addressed = gateway.addressedNode(call);
  for (const item of items) {
    if (!isSequenceGap(item.result!)) continue;
    const moved = addressed !== undefined && leaderAfter(gateway.image, item.append, addressed);
    if (!moved && !wasMissed(item.append)) continue;
    item.result = { ...newAppendResult(item.append, KafkaError.NOT_LEADER_OR_FOLLOWER), ...moved };
  }
}

function* recordsOf({ topicData }: ProduceRequest): Generator<Uint8Array | null, void, undefined> {
  for (const { partitionData } of topicData) for (const { records } of partitionData) yield records;
}

function partitionResponse({ append, result: appended }: Item, currentLeader: LeaderHint | undefined) {
  const result = appended!;
  return {
    index: append.partition,
    errorCode: result.errorCode,
    baseOffset: result.baseOffset,
    logAppendTimeMs: result.logAppendTimeMs,
    logStartOffset: result.logStartOffset,
    recordErrors: result.recordErrors.map((error) => ({
      batchIndex: error.batchIndex,
      batchIndexErrorMessage: error.message === "" ? null : error.message,
    })),
    errorMessage: result.errorMessage === "" ? null : result.errorMessage,
    currentLeader,
  };
}

/** Whether a client's records claim to belong to a transaction. The broker validates everything else. */
function isOfTransaction(records: Uint8Array | null): boolean {
  const flags = records?.[Layout.attributes + 1];
  return flags !== undefined && isTransactional(flags);
}

/** Whether a client's records claim to have a producer id and a sequence number: neither is negative. */
function hasSequence(records: Uint8Array): boolean {
  return records.length >= HEADER_BYTES && (records[Layout.producerId]! | records[Layout.baseSequence]!) < 0x80;
}

/** Sends the items without a result to their leaders. */
function appendAll(call: Call, gateway: Gateway, items: Item[], request: ProduceRequest): Promise<unknown> {
  const leaderId = items[0]?.leaderId ?? -1;
  const haveOneLeader = leaderId >= 0 && items.every((item) => item.result === undefined && item.leaderId === leaderId);
  if (haveOneLeader) return append(call, gateway, leaderId, items, request);
  const open = items.filter((item) => item.result === undefined);
  const byLeader = groupByNode(open, (item) => item.leaderId);
  return Promise.all([...byLeader].map(([nodeId, own]) => append(call, gateway, nodeId, own, request)));
}

function append(
  call: Call,
  gateway: Gateway,
  leaderId: NodeId,
  items: Item[],
  { acks, timeoutMs, transactionalId }: { acks: number; timeoutMs: number; transactionalId: string | null },
): Promise<void> {
  const request = {
    acks,
    timeoutMs,
    transactionalId: transactionalId ?? "",
    partitions: items.map((item) => item.append),
    produceVersion: call.version,
    internal: false,
    metadataOffset: gateway.image.offset,
  };
  const hop = openHop(call, gateway, "broker call", leaderId);
  const context = callContext(call, gateway, deadlineFor(timeoutMs), hop);
  return askLeader(call, gateway, leaderId, items, {
    hop,
    ask: async (broker) => {
      const { partitions, metadataOffset = -1 } = await broker.append(request, context);
      // A client repeats its request at once only the first time, so that one has to reach the new leader.
      if (metadataOffset > request.metadataOffset) {
        await gateway.context.observer.waitFor(metadataOffset, METADATA_WAIT_MS).catch(() => undefined);
      }
      return partitions;
    },
    missing: (item) => newAppendResult(item.append, KafkaError.UNKNOWN_SERVER_ERROR),
    failed: (item, unavailable, error) => {
      const moved = unavailable && leaderAfter(gateway.image, item.append, leaderId);
      if (moved) return { ...newAppendResult(item.append, KafkaError.NOT_LEADER_OR_FOLLOWER), ...moved };
      if (!unavailable) return newAppendResult(item.append, codeOf(error));
      // The records may have been written.
      const code = unavailable.mayHaveBeenSent ? KafkaError.REQUEST_TIMED_OUT : KafkaError.NOT_LEADER_OR_FOLLOWER;
      return newAppendResult(item.append, code);
    },
  });
}
