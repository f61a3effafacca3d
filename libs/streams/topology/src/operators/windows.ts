import { integerAtLeast, TopologyError } from "../errors";
import { createdBy } from "../unknown-options";

/** Windows of a fixed size, aligned to the epoch. They include their start and exclude their end. */
export interface TimeWindows {
  readonly kind: "time";
  readonly sizeMs: number;
  readonly advanceMs: number;
  readonly graceMs: number;
}

/** One window for each distinct set of records that are at most a time difference apart (KIP-450). */
export interface SlidingWindows {
  readonly kind: "sliding";
  readonly timeDifferenceMs: number;
  readonly graceMs: number;
}

/** Periods of activity of a key, which end at a gap without records. */
export interface SessionWindows {
  readonly kind: "session";
  readonly inactivityGapMs: number;
  readonly graceMs: number;
}

/** A record of the other stream joins if it is at most `beforeMs` earlier or `afterMs` later than a record of this stream. */
export interface JoinWindows {
  readonly kind: "join";
  readonly beforeMs: number;
  readonly afterMs: number;
  readonly graceMs: number;
}

/** How long after its end a window accepts out-of-order records, in stream time; 0 by default. Later records are dropped and counted. */
export interface Grace {
  readonly graceMs?: number;
}

const graceOf = ({ graceMs = 0 }: Grace) => integerAtLeast(0, "graceMs", graceMs);

/** Creates tumbling windows, or hopping windows if `advanceMs` is less than `sizeMs`. */
export const TimeWindows = {
  of(options: Grace & { readonly sizeMs: number; readonly advanceMs?: number }): TimeWindows {
    const sizeMs = integerAtLeast(1, "sizeMs", options.sizeMs);
    const advanceMs = integerAtLeast(1, "advanceMs", options.advanceMs ?? sizeMs);
    if (advanceMs > sizeMs) throw new TopologyError(`advanceMs (${advanceMs}) must not exceed sizeMs (${sizeMs}).`);
    const windows = { kind: "time", sizeMs, advanceMs, graceMs: graceOf(options) } as const;
    return createdBy("TimeWindows.of", options, { sizeMs: 1, advanceMs: 1, graceMs: 1 }, windows);
  },
} as const;

/** Creates sliding windows. */
export const SlidingWindows = {
  of(options: Grace & { readonly timeDifferenceMs: number }): SlidingWindows {
    const timeDifferenceMs = integerAtLeast(1, "timeDifferenceMs", options.timeDifferenceMs);
    const windows = { kind: "sliding", timeDifferenceMs, graceMs: graceOf(options) } as const;
    return createdBy("SlidingWindows.of", options, { timeDifferenceMs: 1, graceMs: 1 }, windows);
  },
} as const;

/** Creates session windows. */
export const SessionWindows = {
  of(options: Grace & { readonly inactivityGapMs: number }): SessionWindows {
    const inactivityGapMs = integerAtLeast(0, "inactivityGapMs", options.inactivityGapMs);
    const windows = { kind: "session", inactivityGapMs, graceMs: graceOf(options) } as const;
    return createdBy("SessionWindows.of", options, { inactivityGapMs: 1, graceMs: 1 }, windows);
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
    const windows = { kind: "join", beforeMs, afterMs, graceMs: graceOf(options) } as const;
    return createdBy("JoinWindows.of", options, { timeDifferenceMs: 1, beforeMs: 1, afterMs: 1, graceMs: 1 }, windows);
  },
} as const;
