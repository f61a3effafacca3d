import { randomUuid } from "@moldau/base";
import type { BucketKeeper } from "@moldau/cluster-bucket";
import { compileNamePattern, ConfigError } from "@moldau/config";
import {
  ChangeMirrorReply,
  ChangeTenantReply,
  ControllerDefinition,
  KafkaAnswer,
  type KafkaCall,
  microseconds,
  newPhases,
} from "@moldau/contracts";
import {
  adoptEarlierTopics,
  bootstrapRecords,
  type ControlSettings,
  NodeSessions,
  restrictLenientTenants,
} from "@moldau/control";
import { offerCredentialStore } from "@moldau/container";
import type { Disk, HeldLock } from "@moldau/disk";
import { createAccess, type Role, type RoleContext, type RunningRole } from "@moldau/host";
import {
  bucketClaimOf,
  historyIn,
  historyRecords,
  isRestoring,
  type MetadataImage,
  type MetadataRecord,
  ownFeatureRecords,
} from "@moldau/metadata";
import type { Service } from "@moldau/rpc";
import { pausedMs, rateLimited } from "@moldau/telemetry";
import { type Balancer, startBalancer } from "./balancer/start-balancer";
import { tenantChanges } from "./change-tenants";
import { workloadChanges } from "./change-workloads";
import { ledgers } from "./ledgers";
import { startAutoJoin } from "./nodes/auto-join";
import { metadataDisk } from "./metadata-disk";
import { ClusterIdentity, DataDirectoryError } from "./cluster-id";
import { registerControllerMetrics } from "./controller-metrics";
import { ControllerQueue, isTemporaryFailure } from "./metadata/controller-queue";
import { controlSettingsOf } from "./controller-settings";
import { DelegationTokens, startTokenExpiry } from "./delegation-tokens";
import { startDeletedTopicExpiry } from "./deleted-topic-expiry";
import { clientBalancing } from "./nodes/balance-clients";
import { Fencing } from "./nodes/fencing";
import { forgetAbsentNodes } from "./nodes/forget-nodes";
import type { ControllerContext, Mutations } from "./handle/controller-api";
import { handleCall } from "./handle/handle-call";
import { type BucketOptions, prepareBucket } from "./keep-bucket";
import { startLeaderElections } from "./leader-elections";
import { isHost } from "./nodes/is-host";
import { logChanges } from "./metadata/log-changes";
import { readFormattedMetadata } from "./metadata/formatted-metadata";
import { INITIAL_USERS, listedUsers, readInitialUsers } from "./metadata/initial-users";
import { credentialStoreOf } from "./metadata/store-credential";
import { MetadataLog } from "./metadata/metadata-log";
import { startMutationQuotas } from "./mutation-quotas";
import { type LastHeartbeats, unsupportedLevels } from "./nodes/unsupported-levels";
import { NodeProbes } from "./nodes/node-probes";
import { nodeServices } from "./nodes/node-services";
import { sharedMachine } from "./nodes/voter-machines";
import { WaitingBrokers } from "./nodes/waiting-brokers";
import { leaderlessReason, mayCreateCluster, quorumFindings } from "./quorum-health";
import { type Quorum, type QuorumOptions, QuorumStorageError, startQuorum, VoterChanges } from "./quorum";
import { kraftVersionRecords, quorumConfigOf, type QuorumConfig, quorumTimingOf } from "./quorum-config";
import { mirrorChanges } from "./change-mirror";
import { publishSettings } from "./publish-settings";
import { LeaderRecovery } from "./replicas/leader-recovery";
import { RecentReplies } from "./recent-replies";
import { RollCall } from "./replicas/roll-call";
import { surveyLogs } from "./replicas/survey-logs";
import { startSnapshots } from "./metadata/snapshots";
import { reportUncleanElections } from "./unclean-elections";
import { watchMetadata } from "./metadata/watch-metadata";

/**
 * The controller role keeps the metadata of the cluster in a replicated log. The active controller makes all decisions. Every controller
 * has the committed metadata, and streams it to the other nodes.
 */
export const controllerRole: Role<"controller"> = createControllerRole();

/** A controller with the parts that its app or a test supplies. */
export function createControllerRole(bucket: BucketOptions = {}): Role<"controller"> {
  return { name: "controller", start: (context) => startController(context, bucket) };
}

/**
 * Opens the metadata directory, joins the Raft quorum, and starts the controller's components. All of them exist on every
 * controller, and most act only while it is the active one. With tiered storage, the *bucket keeper* also keeps the
 * cluster's state in the object store, from which a cluster can be restored.
 */
