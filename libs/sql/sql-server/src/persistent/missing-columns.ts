// The incident of a view with changelogs that uses a column which its captured table no longer has. It ends by itself when the column returns.
import { timerMs } from "@moldau/base";
import type { ColumnState } from "@moldau/sql";
import type { StoredQuery } from "../commands/service-state";
import type { Incidents } from "./incidents";
import { missingColumnText } from "./view-faults";

/** If no further record arrives for this long, the view has read the newest one. */
const QUIET_MS = 5000;

export class MissingColumns {
  /** The timers of the columns that a later record may still have, by their messages. */
  private readonly suspected = new Map<string, NodeJS.Timeout>();
  /** The messages of the columns that are known to be missing. */
  private readonly missing = new Set<string>();

  constructor(
    private readonly query: StoredQuery,
    private readonly incidents: Pick<Incidents, "add" | "end" | "find">,
  ) {}

  readonly onColumn = ({ table, column, state }: ColumnState): void => {
    const message = missingColumnText({ table, column });
    const timer = this.suspected.get(message);
    if (state === "removed") return this.open(message);
    this.missing.delete(message);
    if (state === "unseen") {
      if (timer) timer.refresh();
      else this.suspected.set(message, setTimeout(() => this.open(message), timerMs(QUIET_MS)).unref());
      return;
    }
    this.stopTimer(message);
    if (this.incidents.find(this.query, "missing_column")?.message !== message) return;
    this.incidents.end(this.query, "missing_column");
    for (const other of this.missing) this.open(other);
  };

  private open(message: string): void {
    this.stopTimer(message);
    this.missing.add(message);
    this.incidents.add(this.query, "missing_column", message);
  }

  private stopTimer(message: string): void {
    clearTimeout(this.suspected.get(message));
    this.suspected.delete(message);
  }
}
