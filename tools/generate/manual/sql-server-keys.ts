import { SERVER_KEYS } from "../../../libs/sql/sql-server/src/server-keys";
import { code, table } from "./markdown";

/** The table of docs/sql/server.md. */
export function sqlServerKeysTable(): string {
  const rows = SERVER_KEYS.map(({ keys, preset, meaning }) => [keys.map(code).join(", "), preset, meaning]);
  return table(["Key", "Default", "Meaning"], rows);
}
