import { KafkaError } from "@moldau/base";
import { CoordinatorDefinition, type KafkaAnswer, microseconds, type PrepareShardsRequest } from "@moldau/contracts";
import {
  seesOwnRegistration,
  type Role,
  type RoleContext,
  type RunningRole,
  startNodeRegistration,
  stopTimes,
  startProducerIds,
} from "@moldau/host";
import type { GroupEvent } from "@moldau/groups";
import { changesRewinds, shardMoves } from "@moldau/metadata";
import type { Service } from "@moldau/rpc";
import type { Cell } from "@moldau/telemetry";
import { NODE_PRINCIPAL } from "@moldau/security";
import type { ApiContext } from "./apis/api";
import { createFindGroups } from "./find-groups";
import { ClusterTopics } from "./groups/cluster-topics";
import { Matcher } from "./expressions/matcher";
import { forgetDeletedTopics } from "./groups/forget-topics";
import { groupConfigOf } from "./groups/group-config-of";
import { groupKind, type GroupShards } from "./groups/group-kind";
import { registerGroupMetrics, registerTenantQueues } from "./groups/group-metrics";
import { withHolds } from "./groups/holds";
import { OffsetCuts } from "./groups/offset-cuts";
import { reviewOverdueOffsets } from "./groups/overdue-offsets";
import { whyNoStreamsGroups } from "./groups/streams-settings-of";
import { startLag } from "./lag/start-lag";
import { logGroupEvent } from "./groups/log-group-event";
import { LOAD_BYTES_MAX, OwnedShards, type ShardsBase } from "./shards/owned-shards";
import { RequestTiming, timed } from "./shards/request-timing";
import type { ShardIdentity } from "./shards/shard-log";
import { RebalanceHistory } from "./groups/rebalance-history";
import { servedApis } from "./coordinator-apis";
import { ShareCoordinator } from "./share/share-coordinator";
import { steadyClock } from "./shards/steady-clock";
import { transactionConfigOf } from "./transactions/transaction-config-of";
import { TransactionCoordinator } from "./transactions/transaction-coordinator";
import { prepareSuccessors } from "./shards/prepare-successors";
import { registerTransactionMetrics } from "./transactions/transaction-metrics";
import { findTransactions } from "./transactions/find-transactions";
import { verifyTransaction } from "./transactions/verify-transaction";
import { writeMarkers } from "./transactions/write-markers";
import { Admission } from "./limits/admission";
import { processHeap } from "./limits/heap-watch";
import { newGroupRejection } from "./limits/new-groups";
import { ownedIds } from "./limits/owned-ids";

/**
 * The coordinator: owns the shards of `__consumer_offsets`, `__transaction_state` and `__share_group_state` that the
 * controller assigns to it, and serves the groups, transactions and share state in them. All lasting state is in their logs.
 */
export const coordinatorRole: Role<"coordinator"> = {
  name: "coordinator",
  start(context) {
    return Promise.resolve(startCoordinator(context));
  },
};

/**
 * A request or response above this size is handled in an event-loop iteration of its own. If all roles share a process, the
 * gateway has just encoded it.
 */
const LARGE_BYTES = 250_000;

function nextTurn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

