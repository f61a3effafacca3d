import type { HistoryEvent } from "./events";
import type { History } from "./history";

/** Names of the invariants; the README describes them. */
export const invariants = [
  "lost-write",
  "inconsistent-offsets",
  "duplicate",
  "poll-skip",
  "nonmonotonic-poll",
  "nonmonotonic-send",
  "aborted-read",
  "torn-transaction",
  "precommitted-read",
  "committed-offset-lost",
  "committed-offset-moved-back",
  "zombie-write-after-fence",
  "double-assignment",
  "high-watermark-moved-back",
  "last-stable-offset-moved-back",
  "stale-high-watermark",
  "log-prefix",
  "one-leader-per-epoch",
  "one-owner-per-shard-epoch",
  "one-controller-per-term",
  "metadata-agreement",
  "unseen-after-heal",
  "request-unanswered",
  "share-two-holders",
  "share-returned-after-accept",
  "share-lost-job",
  "share-aborted-delivery",
] as const;

export type Invariant = (typeof invariants)[number];

export interface Violation {
  invariant: Invariant;
  /** Describes what happened, where, and to which values. */
  message: string;
  /** The events that prove it. */
  events: readonly HistoryEvent[];
}

/** The result of one checker. `checked` counts the checked events: without any, the absence of violations proves nothing. */
export interface Verdict {
  invariant: Invariant;
  checked: number;
  /** Total number of violations; `violations` has the first ones. */
  count: number;
  violations: readonly Violation[];
}

/** Checks a history and reports to `findings`. */
export type Checker = (history: History, findings: Findings) => void;

/** Collects violations: keeps the first `limit` and counts all. */
export class Findings implements Verdict {
  checked = 0;
  count = 0;
  readonly violations: Violation[] = [];

  constructor(
    readonly invariant: Invariant,
    private readonly limit: number,
  ) {}

  violation(message: string, ...events: readonly (HistoryEvent | undefined)[]): void {
    this.count++;
    if (this.violations.length >= this.limit) return;
    this.violations.push({
      invariant: this.invariant,
      message,
      events: events.filter((event) => event !== undefined),
    });
  }
}
