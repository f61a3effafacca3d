import { KafkaError } from "@moldau/base";
import { BrokerDefinition, type Kernel } from "@moldau/contracts";
import { ResponseMemory } from "@moldau/fetch";
import {
  markOriginalDisks,
  seesOwnRegistration,
  startNodeRegistration,
  stopTimes,
  type NodeRegistration,
  type Role,
  type RoleContext,
  type RunningRole,
} from "@moldau/host";
import { partitionKey } from "@moldau/metadata";
import type { Service } from "@moldau/rpc";
import type { LogStore } from "@moldau/segment-store";
import { withForwardedLetters } from "./mirroring/forwarded-letters";
import { createAlterReplicaLogDirs } from "./requests/alter-replica-log-dirs";
import { createAppend } from "./requests/append";
import { MetadataApplier } from "./apply-metadata";
import type { BrokerCore } from "./broker-core";
import { cleanerGauges } from "./cleaner/cleaner-metrics";
import { brokerMetrics, type BrokerMetrics } from "./broker-metrics";
import { createClaim } from "./requests/claim";
import { Deduplication } from "./deduplication/deduplication";
import { createDeleteRecords } from "./requests/delete-records";
import { createDescribeProducers } from "./requests/describe-producers";
import { createDescribeReplicas } from "./requests/describe-replicas";
import { AppliedMetadata } from "./directories/applied-metadata";
import { directoryGauges } from "./directories/directory-gauges";
import { DirectoryAssignments } from "./directories/directory-assignments";
import { DirectoryMoves } from "./directories/directory-moves";
import { StrayLogs } from "./directories/stray-logs";
import { createEpochEnds } from "./requests/epoch-ends";
import { HangingTransactions } from "./partitions/hanging-transactions";
import { Housekeeping } from "./partitions/housekeeping";
import { forgetIncarnation, recordIncarnation, type SurvivingIncarnations } from "./directories/incarnation-file";
import { LossReports } from "./replication/loss-reports";
import { AbsentReplicas } from "./replication/absent-replicas";
import { SetAsideFiles } from "./replication/set-aside-files";
import { IsrChanges } from "./replication/isr-changes";
import { IsrGate } from "./replication/isr-gate";
import { createListOffsets } from "./requests/list-offsets";
import {
  type DirectoryFacts,
  inspectDirectories,
  logDirectories,
  openStore,
  withLostLogs,
} from "./directories/log-directories";
import { createDescribeLogDirs } from "./requests/describe-log-dirs";
import { LoadReporter } from "./load-report";
import { LogCleaner } from "./cleaner/log-cleaner";
import { createAppendMirrored } from "./mirroring/append-mirrored";
import { createAwaitMirrored } from "./mirroring/await-mirrored";
import { createDescribeMirrored } from "./mirroring/describe-mirrored";
import { mirrorGauges } from "./mirroring/mirror-gauges";
import { partitionGauges } from "./partition-gauges";
import { tenantGauges } from "./tenant-gauges";
import { Partitions } from "./partitions/partitions";
import { LogChecker } from "./repair/log-checker";
import { LogRepairs } from "./repair/log-repairs";
import { repairGauges } from "./repair/repair-gauges";
import { createInspectLog, createReadForRepair } from "./repair/serve-peers";
import { createRead } from "./requests/read";
import { GatewaySubscriptions } from "./subscriptions/gateway-subscriptions";
import { ReplicaFetchers } from "./replication/replica-fetchers";
import { ReplicationThrottles } from "./replication/replication-throttles";
import { STREAM_VERSION, usesStreams } from "./replication/stream/stream-support";
import { StreamToFollower } from "./replication/stream/stream-to-follower";
import { onlyDeadLetters } from "./schemas/dead-letters";
import { SchemaValidation } from "./schemas/schema-validation";
import { ShareService } from "./share/share-service";
import { withoutRepeatedLetters } from "./share/unique-dead-letters";
import type { TieringOptions } from "./tiering/shared";
import { Tiering } from "./tiering/tiering";
import { TimerWheel } from "./timer-wheel";
import { TransactionVerification } from "./requests/transaction-verification";
import { createWriteMarkers } from "./requests/write-markers";
import { DELETED_SEGMENTS_CHECK_MS, TenantStorage } from "./tenant-storage";

/** The storage role: keeps the logs of its partitions, leads or follows them, and implements the Broker service. */
export const brokerRole: Role<"broker"> = createBrokerRole();

