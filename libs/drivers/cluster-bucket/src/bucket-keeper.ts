/**
 * The active controller's work on the bucket. Each term of leadership goes through these states:
 * - beginning: the cluster has no metadata yet. It is restored from the bucket, or begins empty if the bucket has no cluster.
 * - claiming: the cluster has no claim yet, because it is new or has just enabled tiered storage.
 * - held: the bucket has newer metadata than the disks. The controller makes no decisions, and stops.
 * - uploading: until the term ends.
 *
 * A claim is the id and the generation with which a cluster owns a bucket. The state is the cluster's uploaded metadata.
 *
 * A bucket belongs to one cluster. A new cluster claims only an unused one, and commits the claim to its metadata
 * first, so that a successor recognizes it. Each term commits a record before it uploads, which a deposed controller
 * cannot do. A cluster on older disks is held, because its metadata would replace newer ones, and its brokers would
 * delete the topics that it does not know.
 */
import { randomBytes } from "node:crypto";
import { assert, type Clock, type Random, randomUuid } from "@moldau/base";
import { KEY_BYTES } from "@moldau/config";
import {
  type BucketClaim,
  bucketClaimOf,
  bucketClaimRecords,
  bucketLocationOf,
  bucketLocationRecord,
  bucketTermRecord,
  isRestoring,
  type MetadataDelta,
  type MetadataRecord,
  overlayMismatch,
  outdatedAtOf,
  outdatedAtRecord,
  secretsKeyOf,
  secretsKeyRecord,
} from "@moldau/metadata";
import { type ObjectStore, ObjectStoreError } from "@moldau/object-store";
import { BucketError } from "@moldau/restore";
import type { Logger, Metrics } from "@moldau/telemetry";
import { MANIFESTS_PREFIX } from "@moldau/tiering";
import { sleep } from "@moldau/timers";
import { nameOf, type Owner } from "./owner";
import { findOwner } from "./repair/find-owner";
import { sendHeartbeats } from "./restore/liveness";
import { reportKeyOf } from "./restore/report";
import { restore } from "./restore/restore";
import type { MetadataWriter } from "./restore/write-metadata";
import { ACCEPT_EMPTY_KEY, ACCEPT_OLDER_KEY, type BucketSettings, OVERLAY_KEY, RESTORE_KEY } from "./settings";
import { StateUploads } from "./state/state-uploads";
import { findObjection, objectionOf } from "./state/upload-state";

/** What the keeper needs from its controller. */
export interface KeptController extends MetadataWriter {
  /** The id and the users that a new cluster is configured with. */
  beginning(): { clusterId: string; initialUsers: readonly MetadataRecord[] };
  /** Writes the first records of an empty cluster, unless the cluster has them. */
  bootstrap(): Promise<void>;
  /** Whether an error of `write` or `bootstrap` only means that the log accepts nothing at the moment. */
  isTemporary(error: unknown): boolean;
  fatal(error: Error): void;
}

export interface BucketKeeperOptions {
  readonly store: ObjectStore;
  readonly settings: BucketSettings;
  /** What the bucket had when the process started. Comparing with it needs no request, so it delays no failover. */
  readonly ownerAtStart: Owner | undefined;
  readonly sweepIntervalMs: number;
  readonly controller: KeptController;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Pick<Logger, "info" | "warn" | "error">;
  readonly metrics: Pick<Metrics, "gauge">;
}

const RETRY_MS = 2000;

/**
 * Ties the active controller to the bucket of tiered storage: restores from it, claims it, and keeps the metadata in it up to
 * date.
 */
export class BucketKeeper {
  /** While this is set, the controller must make no decision, so that no broker registers and accepts records. */
  isHeld = false;
  private term: AbortController | undefined;
  private uploads: StateUploads | undefined;
  /** The store's latest error in this term. Only the first one is logged. */
  private trouble: string | undefined;

  constructor(private readonly options: BucketKeeperOptions) {
    options.metrics.gauge(
      "moldau_remote_storage_metadata_lag_seconds",
      "Age of the oldest metadata change that is not in the bucket yet. Only the active controller reports it.",
      [],
      () => (this.uploads ? [[[], this.uploads.lagMs / 1000]] : []),
    );
    options.metrics.gauge(
      "moldau_remote_storage_fenced",
      "1 if another cluster owns the bucket, as after a restore. Only the active controller reports it.",
      [],
      () => (this.uploads ? [[[], Number(this.uploads.isFenced)]] : []),
    );
  }

  /** Why the cluster cannot serve yet. */
  notReady(): string[] {
    if (!this.term || !(this.isHeld || this.isBeginning())) return [];
    const doing = this.options.settings.restores ? "restoring from" : "checking";
    return [`${doing} ${this.options.store.location}${this.trouble ? `: ${this.trouble}` : ""}`];
  }

