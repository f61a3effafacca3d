// A store forgets old windows without a trace, but the table's topic shows that they have existed.
import { BoundedMap } from "@moldau/base";
import type { Source } from "@moldau/sql";
import { expiredWindowsWarning, type Ports, timeAt } from "@moldau/sql-engine";
import type { RowScan } from "./row-scan";

const TABLES_MAX = 1000;
const REFRESH_MS = 5000;

/** The times of the earliest and of the latest window in a table's topic. Each is undefined if there is no record. */
type Ends = readonly (number | undefined)[];

export class ExpiredWindows {
  private readonly known = new BoundedMap<Source, { ends: Promise<Ends>; atMs: number }>(TABLES_MAX);

  /** Undefined unless the query asks for windows that have expired. */
  async warningOf({ source, access }: RowScan, retentionMs: number, ports: Ports): Promise<string | undefined> {
    const [firstMs = Infinity, lastMs = 0] = await this.endsOf(source, ports);
    // The first results of a new table can arrive at any moment.
    if (firstMs === Infinity) this.known.delete(source);
    const { from = 0, to = Infinity } = access.windowStart;
    const expiredMs = lastMs - retentionMs;
    return Math.max(from, firstMs) <= Math.min(to, expiredMs) ? expiredWindowsWarning(expiredMs + 1) : undefined;
  }

  private endsOf(source: Source, ports: Ports): Promise<Ends> {
    const atMs = performance.now();
    const known = this.known.get(source);
    if (known && atMs - known.atMs < REFRESH_MS) return known.ends;
    const column = source.window!.type === "SESSION" ? "WINDOWEND" : "WINDOWSTART";
    const ends = Promise.all([timeAt("first", source, ports, column), timeAt("last", source, ports, column)]);
    this.known.set(source, { ends, atMs });
    return ends;
  }
}
