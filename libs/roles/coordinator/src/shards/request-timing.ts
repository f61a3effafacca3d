import { type Clock, NO_NODE } from "@moldau/base";
import { microseconds, newPhases, type Phases } from "@moldau/contracts";

/** An append to a shard's log. Times are monotonic. */
export interface TimedAppend {
  readonly startMs: number;
  endMs: number;
  /** Undefined while the partition has no leader, or the leader has not replied. */
  leaderId: number | undefined;
  phases: Phases | undefined;
}

/** The leader that is writing a marker, and its reply once it has. */
export type MarkerWrite = Pick<TimedAppend, "leaderId" | "phases">;

/** What a shard knows when it responds to a call. Times are monotonic. */
export interface ShardWaits {
  readonly askedMs: number;
  /** When the shard's load ended; Infinity if it is still loading. */
  readonly openedMs: number;
  readonly nowMs: number;
  /** The shard's latest append, and the one before it. */
  readonly append: TimedAppend | undefined;
  readonly previousAppend: TimedAppend | undefined;
  /** The call waits for the other members of its group. */
  readonly awaitsMembers: boolean;
}

/** Adds up what the calls of one request have waited for in their shards. */
export class RequestTiming {
  readonly phases = newPhases();
  /** The calls of a request may run at the same time, which counts once. */
  #countedUntilMs = -Infinity;

  add({ askedMs, openedMs, nowMs, append, previousAppend, awaitsMembers }: ShardWaits): void {
    const { phases } = this;
    const fromMs = Math.max(askedMs, this.#countedUntilMs);
    this.#countedUntilMs = nowMs;
    const readyMs = Math.min(Math.max(fromMs, openedMs), nowMs);
    phases.loadUs += microseconds(readyMs - fromMs);
    const overlapOf = (each: TimedAppend | undefined) =>
      each === undefined ? 0 : Math.max(0, Math.min(each.endMs, nowMs) - Math.max(each.startMs, readyMs));
    // A call that was queued behind a slow append has been delayed by the same cause.
    const earlier = awaitsMembers ? undefined : previousAppend;
    const appendMs = overlapOf(append) + overlapOf(earlier);
    phases[awaitsMembers ? "idleUs" : "queueUs"] += microseconds(nowMs - readyMs - appendMs);
    const longest = overlapOf(earlier) > overlapOf(append) ? earlier : append;
    if (longest !== undefined && microseconds(appendMs) > phases.appendUs) {
      phases.peerId = longest.leaderId ?? NO_NODE;
      phases.append = longest.phases;
    }
    phases.appendUs += microseconds(appendMs);
  }

  /** Adds the wait for the markers of a transaction. `last` is the write of the marker that has taken longest. */
  addMarkers(waitedMs: number, last: MarkerWrite): void {
    const { phases } = this;
    if (microseconds(waitedMs) > phases.appendUs) {
      phases.peerId = last.leaderId ?? NO_NODE;
      phases.append = last.phases;
    }
    phases.appendUs += microseconds(waitedMs);
  }
}

/** Serves a call, and adds its phases to the reply. */
export async function timed<R extends object>(
  clock: Pick<Clock, "monotonicMs">,
  serve: (timing: RequestTiming) => Promise<R>,
): Promise<R & { phases: Phases }> {
  const arrivedMs = clock.monotonicMs();
  const timing = new RequestTiming();
  const reply = await serve(timing);
  timing.phases.totalUs = microseconds(clock.monotonicMs() - arrivedMs);
  return Object.assign(reply, { phases: timing.phases });
}
