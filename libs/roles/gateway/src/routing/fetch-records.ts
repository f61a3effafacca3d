// Gets the records of a Fetch request, from the gateway's cache or from the brokers. Both count towards the gateway's
// `ResponseMemory`, so responses become shorter while consumers leave earlier ones unread.
import { FileRange, KafkaError } from "@moldau/base";
import {
  bytesOfAll,
  type CachedResponse,
  type CacheOutcome,
  type FetchContext,
  type PartitionRead,
  type RecordCache,
  responseNeeds,
} from "@moldau/fetch";
import { LoopTurn } from "@moldau/host";
import type { MetadataImage } from "@moldau/metadata";
import type { FetchRequest } from "@moldau/protocol";
import type { Gateway } from "../gateway";
import { omitsSeals } from "../mirrors/omits-seals";
import type { Call } from "../requests/call";
import { Hop } from "../requests/hop";
import { BrokerRoute } from "../subscriptions/broker-route";
import { FetchingClient } from "../subscriptions/fetching-client";
import type { AwaitedFetch } from "../subscriptions/subscriptions";
import { readPartitions } from "./partition-reads";
import { type Consumer, routeRead } from "./read-routes";

/** A read that takes longer is waiting for new records, and will bring few. */
const BACKLOG_READ_MS = 1_000;
const EMPTY = { sizeBytes: 0, leavesRecords: false };

/** A decoded Fetch request. */
export interface Fetch {
  readonly call: Call;
  readonly request: FetchRequest;
  readonly session: FetchContext;
  readonly consumer: Consumer;
  /** Returns a check of topics by the current ACLs, which may have changed during a wait. */
  readonly authorizer: () => (topic: string) => boolean;
}

/** Resolves to the partitions that the response may have to mention, each with its result. */
export async function fetchRecords(asked: Fetch, gateway: Gateway): Promise<readonly PartitionRead[]> {
  const { call, request, session, consumer } = asked;
  const { subscriptions } = gateway;
  const client = (call.client.fetching ??= new FetchingClient());
  const { minBytes, maxWaitMs, isolationLevel } = request;
  // A response above a whole window's bytes would be throttled however long the client waits.
  const maxBytes = Math.min(request.maxBytes, gateway.quotas.fetchBytesMax(call));
  const deadlineMs = call.startedMs + maxWaitMs;
  const fetch: AwaitedFetch = { session, minBytes, maxBytes, maxWaitMs, deadlineMs, end: () => undefined };
  /** Resolves to undefined unless the cache takes the fetch. */
  const offer = (takes: (cache: RecordCache) => boolean) =>
    new Promise<CacheOutcome | undefined>((resolve) => {
      const hop = new Hop(call, gateway.clock, "cache", client.route!.nodeId);
      fetch.end = (outcome) => {
        hop.end();
        resolve(outcome);
      };
      if (!subscriptions.step(takes)) resolve(undefined);
    });

  let outcome: CacheOutcome | undefined;
  if (client.consumer !== undefined && mayUseCache(asked, gateway) && client.route!.suits(consumer, isolationLevel))
    outcome = await offer((cache) => cache.proceed(client, fetch, asked.authorizer()));
  // A fetch is admitted once. If the cache fails it after that, it is routed again and goes to the brokers.
  for (let mayAdmit = outcome !== "uncached"; typeof outcome !== "object"; mayAdmit = false) {
    const { image } = gateway;
    const reads: PartitionRead[] = [];
    const mayRead = asked.authorizer();
    const turn = new LoopTurn(gateway.clock);
    for (const wanted of session.partitions()) {
      if (turn.isOver()) await turn.next();
      reads.push(routeRead(image, wanted, consumer, mayRead));
    }
    const route = cacheRouteOf(asked, gateway, image, reads);
    const routed = route && { client, fetch, route, reads };
    const hasWaited = outcome !== undefined;
    client.route = route;
    outcome = routed && mayAdmit ? await offer((cache) => cache.admit(routed)) : undefined;
    if (outcome !== undefined) continue;

    const keep = subscriptions.step((cache) => (routed ? cache.bypass(routed) : cache.exclude(client)));
    // This runs when the response has been sent, and before the memory of the broker's reply is reused.
    if (keep) call.memory.lend(() => subscriptions.step(keep));
    const leftMs = hasWaited ? Math.max(0, Math.ceil(deadlineMs - gateway.clock.monotonicMs())) : maxWaitMs;
    await readFromBrokers(asked, gateway, reads, { minBytes, maxBytes, maxWaitMs: leftMs });
    if (routed && mayUseCache(asked, gateway)) subscriptions.step((cache) => cache.noteReads(routed));
    return reads;
  }
  return takeCached(call, gateway, outcome);
}

