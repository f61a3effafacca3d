import { InvariantError } from "@moldau/base";
import type { NumberKey } from "@moldau/config";
import type { RoleContext } from "@moldau/host";
import { overlayMismatch } from "@moldau/metadata";
import type { PartitionLog } from "@moldau/segment-store";
import { Semaphore } from "@moldau/timers";
import { ownershipProblem } from "./bucket-owner";
import { ChunkMemory } from "./chunk-memory";
import { ByteQuota } from "./limits";
import { DamagedObject, Fenced } from "./partition-objects";
import { ReadCache } from "./read-cache";
import { openConfiguredStore, Store, type StoreOpener } from "./store";
import { type TieringCounters, tieringCounters } from "./tiering-metrics";

const CHORES_AT_ONCE = 16;
/** If the store is down, all partitions fail at each attempt. Health reports have the failure of each one. */
const LOG_INTERVAL_MS = 10_000;

/** Sizes that only tests change. */
export interface TieringSizes {
  /** The unit of downloads. A larger one needs fewer requests, and a smaller one lets the cache serve more readers. */
  readonly chunkBytes: number;
  /** The manifest's own segments move to a page when there are this many. */
  readonly segmentsPerPage: number;
  /** A request to the store fails if it makes no progress for this long. */
  readonly requestTimeoutMs: number;
}

const defaultSizes: TieringSizes = { chunkBytes: 2 * 1024 * 1024, segmentsPerPage: 256, requestTimeoutMs: 60_000 };

/** What the tiered partitions of a broker share. */
export interface SharedTiering {
  readonly context: RoleContext<"broker">;
  readonly partitions: { retentionLimit(log: PartitionLog, offset: number): number };
  readonly sizes: TieringSizes;
  readonly store: Store;
  /** Aborted when the broker stops. */
  readonly signal: AbortSignal;
  readonly cache: ReadCache;
  readonly chunkMemory: ChunkMemory;
  readonly uploads: Semaphore;
  readonly downloads: Semaphore;
  /** Limits claims and sweeps, of which thousands may be due at once. */
  readonly chores: Semaphore;
  /** Limits reads of whole segments, which must not delay those of consumers. */
  readonly verifications: Semaphore;
  readonly copyQuota: ByteQuota;
  readonly fetchQuota: ByteQuota;
  readonly counters: TieringCounters;
  /** Rejects unless the bucket belongs to this cluster. */
  requireOwnBucket(): Promise<void>;
  /** Works like `requireOwnBucket`, but only until its first success. A broker on older disks never passes it. */
  requireCurrentDisks(): Promise<void>;
  /** Logs and counts the replacement of a damaged object. */
  noteRepair(partition: string, damage: { key: string; defect: string }): void;
  /** Logs a failure, unless one of its kind was logged just before, and returns its message. */
  report(failure: unknown, facts: { doing: string; partition?: string }): string;
}

/** The simulation replaces the store. */
export interface TieringOptions {
  readonly openStore?: StoreOpener;
  readonly sizes?: TieringSizes;
  /** Whether a stop uploads nothing, for tests in which it stands for a failure. */
  readonly stopsLikeCrash?: boolean;
}

export function createSharedTiering(
  context: RoleContext<"broker">,
  partitions: SharedTiering["partitions"],
  options: TieringOptions,
  signal: AbortSignal,
): SharedTiering {
  const { config, clock, telemetry } = context;
  const { openStore = openConfiguredStore, sizes = defaultSizes } = options;
  const counters = tieringCounters(telemetry.metrics);
  const current = (key: NumberKey) => () => config.number(key);
  const loggedMs = new Map<string, number>();
  const hasOverlay = config.string("moldau.remote.storage.overlay.url") !== "";
  const objection = () => overlayMismatch(context.observer.image, { hasOverlay });
  const store = new Store(() => openStore(context, counters.onRequest), sizes.requestTimeoutMs, objection);
  let diskCheck: Promise<void> | undefined;
  async function checkOwner({ checksState }: { checksState: boolean }): Promise<void> {
    const problem = await ownershipProblem(store, { image: context.observer.image, signal, checksState });
    if (problem) throw problem;
  }
  const requireCurrentDisks = () =>
    (diskCheck ??= checkOwner({ checksState: true }).catch((error: unknown) => {
      diskCheck = undefined;
      throw error;
    }));
  return {
    context,
    partitions,
    sizes,
    signal,
    counters,
    store,
    cache: new ReadCache(current("moldau.remote.storage.cache.bytes")),
    chunkMemory: new ChunkMemory(sizes.chunkBytes),
    uploads: new Semaphore(current("remote.log.manager.copier.thread.pool.size")),
    downloads: new Semaphore(current("remote.log.reader.threads")),
    chores: new Semaphore(CHORES_AT_ONCE),
    verifications: new Semaphore(current("remote.log.manager.copier.thread.pool.size")),
    copyQuota: new ByteQuota(clock, current("remote.log.manager.copy.max.bytes.per.second")),
    fetchQuota: new ByteQuota(clock, current("remote.log.manager.fetch.max.bytes.per.second")),
    requireCurrentDisks,
    requireOwnBucket: () => requireCurrentDisks().then(() => checkOwner({ checksState: false })),
    noteRepair(partition, { key, defect }) {
      counters.repairs.value++;
      telemetry.log.warn({ partition, key, defect }, "replaced a damaged object in remote storage");
    },
    report(failure, { doing, partition }) {
      if (failure instanceof InvariantError) context.fatal(failure);
      const message = `cannot ${doing}: ${failure instanceof Error ? failure.message : String(failure)}`;
      const level = levelOf(failure);
      const kind = `${level} ${doing}`;
      if (clock.monotonicMs() - (loggedMs.get(kind) ?? -Infinity) >= LOG_INTERVAL_MS) {
        loggedMs.set(kind, clock.monotonicMs());
        telemetry.log[level]({ partition }, message);
      }
      return message;
    },
  };
}

function levelOf(failure: unknown): "error" | "warn" | "info" {
  if (failure instanceof DamagedObject) return "error";
  return failure instanceof Fenced ? "info" : "warn";
}