function startCoordinator(context: RoleContext<"coordinator">): RunningRole {
  const { observer, services } = context;
  const parts = createParts(context);
  const { topics, matcher, shards, cuts, transactions, share, lag } = parts;
  let isServing = false;
  let isLeaving = false;
  // A coordinator that is about to stop calls this, so that its successors load its shards before they move.
  const prepareShards = async ({ leavingNodeId }: PrepareShardsRequest) => {
    if (isLeaving) return {};
    const moves = shardMoves(observer.image, leavingNodeId).filter(({ ownerId }) => ownerId === context.nodeId);
    await Promise.all([shards.expect(moves), transactions.shards.expect(moves), share.shards.expect(moves)]);
    return {};
  };
  services.offer(CoordinatorDefinition, {
    prepareShards,
    findGroups: createFindGroups(() => shards.states(), context.clock),
    ...coordinatorService(context, apiContext(context, parts), () => isServing),
  });
  const registration = startNodeRegistration(context, "coordinator");
  const unsubscribe = observer.subscribe((delta, image) => {
    topics.onImage(delta);
    isServing ||= seesOwnRegistration(context);
    if (!isServing) return;
    shards.onImage(delta, image);
    transactions.onImage(delta, image);
    share.onImage(delta, image);
    forgetDeletedTopics(shards, delta);
    // A rewind records that a partition has lost records, so committed offsets beyond the loss may have to move back.
    if (changesRewinds(delta)) for (const shard of shards.all()) cuts.check(shard);
  });

  return {
    notReady() {
      const loading = [...shards.loading, ...transactions.shards.loading, ...share.shards.loading];
      return [
        ...(observer.caughtUp ? [] : ["the metadata is not caught up"]),
        ...(registration?.notReady() ?? []),
        ...(loading.length === 0 ? [] : [`${loading.length} shards are loading, the first is ${loading[0]}`]),
      ];
    },
    async drain() {
      const { readAheadMs, handoverMs } = stopTimes(context.config);
      isLeaving = true;
      const deadlineMs = context.clock.monotonicMs() + readAheadMs;
      await prepareSuccessors(context, readAheadMs);
      await transactions.commits.drain(Math.max(0, deadlineMs - context.clock.monotonicMs()));
      await registration?.shutDown(handoverMs);
    },
    stop() {
      unsubscribe();
      lag.stop();
      parts.admission.stop();
      shards.stop();
      cuts.stop();
      transactions.stop();
      share.stop();
      matcher.stop();
      registration?.stop();
      return Promise.resolve();
    },
  };
}

interface CoordinatorParts {
  rebalances: RebalanceHistory;
  matcher: Matcher;
  topics: ClusterTopics;
  shards: GroupShards;
  cuts: OffsetCuts;
  transactions: TransactionCoordinator;
  share: ShareCoordinator;
  lag: { stop(): void };
  admission: Admission;
}

function createParts(context: RoleContext<"coordinator">): CoordinatorParts {
  const { config, clock, nodeId, observer, peers, telemetry } = context;
  const { log, metrics } = telemetry;
  const nowMs = steadyClock(clock);
  const image = () => observer.image;
  const base: ShardsBase = { nodeId, peers, log, image, nowMs, monotonicMs: () => clock.monotonicMs() };
  // The metrics read the shards, so they are registered after them.
  const counters: { rebalances?: (groupId: string) => void; transactions?: Cell } = {};
  const rebalances = new RebalanceHistory();
  const matcher = new Matcher((error) =>
    log.error({ err: error }, "the thread that matches regular expressions failed; it restarts on demand"),
  );
  const topics = new ClusterTopics(image, matcher, context.access, (groupId): boolean => admission.isCrowded(groupId));
  const cuts = new OffsetCuts(base);
  const shards = createGroupShards(config, base, { topics, cuts }, (event) => {
    if (event.event === "rebalance completed") counters.rebalances?.(event.groupId);
    rebalances.add(event, nowMs());
    logGroupEvent(log, event);
  });
  const transactions = createTransactions(context, base, () => {
    if (counters.transactions !== undefined) counters.transactions.value++;
  });
  counters.rebalances = registerGroupMetrics(metrics, () => shards.states());
  counters.transactions = registerTransactionMetrics(metrics, transactions);
  const lag = startLag({ ...base, states: () => shards.states() }, context);
  registerTenantQueues(metrics, () => shards.states(), { image, omitted: lag.omitted });
  const share = new ShareCoordinator(base, shards, { config, metrics, omitted: lag.omitted });
  const admission = new Admission(context, ownedIds(shards, transactions), processHeap());
  return { rebalances, matcher, topics, shards, cuts, transactions, share, lag, admission };
}

