// The time of input partitions that receive no records, from the same samples as the progress of upstream tasks.
import type { IdleInput } from "../ports";
import { decodePositionMetadata, readingOf, readingsIn } from "../task/position-metadata";
import { type IdleLimits, isLive, SendingPace } from "./sending-pace";
import { CLOCK_SKEW_MS } from "./source-time";
import type { ProgressSample } from "./upstream-progress";

export interface IdleRules {
  readonly applicationId: string;
  /** After a pause within these limits, a partition follows the other partitions of its topic. */
  readonly followsTopicAfter: IdleLimits;
  /** After a pause of this length, a partition follows the clock, and stays behind it by the same length. */
  readonly followsClockAfterMs: number;
}

export class IdleInputs {
  private readonly paces = new Map<string, SendingPace>();
  private readonly highestMs = new Map<string, number>();

  constructor(private readonly rules: IdleRules) {}

  /** Returns an entry for each partition of the topic, which is undefined unless the partition is idle. */
  add(
    { atMs, wallClockMs, ends, committed }: ProgressSample,
    topic: string,
    partitions: number,
  ): (IdleInput | undefined)[] {
    const { applicationId, followsTopicAfter, followsClockAfterMs } = this.rules;
    const names = Array.from({ length: partitions }, (_, partition) => `${topic}-${partition}`);
    // The topic's time is taken from the previous sample, so that the ends include all records that were written before the
    // record with that time.
    const topicMs = Math.min(this.highestMs.get(topic) ?? -1, wallClockMs - CLOCK_SKEW_MS);
    const times = names.map((name) => {
      const { offset = 0, metadata = "" } = committed.get(applicationId)?.get(name) ?? {};
      const decoded = decodePositionMetadata(metadata);
      return readingOf(decoded, offset, readingsIn(decoded, offset) - 1).timeMs;
    });
    const highestMs = Math.max(...times);
    this.highestMs.set(topic, highestMs);
    const isTopicLive = isLive({ highestMs, wallClockMs });
    return names.map((name) => {
      const offset = ends.get(name)!;
      const pace = this.paces.get(name) ?? new SendingPace(followsTopicAfter);
      this.paces.set(name, pace);
      pace.observe(offset, atMs);
      const idleMs = atMs - pace.sinceMs;
      if (idleMs >= followsClockAfterMs)
        return { offset, followsClock: true, timeMs: Math.max(topicMs, wallClockMs - followsClockAfterMs) };
      return idleMs >= pace.idleAfterMs(isTopicLive) ? { offset, followsClock: false, timeMs: topicMs } : undefined;
    });
  }
}
