// Uploads the cluster's metadata (its "state") to the bucket. A lasting change is one that a restore must not miss; see
// `isLasting`.
import { type Clock, timerMs } from "@moldau/base";
import type { BucketClaim, MetadataDelta, MetadataImage } from "@moldau/metadata";
import type { ObjectStore } from "@moldau/object-store";
import { isLasting } from "@moldau/restore";
import type { Logger } from "@moldau/telemetry";
import { ENCRYPTION_KEY } from "../settings";
import { uploadState } from "./upload-state";

export interface StateUploadsOptions {
  readonly store: ObjectStore;
  readonly claim: BucketClaim;
  readonly encryptionKey: string | undefined;
  readonly acceptsEmpty: boolean;
  /** The state is written again at this interval, which replaces a corrupt one. */
  readonly sweepIntervalMs: number;
  readonly clock: Clock;
  readonly log: Pick<Logger, "info" | "warn" | "error">;
  image(): MetadataImage;
  /** Called whenever the bucket is known to have the cluster's state. */
  onStored(): void;
  /** Called if the bucket has newer metadata, and no upload of this term has succeeded. */
  onBehind(): Promise<void>;
}

/** A lasting change is uploaded at once, unless the previous upload ended less than this long ago. */
const PAUSE_MS = 1000;
/** The interval for uploading minor changes, such as leader epochs. The upload also notices a restore by another cluster. */
const INTERVAL_MS = 60_000;
const RETRY_MS = 5000;
const LAST_UPLOAD_MS = 2000;

/** Keeps the cluster's state in the bucket up to date while one controller is active. */
export class StateUploads {
  /** Whether another cluster owns the bucket. Nothing is uploaded then. */
  isFenced = false;
  private readonly stopping = new AbortController();
  /** The time of the oldest lasting change that the bucket lacks. */
  private pendingSinceMs: number | undefined;
  /** The time of the first lasting change since the last upload began. */
  private changedAtMs: number | undefined;
  private pausedUntilMs = 0;
  private timer: NodeJS.Timeout | undefined;
  private running: Promise<void> | undefined;
  private lastFailure: string | undefined;
  private hasWarned = false;
  private uploadedAtMs: number | undefined;

  constructor(private readonly options: StateUploadsOptions) {
    this.noteChange();
  }

  /** The age of the oldest change that a restore would miss. */
  get lagMs(): number {
    return this.pendingSinceMs === undefined ? 0 : this.options.clock.monotonicMs() - this.pendingSinceMs;
  }

  /** Whether the bucket lacks a lasting change that this cluster may upload. */
  get isDue(): boolean {
    return this.pendingSinceMs !== undefined && !this.isFenced;
  }

  onChange(delta: MetadataDelta): void {
    if (isLasting(delta)) this.noteChange();
  }

  /** Uploads the state before a clean shutdown, and gives up soon if the store does not respond. */
  async flush(): Promise<void> {
    const timer = setTimeout(() => this.stop(), LAST_UPLOAD_MS);
    await this.running;
    this.noteChange();
    await this.start();
    clearTimeout(timer);
  }

  stop(): void {
    this.stopping.abort();
    clearTimeout(this.timer);
  }

  private noteChange(): void {
    if (this.changedAtMs !== undefined) return;
    this.changedAtMs = this.options.clock.monotonicMs();
    this.pendingSinceMs ??= this.changedAtMs;
    if (!this.running) this.schedule();
  }

  private schedule(): void {
    clearTimeout(this.timer);
    if (this.stopping.signal.aborted) return;
    const waitMs = this.isDue
      ? Math.max(0, this.pausedUntilMs - this.options.clock.monotonicMs())
      : Math.min(INTERVAL_MS, this.options.sweepIntervalMs);
    this.timer = setTimeout(() => void this.start(), timerMs(waitMs));
  }

  private start(): Promise<void> {
    clearTimeout(this.timer);
    return (this.running ??= this.upload().finally(() => {
      this.running = undefined;
      this.schedule();
    }));
  }

  /** Makes one attempt, and sets the pause before the next. Failures are logged, and never thrown. */
  private async upload(): Promise<void> {
    const { store, claim, encryptionKey, acceptsEmpty, clock, log } = this.options;
    const { signal } = this.stopping;
    this.changedAtMs = undefined;
    try {
      const image = this.options.image();
      const isOld = clock.monotonicMs() - (this.uploadedAtMs ?? 0) >= this.options.sweepIntervalMs;
      const isForced = this.pendingSinceMs !== undefined || isOld;
      const upload = { isForced, image, claim, encryptionKey, acceptsEmpty, nowMs: clock.nowMs(), signal };
      const outcome = await uploadState(store, upload);
      if (outcome.kind === "fenced") return this.reportFenced(outcome.generation);
      if (outcome.kind === "behind") {
        // The disks count as outdated only if the metadata has not changed during the upload. Otherwise the later offset may
        // come from this cluster's own brokers, which write their metadata offsets into manifests.
        if (this.uploadedAtMs === undefined && this.options.image() === image) await this.options.onBehind();
        throw new Error(
          `another controller, or a copy of this cluster, has written newer metadata to ${store.location}`,
        );
      }
      if (outcome.kind === "uploaded") {
        this.uploadedAtMs = clock.monotonicMs();
        if (outcome.omittedCredentials > 0) this.warnOfCredentials();
        if (outcome.repaired !== undefined)
          log.warn({ key: outcome.repaired }, "replaced a damaged object in remote storage");
      }
      if (this.lastFailure !== undefined) log.info("the cluster's state is uploaded to the bucket again");
      this.lastFailure = undefined;
      this.isFenced = false;
      this.pendingSinceMs = this.changedAtMs;
      this.pausedUntilMs = clock.monotonicMs() + PAUSE_MS;
      this.options.onStored();
    } catch (error) {
      const { message } = error as Error;
      if (!this.stopping.signal.aborted && this.lastFailure === undefined) {
        log.warn(`the cluster's state was not uploaded, and a restore would miss later changes: ${message}`);
      }
      this.lastFailure = message;
      this.pausedUntilMs = clock.monotonicMs() + RETRY_MS;
    }
  }

  private reportFenced(generation: number): void {
    const { store, log } = this.options;
    if (!this.isFenced) {
      log.error(
        `${store.location} belongs to another cluster (generation ${generation}), so this cluster can no longer write to it. ` +
          "If that cluster was restored from this one, move the clients there and stop this cluster",
      );
    }
    this.isFenced = true;
  }

  private warnOfCredentials(): void {
    if (this.hasWarned) return;
    this.hasWarned = true;
    this.options.log.warn(
      `${ENCRYPTION_KEY} is not set, so users, delegation tokens, secret broker settings and the sources of mirrors are not uploaded, ` +
        "and a restore from the bucket would lack them and the secrets of connectors",
    );
  }
}
