import { KafkaError, type KafkaErrorCode, NO_NODE, type Uuid } from "@moldau/base";
import type { NodeRegistration, RoleContext } from "@moldau/host";
import {
  ConfigResourceType,
  isActive,
  isReadOnly,
  LeaderRecoveryState,
  colocatedWith,
  type MetadataDelta,
  type MetadataImage,
  mirroredTopicOf,
  type PartitionImage,
  storedDocuments,
} from "@moldau/metadata";
import { LogPacer, StorageError, type LogStore, type PartitionLog } from "@moldau/segment-store";
import type { BrokerMetrics } from "./broker-metrics";
import type { DirectoryAssignments } from "./directories/directory-assignments";
import type { DirectoryMoves } from "./directories/directory-moves";
import { LogPlacement } from "./directories/log-placement";
import type { StrayLogs } from "./directories/stray-logs";
import { withoutRetention } from "./mirroring/local-access";
import { beginOwnEpoch, followMirroredTopic } from "./mirroring/take-over";
import { HostedPartition, type PartitionHost } from "./partitions/hosted-partition";
import type { AbsentReplicas } from "./replication/absent-replicas";
import type { IsrChanges } from "./replication/isr-changes";
import type { LossReports } from "./replication/loss-reports";
import type { Partitions } from "./partitions/partitions";
import type { LogRepairs } from "./repair/log-repairs";
import { awaitIntactReplica } from "./repair/release-log";
import type { ReplicaFetchers } from "./replication/replica-fetchers";
import type { ReplicationThrottles } from "./replication/replication-throttles";
import { SharedSettings, type TopicSettings, withUploadInterval } from "./partitions/topic-settings";
import { hasInterruptedDownload } from "./tiering/download-marker";
import type { Tiering } from "./tiering/tiering";

const { TOPIC, BROKER } = ConfigResourceType;

export interface MetadataApplierOptions {
  context: RoleContext<"broker">;
  store: LogStore;
  repairs: LogRepairs;
  partitions: Partitions;
  fetchers: ReplicaFetchers;
  isrChanges: IsrChanges;
  absent: AbsentReplicas;
  losses: LossReports;
  directories: DirectoryAssignments;
  moves: DirectoryMoves;
  strays: StrayLogs;
  registration: NodeRegistration;
  metrics: BrokerMetrics;
  throttles: ReplicationThrottles;
  tiering: Tiering;
  /** The operator has allowed a start with metadata that are older than the logs, so unknown logs are kept instead of deleted. */
  acceptsOlderMetadata: boolean;
}

/**
 * Applies metadata changes to this broker: it opens and deletes logs, leads or follows partitions, and takes over topic
 * configuration and the owners of coordinator shards. The work is proportional to the change.
 *
 * A `HostedPartition` is one replica on this broker. Changes of its role run one after another in `hosted.step`, and
 * `hosted.settle()` carries out their effects. An incarnation is one run of the broker's process. A stray log is one that
 * the broker finds on its disk at the start, although the replica is no longer assigned to it.
 */
export class MetadataApplier {
  readonly #options: MetadataApplierOptions;
  readonly #host: PartitionHost;
  readonly #settings = new SharedSettings();
  readonly #pacer = new LogPacer();
  readonly #placement: LogPlacement;
  /** Logs that are being deleted, by partition: a new log of the same partition waits for it. */
  readonly #removing = new Map<string, Promise<void>>();
  /** The latest attempt to open a log with each `topic-partition` name, whatever the topic id. The next attempt waits for it. */
  readonly #openingByName = new Map<string, Promise<void>>();
  #hasSetStraysAside = false;
  /** The metadata include this incarnation's registration; see `#checkRegistration`. */
  #isRegistered = false;
  readonly #registered = Promise.withResolvers<void>();
  #unsubscribe: (() => void) | undefined;
  #stopped = false;
  readonly #stopping = new AbortController();

