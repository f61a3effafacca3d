// Finds out which job crashes or freezes workers, so that only its attempts are used up (see `JobInterruptions`).
// A suspect is a job that a worker held when it crashed or froze. Suspects start gradually, so that a crash hits few of them.
// States for a suspect that has to run alone:
//   empty -> draining -> announcing -> alone -> empty          the suspect runs after the other jobs have ended
//   draining -> empty                                          they take too long, so another worker gets the suspect
// A crash ends all jobs of a process, so its workers for all queues make room for such a suspect.
import { JobInterruptions } from "@moldau/extensions";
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
  /** Called when `isExclusive` may have changed. */
  onChanged(): void;
}

type State =
  | { name: "empty" }
  | { name: "draining"; taken: TakenRecord; untilMs: number }
  | { name: "announcing" | "alone"; taken: TakenRecord };

/** The quarantines of all running workers, including those of other copies of this package. Only their public members may be used. */
function quarantinesOfProcess(): Set<Quarantine> {
  return ((globalThis as Record<symbol, Set<Quarantine>>)[Symbol.for("moldau.quarantines")] ??= new Set());
}

export class Quarantine {
  #state: State = { name: "empty" };
  #all = new Set<Quarantine>();
  #patienceMs = FIRST_PATIENCE_MS;
  #declinesUntilMs = 0;
  /** The suspects that run beside other jobs, and since when there have been any. */
  readonly #beside = new Set<TakenRecord>();
  #besideSinceMs = 0;

  constructor(readonly host: QuarantineHost) {}

  /** Takes part in the isolation of suspects, until the returned function is called. */
  join(): () => void {
    this.#all = quarantinesOfProcess().add(this);
    return () => void this.#all.delete(this);
  }

  get hasSuspect(): boolean {
    return this.#state.name !== "empty";
  }

  /** Whether a suspect of this process is to run alone, so that no other job may start. */
  get isExclusive(): boolean {
    for (const each of this.#all) if (each.hasSuspect) return true;
    return false;
  }

  get #isProcessIdle(): boolean {
    return [...this.#all].every(({ host }) => host.runningCount() === 0);
  }

  /** Whether this worker can take another suspect now. */
  hasRoom(nowMs: number): boolean {
    const doublings = Math.floor(Math.max(0, nowMs - this.#besideSinceMs) / DOUBLING_MS);
    if (this.#beside.size >= 2 ** doublings) return false;
    return !this.isExclusive && (nowMs >= this.#declinesUntilMs || this.#isProcessIdle);
  }

  /**
   * Starts a suspect beside the other jobs. After `JobInterruptions.alone` interruptions, it instead waits until it can run
   * alone.
   */
  admit(taken: TakenRecord, nowMs: number): void {
    if (!this.hasRoom(nowMs)) return giveBack(taken);
    if (taken.interruptions < JobInterruptions.alone) {
      this.#beside.add(taken);
      if (this.#beside.size === 1) this.#besideSinceMs = nowMs;
      return this.host.start(taken);
    }
    this.#state = { name: "draining", taken, untilMs: nowMs + this.#patienceMs };
    this.check(nowMs);
  }

  /** Call it regularly, and when a job has ended. */
  check(nowMs: number): void {
    if (this.#state.name !== "draining") return;
    const { taken, untilMs } = this.#state;
    if (this.#isProcessIdle) return void this.#runAlone(taken);
    if (nowMs < untilMs && this.host.takesJobs() && taken.lease.lostBy === undefined) return;
    this.#declinesUntilMs = nowMs + DECLINE_FACTOR * this.#patienceMs;
    this.#patienceMs *= 2;
    this.#state = { name: "empty" };
    giveBack(taken);
  }

  /** Call it after the job's acknowledgement. */
  onEnded(taken: TakenRecord): void {
    if (taken.interruptions > 0) this.#beside.delete(taken);
    if (this.#state.name === "alone" && this.#state.taken === taken) void this.#endIsolation();
  }

  async #runAlone(taken: TakenRecord): Promise<void> {
    this.#state = { name: "announcing", taken };
    this.#patienceMs = FIRST_PATIENCE_MS;
    taken.lease.announceAlone(taken.record.offset);
    // The other workers give back the jobs that they have not started. Their brokers may be down, so they are not awaited.
    for (const each of this.#all) if (each !== this) each.host.onChanged();
    await this.host.settle();
    this.#state = { name: "alone", taken };
    if (this.host.takesJobs() && taken.lease.lostBy === undefined) return this.host.start(taken);
    giveBack(taken);
    await this.#endIsolation();
  }

  /** Until the broker has the suspect's acknowledgement, it would blame the suspect for a crash of the next job. */
  async #endIsolation(): Promise<void> {
    await this.host.settle();
    this.#state = { name: "empty" };
    for (const { host } of this.#all) host.onChanged();
  }
}

/** Releases a job that has not failed. */
export function giveBack({ lease, record }: TakenRecord): void {
  lease.acknowledge(record.offset, "release", UNUSED);
}