/** A broker with another remote storage than the configured one, for tests. */
export function createBrokerRole(tiering: TieringOptions = {}): Role<"broker"> {
  return { name: "broker", start: (context) => startBroker(context, tiering) };
}

/**
 * Starts a broker: it opens the logs, registers with the controller, builds its components, and offers the Broker service.
 * An incarnation is one run of the process. The `facts` from the log directories tell the controller whether earlier
 * incarnations may have lost records, which decides whether this broker's replicas can be elected safely.
 */
async function startBroker(context: RoleContext<"broker">, tieringOptions: TieringOptions): Promise<RunningRole> {
  const { config, clock, disk, incarnationId, observer, services, telemetry } = context;
  const directories = logDirectories(context);
  let facts = await inspectDirectories(disk, directories);
  // If the configuration names another cluster than the directory does, opening the directory reports it.
  const clusterId = config.string("moldau.cluster.id") || facts.clusterId || (await joinedClusterId(context));
  const bootId = await disk.bootId();
  const timers = new TimerWheel(clock);
  const partitions = new Partitions(observer, timers);
  const metrics = brokerMetrics(telemetry.metrics);
  const tiering = new Tiering(context, partitions, {
    wasKilled: facts.previousIncarnationIds.length > 0,
    ...tieringOptions,
  });
  await tiering.check(directories);

  // This stays undefined until the logs are open. A directory may fail before then.
  let running: BrokerParts | undefined = undefined;
  const store = await openStore(context, directories, clusterId, (event) => {
    // The registration must report lost logs. Otherwise this broker would stay eligible to lead them, and the complete
    // replicas would truncate their logs to match.
    if (event.type === "logsLost") facts = withLostLogs(facts, event);
    if (event.type === "directoryOffline") onDirectoryOffline(context, event.directory, running);
    if (event.type === "directoryFull") running?.registration.heartbeatNow();
    if (event.type === "logDamaged") running?.repairs.onDamaged(event.path);
  });

  await markOriginalDisks({ disk, role: "broker", directories });
  const absent = await AbsentReplicas.open(context, store);
  const losses = new LossReports(context);
  const setAside = await SetAsideFiles.open(context, store, losses);
  const applied = await AppliedMetadata.open(context, store);
  if (applied.acceptsOlder) facts = { ...facts, previousNodeEpoch: -1, previousIncarnationIds: [] };
  // The incarnation is recorded before it registers, because the broker may be killed between its registration and the reply.
  await recordRunningIncarnation(context, store, {
    brokerEpoch: facts.previousNodeEpoch,
    incarnationIds: [...facts.previousIncarnationIds, incarnationId],
    lostLogs: facts.lostLogs,
  });
  const registration = register(context, { store, partitions, applied }, clusterId, facts);
  const parts = createParts(context, {
    kernel: bootId === "" ? undefined : { bootId },
    store,
    registration,
    partitions,
    timers,
    metrics,
    tiering,
    absent,
    setAside,
    losses,
    applied,
  });
  running = parts;
  const core = createCore(context, parts);
  const stopGauges = registerGauges(context, parts);

  const hanging = new HangingTransactions(context, core, losses);
  parts.housekeeping.add(hanging.reviewIntervalMs, () => hanging.review());
  context.facts?.provide(() => Promise.resolve({ findings: hanging.findings() }));
  const shares = new ShareService(context, core);
  partitions.retentionLimit = (log, offset) => shares.retention.limit(log, offset);
  const subscriptions = new GatewaySubscriptions(core);
  services.offer(BrokerDefinition, brokerService(core, parts.moves, shares, subscriptions, new Deduplication(context)));
  if (usesStreams(context)) {
    const windowBytes = config.number("moldau.replication.stream.window.bytes");
    services.offerStreams?.((followerId, sender) => new StreamToFollower(core, { followerId, sender, windowBytes }));
  }
  applied.follow(() => parts.applier.stop());
  parts.applier.start();
  parts.housekeeping.followTenants(core.tenantStorage);
  parts.housekeeping.add(DELETED_SEGMENTS_CHECK_MS, () => core.tenantStorage.closeDeletedSegments());
  parts.housekeeping.start();
  parts.cleaner.start();
  parts.checker.start();
  tiering.start();

  const gate = isrGate(context, parts);
  return {
    notReady(query) {
      const reasons = [
        ...(observer.caughtUp ? [] : ["waiting for the cluster's metadata"]),
        ...registration.notReady(),
        ...(partitions.openingCount > 0 ? [`opening ${partitions.openingCount} partitions`] : []),
      ];
      return reasons.length > 0 ? reasons : gate.notReady(query);
    },
    pendingWork: () => tiering.pendingWork(),
    async drain() {
      tiering.noteShutdown();
      if (!config.boolean("controlled.shutdown.enable")) return;
      const moved = await registration.shutDown(stopTimes(config).handoverMs);
      telemetry.log.info(
        moved ? "leadership has moved to other brokers" : "stopping although the controller has not moved all leaders",
      );
    },
    async stop() {
      shares.stop();
      core.tenantStorage.stop();
      subscriptions.stop();
      await stopParts(parts, context.onStopProgress);
      await core.schemas.stop();
      stopGauges();
    },
  };
}

