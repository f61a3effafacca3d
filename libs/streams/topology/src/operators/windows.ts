import { integerAtLeast, TopologyError } from "../errors";
import { rejectUnknownOptions } from "../unknown-options";

export interface GracePeriod {
  readonly graceMs: number;
  /** Whether the application has left `graceMs` out. */
  readonly hasDefaultGrace: boolean;
}

/** Windows of a fixed size, aligned to the epoch. They include their start and exclude their end. */
export interface TimeWindows extends GracePeriod {
  readonly kind: "time";
  readonly sizeMs: number;
  readonly advanceMs: number;
}

/** One window for each distinct set of records that are at most a time difference apart (KIP-450). */
export interface SlidingWindows extends GracePeriod {
  readonly kind: "sliding";
  readonly timeDifferenceMs: number;
}

/** Periods of activity of a key, which end at a gap without records. */
export interface SessionWindows extends GracePeriod {
  readonly kind: "session";
  readonly inactivityGapMs: number;
}

/** A record of the other stream joins if it is at most `beforeMs` earlier or `afterMs` later than a record of this stream. */
export interface JoinWindows extends GracePeriod {
  readonly kind: "join";
  readonly beforeMs: number;
  readonly afterMs: number;
}

export interface Grace {
  /**
   * How long after its end a window accepts out-of-order records, in stream time. Final results and the unmatched records of a
   * join wait this long, so they require it. Otherwise the default is 24 hours, or less if the store's `retentionMs` is too short for that.
   */
  readonly graceMs?: number;
}

/** It delays no result, and costs only the space for a day's windows. */
const GRACE_MS_DEFAULT = 86_400_000;

function graceOf({ graceMs }: Grace): GracePeriod {
  if (graceMs === undefined) return { graceMs: GRACE_MS_DEFAULT, hasDefaultGrace: true };
  return { graceMs: integerAtLeast(0, "graceMs", graceMs), hasDefaultGrace: false };
}

/** No default suits a step that waits for its windows to close: a long one would hold its results back, and a short one drop records. */
export function missingGrace(subject: string): TopologyError {
  return new TopologyError(
    `${subject} when a window closes, so its windows need graceMs: the time to wait for records that are out of order. ` +
      "A longer time delays the results, and a shorter one drops more records. Add graceMs: 10_000, for example.",
  );
}

/** Creates tumbling windows, or hopping windows if `advanceMs` is less than `sizeMs`. */
export const TimeWindows = {
  of(options: Grace & { readonly sizeMs: number; readonly advanceMs?: number }): TimeWindows {
    const sizeMs = integerAtLeast(1, "sizeMs", options.sizeMs);
    const advanceMs = integerAtLeast(1, "advanceMs", options.advanceMs ?? sizeMs);
    if (advanceMs > sizeMs) throw new TopologyError(`advanceMs (${advanceMs}) must not exceed sizeMs (${sizeMs}).`);
    rejectUnknownOptions("TimeWindows.of", options, { sizeMs: 1, advanceMs: 1, graceMs: 1 });
    return { kind: "time", sizeMs, advanceMs, ...graceOf(options) };
  },
} as const;

/** Creates sliding windows. */
export const SlidingWindows = {
  of(options: Grace & { readonly timeDifferenceMs: number }): SlidingWindows {
    const timeDifferenceMs = integerAtLeast(1, "timeDifferenceMs", options.timeDifferenceMs);
    rejectUnknownOptions("SlidingWindows.of", options, { timeDifferenceMs: 1, graceMs: 1 });
    return { kind: "sliding", timeDifferenceMs, ...graceOf(options) };
  },
} as const;

/** Creates session windows. */
export const SessionWindows = {
  of(options: Grace & { readonly inactivityGapMs: number }): SessionWindows {
    const inactivityGapMs = integerAtLeast(0, "inactivityGapMs", options.inactivityGapMs);
    rejectUnknownOptions("SessionWindows.of", options, { inactivityGapMs: 1, graceMs: 1 });
    return { kind: "session", inactivityGapMs, ...graceOf(options) };
  },
} as const;

/** Creates the windows of a join of two streams. `timeDifferenceMs` is the default of both bounds. One bound may be negative. */
export const JoinWindows = {
  of(
    options: Grace &
      (
        | { readonly timeDifferenceMs: number; readonly beforeMs?: number; readonly afterMs?: number }
        | { readonly timeDifferenceMs?: undefined; readonly beforeMs: number; readonly afterMs: number }
      ),
  ): JoinWindows {
    const { timeDifferenceMs, beforeMs = timeDifferenceMs!, afterMs = timeDifferenceMs! } = options;
    integerAtLeast(0, "The sum of beforeMs and afterMs", beforeMs + afterMs);
    integerAtLeast(-afterMs, "beforeMs", beforeMs);
    rejectUnknownOptions("JoinWindows.of", options, { timeDifferenceMs: 1, beforeMs: 1, afterMs: 1, graceMs: 1 });
    return { kind: "join", beforeMs, afterMs, ...graceOf(options) };
  },
} as const;
