// The life cycle of one topology in a runtime: its state, its listeners and its totals.
import { assert } from "@moldau/base";
import type { StateDirectory } from "@moldau/state-store";
import type { Topology, TopologyPlan } from "@moldau/topology";
import type { TopologyOptions } from "../api/options";
import type { StreamsCounters, StreamsState, StreamsWarning, TopologyStatus } from "../api/status";
import { StreamsRuntimeError } from "../errors";
import type { Assignment } from "../group/group-protocol";
import { SerdeOutages } from "../tasks/serde-outages";
import type { TopologyTasks } from "../tasks/topology-tasks";
import type { InputHistory } from "../topics/input-history";

const RATE_SAMPLES = 10;
const NEXT_STATES: Record<StreamsState, readonly StreamsState[]> = {
  CREATED: ["REBALANCING", "PENDING_SHUTDOWN", "PENDING_ERROR"],
  REBALANCING: ["RUNNING", "PENDING_SHUTDOWN", "PENDING_ERROR"],
  RUNNING: ["REBALANCING", "PENDING_SHUTDOWN", "PENDING_ERROR"],
  PENDING_SHUTDOWN: ["NOT_RUNNING", "PENDING_ERROR"],
  PENDING_ERROR: ["ERROR"],
  NOT_RUNNING: [],
  ERROR: [],
};

export class HostedTopology {
  state: StreamsState = "CREATED";
  error: Error | undefined;
  isPaused = false;
  directory: StateDirectory | undefined;
  /** Undefined while the topics are being checked, and after the end. */
  tasks: TopologyTasks | undefined;
  /** The history survives when `tasks` are replaced after a topic has changed. */
  history: InputHistory | undefined;
  /** The last assignment that has included this topology since `tasks` were created. */
  assignment: Assignment | undefined;
  readonly counters: StreamsCounters = {
    processed: 0,
    droppedLate: 0,
    droppedInvalid: 0,
    failed: 0,
    restored: 0,
    commits: 0,
  };
  readonly outages: SerdeOutages = new SerdeOutages((message) => this.warn("RETRY", message));
  /** Resolves when the topology first runs, or has been stopped. */
  readonly started: Promise<void>;
  readonly stopped: Promise<void>;
  /** Settles like `stopped`, but never rejects. */
  readonly finished: Promise<void>;
  private readonly finishing = Promise.withResolvers<void>();
  private readonly starting = Promise.withResolvers<void>();
  private readonly stopping = Promise.withResolvers<void>();
  private hasRun = false;
  private readonly samples: { atMs: number; processed: number }[] = [];

  constructor(
    readonly plan: TopologyPlan,
    readonly options: TopologyOptions,
    private readonly onWarning: ((warning: StreamsWarning) => void) | undefined,
  ) {
    this.started = this.starting.promise;
    this.finished = this.finishing.promise;
    this.stopped = this.stopping.promise;
  }

  get isLive(): boolean {
    return this.state === "CREATED" || this.state === "REBALANCING" || this.state === "RUNNING";
  }

  readonly warn = (
    code: StreamsWarning["code"],
    message: string,
    details?: Pick<StreamsWarning, "isLossless" | "damagedPartition">,
  ): void => {
    emitWarning(this.onWarning, { code, applicationId: this.plan.applicationId, message, ...details });
  };

  setState(state: StreamsState): void {
    const previous = this.state;
    if (state === previous) return;
    assert(NEXT_STATES[previous].includes(state), `a topology cannot go from ${previous} to ${state}`);
    this.state = state;
    if (state === "RUNNING") {
      this.hasRun = true;
      this.starting.resolve();
    }
    this.notify("onStateChange", () => this.options.onStateChange?.(state, previous));
  }

  beginToStop(error: Error | undefined): void {
    const failsDuringShutdown = this.state === "PENDING_SHUTDOWN" && error !== undefined;
    if (!this.isLive && !failsDuringShutdown) return;
    this.error = error;
    this.setState(error === undefined ? "PENDING_SHUTDOWN" : "PENDING_ERROR");
  }

  /**
   * Enters the final state, and settles the promises. After a failure, the application must handle one rejection: `started`
   * if the topology never ran, and otherwise `stopped`. With `onError`, it need not handle either.
   */
  finish(): void {
    const { error, options } = this;
    if (this.state === "NOT_RUNNING" || this.state === "ERROR") return;
    this.setState(error === undefined ? "NOT_RUNNING" : "ERROR");
    this.finishing.resolve();
    if (error === undefined) {
      this.starting.resolve();
      return this.stopping.resolve();
    }
    if (!this.hasRun || options.onError !== undefined) this.stopped.catch(() => undefined);
    if (options.onError !== undefined) this.started.catch(() => undefined);
    this.starting.reject(error);
    this.stopping.reject(error);
    this.notify("onError", () => options.onError?.(error));
  }

  /** Called once a second. */
  sampleRate(atMs: number): void {
    this.samples.push({ atMs, processed: this.counters.processed });
    if (this.samples.length > RATE_SAMPLES) this.samples.shift();
  }

  /** Processed records per second. */
  get rate(): number {
    const [oldest] = this.samples;
    const seconds = oldest === undefined ? 0 : (performance.now() - oldest.atMs) / 1000;
    return seconds > 0 && this.isLive ? (this.counters.processed - oldest!.processed) / seconds : 0;
  }

  status(): TopologyStatus {
    const { state, isPaused, error, counters } = this;
    const tasks = this.tasks?.all().map((task) => task.status()) ?? [];
    return {
      applicationId: this.plan.applicationId,
      state,
      isPaused,
      error,
      ...counters,
      rate: this.rate,
      lag: tasks.reduce((sum, { lag }) => sum + lag, 0),
      restoreLag: tasks.reduce((sum, { restoreLag }) => sum + restoreLag, 0),
      tasks,
    };
  }

  private notify(listener: string, call: () => void): void {
    try {
      call();
    } catch (error) {
      this.warn("LISTENER", `${listener} threw ${String(error)}`);
    }
  }
}

export function planOf(topology: Topology, applicationId: string): TopologyPlan {
  if (typeof topology?.plan === "function") return topology.plan(applicationId);
  throw new StreamsRuntimeError(
    "INVALID_OPTION",
    "The topology must be a Topology, such as the result of builder.build().",
  );
}

export function emitWarning(listener: ((warning: StreamsWarning) => void) | undefined, warning: StreamsWarning): void {
  const { code, applicationId, message } = warning;
  try {
    if (listener !== undefined) return listener(warning);
  } catch (error) {
    process.emitWarning(`onWarning threw ${String(error)}`, { type: "StreamsWarning", code: "LISTENER" });
  }
  process.emitWarning(`${applicationId}: ${message}`, { type: "StreamsWarning", code });
}