/** The components that exist as soon as the logs are open. `createParts` builds the others from them. */
interface BrokerBase {
  kernel: Kernel | undefined;
  store: LogStore;
  registration: NodeRegistration;
  partitions: Partitions;
  timers: TimerWheel;
  metrics: BrokerMetrics;
  tiering: Tiering;
  absent: AbsentReplicas;
  setAside: SetAsideFiles;
  losses: LossReports;
  applied: AppliedMetadata;
}

/** Everything that runs in a broker. */
interface BrokerParts extends BrokerBase {
  isrChanges: IsrChanges;
  assignments: DirectoryAssignments;
  moves: DirectoryMoves;
  throttles: ReplicationThrottles;
  fetchers: ReplicaFetchers;
  applier: MetadataApplier;
  cleaner: LogCleaner;
  repairs: LogRepairs;
  checker: LogChecker;
  housekeeping: Housekeeping;
}

/** Takes the replicas of a failed log directory offline, and reports the failure to the controller. */
function onDirectoryOffline(context: RoleContext<"broker">, directory: string, parts: BrokerParts | undefined): void {
  void forgetIncarnation(context.disk, directory);
  if (!parts) return;
  const { partitions, moves, fetchers, assignments, registration, store } = parts;
  for (const hosted of partitions.all()) {
    if (moves.of(hosted)?.target === directory) void moves.end(hosted);
    if (hosted.log.directory !== directory) continue;
    hosted.fail();
    fetchers.unfollow(hosted);
    // If the controller knows the replica in another directory, or in none, only a new directory assignment makes it elect
    // another leader.
    hosted.announcedDirectory = undefined;
    assignments.note(hosted);
  }
  registration.heartbeatNow();
  const all = store.directories();
  if (all.every(({ offline }) => offline)) {
    context.fatal(new Error(`every log directory is offline: ${all.map(({ path }) => path).join(", ")}`));
  }
}

/** Writes into each log directory which incarnation runs on it, so that a restart after a kill can prove that nothing is lost. */
async function recordRunningIncarnation(
  { disk, telemetry, config }: RoleContext<"broker">,
  store: LogStore,
  incarnations: SurvivingIncarnations,
): Promise<void> {
  const working = store.directories().filter(({ offline }) => offline === undefined);
  const paths = working.map(({ path }) => path);
  await recordIncarnation(disk, paths, { ...incarnations, synced: isFsync(config) }).catch((error: unknown) => {
    const message =
      "cannot write the incarnation file; if this broker is killed, its replicas are assumed to have lost records";
    telemetry.log.warn({ err: error }, message);
  });
}

function register(
  context: RoleContext<"broker">,
  { store, partitions, applied }: Pick<BrokerBase, "store" | "partitions" | "applied">,
  clusterId: string,
  facts: DirectoryFacts,
): NodeRegistration {
  const directoryIds = ({ working }: { working: boolean }) =>
    store
      .directories()
      .filter(({ offline, directoryId }) => (offline === undefined) === working && directoryId !== undefined)
      .map(({ directoryId }) => directoryId!);
  const { previousNodeEpoch, previousIncarnationIds, lostLogs, hasCopiedDirs } = facts;
  return startNodeRegistration(context, "broker", {
    logDirs: directoryIds({ working: true }),
    clusterId,
    previousNodeEpoch,
    previousIncarnationIds,
    configuredMinIsr: Number(context.config.atStart.topicDefaults().get("min.insync.replicas") ?? 0),
    lostLogs,
    hasCopiedDirs,
    appliedMetadata: applied,
    offlineLogDirs: () => directoryIds({ working: false }),
    demotions: () => ({
      fullLogDirs: store.directories().flatMap(({ isFull, directoryId }) => (isFull ? (directoryId ?? []) : [])),
      partitions: [...partitions.demoted].map(partitionKey),
    }),
    onRegistered: (brokerEpoch) =>
      void recordRunningIncarnation(context, store, { brokerEpoch, incarnationIds: [context.incarnationId] }),
  });
}

