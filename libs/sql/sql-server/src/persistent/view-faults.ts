// The incidents of a view in the shared graph. They follow from the rows that its tables have now, so they end by themselves when
// those rows are corrected, and neither RESUME nor an acknowledgement ends them.
import { quoteName, type ViewFault } from "@moldau/sql";
import type { IncidentKind } from "../commands/records";
import type { StoredQuery } from "../commands/service-state";

export const REMEDIES = {
  changed_key: "Drop that table with CASCADE, and create it and its views again.",
  missing_column:
    "Declare the table again with CREATE OR REPLACE, and run CREATE OR REPLACE VIEW without that column. If its type has changed, drop the view and create it again.",
  invalid_row:
    "The processing log lists the records. Correct or delete their rows, or declare the table again with CREATE OR REPLACE, and create the view again.",
  inexact_value:
    "The processing log has the cause. Correct the rows, or guard the expression in CREATE OR REPLACE VIEW.",
} as const satisfies Record<ViewFault["kind"], string>;

export const FAULT_KINDS = Object.keys(REMEDIES) as readonly ViewFault["kind"][];

/** Whether the query's incidents of this kind follow from the present rows. */
export function followsRows({ sink }: StoredQuery, kind: IncidentKind): kind is ViewFault["kind"] {
  return sink.view?.isShared === true && kind in REMEDIES;
}

export function missingColumnText({ table, column }: { table: string; column: string }): string {
  return `The rows of ${quoteName(table)} no longer have the column ${quoteName(column)}, or have it with another type.`;
}

/** A sentence that quotes no value. */
export function textOfFault(fault: ViewFault): string {
  switch (fault.kind) {
    case "changed_key":
      return `The primary key of ${quoteName(fault.table)} has changed since it was declared.`;
    case "missing_column":
      return missingColumnText(fault);
    case "invalid_row":
      return fault.column === undefined
        ? `A row of ${quoteName(fault.table)} cannot be read.`
        : `A value does not fit the type of the column ${quoteName(fault.table)}.${quoteName(fault.column)}.`;
    case "inexact_value":
      return `${fault.problem} for some rows.`;
  }
}
