import { assert } from "@moldau/base";
import { rollReason, type RollReason } from "@moldau/segments";
import { bothSettled } from "../coalesced";
import { createdNow, Segment, type AppendPart } from "../segment/segment";
import { maxSegmentMs, type LogConfig } from "./log-config";
import type { OpenLog } from "./open-log";

/** What appends need of the log's owner. The config is read without a call, since every batch needs it. */
interface AppendOwner {
  readonly config: LogConfig;
  /** See PartitionLog.onRoll. */
  readonly onRoll: ((baseOffset: number) => void | Promise<void>) | undefined;
}

/** What decides whether a batch begins a new segment. */
export interface NextBatch {
  readonly sizeBytes: number;
  readonly maxTimestamp: number;
  readonly lastOffset: number;
}

/** The end of a log: accepts batches, which the log's writer then writes, and begins new segments. */
export class LogAppends {
  readonly #log: OpenLog;
  readonly #owner: AppendOwner;
  /** Settles when all promises from `onRoll` have. */
  #rollsHandled: Promise<void> = Promise.resolve();

  constructor(log: OpenLog, owner: AppendOwner) {
    this.#log = log;
    this.#owner = owner;
  }

  get rollsHandled(): Promise<void> {
    return this.#rollsHandled;
  }

  /** Adds a batch to the active segment, after a roll if one is due, and queues it for the writer. */
  accept(part: AppendPart, nowMs: number): void {
    const log = this.#log;
    const { bounds } = log;
    log.isUntouched = false;
    const { baseOffset, lastOffset, maxTimestamp } = part;
    if (baseOffset < bounds.logEndOffset || lastOffset < baseOffset)
      assert(false, `${log.path}: batch ${baseOffset}-${lastOffset} at log end ${bounds.logEndOffset}`);
    const { config } = this.#owner;
    let { active } = log.segments;
    const reason = this.rollReason({ sizeBytes: part.bytes.length, maxTimestamp, lastOffset }, nowMs);
    // The batches of a compacted log arrive with gaps. Recovery would take a gap between two segments for a lost write.
    if (reason) active = this.roll(reason === "offsetOverflow" ? baseOffset : bounds.logEndOffset, reason);
    const latest = log.epochs.latest();
    // A batch of a higher epoch begins that epoch. A lower one replaces a latest epoch that has no batches yet, because
    // batches that a mirror has copied from another cluster have lower epochs than the local leader.
    if (part.leaderEpoch > (latest?.epoch ?? -1) || latest?.startOffset === bounds.logEndOffset)
      log.epochFile.assign(part.leaderEpoch, baseOffset);
    const position = active.accept(part, config.indexIntervalBytes);
    active.modifiedMs = nowMs;
    bounds.logEndOffset = lastOffset + 1;
    log.tail.append(baseOffset, lastOffset, part.bytes);
    log.writer.enqueue(active, position, part.bytes, bounds.logEndOffset);
  }

  /** Why these bytes, appended next, would begin a new segment. */
  rollReason({ sizeBytes, maxTimestamp, lastOffset }: NextBatch, nowMs: number): RollReason | undefined {
    const { config } = this.#owner;
    const { active } = this.#log.segments;
    const candidate = { sizeBytes, maxTimestamp, offsetFits: active.fits(lastOffset) };
    return rollReason(active.rollState(config.segmentIndexBytes), candidate, rollLimits(config), nowMs);
  }

  /** Begins a new segment at the end of the log. */
  roll(baseOffset: number, reason: RollReason | "retention" | "forced"): Segment {
    const { environment, path, segments, flusher, io, isBlocked } = this.#log;
    this.#log.isUntouched = false;
    const closing = segments.active;
    const next = Segment.fresh(path, baseOffset, createdNow(environment, this.#owner.config));
    if (closing.sizeBytes === 0 && closing.damage.length === 0) {
      // The empty segment has the wrong base offset for the batch, so the new one replaces it.
      segments.remove([closing], [...segments.all.slice(0, -1), next]).catch(() => undefined);
      return next;
    }
    segments.add(next);
    environment.emit({ type: "segmentRolled", path, baseOffset, reason });
    segments.seal(closing, baseOffset, async () => {
      if (!io.isGone && !isBlocked()) await flusher.flushUpTo(baseOffset);
    });
    this.#rollsHandled = bothSettled(this.#rollsHandled, this.#owner.onRoll?.(baseOffset));
    return next;
  }
}

function rollLimits(config: LogConfig): { segmentBytes: number; segmentMs: number } {
  return { segmentBytes: config.segmentBytes, segmentMs: maxSegmentMs(config) };
}
