// All tables of a copy from MySQL share one partition, so none can wait there without the others. The sink instead leaves the
// table's changes out, after it has stored that the table needs a repair. That repair takes the rows from the source.
import type { Change } from "./changes";
import type { Reports } from "./reports";
import type { Target } from "./target";

/** Postpones the changes of one table. Call it outside a transaction. Unless it returns true, they must not be left out. */
export async function postpone(
  changes: readonly Change[],
  { target, reports, cause }: { target: Target; reports: Reports; cause: string },
): Promise<boolean> {
  const { copied } = target;
  const own = (await copied?.of(target.table(changes[0]!.table))) ?? [];
  if (copied === undefined || own.length === 0) return false;
  const reached = new Set(changes.flatMap(({ cascades = [] }) => cascades.map(({ table }) => table)));
  for (const name of reached) for (const entry of await copied.of(target.table(name))) await copied.markPending(entry);
  for (const entry of own) {
    await copied.markPending(entry);
    reports.postponed(entry.source, cause, { isNew: entry.token === "" });
  }
  return true;
}
