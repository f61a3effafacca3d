import type * as Sqlite from "node:sqlite";
import { StateStoreError } from "../state-store-error";

/** Loads the module on first use, so a process without stores on disk does not pay for it. */
export function loadSqlite(): typeof Sqlite {
  const sqlite = process.getBuiltinModule("node:sqlite") as typeof Sqlite | undefined;
  if (sqlite) return sqlite;
  throw new StateStoreError(
    "UNAVAILABLE",
    "State on disk needs the module node:sqlite, which this runtime lacks or has disabled. " +
      'Run Node without --no-experimental-sqlite, or set storage to "memory".',
  );
}
