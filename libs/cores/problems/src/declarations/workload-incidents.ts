// The incidents of queries, streams applications and queues, and those that a restore opens.
import { shellWord } from "@moldau/base";
import { FURTHER_INCIDENTS } from "@moldau/extensions";
import type { IncidentProblem } from "../kinds";
import { listed, verbatim } from "../problem";

/** The names of a query and its sink, both quoted for SQL. */
type Query = { query: string; sink: string };
type Restored = { connectorName: string; names: readonly string[]; offsetsTarget: string | undefined };

const resume = ({ query }: Query) => `\`moldau sql -e ${shellWord(`RESUME ${query}`)}\``;

export function resetAdvice(applicationId: string): string {
  return `To start again from the input topics, stop all instances and run "moldau kafka-streams-application-reset --application-id ${applicationId} --input-topics …", or use a new applicationId.`;
}

const QUERY = { workload: "Query", page: "sql/server.md#results-that-are-out-of-date" } as const;
const RECOMPUTED = {
  ...QUERY,
  text: verbatim,
  repair: ({ sink }: Query) => `To recompute ${sink}, drop it and create it again.`,
  remedy: "Drop the result with `DELETE TOPIC`, and create it again. `RESUME` accepts the result as it is.",
} as const;
const APPLICATION = {
  workload: "Streams application",
  text: verbatim,
  repair: ({ applicationId }: { applicationId: string }) => resetAdvice(applicationId),
  remedy: "Reset the application, with `--input-topics` to their beginning.",
  page: "streams/running.md#resetting-an-application",
} as const;

