/**
 * Decides what a leader uploads next. No upload passes the last stable offset, so the bucket has no record of an open
 * transaction.
 */
import { localAgeOf, type LocalLog, type LocalSegment } from "./local-log";
import { type Manifest, sizeOf } from "./manifest";
import type { TierSettings } from "./settings";

/**
 * - range: the records in [from, to) become the next remote segment. They lie within one local segment.
 * - roll: local retention is due for the active segment, which must be closed first.
 * - recopy: the log was compacted, so a new copy of all of it replaces the one in the bucket.
 */
export type Upload =
  | { readonly kind: "range"; readonly from: number; readonly to: number }
  | { readonly kind: "roll" }
  | { readonly kind: "recopy" };

interface Circumstances {
  readonly settings: TierSettings;
  readonly nowMs: number;
  /** The records below this offset are uploaded without the delays of the settings. */
  readonly urgentOffset?: number;
}

/**
 * Returns the next step, or undefined if nothing is due. `manifest` lists what the bucket already has. In the mode `tiered` the
 * bucket keeps the history, and in the mode `copy` it has a copy of a log that stays on the disks.
 */
export function nextUpload(manifest: Manifest, log: LocalLog, circumstances: Circumstances): Upload | undefined {
  if (circumstances.settings.isCopyDisabled) return undefined;
  if (manifest.mode === "tiered") return nextOfTiered(manifest, log, circumstances);
  return manifest.mode === "copy" ? nextOfCopy(manifest, log, circumstances) : undefined;
}

/**
 * A closed segment is uploaded at once, unless both copy lags are set, in which case it waits until one is reached. Without
 * such a delay, the stable part of an unfinished segment is also uploaded at each upload interval.
 */
function nextOfTiered(manifest: Manifest, log: LocalLog, circumstances: Circumstances): Upload | undefined {
  const { settings, nowMs } = circumstances;
  const { local, copyLagMs, copyLagBytes } = settings;
  const active = log.segments.at(-1)!;
  if (isUrgent(manifest, circumstances)) return nextRange(manifest, log);
  const isDelayed = copyLagMs > 0 && copyLagBytes > 0;
  const at = log.segments.findIndex(({ endOffset }) => endOffset > manifest.endOffset);
  const segment = log.segments[at];
  if (segment === undefined) return undefined;
  if (segment === active) {
    if (local.retentionMs >= 0 && localAgeOf(active, nowMs) > local.retentionMs) return { kind: "roll" };
  } else if (segment.endOffset <= log.lastStableOffset) {
    const isDue = localAgeOf(segment, nowMs) >= copyLagMs || sizeOf(log.segments.slice(at + 1)) >= copyLagBytes;
    return isDue || !isDelayed ? nextRange(manifest, log) : undefined;
  }
  return !isDelayed && isIntervalOver(manifest, circumstances) ? nextRange(manifest, log) : undefined;
}

function nextOfCopy(manifest: Manifest, log: LocalLog, circumstances: Circumstances): Upload | undefined {
  // A new leader's high watermark may be lower than its predecessor's for a moment.
  if (log.lastStableOffset < Math.max(manifest.endOffset, log.cleanOffset)) return undefined;
  const isDue = isIntervalOver(manifest, circumstances) || isUrgent(manifest, circumstances);
  if (log.cleanOffset > manifest.cleanOffset) {
    // A further segment would restart the interval, and may lack the tombstones of records that are in the copy.
    return isDue || circumstances.settings.uploadIntervalMs === Infinity ? { kind: "recopy" } : undefined;
  }
  const range = nextRange(manifest, log);
  const isClosed = log.segments.some(({ baseOffset }) => baseOffset === range?.to);
  return isDue || isClosed ? range : undefined;
}

/** The stable records that follow the manifest, up to the end of their local segment. */
export function nextRange(
  { endOffset: from }: Pick<Manifest, "endOffset">,
  log: LocalLog,
): Extract<Upload, { kind: "range" }> | undefined {
  const segment = log.segments.find(({ endOffset }) => endOffset > from);
  const to = Math.min(segment?.endOffset ?? from, log.lastStableOffset);
  return to > from ? { kind: "range", from, to } : undefined;
}

function isUrgent({ endOffset }: Manifest, { urgentOffset = 0 }: Circumstances): boolean {
  return endOffset < urgentOffset;
}

function isIntervalOver({ uploadedMs }: Manifest, { settings, nowMs }: Circumstances): boolean {
  // The previous leader's clock may be ahead of this one.
  return Math.abs(nowMs - uploadedMs) >= settings.uploadIntervalMs;
}

/** The closed segments that wait for their upload, and for how long the oldest has been due. */
export interface UploadLag {
  readonly segments: number;
  readonly bytes: number;
  readonly ms: number;
}

type SegmentFile = Omit<LocalSegment, "maxTimestamp">;
type UploadDelay = Pick<TierSettings, "copyLagMs" | "copyLagBytes">;

/** How long the settings let a closed segment wait. */
export function uploadDelayOf(
  manifest: Manifest | undefined,
  cleanOffset: number,
  settings: TierSettings,
): UploadDelay {
  if (settings.isTiered) return settings;
  const awaitsRecopy =
    manifest !== undefined && cleanOffset > manifest.cleanOffset && settings.uploadIntervalMs < Infinity;
  return { copyLagMs: awaitsRecopy ? settings.uploadIntervalMs : 0, copyLagBytes: Infinity };
}

export function uploadLagOf(
  uploadedEndOffset: number,
  segments: readonly SegmentFile[],
  { delay, nowMs }: { delay: UploadDelay; nowMs: number },
): UploadLag {
  const pending = segments.filter(({ endOffset }) => endOffset > uploadedEndOffset);
  const waiting = pending.slice(0, -1);
  const ms = waiting.length === 0 ? 0 : Math.max(0, Math.round(nowMs - dueMsOf(pending, delay)));
  return { segments: waiting.length, bytes: sizeOf(waiting), ms };
}

/** The latest time at which the upload of the first segment becomes due. */
function dueMsOf(segments: readonly SegmentFile[], { copyLagMs, copyLagBytes }: UploadDelay): number {
  const first = segments[0]!;
  let followingBytes = -first.sizeBytes;
  const segmentAtLagBytes = segments.find(({ sizeBytes }) => {
    followingBytes += sizeBytes;
    return followingBytes >= copyLagBytes;
  });
  return Math.min(first.modifiedMs + copyLagMs, segmentAtLagBytes?.modifiedMs ?? Infinity);
}
