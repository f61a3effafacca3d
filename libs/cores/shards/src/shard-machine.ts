import type { Timeline } from "@moldau/timeline";

/** Identifies a request until it is answered. Chosen by the driver, never used twice within a shard. */
export type CallId = number;

/** Sets the deadline of `key` (milliseconds since the epoch) in place of an earlier one; `null` cancels the timer. */
export interface TimerChange {
  readonly key: string;
  readonly atMs: number | null;
}

/** What one step of a machine decided. Replies and events leave the shard only after the entries are committed. */
export interface Outcome<Reply, Entry, Event> {
  /** Records to append, all or none. Empty for a step that only reads, or only changes state that may be lost. */
  readonly entries: readonly Entry[];
  /** Replies to this call and to calls that were waiting. A call without a reply waits until a later step answers it. */
  readonly replies: readonly { readonly call: CallId; readonly reply: Reply }[];
  readonly timers: readonly TimerChange[];
  /** The events that the driver logs or acts on, for example a rebalance and its reason. */
  readonly events: readonly Event[];
}

/**
 * The rules of one shard: a deterministic state machine. All of its state is in collections of the `timeline` that its
 * factory gets, so that `Shard` can roll back changes whose append fails.
 *
 * `handle` and `onTimer` may directly change state that a restart may lose, such as waiting calls. All other state changes
 * only in `replay`, which is called for each entry right after the step that returned it and, after a restart, for each
 * entry of the log. Time and random values come with the request.
 */
export interface ShardMachine<Request, Reply, Entry, Event> {
  handle(call: CallId, request: Request, nowMs: number): Outcome<Reply, Entry, Event>;
  onTimer(key: string, nowMs: number): Outcome<Reply, Entry, Event>;
  /** Applies a record to the state. */
  replay(entry: Entry): void;
  /** The whole log is replayed: schedule the timers of the loaded state. */
  onLoaded(nowMs: number): Outcome<Reply, Entry, Event>;
}

export type ShardMachineFactory<Request, Reply, Entry, Event> = (
  timeline: Timeline,
) => ShardMachine<Request, Reply, Entry, Event>;