export const WORKLOAD_INCIDENTS = {
  lost_input: { ...RECOMPUTED, cause: "Input was deleted before the query had read it." },
  misplaced_key: { ...RECOMPUTED, cause: "A key is not in the partition in which the query expects it." },
  invalid_row: {
    ...QUERY,
    text: ({ message }: { message: string }) =>
      `Its result lacks data (${message}). The processing log lists the records.`,
    repair: (query: Query) => `When they are corrected, run ${resume(query)}.`,
    cause: "The query has skipped records that it cannot read or write. The processing log lists them.",
    remedy: "Correct the records, and run `RESUME` for the query. For a view, follow its error.",
  },
  inexact_value: {
    ...QUERY,
    text: () => "A value has overflowed, was cut or could not be computed. The processing log names it.",
    repair: (query: Query) =>
      `Create ${query.sink} again with a larger type or, when all values fit, run ${resume(query)}.`,
    cause: "A value has overflowed, was cut or could not be computed. The processing log names it.",
    remedy:
      "Create the result again with a larger type or, when all values fit, run `RESUME` for the query. For a view, follow its error.",
  },
  null_group: {
    ...QUERY,
    text: () => "The table's topic lacks a group whose key is NULL, because its key format cannot hold it.",
    repair: (query: Query) =>
      `Create ${query.sink} again with COALESCE in GROUP BY, or exclude the rows with WHERE and run ${resume(query)}.`,
    cause:
      "A `GROUP BY` expression is NULL, which the key format cannot hold. Pull queries return the group, but readers of the topic lack it.",
    remedy: "Create the table again with `COALESCE` in `GROUP BY`, or exclude the rows with `WHERE` and run `RESUME`.",
    page: "sql/expressions.md#keys-and-null",
  },
  late_row: {
    ...QUERY,
    text: () => "Records were dropped, because they came after the GRACE PERIOD. The processing log lists them.",
    repair: (query: Query) =>
      `Create ${query.sink} again with a longer GRACE PERIOD or, to accept the loss, run ${resume(query)}.`,
    cause: "Records were dropped, because they came after the `GRACE PERIOD` of a window or a join.",
    remedy: "Create the result again with a longer `GRACE PERIOD` or, to accept the loss, run `RESUME` for the query.",
  },
  missing_column: {
    ...QUERY,
    text: verbatim,
    repair: ({ sink }: Query) =>
      `Declare the table again with CREATE OR REPLACE, and run CREATE OR REPLACE VIEW ${sink} without that column. If its type has changed, drop the view and create it again.`,
    cause:
      "A captured table no longer has a column that a view uses, or the column has a type that the view cannot follow.",
    remedy:
      "Declare the table again with `CREATE OR REPLACE`, and run `CREATE OR REPLACE VIEW` without that column. For a new type, drop the view and create it again.",
  },
  changed_key: {
    ...QUERY,
    page: "sql/captured-tables.md#follow-a-migration",
    text: ({ message }: { message: string }) =>
      `Its result lacks rows, because the primary key of the table in ${message} has changed since it was declared.`,
    repair: ({ sink }: Query) => `Drop that table with CASCADE, and create it and ${sink} again.`,
    cause:
      "The primary key of a captured table has changed since it was declared in SQL, so the query cannot read its rows.",
    remedy: "Drop the table with `CASCADE`, and create it and its queries again.",
  },
  "lost-input": {
    ...APPLICATION,
    cause: "The warning `OFFSET_RESET` has occurred, and records may have been skipped or an input was truncated.",
  },
  "lost-state": { ...APPLICATION, cause: "The warning `STATE_LOST` has occurred." },
  "late-records": {
    ...APPLICATION,
    repair: ({ applicationId }: { applicationId: string }) =>
      `To keep the results without these records, acknowledge the incident. To include them, lengthen the grace period. ${resetAdvice(applicationId)}`,
    cause: "Records were dropped, because they came after their grace period.",
    remedy: "Lengthen the grace period and reset the application, or acknowledge the incident.",
    page: "streams/time.md#late-records",
  },
  "unmerged-input": {
    ...APPLICATION,
    cause: "Late records were dropped after a topic with too many writers.",
    remedy: "Lengthen the grace period, and reset the application.",
    page: "streams/time.md#limits",
  },
  "lost-jobs": {
    workload: "Queue",
    subject: "TOPIC",
    text: ({ subject }: { subject: string }) => `Jobs in ${subject} were deleted before they were finished.`,
    repair: () =>
      "Send them again, and acknowledge the incident. A dead-letter topic protects a queue's jobs from retention.",
    cause: "Unfinished jobs were deleted, also with their topic.",
    remedy: "Send them again, and acknowledge the incident.",
    page: "guides/queues.md#retention",
  },
  "restored-topic": {
    workload: "Connector",
    subject: "TOPIC",
    text: ({ names, offsetsTarget }: Restored) =>
      offsetsTarget
        ? `Its target identifies records by their offsets, which a restore of ${listed(names)} renumbers.`
        : `A restore of ${listed(names)} keeps its offsets, so it does not repeat what it wrote after the backup.`,
    repair: ({ connectorName, offsetsTarget }: Restored) =>
      `Stop it, ${offsetsTarget ? `configure a new ${offsetsTarget}, ` : ""}run \`moldau connect offsets ${shellWord(connectorName)} --reset\`, resume it, and acknowledge the incident.`,
    cause: "A restore of its topic has invalidated its offsets.",
    remedy: "Stop it, give a sink a new target, reset its offsets, resume it, and acknowledge the incident.",
    page: "operations/after-a-restore.md#connectors",
  },
  "lost-input-before-restore": {
    workload: "Any with a group",
    text: ({ names }: { names: readonly string[] }) =>
      `Records of ${listed(names)} were deleted before it had processed them, so the backup lacks them.`,
    repair: () => "Send them again if they are needed, and acknowledge the incident.",
    cause: "Its input was deleted unread before the backup that has been restored.",
    remedy: "Send the records again if they are needed, and acknowledge the incident.",
  },
  "further-incidents": {
    workload: "Any",
    text: () => FURTHER_INCIDENTS.message,
    repair: () => FURTHER_INCIDENTS.repair,
    cause: "A workload has more open incidents than its record can hold.",
    remedy: FURTHER_INCIDENTS.repair,
  },
} as const satisfies Record<string, IncidentProblem>;