async function startController(context: RoleContext<"controller">, bucketOptions: BucketOptions): Promise<RunningRole> {
  const { config, nodeId, services, telemetry } = context;
  const { voters, dynamic } = quorumConfigOf(context);
  const shared = dynamic === undefined ? sharedMachine(voters) : undefined;
  if (shared !== undefined) telemetry.log.warn(`controller.quorum.voters: ${shared}`);
  const settings = controlSettingsOf(config);
  const directory = metadataDirectory(config);
  const storage = metadataDisk(context, directory, voters.length > 1 || dynamic !== undefined);
  const { disk } = storage;
  const identity = await ClusterIdentity.open({
    disk,
    directory,
    nodeId,
    configured: config.string("moldau.cluster.id"),
  });
  // The first records are needed only to create a cluster, so a damaged file does no harm afterwards.
  const stored = readFormattedMetadata(disk, directory);
  const formatted = await stored
    .then((records) => firstRecords(config, records))
    .catch((error: unknown) => error as Error);
  // The first active controller reports a damaged file.
  const isFormatted = await stored.then(Boolean, () => true);
  const mayCreate = mayCreateCluster(config, { voters, dynamic, isFormatted });
  const waiting = new WaitingBrokers();
  const startBucketKeeper = await prepareBucket(context, { directory, ...bucketOptions });
  const lock = await lockDirectory(disk, directory);
  const quorum = await openQuorum(
    { ...context, disk },
    { directory, voters, dynamic, clusterId: identity.clusterId, mayCreate, waitingBrokers: () => waiting.all() },
  ).catch(async (error: unknown) => {
    await lock.release();
    throw error;
  });
  storage.start();

  // No `await` before all listeners are registered: the quorum calls them from the next event-loop iteration on.
  const parts: ControllerParts = createParts(context, {
    settings,
    identity,
    formatted,
    quorum,
    waiting,
    hasBucket: startBucketKeeper !== undefined,
    isHeld: () => bucket?.isHeld === true,
  });
  const { metadata, queue, probes } = parts;
  followMetadata(context, parts, directory);
  const mutations = startMutationQuotas({ config, metadata, clock: context.clock, metrics: telemetry.metrics });
  metadata.follow(quorum);
  const bucket = startBucketKeeper?.({ ...parts, bootstrap: () => writeBootstrapRecords(context, parts) });
  followLeadership(context, parts, bucket);
  followVoters(context, parts);
  const publishing = publishSettings(context, parts);
  const absentNodes = forgetAbsentNodes(context, parts);
  const elections = startElections(context, parts);
  const recovery = new LeaderRecovery(context, parts);
  const balancer = startBalancer(context, parts);
  const tokenExpiry = startTokenExpiry({
    queue,
    image: () => metadata.image,
    isActive: () => quorum.isActive,
    nowMs: () => context.clock.nowMs(),
    intervalMs: config.number("delegation.token.expiry.check.interval.ms"),
    log: telemetry.log,
  });
  const topicExpiry = bucket && startDeletedTopicExpiry(context, parts);
  registerControllerMetrics({ metrics: telemetry.metrics, nodeId, metadata, quorum, queue });
  reportUncleanElections({ metadata, quorum, telemetry });
  context.facts?.provide(() => ({ findings: quorumFindings(quorum) }));

  const stopListening = services.onCaller((event) => probes.onCaller(event));
  const joining =
    dynamic !== undefined && config.boolean("controller.quorum.auto.join.enable")
      ? startAutoJoin({ quorum, peers: context.peers, self: dynamic.self, log: telemetry.log })
      : undefined;
  offerCredentialStore(credentialStoreOf(context.peers, nodeId));
  const stopping = new AbortController();
  services.offer(
    ControllerDefinition,
    controllerService(context, parts, { balancer, mutations, stopping: stopping.signal }),
  );

  return {
    notReady() {
      if (quorum.leaderId < 0) return [leaderlessReason(quorum, { mayCreate })];
      const reasons = bucket?.notReady() ?? [];
      if (reasons.length > 0) return reasons;
      return metadata.image.offset < 0 ? ["the metadata of the cluster is not loaded yet"] : [];
    },
    pendingWork: () => bucket?.pendingWork() ?? [],
    metadataOffset: () => metadata.image.offset,
    // Controllers stop last. `quorum.stop` transfers the leadership first.
    drain: () => Promise.resolve(),
    async stop() {
      await bucket?.stop();
      stopping.abort();
      metadata.notify();
      parts.snapshots.stop();
      stopListening();
      probes.stop();
      parts.fencing.stop();
      publishing.stop();
      absentNodes.stop();
      elections.stop();
      recovery.stop();
      balancer.stop();
      tokenExpiry.stop();
      topicExpiry?.stop();
      joining?.stop();
      await storage.stop();
      await quorum.stop();
      await identity.written();
      // This fails if the disk is lost. The lock then ends with the process.
      await lock.release().catch(() => undefined);
    },
  };
}

