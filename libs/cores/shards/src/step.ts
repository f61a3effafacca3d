import type { CallId, Outcome, TimerChange } from "./shard-machine";

/** The calls that a machine handles, by name: `ask` is the request, and `reply` the response. */
export type ShardCalls<Calls> = { [K in keyof Calls]: { ask: object; reply: unknown } };

/** Collects the `Outcome` of one step of a machine: records, replies, timers and events. */
export class Step<Calls extends ShardCalls<Calls>, Entry, Event> {
  private readonly entries: Entry[] = [];
  private readonly replies: { call: CallId; reply: Calls[keyof Calls]["reply"] }[] = [];
  private readonly timers: TimerChange[] = [];
  private readonly events: Event[] = [];

  constructor(readonly nowMs: number) {}

  record(record: Entry): void {
    this.entries.push(record);
  }

  /** `name` is the call that is answered, so that the compiler can check the reply. */
  answer<K extends keyof Calls>(_name: K, call: CallId, reply: Calls[K]["reply"]): void {
    this.replies.push({ call, reply });
  }

  /** Schedules a timer at least 1 ms ahead: the shard fires timers until none is due, so a delay of 0 could continue forever. */
  scheduleIn(key: string, delayMs: number): void {
    this.timers.push({ key, atMs: this.nowMs + Math.max(delayMs, 1) });
  }

  cancel(key: string): void {
    this.timers.push({ key, atMs: null });
  }

  report(event: Event): void {
    this.events.push(event);
  }

  get recordCount(): number {
    return this.entries.length;
  }

  outcome(): Outcome<Calls[keyof Calls]["reply"], Entry, Event> {
    return { entries: this.entries, replies: this.replies, timers: this.timers, events: this.events };
  }
}
