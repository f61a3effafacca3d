import { type Clock, type Steps, timerMs } from "@moldau/base";
import { type MetadataImage, packEntry, recordsOf, writeMetadataRecord } from "@moldau/metadata";
import type { Logger } from "@moldau/telemetry";
import type { MetadataLog } from "./metadata-log";
import type { Quorum } from "../quorum";
import { runInTurns } from "../turns";

export interface SnapshotsOptions {
  metadata: MetadataLog;
  quorum: Pick<Quorum, "bytesSinceSnapshot" | "saveSnapshot" | "onSnapshotLoaded">;
  clock: Pick<Clock, "monotonicMs">;
  /** metadata.log.max.record.bytes.between.snapshots */
  bytesBetween: number;
  /** metadata.log.max.snapshot.interval.ms; 0 for no periodic snapshots. */
  intervalMs: number;
  log: Pick<Logger, "error">;
}

/** Pause after a failure, for example because of a full disk. Otherwise every new entry would try again. */
const RETRY_MS = 60_000;

/**
 * Saves the image as a snapshot after a certain amount of log, or after a certain time if there are new entries. Every controller saves its
 * own snapshots. Call this in the same event-loop iteration in which `startQuorum` resolves.
 */
export function startSnapshots(options: SnapshotsOptions): { stop(): void } {
  const { metadata, quorum, clock, bytesBetween, intervalMs, log } = options;
  let savedOffset = -1;
  let saving = false;
  let retryAtMs = 0;
  let stopped = false;

  const save = async () => {
    if (saving || stopped) return;
    saving = true;
    const { image } = metadata;
    try {
      await quorum.saveSnapshot(image.offset, await runInTurns(snapshotOf(image)));
      savedOffset = image.offset;
    } catch (error) {
      retryAtMs = clock.monotonicMs() + RETRY_MS;
      log.error(
        { err: error, offset: image.offset },
        "could not save a snapshot of the metadata; the log continues to grow",
      );
    }
    saving = false;
  };

  quorum.onSnapshotLoaded(({ index }) => void (savedOffset = Math.max(savedOffset, index)));
  metadata.onChange(() => {
    if (quorum.bytesSinceSnapshot < bytesBetween || saving || clock.monotonicMs() < retryAtMs) return;
    // The snapshot is deferred, because the caller that changed the metadata is waiting for this listener.
    setImmediate(() => void save());
  });
  const timer =
    intervalMs > 0
      ? setInterval(() => {
          if (metadata.image.offset > savedOffset) void save();
        }, timerMs(intervalMs))
      : undefined;
  timer?.unref();
  return {
    stop() {
      stopped = true;
      clearInterval(timer);
    },
  };
}

function* snapshotOf(image: MetadataImage): Steps<Uint8Array> {
  const records: Uint8Array[] = [];
  for (const each of recordsOf(image)) {
    records.push(writeMetadataRecord(each));
    yield;
  }
  return packEntry(records);
}