/** The components that exist as soon as the metadata log is open. `createParts` builds the others from them. */
interface ControllerBase {
  settings: ControlSettings;
  identity: ClusterIdentity;
  /** The first records of a new cluster, or the error that prevented reading them. */
  formatted: readonly MetadataRecord[] | Error;
  quorum: Quorum;
  /** The brokers that have contacted this controller while it was not active. */
  waiting: WaitingBrokers;
  /** With tiered storage, a new cluster begins only after the active controller has read the bucket. */
  hasBucket: boolean;
  /** Whether metadata changes are held back, because the bucket may be newer than the metadata log. */
  isHeld(): boolean;
}

interface ControllerParts extends ControllerBase {
  metadata: MetadataLog;
  snapshots: { stop(): void };
  queue: ControllerQueue;
  sessions: NodeSessions;
  /** Probes the other members of the ISRs of a broker that has failed, in case they have failed with it. */
  rollCall: RollCall;
  fencing: Fencing;
  probes: NodeProbes;
}

/** The feature levels and users that a new cluster begins with. */
async function firstRecords(
  config: RoleContext["config"],
  formatted: readonly MetadataRecord[] = [],
): Promise<readonly MetadataRecord[]> {
  const users = config.string(INITIAL_USERS);
  const listed = listedUsers(config.string("moldau.controller.initial.users"));
  return [...formatted, ...listed, ...(users === "" ? [] : await readInitialUsers(users))];
}

/** Without metadata.log.dir, the log is in the first of log.dirs. */
function metadataDirectory(config: RoleContext["config"]): string {
  return config.isSet("metadata.log.dir")
    ? config.string("metadata.log.dir")
    : (config.list("metadata.log.dir")[0] ?? "");
}

function createParts(context: RoleContext<"controller">, base: ControllerBase): ControllerParts {
  const { config, clock, peers, telemetry } = context;
  const { log } = telemetry;
  const { settings, quorum } = base;
  const metadata = new MetadataLog();
  const snapshots = startSnapshots({
    metadata,
    quorum,
    clock,
    bytesBetween: config.number("metadata.log.max.record.bytes.between.snapshots"),
    intervalMs: config.number("metadata.log.max.snapshot.interval.ms"),
    log,
  });
  const hasBegun = (image: MetadataImage) => image.clusterId !== "" && !isRestoring(image) && !base.isHeld();
  const queue = new ControllerQueue({ quorum, metadata, clock, ...(base.hasBucket && { hasBegun }) });
  const sessions = new NodeSessions(settings.sessionTimeoutMs);
  const isActive = () => quorum.isActive;
  const image = () => metadata.image;
  const onStall = () => probes.start();
  const rollCall = new RollCall(context, sessions, image);
  const fencing = new Fencing({ queue, image, isActive, sessions, rollCall, settings, clock, log, onStall });
  const onDead = () => fencing.watch();
  const probes = new NodeProbes({ peers, image, isActive, sessions, clock, log, onDead });
  return { ...base, metadata, snapshots, queue, sessions, rollCall, fencing, probes };
}

/** Every controller remembers the id of the cluster and forgets removed nodes. The active one also logs the changes and watches the nodes. */
function followMetadata(context: RoleContext<"controller">, parts: ControllerParts, directory: string): void {
  const { metadata, identity, quorum, sessions, fencing } = parts;
  const { log } = context.telemetry;
  metadata.onChange((delta, { clusterId }) => {
    if (clusterId !== "") {
      identity.learn(clusterId, quorum.directoryId, (error) =>
        log.warn({ err: error }, `${directory}: meta.properties was not written`),
      );
      quorum.histories.clusterId = clusterId;
    }
    for (const id of delta.nodes) if (!delta.after.brokers.has(id)) sessions.forget(id);
    if (!quorum.isActive) return;
    logChanges(log, delta);
    context.onControllerImage?.(metadata.image);
    if (delta.nodes.size > 0) fencing.watch();
  });
}

