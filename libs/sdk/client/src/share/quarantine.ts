// Finds out which job crashes or freezes workers, so that only its attempts are used up (see `JobInterruptions`).
// Suspects start gradually, so that a crash hits few of them. States for a suspect that has to run alone:
//   empty -> draining -> announcing -> alone -> empty          the suspect runs after the other jobs have ended
//   draining -> empty                                          they take too long, so another worker gets the suspect
import { JobInterruptions } from "@moldau/base";
import { UNUSED } from "./acknowledgements";
import type { TakenRecord } from "./share-member";

/** How long a worker first waits for its other jobs. The time doubles, so that even workers that are always busy succeed. */
const FIRST_PATIENCE_MS = 500;
/** After waiting in vain, a busy worker declines suspects for this many times as long. */
const DECLINE_FACTOR = 4;
/** The number of suspects that may run together starts at one, and doubles in this time while the worker survives. */
const DOUBLING_MS = 1_000;

export interface QuarantineHost {
  runningCount(): number;
  takesJobs(): boolean;
  /** Resolves when the brokers have the acknowledgements so far. */
  settle(): Promise<void>;
  start(taken: TakenRecord): void;
  /** Other jobs may start again. */
  onOpened(): void;
}

type State =
  | { name: "empty" }
  | { name: "draining"; taken: TakenRecord; untilMs: number }
  | { name: "announcing" | "alone"; taken: TakenRecord };

export class Quarantine {
  #state: State = { name: "empty" };
  #patienceMs = FIRST_PATIENCE_MS;
  #declinesUntilMs = 0;
  /** The suspects that run beside other jobs, and since when there have been any. */
  readonly #beside = new Set<TakenRecord>();
  #besideSinceMs = 0;

  constructor(private readonly host: QuarantineHost) {}

  /** No other job may start. */
  get isExclusive(): boolean {
    return this.#state.name !== "empty";
  }

  hasRoom(nowMs: number): boolean {
    if (this.#beside.size >= 2 ** Math.floor(Math.max(0, nowMs - this.#besideSinceMs) / DOUBLING_MS)) return false;
    return this.#state.name === "empty" && (nowMs >= this.#declinesUntilMs || this.host.runningCount() === 0);
  }

  admit(taken: TakenRecord, nowMs: number): void {
    if (!this.hasRoom(nowMs)) return giveBack(taken);
    if (taken.interruptions < JobInterruptions.alone) {
      if (this.#beside.add(taken).size === 1) this.#besideSinceMs = nowMs;
      return this.host.start(taken);
    }
    this.#state = { name: "draining", taken, untilMs: nowMs + this.#patienceMs };
    this.check(nowMs);
  }

  /** Call it regularly, and when a job has ended. */
  check(nowMs: number): void {
    if (this.#state.name !== "draining") return;
    const { taken, untilMs } = this.#state;
    if (this.host.runningCount() === 0) return void this.#runAlone(taken);
    if (nowMs < untilMs && this.host.takesJobs() && taken.lease.lostBy === undefined) return;
    this.#declinesUntilMs = nowMs + DECLINE_FACTOR * this.#patienceMs;
    this.#patienceMs *= 2;
    this.#state = { name: "empty" };
    giveBack(taken);
  }

  /** Call it after the job's acknowledgement. */
  onEnded(taken: TakenRecord): void {
    if (taken.interruptions > 0) this.#beside.delete(taken);
    if (this.#state.name === "alone" && this.#state.taken === taken) void this.#open();
  }

  async #runAlone(taken: TakenRecord): Promise<void> {
    this.#state = { name: "announcing", taken };
    this.#patienceMs = FIRST_PATIENCE_MS;
    taken.lease.announceAlone(taken.record.offset);
    await this.host.settle();
    this.#state = { name: "alone", taken };
    if (this.host.takesJobs() && taken.lease.lostBy === undefined) return this.host.start(taken);
    giveBack(taken);
    await this.#open();
  }

  /** Until the broker has the suspect's acknowledgement, it would blame the suspect for a crash of the next job. */
  async #open(): Promise<void> {
    await this.host.settle();
    this.#state = { name: "empty" };
    this.host.onOpened();
  }
}

/** Releases a job that has not failed. */
export function giveBack({ lease, record }: TakenRecord): void {
  lease.acknowledge(record.offset, "release", UNUSED);
}
