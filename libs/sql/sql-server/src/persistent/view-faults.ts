// The incidents of a view in the shared graph. They follow from the rows that its tables have now, so they end by themselves when
// those rows are corrected, and neither RESUME nor an acknowledgement ends them. Any other view cannot tell whether its rows are
// right again, so it must be computed again, or its user must accept them explicitly.
import { FAILS_ON_EXPRESSION, quoteName, SqlError, type ViewFault } from "@moldau/sql";
import { FAILS_ON_INVALID } from "@moldau/sql-engine";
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

/** The properties with which a user accepts skipped records, and NULL for failed expressions. */
const ACCEPTING: Partial<Record<IncidentKind, string>> = {
  invalid_row: FAILS_ON_INVALID,
  inexact_value: FAILS_ON_EXPRESSION,
};

/** The remedy for a view outside the shared graph. Undefined for other queries, and for incidents that RESUME ends. */
export function remedyOutsideGraph({ id, sink }: StoredQuery, kind: IncidentKind): string | undefined {
  if (!sink.view || sink.view.isShared || !(kind in REMEDIES)) return undefined;
  const property = ACCEPTING[kind];
  if (property === undefined) return REMEDIES[kind as ViewFault["kind"]];
  return `Correct the rows or the query, and create the view again. To accept its rows as they are, run SET '${property}' = 'false'; RESUME ${quoteName(id)};`;
}

/** RESUME of a running query ends its incidents, but changes no row. @throws SqlError if it would make a wrong view readable */
export function checkDismissal(
  query: StoredQuery,
  isOpen: (kind: IncidentKind) => boolean,
  properties: Readonly<Record<string, string>>,
): void {
  if (query.isPaused) return;
  for (const kind of FAULT_KINDS.filter(isOpen)) {
    const [remedy, property] = [remedyOutsideGraph(query, kind), ACCEPTING[kind]];
    if (remedy === undefined || (property !== undefined && properties[property] === "false")) continue;
    throw new SqlError(
      `RESUME does not repair ${quoteName(query.sink.name)}, which has the incident ${kind}. ${remedy}`,
    );
  }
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