  pendingWork(): string[] {
    const isUploaded = this.term === undefined || this.uploads?.isDue === false;
    return isUploaded ? [] : [`the cluster's state is not in ${this.options.store.location} yet`];
  }

  onLeadership(isActive: boolean): void {
    this.term?.abort();
    this.uploads?.stop();
    this.uploads = undefined;
    this.trouble = undefined;
    this.term = isActive ? new AbortController() : undefined;
    this.isHeld = isActive && this.seemsOutdated();
    if (this.term) void this.runTerm(this.term.signal);
  }

  onChange(delta: MetadataDelta): void {
    this.uploads?.onChange(delta);
  }

  async stop(): Promise<void> {
    await this.uploads?.flush();
    this.onLeadership(false);
    this.options.store.close();
  }

  private isBeginning(): boolean {
    const image = this.options.controller.image();
    return image.clusterId === "" || isRestoring(image);
  }

  /** Takes one term through the states above, retrying after temporary failures, until the uploads have started. */
  private async runTerm(signal: AbortSignal): Promise<void> {
    const { settings, controller, random } = this.options;
    const claimId = randomUuid(random);
    while (!signal.aborted) {
      try {
        const mismatch = overlayMismatch(controller.image(), settings);
        if (mismatch !== undefined) throw new BucketError(mismatch);
        if (this.isBeginning()) await this.begin(claimId, signal);
        if (this.isHeld) await this.resolveHold(signal);
        await controller.bootstrap();
        const claim = bucketClaimOf(controller.image()) ?? (await this.claim(claimId, signal));
        signal.throwIfAborted();
        const image = controller.image();
        const key = secretsKeyOf(image) ? [] : [secretsKeyRecord(randomBytes(KEY_BYTES).toString("base64"))];
        await controller.write([bucketTermRecord(image, randomUuid(random)), ...key]);
        signal.throwIfAborted();
        return this.startUploads(claim, signal);
      } catch (error) {
        if (signal.aborted) return;
        const failure = this.lastingFailureOf(error as Error);
        if (failure) return controller.fatal(failure);
        await sleep(RETRY_MS, { ref: false });
      }
    }
  }

  private startUploads(claim: BucketClaim, signal: AbortSignal): void {
    assert(!this.isHeld, "outdated metadata would be uploaded to the bucket");
    assert(this.uploads === undefined, "the uploads of an earlier term are still running");
    const { store, settings, controller, sweepIntervalMs, clock, log } = this.options;
    const { encryptionKey, acceptsEmpty, taskIntervalMs } = settings;
    let heartbeats: Promise<void> | undefined;
    const onStored = () => {
      this.noteLocation(signal);
      // A cluster on older disks must not look like the bucket's running owner.
      heartbeats ??= sendHeartbeats(store, { claim, signal, taskIntervalMs, nowMs: () => clock.nowMs() });
    };
    const calls = { image: () => controller.image(), onStored, onBehind: () => this.hold(signal) };
    this.uploads = new StateUploads({
      store,
      claim,
      encryptionKey,
      acceptsEmpty,
      sweepIntervalMs,
      clock,
      log,
      ...calls,
    });
  }

  private seemsOutdated(): boolean {
    const { controller, ownerAtStart } = this.options;
    const image = controller.image();
    const claim = bucketClaimOf(image);
    if (outdatedAtOf(image) !== undefined) return true;
    return (
      claim !== undefined &&
      ownerAtStart !== undefined &&
      objectionOf(ownerAtStart, { image, claim })?.kind === "behind"
    );
  }

  /**
   * Restarts the term as held when an upload finds newer metadata in the bucket. That happens if the store was unavailable at the
   * start.
   */
  private async hold(signal: AbortSignal): Promise<void> {
    await this.noteOutdated(signal);
    this.onLeadership(true);
  }

  /**
   * Records in the metadata log that the disks are outdated. A deposed controller also finds newer metadata in the bucket, but
   * cannot commit this record.
   */
  private async noteOutdated(signal: AbortSignal): Promise<void> {
    const { controller } = this.options;
    signal.throwIfAborted();
    await controller.write([outdatedAtRecord(outdatedAtOf(controller.image()) ?? controller.image().offset)]);
    signal.throwIfAborted();
  }

