// What this instance may do, given what it knows about its place in the group.
//
//   outside → assigned                 an assignment is applied
//   assigned → rebalancing             it joins again; its tasks continue, but nothing is committed
//   rebalancing → assigned
//   assigned, rebalancing → outside    the group has continued without it
//
// The coordinator gives the tasks to others at the earliest one session after the last request that it has confirmed. Until shortly
// before then, the instance holds a lease on them.
import { assert } from "@moldau/base";
import type { RuntimeSettings } from "../settings";

type State =
  | { readonly name: "outside" }
  /** `sessionMs`: the shortest session timeout that the coordinator may be applying. */
  | { readonly name: "assigned" | "rebalancing"; readonly sessionMs: number };

const CLOCK_JUMP_MS = 1000;

export class Membership {
  /** The session timeout of the current or next join. */
  requestedSessionMs: number;
  private state: State = { name: "outside" };
  private clockOffsetMs = Date.now() - performance.now();
  private resumedAtMs = -Infinity;

  constructor(
    private readonly settings: Pick<RuntimeSettings, "sessionTimeoutMs" | "heartbeatIntervalMs">,
    private readonly sinceConfirmedMs: () => number,
  ) {
    this.requestedSessionMs = settings.sessionTimeoutMs;
  }

  get isAssigned(): boolean {
    return this.state.name === "assigned";
  }

  get sessionMs(): number {
    return this.state.name === "outside" ? 0 : this.state.sessionMs;
  }

  /**
   * Whether tasks may process records. This permission ends before the lease, so that the results can still be sent. It does
   * not grow with an extended session, which leaves the extra time for a slow record.
   */
  get mayProcess(): boolean {
    return this.state.name !== "outside" && this.ageMs() < this.settings.sessionTimeoutMs - 2 * this.marginMs;
  }

  /** Whether the lease is still valid. */
  get mayWrite(): boolean {
    return this.state.name !== "outside" && this.ageMs() < this.state.sessionMs - this.marginMs;
  }

  get mayCommit(): boolean {
    return this.isAssigned && this.mayWrite;
  }

  onAssigned(): void {
    assert(!this.isAssigned, "an assignment has arrived without a join");
    this.state = { name: "assigned", sessionMs: this.requestedSessionMs };
  }

  onJoining(sessionMs: number): void {
    this.requestedSessionMs = sessionMs;
    if (this.state.name === "outside") return;
    this.state = { name: "rebalancing", sessionMs: Math.min(sessionMs, this.state.sessionMs) };
  }

  onLost(): void {
    this.state = { name: "outside" };
  }

  /** The time that a request has to reach its broker. */
  private get marginMs(): number {
    return (this.settings.sessionTimeoutMs - this.settings.heartbeatIntervalMs) / 6;
  }

  /**
   * Returns the time since the membership was confirmed, or Infinity if the machine was suspended since. The monotonic clock
   * stands still while a machine is suspended, which shows as a jump of the wall clock.
   */
  private ageMs(): number {
    const nowMs = performance.now();
    const offsetMs = Date.now() - nowMs;
    if (offsetMs - this.clockOffsetMs > CLOCK_JUMP_MS) this.resumedAtMs = nowMs;
    this.clockOffsetMs = offsetMs;
    const ageMs = this.sinceConfirmedMs();
    return nowMs - ageMs < this.resumedAtMs ? Infinity : ageMs;
  }
}
