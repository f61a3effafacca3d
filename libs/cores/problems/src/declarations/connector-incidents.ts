// The incidents of the built-in connectors, and of the worker that runs them.
import { shellWord } from "@moldau/base";
import type { IncidentProblem } from "../kinds";
import { verbatim } from "../problem";

type Subject = { subject: string };
type Reset = { connectorName: string; partition: string; offset: number; nextOffset: number };
type DifferingCopy = Subject &
  Record<"different" | "missing" | "extra", number> & { source: string; sink: string; note?: string | undefined };

/** Describes a repair that needs no facts, and that is therefore the remedy too. */
const repairedBy = (remedy: string) => ({ remedy, repair: () => remedy });

const CAPTURE = { workload: "Change capture", page: "connect/copies-reference.md" } as const;
const POSTGRESQL = { workload: "PostgreSQL capture", page: "connect/postgresql-reference.md" } as const;
const MYSQL = { workload: "MySQL capture", subject: "TABLE", page: "connect/mysql-reference.md" } as const;
const JDBC_SINK = { workload: "JDBC sink", subject: "TABLE", page: "connect/jdbc.md#sink" } as const;
const COPY = { workload: "JDBC sink", subject: "TABLE", page: "connect/copies-reference.md#repairs" } as const;
const COPY_SCHEMA = { ...COPY, page: "connect/copies.md#migrations" } as const;
const SEARCH = { workload: "Search sink", page: "connect/elasticsearch.md" } as const;
const HTTP = { workload: "HTTP source", subject: "TOPIC", page: "connect/http.md" } as const;

