// What active, standby and global tasks have in common.
//
// Phases: starting (opens the stores, looks up offsets) → restoring → running. `stop` discards all uncommitted work, and `start` begins
// again from what the cluster has committed. That is the only way to recover, whatever has failed.
import type { StoreView } from "@moldau/topology";
import type { TaskStatus } from "../api/status";
import { asError } from "../errors";
import type { LogRange } from "../reading/offset-lookup";
import { outlastOutage, type TaskContext } from "./task-context";
import type { TaskStores } from "./task-stores";

export abstract class LocalTask {
  abstract readonly role: TaskStatus["role"];
  phase: TaskStatus["phase"] = "starting";
  /** An error from outside the processing loop, which the loop handles next. */
  failure: Error | undefined;
  private attempt = new AbortController();

  constructor(
    readonly stores: TaskStores,
    protected readonly context: TaskContext,
  ) {}

  get id(): string {
    return this.stores.taskId;
  }

  /** Does a bounded amount of work. Returns whether there may be more. */
  abstract step(nowMs: number, mayProcess: boolean): boolean;

  /** When `step` has work without new records. */
  get deadlineMs(): number {
    return Infinity;
  }

  start(): void {
    const { signal } = (this.attempt = new AbortController());
    const fail = (error: unknown): void => {
      if (!signal.aborted) this.fail(asError(error));
    };
    const prepare = async (): Promise<LogRange[]> => {
      await this.stores.open();
      await this.lookUpInputs(signal);
      return this.stores.lookUpRanges();
    };
    outlastOutage(prepare, signal, this.context.warn)
      .then((ranges) => {
        if (signal.aborted) return;
        this.stores.follow(ranges, fail);
        this.phase = "restoring";
        this.context.wake();
      })
      .catch(fail);
  }

  stop(): void {
    this.attempt.abort();
    this.stores.unfollow();
    this.stores.rollback();
    this.phase = "starting";
    this.failure = undefined;
  }

  /** Undefined until the store is complete. */
  view(name: string): StoreView | undefined {
    if (this.phase !== "running") return undefined;
    return this.stores.plans.find((store) => store.name === name)?.view(this.stores.store(name));
  }

  status(): TaskStatus {
    return { id: this.id, role: this.role, phase: this.phase, lag: 0, restoreLag: this.stores.lag };
  }

  protected fail(error: Error): void {
    this.failure ??= error;
    this.context.wake();
  }

  /** Runs before the ends of the changelogs are looked up. */
  protected lookUpInputs(_signal: AbortSignal): Promise<void> {
    return Promise.resolve();
  }
}

const REPLICA_COMMIT_MS = 200;

/** Keeps a copy of stores that others write: a standby replica, or the global stores. */
export class ReplicaTask extends LocalTask {
  private commitAtMs = 0;

  constructor(
    readonly role: "standby" | "global",
    stores: TaskStores,
    context: TaskContext,
  ) {
    super(stores, context);
  }

  step(nowMs: number): boolean {
    if (this.phase === "starting") return false;
    const hasCaughtUp = this.phase === "restoring" && this.stores.hasCaughtUp;
    if (hasCaughtUp) this.phase = "running";
    if (hasCaughtUp || Math.abs(nowMs - this.commitAtMs) >= REPLICA_COMMIT_MS) {
      this.stores.commit();
      this.commitAtMs = nowMs;
    }
    return hasCaughtUp;
  }
}