/** A controller that becomes active gives every node a new session, and writes the first records of a new cluster. */
function followLeadership(
  context: RoleContext<"controller">,
  parts: ControllerParts,
  bucket: BucketKeeper | undefined,
): void {
  const { metadata, quorum, queue, sessions, fencing, probes } = parts;
  const { log } = context.telemetry;
  let wasActive = false;
  quorum.onLeadership(({ active, leaderId, epoch }) => {
    queue.revert();
    parts.waiting.clear();
    metadata.notify();
    if (wasActive && !active) log.info({ leaderId, epoch }, "this controller is no longer active");
    wasActive = active;
    bucket?.onLeadership(active);
    if (!active) return;
    const { offset, brokers, topicsById } = metadata.image;
    log.info({ epoch, offset, nodes: brokers.size, topics: topicsById.size }, "this controller is active");
    context.onControllerImage?.(metadata.image);
    sessions.reset(metadata.image, context.clock.monotonicMs());
    fencing.watch();
    probes.start();
    if (bucket !== undefined) return;
    if (bucketClaimOf(metadata.image) !== undefined) {
      log.warn(
        "the cluster has a bucket, but this controller has no tiered storage, so a restore would miss later metadata changes",
      );
    }
    writeBootstrapRecords(context, parts).catch((error: unknown) => {
      if (!isTemporaryFailure(error)) context.fatal(error as Error);
    });
  });
}

async function writeBootstrapRecords(context: RoleContext<"controller">, parts: ControllerParts): Promise<void> {
  const { formatted, identity, queue, quorum, settings } = parts;
  const clusterId = identity.clusterId || randomUuid(context.random);
  const beginning = (image: MetadataImage): MetadataRecord[] => {
    if (isRestoring(image)) {
      throw new ConfigError(
        "a restore from the bucket is unfinished; give this controller the settings of tiered storage",
      );
    }
    if (image.clusterId !== "") return [];
    if (formatted instanceof Error) throw formatted;
    return bootstrapRecords(image, settings, clusterId, formatted);
  };
  await queue.decideEarly((image) => ({
    records: [
      ...beginning(image),
      ...ownFeatureRecords(image),
      ...adoptEarlierTopics(image, settings),
      ...kraftVersionRecords(image, quorum),
      ...historyRecords(image, () => randomUuid(context.random)),
    ],
    reply: undefined,
  }));
  await migrateTenants(context, parts);
}

/** This runs in every term, because a controller of 0.7 may have been active since the last one. */
async function migrateTenants({ telemetry }: RoleContext<"controller">, { queue }: ControllerParts): Promise<void> {
  for (;;) {
    const { reply } = await queue.decideEarly(restrictLenientTenants);
    if (reply.length === 0) return;
    for (const restriction of reply) {
      const level = restriction.removedQuotas.length + restriction.bindingAcls.length > 0 ? "warn" : "info";
      telemetry.log[level](
        { ...restriction },
        "the cluster's quotas and DENY ACLs now bind this tenant's administrators",
      );
    }
  }
}

/** Logs the voters, and updates the feature kraft.version if the change has raised it. */
function followVoters({ telemetry }: RoleContext<"controller">, { metadata, queue, quorum }: ControllerParts): void {
  let votersLogged = "";
  quorum.onVoters(() => {
    const now = quorum.describe().voters.map(({ id, directoryId }) => `${id} (${directoryId})`);
    if (now.join() !== votersLogged) telemetry.log.info({ voters: now }, "voters of the metadata quorum");
    votersLogged = now.join();
    if (!quorum.isActive || kraftVersionRecords(metadata.image, quorum).length === 0) return;
    queue.decide((image) => ({ records: kraftVersionRecords(image, quorum), reply: undefined })).catch(() => undefined);
  });
}

function startElections({ config, telemetry }: RoleContext<"controller">, parts: ControllerParts): { stop(): void } {
  const { queue, quorum, settings } = parts;
  return startLeaderElections({
    queue,
    isActive: () => quorum.isActive,
    settings,
    balanceMs: config.boolean("auto.leader.rebalance.enable")
      ? config.number("leader.imbalance.check.interval.seconds") * 1000
      : 0,
    imbalancePercent: config.number("leader.imbalance.per.broker.percentage"),
    log: telemetry.log,
  });
}

