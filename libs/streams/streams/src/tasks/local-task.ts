// What active, standby and global tasks have in common.
//
// Phases: stopped → starting (opens the stores, looks up offsets) → restoring → running, and from each of them → stopped. `stop` discards
// all uncommitted work, and `start` begins again from what the cluster has committed. That is the only way to recover, whatever has failed.
import { assert } from "@moldau/base";
import type { TopicPartitionName } from "@moldau/client";
import type { SchemaNotLoaded, StoreView, SubtopologyPlan, TaskPosition } from "@moldau/topology";
import type { TaskStatus } from "../api/status";
import { asError } from "../errors";
import { readFacts } from "../topics/store-manifest";
import { loadSchemas, outlastOutage, type TaskContext } from "./task-context";
import type { TaskStores } from "./task-stores";

type Phase = "stopped" | TaskStatus["phase"];

const PREVIOUS = { starting: "stopped", restoring: "starting", running: "restoring" } as const;

/** An observer that needs the end offset of a partition even while nothing is fetched from it. */
export interface EndObserver extends TopicPartitionName {
  /** `end` is the last stable offset, which was requested at `timeMs`. */
  observeEnd(end: number, timeMs: number): void;
}

/** Returns the input partitions of a task. A topic may have fewer partitions than its subtopology has tasks. */
export function inputsOf(
  { sourceTopics }: SubtopologyPlan,
  partition: number,
  { topics }: TaskContext,
): TopicPartitionName[] {
  return sourceTopics
    .filter((topic) => partition < topics.get(topic)!.partitions)
    .map((topic) => ({ topic, partition }));
}

export abstract class LocalTask {
  abstract readonly role: TaskStatus["role"];
  phase: Phase = "stopped";
  /** The next start loads this schema first. */
  missingSchema: SchemaNotLoaded | undefined;
  protected reportedError: Error | undefined;
  /** Each `start` creates a new controller, and `stop` aborts it. */
  protected attempt = new AbortController();

  constructor(
    readonly stores: TaskStores,
    protected readonly context: TaskContext,
  ) {}

  get id(): string {
    return this.stores.taskId;
  }

  /**
   * An error from outside the processing loop, which the loop handles next. That includes the failure of a store in a query, or in a
   * step that has caught the error and whose results must not be committed.
   */
  get failure(): Error | undefined {
    return this.stores.failure ?? this.reportedError;
  }

  /** Does a bounded amount of work. Returns whether there may be more. */
  abstract step(nowMs: number, mayProcess: boolean): boolean;

  /** The wall-clock time at which `step` has work without new records; Infinity if there is none. */
  get deadlineMs(): number {
    return Infinity;
  }

  endObservers(): readonly EndObserver[] {
    return this.stores.followers;
  }

  start(): void {
    this.enter("starting");
    this.attempt = new AbortController();
    const { signal } = this.attempt;
    const fail = (error: unknown): void => {
      if (!signal.aborted) this.fail(asError(error));
    };
    const prepare = async () => {
      await this.stores.open();
      if (this.missingSchema) await loadSchemas(this.missingSchema.load, signal, this.context.warn);
      const facts = (await this.lookUpInputs(signal)).map((at) => at && readFacts(at));
      // Another program may have committed only some of the inputs.
      return { facts: facts.includes(undefined) ? undefined : facts[0], ranges: await this.stores.lookUpRanges() };
    };
    outlastOutage(prepare, signal, this.context.warn)
      .then(({ facts, ranges }) => {
        if (signal.aborted) return;
        this.stores.follow(ranges, facts, fail);
        this.enter("restoring");
        this.context.wake();
      })
      .catch(fail);
  }

  stop(): void {
    this.attempt.abort();
    this.stores.unfollow();
    this.stores.rollback();
    this.phase = "stopped";
    this.reportedError = undefined;
  }

  /** Returns undefined until the store is complete. */
  view(name: string): StoreView | undefined {
    if (this.phase !== "running") return undefined;
    return this.stores.plans.find((store) => store.name === name)?.view(this.stores.store(name));
  }

  status(): TaskStatus {
    const phase = this.phase === "stopped" ? "starting" : this.phase;
    return { id: this.id, role: this.role, phase, lag: 0, restoreLag: this.stores.lag };
  }

  protected fail(error: Error): void {
    this.reportedError ??= error;
    this.context.wake();
  }

  protected enter(phase: TaskStatus["phase"]): void {
    assert(this.phase === PREVIOUS[phase], `task ${this.id} cannot go from ${this.phase} to ${phase}`);
    this.phase = phase;
  }

  /** Returns the last commit of each input. Runs before the ends of the changelogs are looked up. */
  protected abstract lookUpInputs(signal: AbortSignal): Promise<readonly (TaskPosition | undefined)[]>;
}

const REPLICA_COMMIT_MS = 200;

/** Keeps a copy of stores that others write: a standby replica, or the global stores. */
export class ReplicaTask extends LocalTask {
  private commitAtMs = 0;

  constructor(
    readonly role: "standby" | "global",
    stores: TaskStores,
    context: TaskContext,
    private readonly inputs: readonly TopicPartitionName[] = [],
  ) {
    super(stores, context);
  }

  step(nowMs: number): boolean {
    if (this.phase === "stopped" || this.phase === "starting") return false;
    const hasCaughtUp = this.phase === "restoring" && this.stores.hasCaughtUp;
    if (hasCaughtUp) this.enter("running");
    if (hasCaughtUp || Math.abs(nowMs - this.commitAtMs) >= REPLICA_COMMIT_MS) {
      this.stores.commit();
      this.commitAtMs = nowMs;
    }
    return hasCaughtUp;
  }

  protected lookUpInputs(): Promise<(TaskPosition | undefined)[]> {
    return Promise.all(this.inputs.map((input) => this.context.offsets.lastCommitted(input)));
  }
}