  /**
   * Ends the hold if the operator has since chosen another bucket, or accepts the older metadata.
   * @throws BucketError otherwise
   */
  private async resolveHold(signal: AbortSignal): Promise<void> {
    const { store, settings, controller, log } = this.options;
    await this.noteOutdated(signal);
    const image = controller.image();
    const claim = bucketClaimOf(image)!;
    const { owner } = await findOwner(store, { signal });
    const objection = await findObjection(store, owner, { image, claim, acceptsEmpty: settings.acceptsEmpty, signal });
    signal.throwIfAborted();
    const isBehind = objection?.kind === "behind";
    if (objection && !(isBehind && settings.acceptsOlder)) throw olderDisks(store);
    // Brokers never delete the unknown topics of an earlier generation, and its leader epochs do not fence them.
    const next = { ...claim, generation: Math.max(claim.generation, owner?.generation ?? 0) + 1 };
    await controller.write([outdatedAtRecord(undefined), ...(isBehind ? bucketClaimRecords(next) : [])]);
    signal.throwIfAborted();
    if (isBehind) log.warn(`continuing with older metadata than ${store.location} has; remove ${ACCEPT_OLDER_KEY} now`);
    this.isHeld = false;
  }

  /**
   * Records the bucket's location in the metadata, so that later terms can tell a wrong bucket from a new one. If the write
   * fails, the next upload repeats it.
   */
  private noteLocation(signal: AbortSignal): void {
    const { store, controller } = this.options;
    if (signal.aborted || bucketLocationOf(controller.image()) === store.location) return;
    controller.write([bucketLocationRecord(store.location)]).catch(() => undefined);
  }

  /** Returns undefined if another attempt may succeed. A cluster that already serves does not stop because its store fails. */
  private lastingFailureOf(error: Error): Error | undefined {
    if (this.options.controller.isTemporary(error)) return undefined;
    if (!(error instanceof ObjectStoreError)) return error;
    if (error.kind !== "unavailable" && this.isBeginning()) return new BucketError(error.message);
    if (this.trouble === undefined) this.options.log.error(`the bucket cannot be used, retrying: ${error.message}`);
    this.trouble = error.message;
    return undefined;
  }

  private async begin(claimId: string, signal: AbortSignal): Promise<void> {
    const { store, settings, controller, clock, log } = this.options;
    if (!settings.restores && !isRestoring(controller.image())) return this.requireUnused(signal);
    log.info(`restoring the cluster from ${store.location}`);
    const cluster = {
      ...controller.beginning(),
      claimId,
      image: () => controller.image(),
      write: (records: readonly MetadataRecord[]) => (signal.throwIfAborted(), controller.write(records)),
    };
    const report = await restore(cluster, { store, settings, nowMs: () => clock.nowMs(), signal });
    const { restored, formerClusterId, topics, users, acls, brokers } = report;
    for (const note of report.notes) log.warn(note);
    log.info(
      { formerClusterId, topics, users, acls, brokers, report: nameOf(store, reportKeyOf(restored!.generation)) },
      "restored the cluster; moldau bucket report prints where each partition ends",
    );
  }

  /** Claims an unused bucket. The claim is in the metadata before it is in the bucket, so that a successor recognizes it. */
  private async claim(id: string, signal: AbortSignal) {
    await this.requireUnused(signal);
    signal.throwIfAborted();
    const claim = { generation: 0, id };
    await this.options.controller.write(bucketClaimRecords(claim));
    return claim;
  }

  private async requireUnused(signal: AbortSignal): Promise<void> {
    const { store, settings } = this.options;
    if (settings.hasOverlay)
      throw new BucketError(`${OVERLAY_KEY} applies only to a restore on empty disks; see ${RESTORE_KEY}`);
    const { owner, version } = await findOwner(store, { signal });
    // The owner object may be unreadable or lost. A new cluster would then delete the bucket's topics.
    let isUsed = owner !== undefined || version !== null;
    if (!isUsed) {
      for await (const _ of store.list(MANIFESTS_PREFIX, { signal })) isUsed = true;
    }
    if (!isUsed) return;
    throw new BucketError(
      `${store.location} contains ${owner ? `cluster ${owner.clusterId}` : "a cluster"}. To restore that cluster on empty disks, ` +
        `use moldau up --restore or ${RESTORE_KEY}=true; otherwise choose another moldau.remote.storage.url`,
    );
  }
}

function olderDisks({ location }: ObjectStore): BucketError {
  return new BucketError(
    `the bucket ${location} is newer than this cluster's disks, and was not changed. ` +
      `To continue from the bucket, move the data directories of all nodes away, and use moldau up --restore or ${RESTORE_KEY}=true. ` +
      "Keep the directories: if they have served clients while the store was unavailable, those records are only there. " +
      `To continue from the disks, set moldau.remote.storage.url to a copy of the bucket from the same time, or to an empty one with ${ACCEPT_EMPTY_KEY}=true. ` +
      `If the brokers' disks are current, and only the controllers have lost changes, set ${ACCEPT_OLDER_KEY}=true`,
  );
}
