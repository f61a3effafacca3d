/**
 * The active controller's work on the bucket. Each term of leadership goes through these states:
 * - beginning: the cluster has no metadata yet. It is restored from the bucket, or begins empty if the bucket has no cluster.
 * - claiming: the cluster has no claim yet, because it is new or has just enabled tiered storage.
 * - uploading: until the term ends.
 */
import { type Clock, type Random, randomUuid } from "@moldau/base";
import {
  bucketClaimOf,
  bucketClaimRecords,
  bucketLocationOf,
  bucketLocationRecord,
  isRestoring,
  type MetadataDelta,
  type MetadataRecord,
  overlayMismatch,
} from "@moldau/metadata";
import { type ObjectStore, ObjectStoreError } from "@moldau/object-store";
import type { Logger, Metrics } from "@moldau/telemetry";
import { BucketError } from "./bucket-error";
import { nameOf, readOwner } from "./owner";
import { sendHeartbeats } from "./restore/liveness";
import { reportKeyOf } from "./restore/report";
import { restore } from "./restore/restore";
import type { MetadataWriter } from "./restore/write-metadata";
import { type BucketSettings, OVERLAY_KEY, RESTORE_KEY } from "./settings";
import { StateUploads } from "./state/state-uploads";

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
  readonly controller: KeptController;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Pick<Logger, "info" | "warn" | "error">;
  readonly metrics: Pick<Metrics, "gauge">;
}

const RETRY_MS = 2000;

export class BucketKeeper {
  private term: AbortController | undefined;
  private uploads: StateUploads | undefined;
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
    if (!this.term || !this.isBeginning()) return [];
    const doing = this.options.settings.restores ? "restoring from" : "checking";
    return [`${doing} ${this.options.store.location}${this.trouble ? `: ${this.trouble}` : ""}`];
  }

  onLeadership(isActive: boolean): void {
    this.term?.abort();
    this.uploads?.stop();
    this.uploads = undefined;
    this.term = isActive ? new AbortController() : undefined;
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

  private async runTerm(signal: AbortSignal): Promise<void> {
    const { store, settings, controller, clock, random, log } = this.options;
    const claimId = randomUuid(random);
    while (!signal.aborted) {
      try {
        const mismatch = overlayMismatch(controller.image(), settings);
        if (mismatch !== undefined) throw new BucketError(mismatch);
        if (this.isBeginning()) await this.begin(claimId, signal);
        await controller.bootstrap();
        const claim = bucketClaimOf(controller.image()) ?? (await this.claim(claimId, signal));
        signal.throwIfAborted();
        const { encryptionKey, acceptsEmpty } = settings;
        const calls = { image: () => controller.image(), onStored: () => this.noteLocation(signal) };
        this.uploads = new StateUploads({ store, claim, encryptionKey, acceptsEmpty, clock, log, ...calls });
        void sendHeartbeats(store, {
          claim,
          signal,
          taskIntervalMs: settings.taskIntervalMs,
          nowMs: () => clock.nowMs(),
        });
        return;
      } catch (error) {
        if (signal.aborted) return;
        const failure = this.lastingFailureOf(error as Error);
        if (failure) return controller.fatal(failure);
        await new Promise((resolve) => setTimeout(resolve, RETRY_MS).unref());
      }
    }
  }

  /** Lets later terms tell a wrong bucket from a new one. If the write fails, the next upload repeats it. */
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

  /** The claim is in the metadata before it is in the bucket, so that a successor recognizes it. */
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
    const found = await readOwner(store, { signal });
    if (!found) return;
    throw new BucketError(
      `${store.location} contains cluster ${found.owner.clusterId}. To restore that cluster on empty disks, ` +
        `use moldau up --restore or ${RESTORE_KEY}=true; otherwise choose another moldau.remote.storage.url`,
    );
  }
}
