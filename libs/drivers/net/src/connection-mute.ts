// The pause that a quota imposes on a connection (KIP-219).
//
//   open, lifted → muted   a response has a throttle time; a later end replaces an earlier one
//   muted → lifted         the time has passed
//   lifted → open          the next request is taken
import { assert, atLeastMs, timerMs } from "@moldau/base";

/**
 * A request that comes soon after a mute has waited for its end. Most clients wait by themselves, so the network and their own
 * timers delay it further. The allowance is a part of the mute, so that it cannot make a short one look long.
 */
const AFTER_MUTE = { minMs: 20, share: 0.25, maxMs: 1_000 };

type State =
  | { readonly at: "open" }
  | { readonly at: "muted"; readonly startedMs: number; readonly untilMs: number; readonly timer: NodeJS.Timeout }
  | { readonly at: "lifted"; readonly startedMs: number; readonly endedMs: number };

const OPEN: State = { at: "open" };

export class ConnectionMute {
  /** The sum of all pauses so far, including the rest of the current one. */
  totalMs = 0;
  private state = OPEN;

  constructor(
    private readonly nowMs: () => number,
    private readonly onLifted: () => void,
  ) {}

  get isMuted(): boolean {
    return this.state.at === "muted";
  }

  extend(ms: number): void {
    const { state } = this;
    const nowMs = this.nowMs();
    const untilMs = nowMs + ms;
    if (ms <= 0 || (state.at === "muted" && untilMs <= state.untilMs)) return;
    this.stop();
    this.totalMs += Math.ceil(state.at === "muted" ? Math.min(ms, untilMs - state.untilMs) : ms);
    const startedMs = state.at === "muted" ? state.startedMs : nowMs;
    const lift = (): void => {
      this.state = { at: "lifted", startedMs, endedMs: this.nowMs() };
      this.onLifted();
    };
    this.state = { at: "muted", startedMs, untilMs, timer: setTimeout(lift, timerMs(atLeastMs(ms))) };
  }

  /** Returns the start time of the mute that has delayed this request; 0 if none has. */
  takeRequest(nowMs: number): number {
    const { state } = this;
    assert(state.at !== "muted", "a request of a muted connection is taken");
    this.state = OPEN;
    if (state.at !== "lifted") return 0;
    const { minMs, share, maxMs } = AFTER_MUTE;
    const allowedMs = Math.min(minMs + share * (state.endedMs - state.startedMs), maxMs);
    return nowMs - state.endedMs < allowedMs ? state.startedMs : 0;
  }

  /** Cancels the timer. */
  stop(): void {
    if (this.state.at === "muted") clearTimeout(this.state.timer);
  }
}
