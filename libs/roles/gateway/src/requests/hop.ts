import type { Clock, NodeId } from "@moldau/base";
import type { AppendPartition, AppendResult, Phases } from "@moldau/contracts";

/**
 * What a request has waited for: one of a broker's methods, another role, the gateway's cache (which waits for a broker), a
 * mirror that holds or forwards it, or a timer that stands in for a long poll.
 */
export type HopKind =
  | "append"
  | "read"
  | "share"
  | "broker"
  | "coordinator"
  | "controller"
  | "gateway"
  | "cache"
  | "mirror"
  | "timer";

/** The hops of a request, as two linked lists. */
export interface Hops {
  /** The hop that began last; `previous` leads to all others. */
  lastHop: Hop | undefined;
  /** The hop that ended last; `predecessor` leads through those that have determined the request's duration. */
  lastEndedHop: Hop | undefined;
}

/** The records of a Produce request for one partition. */
export interface HopBatch {
  readonly append: AppendPartition;
  readonly result: AppendResult | undefined;
  readonly recordCount: number;
}

/** One wait of a request, usually a call to another role. Every request notes its hops. Times are monotonic. */
export class Hop {
  readonly previous: Hop | undefined;
  /** The hop that had ended last when this one began. */
  readonly predecessor: Hop | undefined;
  readonly startMs: number;
  /** When the last attempt to reach the active controller began; otherwise `startMs`. */
  attemptMs: number;
  /** Infinity until the role has responded. */
  endMs = Infinity;
  /** Undefined if the reply has none, as that of an older release. */
  phases: Phases | undefined;
  /** Why there is no reply. */
  error: string | undefined;
  batches: readonly HopBatch[] | undefined;

  /** `nodeId` is -1 while the active controller is unknown. */
  constructor(
    private readonly hops: Hops,
    private readonly clock: Pick<Clock, "monotonicMs">,
    public kind: HopKind,
    public nodeId: NodeId,
  ) {
    this.previous = hops.lastHop;
    this.predecessor = hops.lastEndedHop;
    this.startMs = this.attemptMs = clock.monotonicMs();
    hops.lastHop = this;
  }

  get role(): "broker" | "coordinator" | "controller" | "gateway" {
    const { kind } = this;
    if (kind === "gateway" || kind === "mirror" || kind === "timer") return "gateway";
    return kind === "coordinator" || kind === "controller" ? kind : "broker";
  }

  /** Notes the active controller, whose response has taken `tookMs`. */
  foundController(nodeId: NodeId, tookMs: number): void {
    this.attemptMs = Math.max(this.startMs, this.clock.monotonicMs() - tookMs);
    this.nodeId = nodeId;
  }

  /** Only the first call of `end` or `fail` counts. */
  end(phases?: Phases): void {
    if (this.endMs !== Infinity) return;
    this.endMs = this.clock.monotonicMs();
    this.phases = phases;
    this.hops.lastEndedHop = this;
  }

  fail(error: unknown): void {
    if (this.endMs !== Infinity) return;
    this.end();
    this.error = String(error);
    // No voter has responded as the active controller, so the whole call was the search for one.
    if (this.nodeId < 0) this.attemptMs = this.endMs;
  }
}
