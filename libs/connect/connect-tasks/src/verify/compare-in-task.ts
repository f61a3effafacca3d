// Implements `SourceContext.compareTable`, with which change capture finds out whether a migration has changed any rows.
import type { Position, SourceConnector, TableReader, TopicComparison } from "@moldau/connect";
import type { Connector } from "../connector/connector";
import type { Range } from "../connector/topics";
import { TableChangedError } from "./copies";
import { temporaryDirectory } from "./keyed-files";
import { compare, type CompareOptions } from "./verify";

const ATTEMPTS_MAX = 5;
const POLL_MS = 50;

type InTask = Pick<CompareOptions, "table" | "name" | "directory" | "sparesDisk" | "untilStored" | "onProgress">;

/** Opens a table beside the running task, which has already logged the warnings about it. */
export function openQuietly({ plugin, context }: Connector<SourceConnector>, name: string): Promise<TableReader> {
  return plugin.openTable!({ ...context, log: { debug() {}, info() {}, warn() {} } }, name);
}

/** Repeats `work` if the table is altered meanwhile. `stored` returns the task's last stored offset. */
export async function withComparison<T>(
  source: Connector<SourceConnector>,
  { name, stored }: { name: string; stored: () => Position | undefined },
  work: (options: InTask) => Promise<T>,
): Promise<T> {
  const { scope } = source;
  const untilStored: InTask["untilStored"] = async (isReached) => {
    while (!stored() || !isReached(stored()!)) {
      scope.signal.throwIfAborted();
      await scope.sleep(POLL_MS);
    }
  };
  for (let attempt = 1; ; attempt++) {
    const table = await openQuietly(source, name);
    const directory = await temporaryDirectory(scope);
    try {
      return await work({ table, name, directory: directory.path, sparesDisk: true, untilStored, onProgress() {} });
    } catch (error) {
      if (!(error instanceof TableChangedError) || attempt === ATTEMPTS_MAX) throw error;
    } finally {
      await Promise.all([table.close(), directory.close()]);
    }
  }
}

export function compareInTask(
  source: Connector<SourceConnector>,
  name: string,
  stored: () => Position | undefined,
): Promise<TopicComparison> {
  return withComparison(source, { name, stored }, async (options) => {
    let hasExpired = false;
    const onRanges = (ranges: readonly Range[]): void => {
      hasExpired = ranges.some(({ start }) => start > 0);
    };
    const { rows } = await compare(source, { ...options, onRanges });
    if (!hasExpired) return { stale: rows.missing + rows.different, different: rows.different, surplus: rows.extra };
    // Copies have rows whose last event has expired, and nothing shows what they hold.
    const isUndecided = rows.different === 0 && rows.missing > 0;
    return { stale: isUndecided ? undefined : rows.different, surplus: rows.extra || undefined };
  });
}