function createGroupShards(
  config: RoleContext["config"],
  base: ShardsBase,
  { topics, cuts }: Pick<CoordinatorParts, "topics" | "cuts">,
  onEvent: (event: GroupEvent) => void,
): GroupShards {
  const kind = groupKind(groupConfigOf(config), config.number("offsets.topic.compression.codec"), topics);
  const checkOffsets = (identity: ShardIdentity) => {
    const shard = shards.find(identity);
    if (shard !== undefined) cuts.check(shard);
  };
  const shards: GroupShards = new OwnedShards(kind, {
    ...base,
    loadBytes: Math.min(config.number("offsets.load.buffer.size"), LOAD_BYTES_MAX),
    appendTimeoutMs: config.number("offsets.commit.timeout.ms"),
    onOpened: checkOffsets,
    onEvent(event, identity) {
      if (event.event === "outdated offset committed") checkOffsets(identity);
      if (event.event === "offsets overdue") {
        const shard = shards.find(identity);
        if (shard !== undefined) void reviewOverdueOffsets(base, shard, event.partitions);
      }
      onEvent(event);
    },
  });
  return shards;
}

function createTransactions(
  context: RoleContext<"coordinator">,
  base: ShardsBase,
  onCompleted: () => void,
): TransactionCoordinator {
  const { config, observer } = context;
  return new TransactionCoordinator({
    ...base,
    config: transactionConfigOf(config, () => observer.image),
    producerIds: startProducerIds(context),
    loadBytes: Math.min(config.number("transaction.state.log.load.buffer.size"), LOAD_BYTES_MAX),
    appendTimeoutMs: config.number("offsets.commit.timeout.ms"),
    onCompleted,
  });
}

function apiContext(context: RoleContext<"coordinator">, parts: CoordinatorParts): ApiContext {
  const { config, clock, nodeId, observer, peers, random } = context;
  const { shards, topics, matcher, rebalances, transactions } = parts;
  return {
    shards,
    topics,
    matcher,
    rebalances,
    transactions,
    share: parts.share,
    admission: parts.admission,
    groupShards: config.number("offsets.topic.num.partitions"),
    clock,
    random,
    access: context.access,
    image: () => observer.image,
    peers,
    nodeId,
    servesConsumerGroups: () =>
      (observer.image.features.get("group.version") ?? 0) > 0 &&
      config.list("group.coordinator.rebalance.protocols").includes("consumer"),
    whyNoStreamsGroups: () => whyNoStreamsGroups(observer.image, config),
    verifiesTransactions: () => config.boolean("transaction.partition.verification.enable"),
  };
}

/**
 * Implements the Coordinator service. `serves` returns whether the metadata include this node's current registration. Older
 * metadata may lack topics and features, and clients would take these errors for permanent.
 */
function coordinatorService(
  { clock }: RoleContext<"coordinator">,
  api: ApiContext,
  serves: () => boolean,
): Omit<Service<typeof CoordinatorDefinition>, "prepareShards" | "findGroups"> {
  return {
    async handle(call, { signal }): Promise<KafkaAnswer> {
      if (!serves()) return { body: new Uint8Array(0), errorCode: KafkaError.NOT_COORDINATOR };
      const handler = servedApis.get(call.apiKey);
      if (handler === undefined) throw new Error(`the coordinator does not support API ${call.apiKey}`);
      const arrivedMs = clock.monotonicMs();
      if (call.body.length > LARGE_BYTES) await nextTurn();
      const overLimit = newGroupRejection(api.shards, api.admission, {
        ignoresTenantLimit: call.principal === NODE_PRINCIPAL,
      });
      const timing = new RequestTiming();
      const shards = withHolds(api.shards, call, () => api.image(), overLimit, timing);
      const transactions = api.transactions.timedBy(timing);
      const body = await handler(call, Object.assign({}, api, { shards, transactions }), signal);
      if (body.length > LARGE_BYTES) await nextTurn();
      timing.phases.totalUs = microseconds(clock.monotonicMs() - arrivedMs);
      return { body, phases: timing.phases };
    },
    verifyTransaction: (request, { signal }) =>
      timed(clock, (timing) => {
        const transactions = api.transactions.timedBy(timing);
        return verifyTransaction(request, { ...api, transactions, serves: serves() }, signal);
      }),
    findTransactions: (request) => findTransactions(request, api.transactions.shards, () => api.image()),
    writeMarkers: (request, { signal }) =>
      timed(clock, (timing) => writeMarkers(request, { ...api, shards: api.shards.timedBy(timing) }, signal)),
  };
}
