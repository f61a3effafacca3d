import { type Clock, KafkaError, type NodeId } from "@moldau/base";
import { bytesOf, bytesOfAll, type PartitionRead } from "@moldau/fetch";
import type { Gateway } from "../gateway";
import { omitsSeals } from "../mirrors/omits-seals";
import { type Call, callContext } from "../requests/call";
import { askLeader } from "./ask-leader";
import { deadlineFor } from "./forward";
import { type Consumer, failedRead, rackWithoutNodes } from "./read-routes";
import { groupByNode, leaderAfter } from "./routes";

/** The replica id of tools that compare replicas (kafka-replica-verification): they read from the connected node, leader or not. */
const debuggingConsumer = -2;

/** The limits of a fetch, which apply to all its partitions together. `responseNeeds` has decided the bytes. */
interface FetchLimits {
  maxWaitMs: number;
  minBytes: number;
  maxBytes: number;
  isolationLevel: number;
}

/** With this `maxWaitMs`, the broker does not even wait for a download from remote storage. */
const AT_ONCE = -1;

type ReadFrom = (leaderId: NodeId, group: PartitionRead[], maxWaitMs: number, minBytes: number) => Promise<void>;

export function consumerOf(call: Call, gateway: Gateway, asked: Omit<Consumer, "target">): Consumer {
  const { replicaId, usesTopicIds } = asked;
  const rackId = replicaId === debuggingConsumer ? rackWithoutNodes : asked.rackId;
  return { replicaId, rackId, usesTopicIds, target: targetOf(call, gateway, rackId) };
}

/**
 * The node that a consumer with a rack is connected to: if the leader has sent it there (KIP-392), that follower serves the
 * fetch. -1 if the connection stands for no particular node, or the consumer reads from leaders only.
 */
function targetOf(call: Call, gateway: Gateway, rackId: string): NodeId {
  if (rackId === "") return -1;
  return gateway.addressedNode(call) ?? -1;
}

/** Asks the brokers for all reads without a result. Afterwards every read has one. */
export function readPartitions(
  call: Call,
  gateway: Gateway,
  reads: readonly PartitionRead[],
  request: FetchLimits & { sessionEpoch: number },
  rackId: string,
): Promise<unknown> {
  const byLeader = groupByNode(
    reads.filter((read) => read.result === undefined),
    (read) => read.nodeId,
  );
  // A topic that is unknown or denied holds up no other one, as in Kafka: a consumer that still asks for a deleted topic would never
  // wait again.
  const anyFailed = reads.some(({ result }) => result !== undefined && !isUnknownOrDenied(result.errorCode));
  const maxBytes = Math.max(1, Math.floor(request.maxBytes / Math.max(1, byLeader.size)));
  const { isolationLevel } = request;
  // A seal is the control batch that ends the records which a mirror has copied. Some clients must not receive it.
  const reader = { isolationLevel, rackId, omitsSeals: omitsSeals(call.version, request) || undefined };
  const readFrom: ReadFrom = (leaderId, group, maxWaitMs, minBytes) =>
    readFromNode(call, gateway, leaderId, group, { maxWaitMs, minBytes, maxBytes, ...reader });
  if (byLeader.size > 1 && !anyFailed) {
    const limits = { maxWaitMs: request.maxWaitMs, minBytes: request.minBytes, maxBytes };
    return readFromSeveral(byLeader, limits, gateway.clock, readFrom);
  }
  // An error is reported at once.
  const maxWaitMs = anyFailed ? AT_ONCE : request.maxWaitMs;
  const minBytes = Math.min(request.minBytes, maxBytes);
  return Promise.all([...byLeader].map(([leaderId, group]) => readFrom(leaderId, group, maxWaitMs, minBytes)));
}

/**
 * Reads from several leaders. No broker can wait for another one's bytes, so first all return what they have. If that
 * is too little, each waits for an equal part of the missing bytes: `minBytes` cannot be reached before one of them has
 * its part. This repeats until the bytes are enough or the time is up. `maxBytes` is the limit of each leader.
 */
