// Faults in the connectors for databases, which `npm run verify -- capture-model --mutants` must find.
import type { Fault } from "./mutant";

type Row = readonly [name: string, file: string, find: string, replace: string];

const faults: Readonly<Record<string, readonly Row[]>> = {
  postgresql: [
    ["large-values-are-not-read-again", "postgres/src/stream/reselect.ts", "after.includes(undefined) &&", "false &&"],
    ["deferrable-key-is-deleted", "postgres/src/stream/reselect.ts", "table.current.isKeyDeferrable", "false"],
    ["snapshot-ignores-row-filter", "postgres/src/catalog/tables.ts", "[rowFilter, ...conditions]", "conditions"],
    ["snapshot-ignores-column-list", "postgres/src/catalog/tables.ts", "numbers?.includes(number) ??", ""],
    ["only-partitions-are-published", "postgres/src/catalog/publication.ts", "used.has(oid)", "false"],
    ["shared-publication-is-narrowed", "postgres/src/catalog/publication.ts", "existing.mayBeShared", "false"],
    ["migration-is-not-reported", "postgres/src/events/migrations.ts", "cause && !isReadAgain", "false"],
    ["rewrite-is-not-reported", "postgres/src/events/storage-review.ts", "altered.length === 0", "true"],
    ["returned-partition-is-not-reported", "postgres/src/events/storage-review.ts", "if (returned)", "if (false)"],
    ["brief-partition-is-not-reported", "postgres/src/stream/stream-tables.ts", "table && message.partition", "false"],
    ["attached-rows-are-not-reported", "postgres/src/events/storage-review.ts", "if (attached)", "if (false)"],
    ["snapshot-ends-after-one-chunk", "postgres/src/snapshot/table-chunks.ts", "tuples.length === rowsMax", "false"],
    ["idle-table-is-not-reported", "postgres/src/events/written-tables.ts", "|| isSettled", "|| true"],
    ["catalog-is-stored-after-rows", "postgres/src/snapshot/snapshot.ts", "isBarrier: true", "isBarrier: false"],
    ["real-value-counts-as-placeholder", "jdbc/src/sink/changes.ts", "isLiteral(record, name)", "false"],
    ["added-column-has-no-default", "jdbc/src/sink/target-table.ts", "${this.defaultOf(field)}", ""],
    ["superseded-row-is-inserted", "jdbc/src/sink/statements.ts", 'change.partial === "superseded"', "false"],
    ["copy-checks-foreign-keys", "jdbc/src/sink/sink-task.ts", "unchecked.add(name)", "void 0"],
  ],
  mariadb: [
    ["cascades-are-out-of-order", "jdbc/src/sink/sink-task.ts", "held.size > 0 &&", "false &&"],
    ["upsert-overwrites-other-row", "jdbc/src/sink/statements.ts", "isChecked && id", "false"],
    ["rollback-is-published", "mysql/src/binlog/rollbacks.ts", "this.undo(0)", "void 0"],
    ["savepoint-undoes-everything", "mysql/src/binlog/rollbacks.ts", "this.savepoints?.get(savepoint) ?? 0", "0"],
    ["prepared-counts-as-committed", "mysql/src/binlog/rollbacks.ts", "event.body[0] ?", "true ?"],
    ["column-position-is-ignored", "mysql/src/history/outline.ts", "if (after === undefined) continue;", "continue;"],
    [
      "offset-lacks-schema-version",
      "mysql/src/capture/change-stream.ts",
      "this.schemaVersion = this.options.history.mark;",
      "",
    ],
    ["new-column-is-not-reported", "mysql/src/capture/migrations.ts", "edit.from === edit.name", "true"],
    ["position-is-stored-after-rows", "mysql/src/snapshot/read-snapshot.ts", "isBarrier: true", "isBarrier: false"],
    ["snapshot-key-has-other-digits", "mysql/src/capture/captured-table.ts", "key.includes(column.name)", "false"],
    ["chunk-overwrites-newer-event", "change-capture/src/incremental/chunk-window.ts", "void this.rows.delete(id)", ""],
  ],
};

/** Few seeds have the events that these faults need. The hunt uses one of the model's focuses, or only its copy with constraints. */
const FOCUS_NAMES: Readonly<Record<string, string>> = {
  "deferrable-key-is-deleted": "deferrable-key",
  "only-partitions-are-published": "new-partition",
  "migration-is-not-reported": "dropped-default",
  "rewrite-is-not-reported": "rewrite",
  "attached-rows-are-not-reported": "attached-partition",
  "returned-partition-is-not-reported": "returned-partition",
  "brief-partition-is-not-reported": "brief-partition",
  "idle-table-is-not-reported": "idle-table",
  "catalog-is-stored-after-rows": "early-migration",
  "added-column-has-no-default": "new-default",
  "superseded-row-is-inserted": "large-values",
  "copy-checks-foreign-keys": "constraints",
  "cascades-are-out-of-order": "constraints",
  "upsert-overwrites-other-row": "constraints",
  "new-column-is-not-reported": "idle-mysql-table",
  "snapshot-key-has-other-digits": "timestamp-key",
};

export const captureMutants = Object.entries(faults).flatMap(([server, list]) =>
  list.map(([name, file, find, replace]): Fault & { server: string; focus: string | undefined } => ({
    server,
    name,
    focus: FOCUS_NAMES[name],
    file: `libs/connectors/${file}`,
    find,
    replace,
  })),
);