function isrGate(context: RoleContext<"broker">, { partitions, store }: BrokerBase): IsrGate {
  const { nodeId, clock, config, observer, telemetry } = context;
  return new IsrGate({
    nodeId,
    clock,
    timeoutMs: config.number("moldau.ready.isr.timeout.ms"),
    image: () => (seesOwnRegistration(context) ? observer.image : undefined),
    replicas() {
      const failed = new Set(store.directories().flatMap(({ offline, path }) => (offline ? [path] : [])));
      return [...partitions.all()].filter(({ log }) => !failed.has(log.directory));
    },
    warn: (message) => telemetry.log.warn(message),
  });
}

function createParts(context: RoleContext<"broker">, base: BrokerBase): BrokerParts {
  const { store, registration, partitions, metrics, tiering, absent, setAside } = base;
  const isrChanges = new IsrChanges(context, registration);
  const assignments = new DirectoryAssignments(context, registration, store);
  const moves = new DirectoryMoves(context, store, partitions, assignments);
  const throttles = new ReplicationThrottles(context);
  const fetchers = new ReplicaFetchers(context, {
    kernel: base.kernel,
    registration,
    fsync: isFsync(context.config),
    throttles,
    setAside,
    metrics,
    tiering,
  });
  const repairs = new LogRepairs(context, partitions, registration, base.setAside);
  const checker = new LogChecker(context, store);
  const strays = new StrayLogs(context, store, base.applied);
  context.facts?.provide(async () => ({ findings: await strays.findings() }));
  const applier = new MetadataApplier({
    context,
    strays,
    repairs,
    store,
    partitions,
    fetchers,
    isrChanges,
    absent,
    losses: base.losses,
    directories: assignments,
    acceptsOlderMetadata: base.applied.acceptsOlder,
    moves,
    registration,
    metrics,
    throttles,
    tiering,
  });
  const cleaner = new LogCleaner(context, store, partitions);
  const housekeeping = new Housekeeping(context, store, partitions, isrChanges, setAside, strays);
  return {
    ...base,
    isrChanges,
    assignments,
    moves,
    throttles,
    fetchers,
    applier,
    cleaner,
    housekeeping,
    repairs,
    checker,
  };
}

/** Collects what the request handlers share. */
function createCore(context: RoleContext<"broker">, parts: BrokerParts): BrokerCore {
  const { nodeId, clock, disk, observer, telemetry, config } = context;
  const { partitions, store, timers, metrics, registration, throttles } = parts;
  const tenantStorage = new TenantStorage(context, partitions);
  return {
    nodeId,
    clock,
    disk,
    kernel: parts.kernel,
    observer,
    partitions,
    store,
    timers,
    metrics,
    tracing: telemetry.tracing,
    registration,
    fsync: isFsync(config),
    streamVersion: usesStreams(context) ? STREAM_VERSION : undefined,
    throttles,
    config,
    tiering: parts.tiering,
    absent: parts.absent,
    setAside: parts.setAside,
    load: new LoadReporter(context, partitions, store),
    repairs: parts.repairs,
    checker: parts.checker,
    responseMemory: new ResponseMemory(),
    verification: new TransactionVerification(context, timers),
    schemas: new SchemaValidation(context, tenantStorage),
    tenantStorage,
    schemaTopic: config.string("moldau.schema.topic"),
    readsFromClosest: config.string("replica.selector.class").endsWith("RackAwareReplicaSelector"),
  };
}

