/** What a leader uploads next. No upload passes the last stable offset, so the bucket has only decided records. */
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
}

export function nextUpload(manifest: Manifest, log: LocalLog, circumstances: Circumstances): Upload | undefined {
  if (circumstances.settings.isCopyDisabled) return undefined;
  if (manifest.mode === "tiered") return nextOfTiered(manifest, log, circumstances);
  return manifest.mode === "copy" ? nextOfCopy(manifest, log, circumstances) : undefined;
}

function nextOfTiered(manifest: Manifest, log: LocalLog, circumstances: Circumstances): Upload | undefined {
  const { settings, nowMs } = circumstances;
  const { local, copyLagMs, copyLagBytes } = settings;
  const active = log.segments.at(-1)!;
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
  const isDue = isIntervalOver(manifest, circumstances);
  if (log.cleanOffset > manifest.cleanOffset) {
    if (isDue || circumstances.settings.uploadIntervalMs === Infinity) return { kind: "recopy" };
    // Compaction may have removed tombstones of records that are in the copy.
    if (log.cleanOffset > manifest.endOffset) return undefined;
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

function isIntervalOver({ uploadedMs }: Manifest, { settings, nowMs }: Circumstances): boolean {
  // The previous leader's clock may be ahead of this one.
  return Math.abs(nowMs - uploadedMs) >= settings.uploadIntervalMs;
}

/** The closed segments that wait for their upload, and for how long the oldest has been closed. */
export interface UploadLag {
  readonly segments: number;
  readonly bytes: number;
  readonly ms: number;
}

export function uploadLagOf(
  uploadedEndOffset: number,
  segments: readonly Omit<LocalSegment, "maxTimestamp">[],
  nowMs: number,
): UploadLag {
  const waiting = segments.slice(0, -1).filter(({ endOffset }) => endOffset > uploadedEndOffset);
  const ms = waiting.length === 0 ? 0 : Math.max(0, Math.round(nowMs - waiting[0]!.modifiedMs));
  return { segments: waiting.length, bytes: sizeOf(waiting), ms };
}
