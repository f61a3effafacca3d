import type { FinishedSpan, SlowRequest } from "./telemetry";

/** The attribute of a kept request's span that has the number of requests for which it stands. */
const SIMILAR = "moldau.similar_requests";
/** The limit for an overload, in which every request is slow. Each cause may also record this many new callers, so that a noisy client hides no other. */
const RECORDED_PER_SECOND = 20;
/** A kept trace stands for the similar requests of this time. */
const PERIOD_MS = 10_000;
const KEEP_MS = 600_000;
const KEPT_MAX = 512;

interface Kept {
  readonly request: SlowRequest;
  readonly sinceMs: number;
  /** The trace of the slowest request that was recorded, with the request's own span last. */
  spans: readonly FinishedSpan[];
  count: number;
}

/**
 * Counts the slow and failed requests of the last ten minutes, and keeps a trace for each cause and caller. The ring of recent
 * spans cannot do that: in a busy process it covers seconds.
 */
export class SlowRequests {
  /** Oldest first. */
  #kept: Kept[] = [];
  readonly #latestByCause = new Map<string, Kept>();
  readonly #latestByCaller = new Map<string, Kept>();
  #secondSinceMs = -Infinity;
  #recordedInSecond = 0;
  readonly #newCallersInSecond = new Map<string, number>();

  /** Counts a request. `record` is called within the rate limit, and returns the request's spans. */
  add(request: SlowRequest, nowMs: number, record: () => readonly FinishedSpan[]): void {
    const ofCause = current(this.#latestByCause.get(request.cause), nowMs);
    const similar = current(this.#latestByCaller.get(callerKeyOf(request)), nowMs);
    if (nowMs - this.#secondSinceMs >= 1_000) {
      [this.#secondSinceMs, this.#recordedInSecond] = [nowMs, 0];
      this.#newCallersInSecond.clear();
    }
    let inSecond = ++this.#recordedInSecond;
    if (similar === undefined) {
      inSecond = (this.#newCallersInSecond.get(request.cause) ?? 0) + 1;
      this.#newCallersInSecond.set(request.cause, inSecond);
    }
    const isWithinLimit = inSecond <= RECORDED_PER_SECOND;
    if (ofCause !== undefined && !isWithinLimit && !request.isSampled) return void (similar ?? ofCause).count++;
    const spans = record();
    if (similar === undefined) return this.#keep({ request, sinceMs: nowMs, spans, count: 1 });
    similar.count++;
    if (durationOf(spans) > durationOf(similar.spans)) similar.spans = spans;
  }

  spans(nowMs: number): FinishedSpan[] {
    return this.#kept
      .filter(({ sinceMs }) => nowMs - sinceMs < KEEP_MS)
      .flatMap(({ spans, count }) =>
        spans.map((span) =>
          span === spans.at(-1) ? { ...span, attributes: { ...span.attributes, [SIMILAR]: count } } : span,
        ),
      );
  }

  #keep(kept: Kept): void {
    if (this.#kept.length >= KEPT_MAX) this.#evict(kept.sinceMs);
    this.#kept.push(kept);
    this.#latestByCause.set(kept.request.cause, kept);
    this.#latestByCaller.set(callerKeyOf(kept.request), kept);
  }

  /** Drops an expired trace, or else the oldest one of the most frequent cause, so that a flood displaces no other cause. */
  #evict(nowMs: number): void {
    const byCause = [...Map.groupBy(this.#kept, ({ request }) => request.cause).values()];
    const isExpired = nowMs - this.#kept[0]!.sinceMs >= KEEP_MS;
    const [dropped, next] = isExpired ? [this.#kept[0]] : byCause.reduce((a, b) => (b.length > a.length ? b : a));
    if (next !== undefined) next.count += dropped!.count;
    this.#kept = this.#kept.filter((each) => each !== dropped);
    const { request } = dropped!;
    if (this.#latestByCause.get(request.cause) === dropped) this.#latestByCause.delete(request.cause);
    if (this.#latestByCaller.get(callerKeyOf(request)) === dropped) this.#latestByCaller.delete(callerKeyOf(request));
  }
}

function current(kept: Kept | undefined, nowMs: number): Kept | undefined {
  return kept !== undefined && nowMs - kept.sinceMs < PERIOD_MS ? kept : undefined;
}

function callerKeyOf({ cause, caller }: SlowRequest): string {
  return `${cause}\n${caller}`;
}

function durationOf(spans: readonly FinishedSpan[]): number {
  return spans.at(-1)?.durationMs ?? 0;
}