export const CONNECTOR_INCIDENTS = {
  "stale-rows": {
    ...CAPTURE,
    subject: "TABLE",
    text: verbatim,
    repair: ({ command, isRepairing }: { command: string; isRepairing: boolean }) =>
      `${isRepairing ? "The connector is repairing them. If that fails" : "To read them again"}, run: \`${command}\``,
    cause: "A migration has changed rows without events.",
    remedy:
      "Wait for the connector's repair, or run `moldau connect snapshot` for the whole table. The incident then ends by itself.",
  },
  "surplus-rows": {
    ...CAPTURE,
    subject: "TABLE",
    text: verbatim,
    cause: "Rows have left the table without events. A snapshot does not remove them from a copy.",
    ...repairedBy("Delete those rows from the copies unless they are wanted, and acknowledge the incident."),
  },
  "missed-changes": {
    ...CAPTURE,
    text: verbatim,
    cause:
      "`offset.mismatch.strategy` has skipped a part of the database's log, or the log lacks changes of a table whose snapshot leaves out rows.",
    ...repairedBy("Find the rows that differ with moldau connect verify, correct them, and acknowledge the incident."),
  },
  "rejected-updates": {
    ...POSTGRESQL,
    page: "connect/postgresql-reference.md#publications-and-filters",
    ifChanged: true,
    text: verbatim,
    repair: ({ remedies }: { remedies: readonly string[] }) =>
      `${remedies.join(" ")} If the tables receive only inserts, acknowledge the incident.`,
    cause: "The publication makes PostgreSQL reject updates of tables without a usable replica identity.",
    remedy: "Give the tables a primary key or a replica identity. The incident then ends by itself.",
  },
  "withdrawn-tables": {
    ...POSTGRESQL,
    page: "connect/copies-reference.md#a-table-that-loses-its-key",
    ifChanged: true,
    text: verbatim,
    cause: "A captured table has lost its replica identity, so its topic and its copies no longer change.",
    ...repairedBy(
      "Give the table a primary key as its replica identity. The capture then repairs its topic, and the incident ends by itself.",
    ),
  },
  "repeated-rows": {
    ...MYSQL,
    text: ({ subject }: Subject) =>
      `${subject} has no key and does not use InnoDB, so the rows that changed during the snapshot can appear twice.`,
    cause: "Events repeat rows of the snapshot, because the table has no key and does not use InnoDB.",
    ...repairedBy("Remove the repeated rows from its copies, and acknowledge the incident."),
  },
  "versioned-table": {
    ...MYSQL,
    ifChanged: true,
    text: ({ subject }: Subject) =>
      `${subject} is system-versioned, so its history appears as inserts, and its deletes as updates.`,
    cause: "Events include the history of a system-versioned table.",
    ...repairedBy("Add it to table.exclude.list, correct its copies, and acknowledge the incident."),
  },
  "skipped-updates": {
    ...JDBC_SINK,
    text: ({ subject }: Subject) => `An update matched no row of ${subject}, so its record is skipped.`,
    cause: "An update matched no row, so its record was skipped.",
    ...repairedBy(
      "Use insert.mode=upsert to add such rows, or filter their records out. Then acknowledge the incident.",
    ),
  },
  "incomplete-rows": {
    ...JDBC_SINK,
    text: ({ subject }: Subject) => `A new row of ${subject} lacks a large value that the source did not send.`,
    cause: "A new row lacks a large value that the source did not send.",
    ...repairedBy(
      "Set the source table's REPLICA IDENTITY to FULL, take a snapshot of it, and acknowledge the incident.",
    ),
  },
  "unordered-cascade": {
    ...JDBC_SINK,
    text: ({ subject }: Subject) =>
      `The source does not log the actions of foreign keys, and the sink could not repeat one in order with the changes of ${subject}, so its rows may differ.`,
    cause: "The sink could not repeat the action of a foreign key in order with the other changes.",
    ...repairedBy(
      "Route these tables to one topic with one partition, as moldau connect copy does. Set tasks.max to 1, check the copy with moldau connect verify, and acknowledge the incident.",
    ),
  },
  "rewound-cascade": {
    ...JDBC_SINK,
    text: ({ subject }: Subject) =>
      `The sink was moved back to before a cascade into ${subject}. The source does not log the rows of a cascade, so the repeated events may undo it.`,
    cause: "The sink was moved back to before a cascade, which the repeated events may undo.",
    ...repairedBy(
      "When the sink has caught up, run moldau connect verify with --sink and --repair, and acknowledge the incident.",
    ),
  },
  "attached-partition": {
    ...JDBC_SINK,
    ifChanged: true,
    text: ({ subject, table }: Subject & { table: string }) =>
      `${subject} is a partition of ${table} in the copy, but has its own events, so either table can differ from the source.`,
    repair: ({ subject }: Subject) =>
      `If the source has detached ${subject}, detach it in the copy too, and take a snapshot of it. Then acknowledge the incident.`,
    cause: "A table is a partition of another in the copy, but has its own events.",
    remedy:
      "If the source has detached it, detach it in the copy too, and take a snapshot of it. Then acknowledge the incident.",
  },
  "waiting-rows": {
    ...JDBC_SINK,
    subject: "TASK",
    text: ({ table, error }: { table: string; error: string }) =>
      `A row of ${table} has not been written for a minute. ${error}`,
    cause: "A row violates a unique index of the copy. The incident ends by itself when the row is written.",
    ...repairedBy(
      "Drop the unique index if the source does not have it, or else delete the copy's other row with that value.",
    ),
  },
  "pending-repair": {
    ...COPY,
    text: ({ subject, error }: Subject & { error: string }) =>
      `The copy of ${subject} may differ until it is repaired, and the other tables continue. ${error}`,
    cause:
      "The target has rejected a row, or the repair after a failover has failed. The incident ends by itself when the table is repaired.",
    ...repairedBy(
      "Remove the cause, for example by changing the target or correcting the row in the source. The repair is tried again by itself.",
    ),
  },
  "differing-copy": {
    ...COPY,
    text: ({ subject, different, missing, extra, note }: DifferingCopy) =>
      `After a repair, the copy of ${subject} has ${different} different, ${missing} missing and ${extra} extra rows.${note ? ` ${note}` : ""}`,
    repair: ({ subject, source, sink }: DifferingCopy) =>
      `If the rows are intended, acknowledge the incident. To make the copy equal, which deletes its extra rows, run: \`moldau connect verify ${shellWord(source)} ${shellWord(subject)} --sink ${shellWord(sink)} --repair\``,
    cause:
      "A repair has kept extra rows that may belong to another writer, or the target changes the values that are written.",
    remedy:
      "Run `moldau connect verify` with `--sink` and `--repair`, or acknowledge the incident if the rows are intended.",
  },
  "removed-rows": {
    ...COPY,
    text: ({ subject, place, isMigration }: { subject: string; place: string; isMigration?: boolean }) =>
      isMigration
        ? `A migration of ${subject} replaces values in your own columns of its copy. The former rows are saved in ${place}.`
        : `A repair has removed rows from the copy of ${subject} that the source does not have, and for which there is no delete event. They are saved in ${place}.`,
    cause:
      "After a failover, a repair cannot tell the rows that an application has added to a copy from those whose deletion was lost. A resync removes all extra rows. A new kind of key, or a new column with the name of yours, replaces the values in your columns.",
    ...repairedBy("Restore the saved rows that your applications need, and acknowledge the incident."),
  },
  "rebuilding-copy": {
    ...COPY_SCHEMA,
    text: ({ subject }: Subject) =>
      `The copy of ${subject} is being rebuilt for a migration of its source. Its inserts and updates wait for that, and the other tables continue.`,
    cause:
      "A column has a new type in the source, and its copy cannot be altered at once. The incident ends by itself when the table has followed.",
    ...repairedBy("Wait for the leading Connect worker, whose log names a failure. Both connectors must be running."),
  },
  "outdated-columns": {
    ...COPY_SCHEMA,
    text: ({ subject, error }: Subject & { error: string }) =>
      `The copy of ${subject} has not followed a migration of its source, and may differ. ${error}`,
    repair: ({ subject, source }: Subject & { source: string }) =>
      `Remove the cause, or alter the column yourself. The worker tries again by itself. To try at once, run: \`moldau capture resync ${shellWord(source)} ${shellWord(subject)}\``,
    cause:
      "A permission, a view or an index keeps a column of a copy from getting its new type, or from being dropped. The incident ends by itself when the table has followed.",
    remedy:
      "Remove the cause that the incident names, or alter the column yourself. Then wait, or run `moldau capture resync`.",
  },
  "waiting-view-copy": {
    workload: "Copy of views",
    page: "connect/view-copies.md#when-the-tables-wait",
    text: ({ reason }: { reason: string }) => `All tables of the copy stay at their last commit. ${reason}`,
    repair: ({ connectorName }: { connectorName: string }) =>
      `Create or resume that view, or list the other views in \`moldau view-copy alter ${shellWord(connectorName)} --view NAME\`.`,
    cause:
      "A view was dropped or paused, has failed, or no longer follows commits. The other tables wait too, so that all show one commit. The incident ends by itself.",
    remedy: "Create or resume the view, or remove it from the copy with `moldau view-copy alter`.",
  },
  "unconverted-rows": {
    ...COPY_SCHEMA,
    text: ({ subject, rows, table }: Subject & { rows: number; table: string }) =>
      `The copy of ${subject} was rebuilt, and may lack or have rounded ${rows} of your rows. Their former values are saved in the target's table ${table}.`,
    cause: "A copy had rows of another writer, and the new type of a column cannot hold their values exactly.",
    ...repairedBy(
      "Insert the rows that you need again, drop the table with the saved rows, and acknowledge the incident.",
    ),
  },
  "blocked-partition": {
    workload: "Sink",
    subject: "PARTITION",
    text: ({ subject, error }: { subject: string; error: string }) =>
      `The partition ${subject} waits at a bad record, and the others continue. ${error}`,
    cause:
      "With `errors.isolate.partitions`, the target or a converter rejects a record. The incident ends by itself when the record is written.",
    ...repairedBy(
      "Change the target so that it accepts the record, which is tried again every 10 seconds. To skip it, stop the connector, and set the partition's offset with `moldau connect offsets`.",
    ),
  },
  "missed-records": {
    workload: "Sink",
    subject: "TOPIC",
    ifChanged: true,
    text: ({ partition, offset, nextOffset }: Reset) =>
      nextOffset > offset
        ? `The sink has missed offsets ${offset} to ${nextOffset - 1} of ${partition}, because retention or a deletion removed its next record.`
        : `${partition} ends before the sink's offset ${offset}, so the sink continues at offset ${nextOffset}.`,
    repair: ({ subject, connectorName, offset, nextOffset }: Subject & Reset) =>
      nextOffset > offset
        ? `Produce the records again; for change capture, \`moldau connect snapshot\` does that. Raise the retention of ${subject}, and run \`moldau workload acknowledge ${shellWord(connectorName)}\`.`
        : `To write the earlier records, stop the connector and move it back with \`moldau connect offsets ${shellWord(connectorName)} --set\`.`,
    cause: "Records were deleted before the sink read them, or a partition ends before the sink's offset.",
    remedy:
      "Produce the records again, or move the sink back with `moldau connect offsets`. Then acknowledge the incident.",
  },
  "truncated-log": {
    workload: "Sink",
    subject: "TOPIC",
    text: ({ offset, reason }: { offset: number; reason: string }) =>
      `The sink continues at offset ${offset}, because ${reason}.`,
    repair: ({ subject, connectorName }: Subject & { connectorName: string }) =>
      `The target may have records that the topic has lost, and a sink that identifies records by their offsets may omit the new ones. Compare the target with ${subject}, and run \`moldau workload acknowledge ${shellWord(connectorName)}\`.`,
    cause: "The log has lost records that the sink had read, so the target may have records that the topic lacks.",
    remedy: "Compare the target with the topic, and acknowledge the incident.",
  },
  rewound: {
    workload: "S3, HDFS or directory sink",
    subject: "TOPIC-PARTITION",
    ifChanged: true,
    text: ({ skipped }: { skipped: string }) => `${skipped} Their last file is gone.`,
    repair: ({ advice }: { advice: string }) => advice,
    cause: "The group was moved back, and the files of those records are gone.",
    remedy:
      "Stop the connector, remove the remaining files, and run `moldau connect offsets NAME --reset`. The incident then ends by itself.",
    page: "connect/s3.md",
  },
  mapping: {
    ...SEARCH,
    subject: "INDEX:FIELD",
    ifChanged: true,
    text: ({ mapping }: { mapping: string }) => `${mapping}, so queries and sums ignore the fractions of its values.`,
    repair: () => "Write to a new index, and reset the connector's offsets.",
    cause: "The index ignores the fractions of a field's values.",
    remedy: "Write to a new index, reset the connector's offsets, and acknowledge the incident.",
  },
  "skipped-documents": {
    ...SEARCH,
    subject: "INDEX",
    text: ({ position, error }: { position: string; error: string }) =>
      `Records are skipped, starting with ${position}, because the versions of their documents are not offsets. ${error}`,
    repair: () => "Set write.method=UPSERT or write to a new index, and reset the connector's offsets.",
    cause: "The index rejects new records as old, because the versions of their documents are not offsets.",
    remedy:
      "Set `write.method=UPSERT` or write to a new index, reset the connector's offsets, and acknowledge the incident.",
  },
  "taken-ids": {
    ...SEARCH,
    subject: "STREAM",
    text: ({ subject, position }: Subject & { position: string }) =>
      `The data stream ${subject} has other documents with the IDs of new records, which are skipped, starting with ${position}.`,
    repair: ({ hasOwnId }: { hasOwnId: boolean }) =>
      `${hasOwnId ? "Roll the data stream over" : "Set key.ignore=true"}, and move the connector back to that offset.`,
    cause: "A data stream has other documents with the IDs of new records, which are skipped.",
    remedy:
      "Roll the data stream over or set `key.ignore=true`, move the connector back, and acknowledge the incident.",
  },
  "moved-keys": {
    ...SEARCH,
    subject: "TOPIC",
    text: ({ subject, reason }: Subject & { reason: string }) =>
      `Keys of ${subject} have moved to other partitions, and ${reason}, so documents may be outdated.`,
    cause: "Keys have moved to other partitions, so documents may be outdated.",
    ...repairedBy(
      "When the sink has caught up, produce the latest record of each key again; for change capture, `moldau connect snapshot` does that. Then acknowledge the incident.",
    ),
  },
  "replaced-file": {
    workload: "File source",
    text: ({ file, position }: { file: string; position: number }) =>
      `${file} was truncated or replaced while the task was stopped or behind, and its folder has no copy. Any lines after byte ${position} of the old file are missing. The task reads the new file from the start.`,
    cause: "The file was truncated or replaced before all of its lines were read.",
    ...repairedBy("Produce those lines from an archive of the old file, if it had any, and acknowledge the incident."),
    page: "connect/file.md",
  },
  "split-line": {
    workload: "File source",
    text: ({ file, position }: { file: string; position: number }) =>
      `The line of ${file} that ends at byte ${position} was read before it was complete, so the topic also has its beginning as a record.`,
    cause: "A writer that the worker cannot see has paused within a line for longer than `last.line.wait.ms`.",
    ...repairedBy("Discard that record in its readers, raise last.line.wait.ms, and acknowledge the incident."),
    page: "connect/file.md",
  },
  "full-page": {
    ...HTTP,
    text: verbatim,
    repair: ({ offset }: { offset: string }) =>
      `Request larger pages, or set http.next.page.json.pointer to the URL of the next page. Then set the connector's offset to ${JSON.stringify({ offset })}.`,
    cause: "Records can no longer be reached, because they did not fit on a page.",
    remedy:
      "Request larger pages, or set `http.next.page.json.pointer`. Set the connector's offset back, and acknowledge the incident.",
  },
  "newest-first": {
    ...HTTP,
    text: ({ mode }: { mode: string }) =>
      `The API adds records at the start of its pages, so ${mode} misses them and repeats old ones.`,
    repair: () =>
      "Set http.offset.mode=CHAINING and http.offset.order=increasing, with http.offset.json.pointer for an id or a time, and reset the connector's offsets.",
    cause: "The API adds records at the start of its pages, so the source misses them.",
    remedy:
      "Set `http.offset.mode=CHAINING`, `http.offset.order=increasing` and `http.offset.json.pointer`. Reset the connector's offsets, and acknowledge the incident.",
  },
} as const satisfies Record<string, IncidentProblem>;
