import type { KafkaErrorCode } from "@moldau/base";

/** The result of an append that has waited. */
export interface AppendOutcome {
  waitId: number;
  /** NONE, or why the append may be lost. */
  error: KafkaErrorCode;
}

/** What the steps have caused in addition to their return values. The driver collects the effects after each step. */
export interface Effects {
  completed: AppendOutcome[];
  /** Bytes that became readable to replicas and roles (below the log end), and to consumers (below the high watermark). */
  writtenBytes: number;
  committedBytes: number;
  /** Bytes that became readable to read_committed consumers. If the size is unknown, this exceeds any reader's `min_bytes`. */
  stableBytes: number;
  /** The last stable offset has moved. */
  stableMoved: boolean;
  /** All waiting readers should read again: the role, the epoch or the log's start has changed, or the high watermark has fallen. */
  wakeReaders: boolean;
  /** The high watermark has moved. */
  highWatermarkMoved: boolean;
  /** `proposeIsr` would return a proposal: a follower may join. */
  isrChangeDue: boolean;
  /** The written records must be synced, and reported to `onSynced`. */
  syncDue: boolean;
  /** A `FollowerStream` has ended: its follower must be told to fetch. */
  streamEnded: boolean;
  isrShrinks: number;
  isrExpands: number;
}

function noEffects(): Effects {
  return {
    completed: [],
    writtenBytes: 0,
    committedBytes: 0,
    stableBytes: 0,
    stableMoved: false,
    wakeReaders: false,
    highWatermarkMoved: false,
    isrChangeDue: false,
    syncDue: false,
    streamEnded: false,
    isrShrinks: 0,
    isrExpands: 0,
  };
}

/** Collects the effects of several steps. Steps without effects allocate nothing. */
export class EffectCollector {
  #effects: Effects | undefined;

  get current(): Effects {
    return (this.#effects ??= noEffects());
  }

  take(): Effects | undefined {
    const effects = this.#effects;
    this.#effects = undefined;
    return effects;
  }
}