  constructor(options: MetadataApplierOptions) {
    this.#options = options;
    const { context, store, moves, isrChanges, metrics } = options;
    const { signal } = this.#stopping;
    this.#placement = new LogPlacement({ context, store, moves, registered: this.#registered.promise, signal });
    this.#host = {
      nodeId: context.nodeId,
      nowMs: () => context.clock.nowMs(),
      onIsrChangeDue: (due) => isrChanges.note(due),
      onBroken: ({ name }, err) =>
        context.telemetry.log.error({ err, partition: name }, "the replica is offline after an internal error"),
      onIsrChanged: (shrinks, expands) => {
        metrics.isrShrinks.value += shrinks;
        metrics.isrExpands.value += expands;
      },
    };
  }

  start(): void {
    this.#unsubscribe = this.#options.context.observer.subscribe((delta, image) => this.#apply(delta, image));
    void this.#options.registration.registered.then(() => this.#checkRegistration());
  }

  stop(): void {
    this.#stopped = true;
    this.#stopping.abort();
    this.#unsubscribe?.();
  }

  settingsOf(topic: string): TopicSettings {
    const { config, observer } = this.#options.context;
    const configured = observer.image.configs(TOPIC, topic);
    const defaults = config.topicDefaults();
    const settings = this.#settings.of(withUploadInterval(topic, { configured, defaults }), defaults, {
      replicaLagTimeMaxMs: config.number("replica.lag.time.max.ms"),
      producerIdExpirationMs: config.number("producer.id.expiration.ms"),
      maxDecompressedBatchBytes: config.number("moldau.max.decompressed.batch.bytes"),
      syncsWhenAlone: config.string("moldau.durability") === "auto",
    });
    const topicId = observer.image.topicsByName.get(topic)?.id;
    const isMirrored = topicId !== undefined && isReadOnly(mirroredTopicOf(observer.image, topicId));
    return isMirrored ? withoutRetention(settings) : settings;
  }

  #apply(delta: MetadataDelta, image: MetadataImage): void {
    // Node changes are applied first, because a fenced replica must not delay commits of the changes below.
    if (delta.nodes.size > 0) this.#applyNodes(image);
    for (const topic of delta.topics.values()) {
      if (topic.kind === "deleted") this.#deleteTopic(topic.id, topic.name, image);
      else for (const partition of topic.partitions) this.#applyPartition(topic.id, partition);
    }
    for (const { type, name } of delta.configs) {
      if (type === TOPIC) this.#configure(image.topicsByName.get(name)?.id);
      const mirroredId = storedDocuments.mirroredTopic.idOf({ type, name });
      if (mirroredId !== undefined) this.#configure(mirroredId);
    }
    // The grace period of a deleted topic may have ended.
    if (delta.configs.some((resource) => storedDocuments.retainedTopic.idOf(resource)))
      this.#options.tiering.noteDeletedTopic();
    if (delta.configs.some(({ type }) => type === BROKER)) {
      this.#options.throttles.configure();
      this.#options.moves.configure();
      for (const hosted of this.#options.partitions.all()) this.#reconfigure(hosted);
    }
    for (const [topicId, shards] of delta.shards) {
      for (const shard of shards) {
        const hosted = this.#options.partitions.get(topicId, shard);
        if (hosted) this.#grantOwner(hosted, image);
      }
    }
    this.#checkRegistration();
    this.setStraysAside();
    this.#options.partitions.noteImage();
  }

  /**
   * Metadata from before this incarnation's registration describe the previous incarnation, whose log may have been longer. Until
   * the registration is in the metadata, this broker leads and follows nothing, and deletes no log of a replica that was moved away: the
   * replica may have been moved back since, and this broker would then lead with an empty log. Source: BrokerServer waits for its
   * registration record before it publishes metadata.
   */
  #checkRegistration(): void {
    const { context, registration, partitions } = this.#options;
    const { nodeEpoch } = registration;
    if (this.#isRegistered || this.#stopped || nodeEpoch < 0 || context.observer.image.offset < nodeEpoch) return;
    this.#isRegistered = true;
    this.#registered.resolve();
    for (const hosted of [...partitions.all()]) {
      const { topicId, partition } = hosted;
      const isReplica = context.observer.image.partition(topicId, partition)?.replicas.includes(context.nodeId);
      if (isReplica) this.#assign(hosted);
      else this.#remove(hosted, KafkaError.NOT_LEADER_OR_FOLLOWER, { isStray: true });
    }
  }

  /** Tells each leader which brokers are active in which epoch. The epoch -1 stands for a broker that is fenced or shutting down. */
  #applyNodes(image: MetadataImage): void {
    const nowMs = this.#options.context.clock.nowMs();
    const epochOf = (nodeId: number) => {
      const node = image.brokers.get(nodeId);
      return isActive(node) ? node!.epoch : -1;
    };
    for (const hosted of this.#options.partitions.all()) {
      if (!hosted.replica.isLeader || hosted.replica.replicas.length < 2) continue;
      hosted.replica.onNodesChanged(epochOf, nowMs);
      hosted.settle();
      this.#options.absent.note(hosted);
    }
  }

  #applyPartition(topicId: Uuid, partition: number): void {
    const { context, partitions } = this.#options;
    const image = context.observer.image.partition(topicId, partition);
    const hosted = partitions.get(topicId, partition);
    if (!image?.replicas.includes(context.nodeId)) {
      // Old metadata may remove a replica that newer metadata give back: see #checkRegistration.
      if (hosted && this.#isRegistered) this.#remove(hosted, KafkaError.NOT_LEADER_OR_FOLLOWER);
    } else if (hosted) {
      this.#assign(hosted);
    } else if (!partitions.openingOf(topicId, partition)) {
      // Metadata changes that arrive in the meantime are applied when the log is open.
      let failed = false;
      const opening = this.#open(topicId, partition).catch((error: unknown) => {
        failed = true;
        partitions.noteFailed({ topicId, partition });
        context.telemetry.log.error({ err: error, topicId, partition }, "cannot open a partition");
        if (!(error instanceof StorageError)) context.fatal(error as Error);
      });
      partitions.noteOpening({ topicId, partition }, opening);
      // The replica may have been removed while it was opened, and assigned again since.
      void opening.then(() => {
        if (!failed && !this.#stopped && !partitions.get(topicId, partition)) this.#applyPartition(topicId, partition);
      });
    }
  }

  async #open(topicId: Uuid, partition: number): Promise<void> {
    await this.#pacer.next();
    await this.#removing.get(keyOf(topicId, partition));
    const topic = this.#options.context.observer.image.topicsById.get(topicId)?.name;
    if (topic === undefined) return;
    // The log of a deleted topic with this name may still be in creation, and would then block the directory.
    const name = `${topic}-${partition}`;
    const open = () => this.#openLog(topic, topicId, partition);
    const opening = this.#openingByName.get(name)?.then(open, open) ?? open();
    this.#openingByName.set(name, opening);
    try {
      await opening;
    } finally {
      if (this.#openingByName.get(name) === opening) this.#openingByName.delete(name);
    }
  }

  async #openLog(topic: string, topicId: Uuid, partition: number): Promise<void> {
    const { context, store, partitions, metrics, moves } = this.#options;
    if (this.#stopped || !context.observer.image.topicsById.has(topicId)) return;
    const settings = this.settingsOf(topic);
    const other = store.logByName(topic, partition);
    if (other?.topicId !== undefined && other.topicId !== topicId) {
      // The topic was deleted and created again while this broker was down, unless the metadata is older than the log.
      await this.#registered.promise;
      if (this.#stopped || !context.observer.image.topicsById.has(topicId)) return;
      if (this.#options.acceptsOlderMetadata) await store.setAside(other.topicId, partition);
      else {
        context.telemetry.log.warn({ path: other.path }, "deleting the log of a deleted topic with the same name");
        await store.deleteLog(other.topicId, partition);
      }
    }
    if (!(await this.#placement.mayOpen(topicId, partition))) return;
    const isNew = store.log(topicId, partition) === undefined;
    const log = await this.#placement.createLog({ topic, topicId, partition, config: settings.log });
    log.config = settings.log;
    // After a kill, the end of the log may be only in the page cache, and this replica is about to confirm it.
    if (log.recoveryPoint < log.logEndOffset && context.config.string("moldau.durability") === "fsync")
      await log.flush();
    const cells = metrics.ofTopic(topic);
    const hosted = await HostedPartition.open(this.#host, { topicId, topic, partition, log, settings, cells, isNew });
    if (log.firstLostWrite !== undefined) await this.#options.repairs.endAtLostWrite(hosted);
    if (!isNew && context.config.boolean("remote.log.storage.system.enable"))
      hosted.mayBePartial = await hasInterruptedDownload(context.disk, log);
    if (this.#stopped) return;
    const image = context.observer.image.partition(topicId, partition);
    if (this.#isRegistered && !image?.replicas.includes(context.nodeId)) {
      if (image) void this.#releaseStray(log);
      else await store.deleteLog(topicId, partition);
      return;
    }
    this.#reconfigure(hosted);
    partitions.add(hosted);
    this.#assign(hosted);
    this.#options.repairs.note(hosted);
    await moves.resume(hosted);
  }

  /** Leads or follows as the newest metadata say. */
  #assign(hosted: HostedPartition): void {
    if (!this.#isRegistered) return;
    if (!this.#options.acceptsOlderMetadata) this.#options.repairs.checkEpochs(hosted);
    hosted.step(() => {
      const { context, fetchers, directories, isrChanges, moves, tiering } = this.#options;
      const image: PartitionImage | undefined = context.observer.image.partition(hosted.topicId, hosted.partition);
      if (!image || hosted.isRemoved) return;
      if (this.#isOffline(hosted)) return fetchers.unfollow(hosted);
      this.#grantOwner(hosted, context.observer.image);
      directories.note(hosted);
      moves.note(hosted);
      const { leader: leaderId, leaderEpoch, partitionEpoch, replicas, isr, adding } = image;
      if (!tiering.admits(hosted, image, () => this.#assign(hosted))) {
        fetchers.unfollow(hosted);
        hosted.replica.awaitLeadership(leaderEpoch, context.clock.nowMs());
        return hosted.settle();
      }
      const nowMs = context.clock.nowMs();
      // After an unclean election, the leader of a partition in tiered storage reports its recovery to the controller.
      // Otherwise it would wait for the store again after each restart. Other partitions ignore this state.
      const isRecovering = image.leaderRecoveryState === LeaderRecoveryState.RECOVERING && tiering.leads(hosted);
      const colocated = colocatedWith(context.observer.image, context.nodeId, replicas);
      const assignment = { leaderId, leaderEpoch, partitionEpoch, replicas, isr, adding, colocated, isRecovering };
      const transition = hosted.replica.assign(assignment, nowMs);
      hosted.settle();
      this.#options.absent.note(hosted);
      if (transition.kind === "became-leader") this.#options.losses.noteLeader(hosted);
      if (isRecovering) isrChanges.note(hosted);
      const { log } = context.telemetry;
      switch (transition.kind) {
        case "became-leader": {
          fetchers.unfollow(hosted);
          const { epochStartOffset } = transition;
          log.debug({ partition: hosted.name, leaderEpoch, epochStartOffset, isr }, "leading");
          this.#beginOwnEpoch(hosted);
          break;
        }
        case "became-follower":
          log.debug({ partition: hosted.name, leaderEpoch, leaderId }, "following");
          hosted.mirror?.forgetLeadership();
          if (leaderId !== NO_NODE) tiering.noteFollowing(hosted);
          fetchers.follow(hosted, leaderId, leaderEpoch);
          break;
        case "isr-changed":
        case "unchanged":
          break;
      }
    });
  }

  /**
   * Whether a partition's directory is offline. A replica in a failed directory must not fetch either: its leader would
   * count it as in sync.
   */
  #isOffline({ log }: HostedPartition): boolean {
    return this.#options.store
      .directories()
      .some(({ path, offline }) => path === log.directory && offline !== undefined);
  }

  /** Tells a partition of a coordinator's internal topic the epoch of its owner, so that it can fence earlier owners. */
  #grantOwner(hosted: HostedPartition, image: MetadataImage): void {
    const owner = image.shardOwner(hosted.topicId, hosted.partition);
    if (owner) hosted.replica.grantOwner(owner.ownerEpoch);
  }

  #configure(id: Uuid | undefined): void {
    if (id === undefined) return;
    for (const hosted of this.#options.partitions.ofTopic(id)) this.#reconfigure(hosted);
  }

  #reconfigure(hosted: HostedPartition): void {
    const settings = this.settingsOf(hosted.topic);
    hosted.settings = settings;
    hosted.noteTierChange();
    hosted.log.config = settings.log;
    hosted.replica.configure(settings.partition, this.#options.context.clock.nowMs());
    hosted.settle();
    if (followMirroredTopic(hosted, this.#options.context.observer.image))
      hosted.step(() => this.#beginOwnEpoch(hosted));
    if (this.#options.tiering.noteSettings(hosted)) this.#assign(hosted);
  }

  #beginOwnEpoch(hosted: HostedPartition): void {
    const { clock, config, observer } = this.#options.context;
    beginOwnEpoch({ clock, fsync: config.string("moldau.durability") === "fsync" }, hosted, observer.image);
  }

  #deleteTopic(topicId: Uuid, topic: string, image: MetadataImage): void {
    const { partitions, metrics } = this.#options;
    for (const hosted of [...partitions.ofTopic(topicId)]) this.#remove(hosted, KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
    this.#options.tiering.noteDeletedTopic();
    if (!image.topicsByName.has(topic)) metrics.forgetTopic(topic);
  }

  /**
   * Takes a replica offline at once, and fails its requests with `error`. Its log is deleted later, or set aside if it is a
   * stray, when nothing uses it and another replica has verified its own copy.
   */
  #remove(hosted: HostedPartition, error: KafkaErrorCode, { isStray = false } = {}): void {
    const { topicId, partition } = hosted;
    const { context, store, partitions, fetchers, moves, strays } = this.#options;
    partitions.remove(hosted);
    fetchers.unfollow(hosted);
    const lastUpload = this.#options.tiering.forget(hosted);
    hosted.remove(error);
    const key = keyOf(topicId, partition);
    const removal = hosted
      .whenIdle()
      .then(() => lastUpload)
      .then(() => moves.end(hosted))
      .then(() => awaitIntactReplica(context, hosted.log, this.#stopping.signal))
      .then(async (mayDelete) => {
        if (mayDelete) await (isStray ? strays.add(topicId, partition) : store.deleteLog(topicId, partition));
      })
      .catch((failure: unknown) =>
        context.telemetry.log.error(
          { err: failure, partition: hosted.name },
          "cannot delete the log of a removed replica",
        ),
      )
      .finally(() => {
        if (this.#removing.get(key) === removal) this.#removing.delete(key);
        if (this.#openingByName.get(hosted.name) === removal) this.#openingByName.delete(hosted.name);
      });
    this.#removing.set(key, removal);
    // A new topic with the same name would delete the log during the upload.
    if (lastUpload) this.#openingByName.set(hosted.name, removal);
  }

  /** Sets aside the logs of replicas that are not assigned to this broker. It acts once, when the metadata have caught up. */
  setStraysAside(): void {
    const { context, store } = this.#options;
    if (this.#hasSetStraysAside || !this.#isRegistered || !context.observer.caughtUp) return;
    this.#hasSetStraysAside = true;
    const { image } = context.observer;
    for (const { topicId, partition, path } of [...store.futureLogs()]) {
      if (image.partition(topicId!, partition)?.replicas.includes(context.nodeId)) continue;
      context.telemetry.log.warn({ path }, "deleting the copy of a replica that is not assigned to this broker");
      store.dropFutureLog(topicId!, partition).catch((error: unknown) => {
        context.telemetry.log.error({ err: error, path }, "cannot delete the copy");
      });
    }
    for (const log of [...store.logs()]) {
      const { topicId, topic, partition } = log;
      if (topicId === undefined || this.#removing.has(keyOf(topicId, partition))) continue;
      // The assigned partition may belong to a new topic with the same name. Opening that partition then deletes this log.
      if (image.topicsByName.get(topic)?.partitions[partition]?.replicas.includes(context.nodeId)) continue;
      void this.#releaseStray(log);
    }
  }

  async #releaseStray(log: PartitionLog): Promise<void> {
    const { context, strays } = this.#options;
    try {
      if (await awaitIntactReplica(context, log, this.#stopping.signal)) await strays.add(log.topicId!, log.partition);
    } catch (error) {
      context.telemetry.log.error({ err: error, path: log.path }, "cannot rename a stray log");
    }
  }
}

function keyOf(topicId: Uuid, partition: number): string {
  return `${topicId}:${partition}`;
}
