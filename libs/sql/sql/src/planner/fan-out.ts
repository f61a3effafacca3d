// One record can have many results: from stream joins, table functions and hopping windows, whose factors multiply.
import { ValueError } from "@moldau/rows";

export const FAN_OUT_MAX = 100_000;

interface Countable {
  readonly isCounted?: boolean | undefined;
  readonly stream: { peek(action: () => void): unknown };
}

/**
 * Counts the rows that one input record produces. All tasks of a query share one instance, which is safe because they process
 * each record synchronously.
 */
export class FanOut {
  private count = 0;
  readonly rowsMax: number;

  constructor(windowsPerRow: number) {
    this.rowsMax = Math.floor(FAN_OUT_MAX / windowsPerRow);
  }

  /** Starts a new count for each record, unless an earlier step of the same task has started one. */
  counted<Flow extends Countable>(flow: Flow): Flow {
    if (flow.isCounted) return flow;
    return { ...flow, isCounted: true, stream: flow.stream.peek(() => void (this.count = 0)) };
  }

  /** @throws ValueError */
  add(rows: number): void {
    this.count += rows;
    if (this.count > this.rowsMax) {
      throw new ValueError(`A record produces more than ${this.rowsMax} rows.`);
    }
  }
}