/** Whether this is a fetch of an ordinary consumer. */
function mayUseCache({ call, request, consumer }: Fetch, { subscriptions }: Gateway): boolean {
  const isKnownIsolation = request.isolationLevel === 0 || request.isolationLevel === 1;
  const isOrdinary = consumer.replicaId === -1 && isKnownIsolation && !omitsSeals(call.version, request);
  return subscriptions.isEnabled && isOrdinary && !call.signal.aborted;
}

/** Undefined unless the cache may serve the fetch, and all partitions go to one broker without an error or a check of divergence. */
function cacheRouteOf(
  asked: Fetch,
  gateway: Gateway,
  image: MetadataImage,
  reads: readonly PartitionRead[],
): BrokerRoute | undefined {
  const { call, request, consumer } = asked;
  const nodeId = reads[0]?.nodeId;
  const isPlain = (read: PartitionRead) => read.nodeId === nodeId && !read.result && read.wanted.lastFetchedEpoch < 0;
  if (nodeId === undefined || !mayUseCache(asked, gateway) || !reads.every(isPlain)) return undefined;
  const isEncrypted = call.channel.protocol !== undefined;
  return new BrokerRoute(gateway.context, {
    nodeId,
    image,
    consumer,
    isolationLevel: request.isolationLevel,
    isEncrypted,
  });
}

function takeCached(call: Call, { subscriptions: { metrics }, pipeline, clients }: Gateway, response: CachedResponse) {
  const { reads, sizeBytes, savedBytes, hasMissed, release } = response;
  call.memory.lend(release);
  if (!hasMissed) metrics.subscribedFetches.value++;
  if (sizeBytes > 0) metrics.fetches[hasMissed ? "miss" : "hit"].value++;
  metrics.servedBytes.value += sizeBytes;
  metrics.savedBytes.value += savedBytes;
  // The cache returns only the topics that have changed.
  for (const topic of call.client.fetching!.topics) {
    pipeline.traffic.count(call, "fetch", topic, 0, KafkaError.NONE);
    clients.table.countTopic(call, "fetch", topic, 0, KafkaError.NONE);
  }
  return reads;
}

async function readFromBrokers(
  { call, request, consumer }: Fetch,
  gateway: Gateway,
  reads: readonly PartitionRead[],
  limits: Pick<AwaitedFetch, "minBytes" | "maxBytes" | "maxWaitMs">,
): Promise<void> {
  const { responseMemory, context } = gateway;
  const client = call.client.fetching!;
  const { roomBytes, missingBytes } = responseNeeds(limits, responseMemory.share(), EMPTY);
  // Replays that begin together would all get the largest share, so their records count before they arrive.
  let expectedBytes = 0;
  if (!client.isCaughtUp)
    for (const { wanted, nodeId, result } of reads)
      if (nodeId !== context.nodeId && !result) expectedBytes += Math.max(0, wanted.partitionMaxBytes);
  const release = expectedBytes > 0 ? responseMemory.hold(Math.min(expectedBytes, roomBytes)) : undefined;
  const timer = release && setTimeout(release, BACKLOG_READ_MS).unref();
  const { isolationLevel, sessionEpoch } = request;
  const own = {
    maxWaitMs: limits.maxWaitMs,
    minBytes: missingBytes,
    maxBytes: roomBytes,
    isolationLevel,
    sessionEpoch,
  };
  await readPartitions(call, gateway, reads, own, consumer.rackId);
  clearTimeout(timer);
  release?.();

  let inMemoryBytes = 0;
  // Ranges of files and of the kernel's pipes take none of the process's memory.
  for (const { result } of reads)
    for (const piece of result!.recordsPassedOn ?? result!.records)
      if (!(piece instanceof FileRange)) inMemoryBytes += piece.length;
  if (inMemoryBytes > 0) call.memory.lend(responseMemory.hold(inMemoryBytes));
  const hasRecords = bytesOfAll(reads) > 0;
  client.isCaughtUp =
    !hasRecords || reads.every(({ result }) => result!.isAtEnd || result!.errorCode !== KafkaError.NONE);
  if (hasRecords) gateway.subscriptions.metrics.fetches.bypass.value++;
}
