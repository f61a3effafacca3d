import { assert } from "@moldau/base";
import { bothSettled } from "../coalesced";
import { rollReason, type RollReason } from "../segment/roll";
import { createdNow, Segment, type AppendPart } from "../segment/segment";
import { maxSegmentMs, type LogConfig } from "./log-config";
import type { OpenLog } from "./open-log";

/** What appends need of the log's owner. The config is read without a call, since every batch needs it. */
interface AppendOwner {
  readonly config: LogConfig;
  /** See PartitionLog.onRoll. */
  readonly onRoll: ((baseOffset: number) => void | Promise<void>) | undefined;
}

/** The end of a log: accepts batches, which are written in the background, and begins new segments. */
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

  accept(part: AppendPart): void {
    const log = this.#log;
    const { bounds, environment, segments } = log;
    log.isUntouched = false;
    const { baseOffset, lastOffset } = part;
    assert(
      baseOffset >= bounds.logEndOffset && lastOffset >= baseOffset,
      `${log.path}: batch ${baseOffset}-${lastOffset} at log end ${bounds.logEndOffset}`,
    );
    const { config } = this.#owner;
    let { active } = segments;
    const candidate = {
      sizeBytes: part.bytes.length,
      maxTimestamp: part.maxTimestamp,
      offsetFits: active.fits(lastOffset),
    };
    const nowMs = environment.clock.nowMs();
    const reason = rollReason(active.rollState(config.segmentIndexBytes), candidate, rollLimits(config), nowMs);
    // The batches of a compacted log arrive with gaps. Recovery would take a gap between two segments for a lost write.
    if (reason) active = this.roll(candidate.offsetFits ? bounds.logEndOffset : baseOffset, reason);
    const latest = log.epochs.latest();
    // An epoch without batches gives way: a mirror's batches have lower epochs than its leaders.
    if (part.leaderEpoch > (latest?.epoch ?? -1) || latest?.startOffset === bounds.logEndOffset)
      log.epochFile.assign(part.leaderEpoch, baseOffset);
    const position = active.accept(part, config.indexIntervalBytes);
    active.modifiedMs = nowMs;
    bounds.logEndOffset = lastOffset + 1;
    log.tail.append(baseOffset, lastOffset, part.bytes);
    log.writer.enqueue(active, position, part.bytes, bounds.logEndOffset);
  }

  /** See PartitionLog.wouldRoll. */
  wouldRoll({ sizeBytes, maxTimestamp, lastOffset }: { sizeBytes: number; maxTimestamp: number; lastOffset: number }) {
    const { environment, segments } = this.#log;
    const { config } = this.#owner;
    const { active } = segments;
    const candidate = { sizeBytes, maxTimestamp, offsetFits: active.fits(lastOffset) };
    const state = active.rollState(config.segmentIndexBytes);
    return rollReason(state, candidate, rollLimits(config), environment.clock.nowMs()) !== undefined;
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
