import { CONFLICTING_DEFAULTS } from "@moldau/base";
import { table } from "./markdown";

/** What `MOLDAU_COMPATIBILITY` selects, for the upgrade guide. */
export function conflictingDefaultsTable(): string {
  return table(
    ["Release", "Case", "Default", "With the variable", "Set it for"],
    Object.values(CONFLICTING_DEFAULTS).map((row) => [row.release, row.subject, row.current, row.former, row.readers]),
  );
}