/** Registers the broker's gauges. Returns a function that removes them. */
function registerGauges(
  { clock, config, disk, observer, telemetry }: RoleContext<"broker">,
  parts: BrokerParts,
): () => void {
  const { cleaner, partitions, fetchers, store } = parts;
  const nowMs = () => clock.nowMs();
  const stopCleanerGauges = cleanerGauges(telemetry.metrics, { cleaner, nowMs });
  const transactionTimeoutMaxMs = config.number("transaction.max.timeout.ms");
  const stopTenantGauges = tenantGauges(telemetry.metrics, { partitions, image: () => observer.image });
  const stopPartitionGauges = partitionGauges(telemetry.metrics, {
    partitions,
    fetchers,
    nowMs,
    transactionTimeoutMaxMs,
  });
  const stopDirectoryGauges = directoryGauges(telemetry.metrics, { store, disk });
  const stopMirrorGauges = mirrorGauges(telemetry.metrics, { partitions, observer, clock });
  const stopRepairGauges = repairGauges(telemetry.metrics, parts);
  return () => {
    stopRepairGauges();
    stopMirrorGauges();
    stopDirectoryGauges();
    stopPartitionGauges();
    stopTenantGauges();
    stopCleanerGauges();
  };
}

/** The order matters: first everything that begins new work, then the work in progress, then the logs. */
async function stopParts(parts: BrokerParts, onProgress: RoleContext["onStopProgress"]): Promise<void> {
  const { registration, applier, isrChanges, assignments, moves, fetchers, housekeeping, cleaner } = parts;
  const { partitions, store, timers } = parts;
  store.stopWaitingForSpace();
  registration.stop();
  applier.stop();
  isrChanges.stop();
  assignments.stop();
  await parts.applied.stop();
  await parts.tiering.uploadBeforeStop();
  await parts.tiering.stop();
  parts.checker.stop();
  await parts.repairs.stop();
  await moves.stop();
  await fetchers.stop();
  await housekeeping.stop();
  await cleaner.stop();
  for (const hosted of partitions.all()) await hosted.whenIdle();
  await housekeeping.writeSnapshots();
  for (const hosted of partitions.all()) hosted.remove(KafkaError.NOT_LEADER_OR_FOLLOWER);
  parts.losses.stop();
  await parts.absent.stop();
  await store.close(registration.nodeEpoch, onProgress);
  timers.stop();
}

/** `moldau.durability=fsync`: a record is acknowledged when it is on the disk. */
function isFsync(config: RoleContext["config"]): boolean {
  return config.string("moldau.durability") === "fsync";
}

function brokerService(
  core: BrokerCore,
  moves: DirectoryMoves,
  shares: ShareService,
  subscriptions: GatewaySubscriptions,
  deduplication: Deduplication,
): Service<typeof BrokerDefinition> {
  const append = createAppend(core, deduplication);
  return {
    append: (request, call) => {
      if (request.fetchMark !== undefined) subscriptions.noteFetchMark(call.callerNodeId, request.fetchMark);
      return append(request, call);
    },
    appendDeadLetters: onlyDeadLetters(core, withoutRepeatedLetters(core, withForwardedLetters(core, append))),
    read: createRead(core),
    subscribe: subscriptions.subscribe,
    listOffsets: createListOffsets(core),
    epochEnds: createEpochEnds(core),
    deleteRecords: createDeleteRecords(core),
    describeLogDirs: createDescribeLogDirs(core),
    alterReplicaLogDirs: createAlterReplicaLogDirs(moves, core),
    describeProducers: createDescribeProducers(core),
    inspectLog: createInspectLog(core),
    readForRepair: createReadForRepair(core),
    claim: createClaim(core),
    writeMarkers: createWriteMarkers(core),
    share: (request, call) => shares.share(request, call),
    describeSharePartitions: (request) => shares.describe(request),
    shareJobs: (request) => shares.jobs(request),
    reportLoad: (request) => core.load.report(request),
    describeReplicas: createDescribeReplicas(core),
    appendMirrored: createAppendMirrored(core),
    describeMirrored: createDescribeMirrored(core),
    awaitMirrored: createAwaitMirrored(core),
  };
}

/** The id of the cluster that a new, empty node joins, from the metadata. */
function joinedClusterId(context: RoleContext<"broker">): string | Promise<string> {
  const { observer } = context;
  if (observer.image.clusterId !== "") return observer.image.clusterId;
  const joined = new Promise<string>((resolve) => {
    const unsubscribe = observer.subscribe((_delta, image) => {
      if (image.clusterId === "") return;
      // The call may come before `subscribe` has returned.
      queueMicrotask(() => unsubscribe());
      resolve(image.clusterId);
    });
  });
  return context.waitDuringStart?.("its directories are empty, so it waits for the cluster's id", joined) ?? joined;
}
