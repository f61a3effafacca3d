// Decides which requests of an HTTP service get a span. There are three reasons: the caller's traceparent is sampled, the
// request is drawn by the configured ratio, or somebody watches with `moldau trace` or the console. A `ParentBudget` is a rate
// limit for traces. Its second argument counts the refusals, which are not reported here.
import { ParentBudget } from "./parent-budget";
import { RecordedSpan, type SpanSink } from "./recorded-span";
import type { FinishedSpan, Span, SpanOptions, Tracing } from "./telemetry";
import { parseTraceparent } from "./traceparent";

/** Without a collector, callers' traces are still followed for the console and `moldau trace`. */
const LOCAL_PARENTS_PER_SECOND = 50;
const WATCHED_PER_SECOND = 10;
const FAILURES_PER_SECOND = 20;

/** Why a request is recorded. `watch`: only because `moldau trace` or the console is sampling. */
export type SamplingReason = "parent" | "ratio" | "watch";

/** Returns the span sink of a service, which has no node id. */
export function serviceSink(service: string, ended: (span: FinishedSpan) => void): SpanSink {
  return { service, nodeId: -1, ended };
}

/** Records the requests of an HTTP service under the service's own name, also in a process that it shares. */
export class ServiceTracing {
  readonly #sink: SpanSink;
  readonly #localParents = new ParentBudget(LOCAL_PARENTS_PER_SECOND, { value: 0 });
  readonly #watched = new ParentBudget(WATCHED_PER_SECOND, { value: 0 });
  readonly #failures = new ParentBudget(FAILURES_PER_SECOND, { value: 0 });

  constructor(
    readonly process: Tracing,
    private readonly service: string,
  ) {
    this.#sink = serviceSink(service, (span) => this.add(span));
  }

  get isWatched(): boolean {
    return this.process.services?.isWatched ?? false;
  }

  /**
   * A caller's decision counts within a rate limit, so that callers do not decide what tracing costs.
   * @param namesOf returns the caller's host, program and path, by which the limit is shared
   */
  reasonToSample(parent: string, namesOf: () => string[] = () => []): SamplingReason | undefined {
    const { process } = this;
    const caller = process.isParentBased ? parseTraceparent(parent) : undefined;
    if (caller?.sampled && take(process.parentBudget ?? this.#localParents, [this.service, ...namesOf()]))
      return "parent";
    if (caller === undefined && Math.random() < (process.services?.ratio ?? 0)) return "ratio";
    return this.isWatched && take(this.#watched) ? "watch" : undefined;
  }

  open(name: string, parent: string, options: SpanOptions): Span {
    return new RecordedSpan(this.#sink, name, parent, options);
  }

  /** Opens a span for a failed request that was not sampled. Undefined if there were many in the last second. */
  openLate(name: string, options: SpanOptions): Span | undefined {
    return take(this.#failures) ? this.open(name, "", options) : undefined;
  }

  /** Keeps and exports a span, which another thread or process may have recorded. */
  add(span: FinishedSpan): void {
    this.process.services?.keep(span);
    this.process.services?.export(span);
  }
}

function take(budget: ParentBudget, caller?: readonly string[]): boolean {
  budget.refill(performance.now());
  return budget.takeTrace(caller);
}
