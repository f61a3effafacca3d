// Runs a comparison of a table with its topic beside the task of a change capture source.
import type { Position, SourceConnector, TableReader } from "@moldau/connect";
import type { Connector } from "../connector/connector";
import { TableChangedError } from "./copies";
import { temporaryDirectory } from "./keyed-files";
import type { CompareOptions } from "./verify";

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
