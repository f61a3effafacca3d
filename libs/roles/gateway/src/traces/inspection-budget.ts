// Decides which batches are searched for trace contexts. A writer, which is one connection with one topic, is in one of two states:
// - tracing: it has recently sent a context. All its batches are inspected, within a tenth of a core for all writers together.
// - probed: its first batches are inspected, and then a small sample.
// Costs are in µs of CPU time.

/** A token bucket for all inspections. It gains 100 µs in each millisecond, which is a tenth of a core. */
const BUDGET = { perMs: 100, max: 50_000 };
/**
 * A tracing writer must leave a reserve that grows with the logarithm of its recent cost. Lighter writers are thus served first, also
 * if a heavy service has many connections. A writer that takes the whole budget leaves three quarters of it.
 */
const RESERVE = { factor: 4_700, costUnit: 50 };
const TRACING_MS = 300_000;
/**
 * A probed writer's own allowance. It starts at `first`, and grows with each batch and byte. The rates leave a wide margin,
 * because a rare probe runs on cold caches.
 */
const CREDIT = { first: 2_000, perBatch: 0.04, perByte: 0.000_000_6 };
/** Shared by all probed writers, so that a quiet gateway inspects everything. */
const SPARE = { perMs: 0.05, max: 2_000 };
/** The same for uncompressed batches, which are cheap to search: up to 200,000 records a second. */
const UNCOMPRESSED_SPARE = { perMs: 2, max: 2_000 };

export class TopicWriter {
  credit: number = CREDIT.first;
  /** The second in which `recentCost` was last halved. */
  second = 0;
  /** The cost of this writer's recent batches. It is halved every second. */
  recentCost = 0;
  /** Whether its current batch is compressed. */
  compresses = true;
  #contextMs = -Infinity;

  noteContext(nowMs: number): void {
    this.#contextMs = nowMs;
  }

  isTracing(nowMs: number): boolean {
    return nowMs - this.#contextMs < TRACING_MS;
  }
}

export class InspectionBudget {
  #left = BUDGET.max;
  #spare = SPARE.max;
  #uncompressedSpare = UNCOMPRESSED_SPARE.max;
  #nowMs = 0;

  /** Call it for every batch, and `spend` after an inspection. The cost is known only then, so balances can become negative. */
  admits(writer: TopicWriter, batchBytes: number, nowMs: number): boolean {
    const elapsedMs = Math.max(0, nowMs - this.#nowMs);
    this.#nowMs += elapsedMs;
    this.#left = Math.min(BUDGET.max, this.#left + elapsedMs * BUDGET.perMs);
    this.#spare = Math.min(SPARE.max, this.#spare + elapsedMs * SPARE.perMs);
    this.#uncompressedSpare = Math.min(
      UNCOMPRESSED_SPARE.max,
      this.#uncompressedSpare + elapsedMs * UNCOMPRESSED_SPARE.perMs,
    );
    if (!writer.isTracing(nowMs)) {
      writer.credit = Math.min(CREDIT.first, writer.credit + CREDIT.perBatch + CREDIT.perByte * batchBytes);
      const spare = writer.compresses ? this.#spare : this.#uncompressedSpare;
      return this.#left > BUDGET.max / 4 && (writer.credit > 0 || spare > 0);
    }
    const second = Math.floor(nowMs / 1_000);
    if (second > writer.second) {
      writer.recentCost /= 2 ** (second - writer.second);
      writer.second = second;
    }
    return this.#left > RESERVE.factor * Math.log1p(writer.recentCost / RESERVE.costUnit);
  }

  spend(writer: TopicWriter, cost: number): void {
    this.#left -= cost;
    if (writer.isTracing(this.#nowMs)) writer.recentCost += cost;
    else if (writer.credit > 0) writer.credit -= cost;
    else if (writer.compresses) this.#spare -= cost;
    else this.#uncompressedSpare -= cost;
  }
}
