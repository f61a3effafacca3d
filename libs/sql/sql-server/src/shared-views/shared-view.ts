// The shared graph is one graph of operators in which the leader computes the views of captured tables together. Every server
// has a `SharedView` for each of those views, which stands in for a running topology. Only on the leader, which owns the graph,
// does it report any progress.
import type { GraphViewOptions, ViewFault, ViewPlan } from "@moldau/sql";
import type { TopologyOptions } from "@moldau/streams";
import type { StoredQuery } from "../commands/service-state";
import type { Execution, ExecutionStatus } from "../persistent/execution";

const RATE_WINDOW_MS = 10_000;

export interface SharedViewOptions extends GraphViewOptions, Pick<TopologyOptions, "traceRecord"> {
  /** Called for each computation of the view, with the offsets before which it has reported invalid records. @throws SqlError */
  plan(reported: ReadonlyMap<string, number>): ViewPlan;
  /** Called with the faults of each result before it is published, and again afterwards. */
  onFaults(faults: readonly ViewFault[], isPublished: boolean): void;
  /** The view has stopped, and has been removed. */
  onError(error: Error): void;
}

export interface ViewProgress {
  /** The records of the captured tables that the published result does not reflect. */
  readonly lag: number;
  /** Whether this owner has published the view's result. */
  readonly hasCaughtUp: boolean;
  readonly outage: Error | undefined;
}

export interface ViewHost {
  /** Undefined unless this server owns the graph. */
  progressOf(view: SharedView): ViewProgress | undefined;
  onChanged(): void;
}

export class SharedView implements Execution {
  isPaused = false;
  processed = 0;
  private samples = [{ atMs: performance.now(), processed: 0 }];

  constructor(
    readonly query: StoredQuery,
    readonly options: SharedViewOptions,
    private readonly host: ViewHost,
  ) {}

  get outage(): Error | undefined {
    return this.host.progressOf(this)?.outage;
  }

  pause(): void {
    this.isPaused = true;
    this.host.onChanged();
  }

  resume(): void {
    if (this.isPaused) this.host.onChanged();
    this.isPaused = false;
  }

  status(): ExecutionStatus {
    const progress = this.host.progressOf(this);
    // The lag is at least 1 until the view is published, because it is computed only after its tables have been read.
    const initialLag = progress && !progress.hasCaughtUp ? Math.max(1, progress.lag) : 0;
    const lag = Math.max(progress?.lag ?? 0, this.isPaused ? 0 : initialLag);
    const tasks = progress ? [{ initialLag }] : [];
    return { state: "RUNNING", rate: this.rate(), lag, processed: this.processed, tasks };
  }

  /** Input records per second, over about the last `RATE_WINDOW_MS`. */
  private rate(): number {
    const [atMs, { processed, samples }] = [performance.now(), this];
    if (atMs - samples.at(-1)!.atMs > RATE_WINDOW_MS / 10) samples.push({ atMs, processed });
    while (samples.length > 2 && atMs - samples[1]!.atMs > RATE_WINDOW_MS) samples.shift();
    return (1000 * (processed - samples[0]!.processed)) / Math.max(1000, atMs - samples[0]!.atMs);
  }
}
