import { CONFLICTING_DEFAULTS } from "@moldau/base";
import { table } from "./markdown";

/** What `MOLDAU_COMPATIBILITY` selects, for the upgrade guide. */
export function conflictingDefaultsTable(): string {
  return table(
    ["Case", "Default", "With `MOLDAU_COMPATIBILITY=0.3`", "Set it for"],
    Object.values(CONFLICTING_DEFAULTS).map((row) => [row.subject, row.current, row.former, row.readers]),
  );
}