function controllerService(
  context: RoleContext<"controller">,
  parts: ControllerParts,
  { balancer, mutations, stopping }: { balancer: Balancer; mutations: Mutations; stopping: AbortSignal },
): Service<typeof ControllerDefinition> {
  const { config, clock, random, telemetry } = context;
  const { identity, metadata, queue, quorum, sessions, rollCall, settings, waiting } = parts;
  const heartbeats: LastHeartbeats = new Map();
  metadata.onChange(({ nodes, after }) => {
    for (const id of nodes) if (!after.brokers.has(id)) heartbeats.delete(id);
  });
  const { log } = telemetry;
  const source = { metadata, quorum, stopping };
  const handling: ControllerContext = {
    queue,
    settings,
    config,
    policyRules: { compile: compileNamePattern, staticConfig: config.given() },
    log,
    quorum,
    voterChanges: new VoterChanges(quorum, () => clock.nowMs()),
    clusterId: () => identity.clusterId,
    access: createAccess(context, () => metadata.image),
    audit: context.audit,
    tokens: new DelegationTokens(config),
    clock,
    random,
    newUuid: () => randomUuid(random),
    balancer,
    mutations,
    image: () => metadata.image,
    surveyLogs: (request) => surveyLogs(context, request),
    unsupportedLevels: (wanted) =>
      unsupportedLevels(
        {
          heartbeats,
          peers: context.peers,
          nodeId: context.nodeId,
          image: () => metadata.image,
          controllers: () => {
            const { voters, observers } = quorum.describe();
            return [...voters, ...observers].map(({ id }) => id);
          },
        },
        wanted,
      ),
    isHost,
  };
  const replies = new RecentReplies(quorum);
  return {
    ...nodeServices({ queue, metadata, quorum, settings, sessions, rollCall, heartbeats, waiting, clock, log }),
    handle: replies.keep(KafkaAnswer, async (call: KafkaCall) => {
      const [arrivedMs, committedMs] = [clock.monotonicMs(), queue.committingMs];
      try {
        const answer = await handleCall(call, handling, quorum);
        const nowMs = clock.monotonicMs();
        const stoodMs = pausedMs(telemetry.tracing.lastPause(nowMs), arrivedMs, nowMs);
        const quorumUs = microseconds(queue.committingMs - committedMs - stoodMs);
        return { ...answer, phases: { ...newPhases(nowMs - arrivedMs), quorumUs } };
      } catch (error) {
        rateLimited(log).error(
          { err: error, apiKey: call.apiKey, apiVersion: call.apiVersion },
          "a request could not be handled",
        );
        throw error;
      }
    }),
    recoverReply: (request) => replies.recover(request),
    changeMirror: replies.keep(ChangeMirrorReply, mirrorChanges(handling, quorum, log)),
    ...ledgers(quorum, metadata, clock),
    changeTenant: replies.keep(ChangeTenantReply, tenantChanges(handling, quorum)),
    changeWorkloads: workloadChanges(handling, quorum),
    reportClientLoad: clientBalancing(context, parts),
    watchMetadata: (request, { signal }) => watchMetadata(source, request, signal),
  };
}

/**
 * Locks the directory for the metadata log. A broker in the same process may use the same directory for its logs, with a
 * lock of its own.
 */
function lockDirectory(disk: Disk, directory: string): Promise<HeldLock> {
  return disk.lock(directory, "metadata").catch((error: unknown) => {
    throw new DataDirectoryError((error as Error).message, { cause: error });
  });
}

async function openQuorum(
  context: RoleContext<"controller">,
  place: { directory: string } & Pick<QuorumOptions, "clusterId" | "mayCreate" | "waitingBrokers"> & QuorumConfig,
): Promise<Quorum> {
  const { clock, config, disk, random, telemetry, nodeId, peers, services, fatal } = context;
  const { directory: dir, voters, dynamic, ...rest } = place;
  const { log } = telemetry;
  try {
    return await startQuorum({
      nodeId,
      voters,
      ...(dynamic !== undefined && { dynamic }),
      dir,
      disk,
      ...rest,
      readHistory: historyIn,
      peers,
      services,
      clock,
      random,
      log,
      fatal,
      ...quorumTimingOf(config),
    });
  } catch (error) {
    if (error instanceof QuorumStorageError) throw new DataDirectoryError(error.message, { cause: error });
    const { code } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    throw new DataDirectoryError(
      `${dir}: the metadata log cannot be opened (${(error as Error).message}). Check owner, permissions and free space.`,
      { cause: error },
    );
  }
}
