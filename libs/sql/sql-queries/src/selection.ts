import { ValueError } from "@moldau/rows";
import {
  compileSelection,
  type Query,
  type QueryContext,
  type Selection,
  type SelectShape,
  type Source,
} from "@moldau/sql";

/** A selection whose `project` skips and logs a row that it cannot process. */
export function selectionOf(query: Query, source: Source, context: QueryContext): Selection {
  const selection = compileSelection(query, source, context);
  return {
    ...selection,
    project(row) {
      try {
        return selection.project(row);
      } catch (error) {
        if (!(error instanceof ValueError)) throw error;
        context.log?.({ stage: "processing", message: error.message, topic: source.topic });
        return [];
      }
    },
  };
}

/** The bounds of a window belong to the key of a result. */
export function withWindowKeys(columns: SelectShape["columns"]): SelectShape["columns"] {
  return columns.map((column) => (/^WINDOW(?:START|END)$/.test(column.name) ? { ...column, isKey: true } : column));
}