async function readFromSeveral(
  byLeader: ReadonlyMap<NodeId, PartitionRead[]>,
  { maxWaitMs, minBytes, maxBytes }: Omit<FetchLimits, "isolationLevel">,
  clock: Clock,
  readFrom: ReadFrom,
): Promise<void> {
  const deadlineMs = clock.monotonicMs() + maxWaitMs;
  await Promise.all([...byLeader].map(([leaderId, group]) => readFrom(leaderId, group, AT_ONCE, 0)));
  const all = [...byLeader.values()].flat();
  for (;;) {
    const missingBytes = minBytes - bytesOfAll(all);
    const leftMs = Math.ceil(deadlineMs - clock.monotonicMs());
    if (missingBytes <= 0 || leftMs <= 0 || all.some(isUrgent)) return;
    const part = Math.ceil(missingBytes / byLeader.size);
    const first = await Promise.race(
      [...byLeader].map(async ([leaderId, group]) => {
        const again = group.map((item): PartitionRead => ({ ...item, result: undefined }));
        const wantedBytes = bytesOfAll(group) + part;
        await readFrom(leaderId, again, leftMs, Math.min(wantedBytes, maxBytes));
        return { group, again, wantedBytes };
      }),
    );
    first.group.forEach((item, i) => (item.result = first.again[i]!.result));
    // The broker's time is up, or the response has no room for more of its records.
    if (bytesOfAll(first.group) < first.wantedBytes) return;
  }
}

/** Whether the consumer has to act on a result, so that the response must not wait. */
function isUrgent({ result }: PartitionRead): boolean {
  return result!.errorCode !== 0 || result!.divergingEpoch >= 0 || result!.preferredReadReplica >= 0;
}

function readFromNode(
  call: Call,
  gateway: Gateway,
  leaderId: NodeId,
  items: PartitionRead[],
  limits: FetchLimits & { rackId: string; omitsSeals: boolean | undefined },
): Promise<void> {
  const request = {
    replicaId: -1,
    replicaEpoch: -1,
    partitions: items.map(({ wanted, topicId }) => ({
      topicId,
      partition: wanted.partition,
      currentLeaderEpoch: wanted.currentLeaderEpoch,
      fetchOffset: wanted.fetchOffset,
      lastFetchedEpoch: wanted.lastFetchedEpoch,
      logStartOffset: -1,
      maxBytes: wanted.partitionMaxBytes,
      highWatermark: -1,
    })),
    ...limits,
  };
  const context = {
    lend: (giveBack: () => void) => call.memory.lend(giveBack),
    acceptsFileRanges: call.memory.acceptsFileRanges,
    ...callContext(call, gateway, deadlineFor(limits.maxWaitMs) + 10_000),
  };
  return askLeader(call, gateway, leaderId, items, {
    kind: "read",
    ask: async (broker, hop) => {
      const { partitions, phases } = await broker.read(request, context);
      hop.end(phases);
      const received = gateway.rackTraffic.with(leaderId).fetch;
      for (const result of partitions) received.value += bytesOf(result);
      return partitions;
    },
    missing: (item) => failedRead(item, KafkaError.UNKNOWN_SERVER_ERROR),
    failed: (item, unavailable) => {
      const code = unavailable ? KafkaError.NOT_LEADER_OR_FOLLOWER : KafkaError.UNKNOWN_SERVER_ERROR;
      const { topicId, wanted } = item;
      const moved = leaderAfter(gateway.image, { topicId, partition: wanted.partition }, leaderId);
      return { ...failedRead(item, code), ...moved };
    },
  });
}

const unknownOrDenied: readonly number[] = [
  KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
  KafkaError.UNKNOWN_TOPIC_ID,
  KafkaError.TOPIC_AUTHORIZATION_FAILED,
];

function isUnknownOrDenied(errorCode: number): boolean {
  return unknownOrDenied.includes(errorCode);
}
