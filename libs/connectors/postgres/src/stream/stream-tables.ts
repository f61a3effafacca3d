/**
 * Prepares messages of the replication stream for their translation, which is synchronous. It runs the queries that they need
 * on the *side* connection, an ordinary one beside the stream: it describes each new relation (a version of a table), computes
 * the generated columns that the server does not send, and looks up missing large values.
 *
 * The stream has no messages for DDL. The `note…` functions therefore record in the task's state what the stream has shown of
 * each table. A periodic *review* compares that with the catalog, and marks a table as *suspect* if its rows may differ from
 * their events. A *capture*, which is a connector that keeps a copy of each table in a topic, then repairs that topic.
 */
import { addTo } from "@moldau/base";
import { describeGenerations } from "../catalog/generations";
import { columnsAlteredSince } from "../catalog/storage";
import { ancestorsOf, describeTable, isCopyOfView, splitsKeylessTables, type TableDefinition } from "../catalog/tables";
import { describeTypes } from "../catalog/types";
import type { Connection } from "../connection/connection";
import type { CapturedTable } from "../events/captured-table";
import { noteUncaptured, noteVersion } from "../events/migrations";
import { noteChanged } from "../events/storage-review";
import type { TaskScope } from "../events/task-scope";
import { noteWritten } from "../events/written-tables";
import { GeneratedColumns } from "./generated-columns";
import { LockedTables } from "./locked-tables";
import type { Relation, RowChange, WalMessage } from "./pgoutput";
import { tableOfRelation } from "./relation-table";
import { LOOKUPS_MAX, needsLookup, noteUnread, reselect, vacatesDeferrableKey } from "./reselect";
import type { SideConnection } from "./side-connection";

/** The queries that the messages of one call of `prepare` still need. */
interface PendingQueries {
  /** The *widened* changes: those whose rows have been given empty places for the generated columns. */
  readonly widened: Map<GeneratedColumns, RowChange[]>;
  /** The changes whose rows must be looked up in their table. */
  readonly incomplete: RowChange[];
}

export class StreamTables {
  private readonly tables = new WeakMap<Relation, CapturedTable | null>();
  /** The generated columns, by the relation that the server has sent. */
  private readonly generated = new WeakMap<Relation, GeneratedColumns>();
  /** The versions of tables that have had an insert or an update. */
  private readonly written = new WeakSet<CapturedTable>();
  private readonly locked = new LockedTables();
  /** The relations whose generated columns have no expressions, because their tables were locked. */
  private readonly provisional = new Set<Relation>();
  private transaction = { commitLsn: 0, txId: 0 };

  constructor(
    private readonly scope: TaskScope,
    private readonly side: SideConnection,
  ) {}

  /** Returns the table of a relation of a prepared message. Null if the table is not captured. */
  of(relation: Relation): CapturedTable | null {
    return this.tables.get(relation)!;
  }

  /** Removes the first messages from `waiting`, and returns them ready for translation. */
  async prepare(waiting: WalMessage[]): Promise<WalMessage[]> {
    this.forgetProvisional();
    const pending: PendingQueries = { widened: new Map(), incomplete: [] };
    const messages = await this.takeMessages(waiting, pending);
    if (pending.widened.size > 0) await this.computeGenerated(pending);
    if (pending.incomplete.length === 0) return messages;
    const completed = await this.complete(pending.incomplete);
    return messages.map((message) => completed.get(message) ?? message);
  }

  /**
   * Forgets the relations that were described while their tables were locked, so that they are described again. A table that
   * *is resting* was found locked a moment ago, and is not tried again yet.
   */
  private forgetProvisional(): void {
    for (const relation of this.provisional) {
      if (this.locked.isResting(relation.oid)) continue;
      this.provisional.delete(relation);
      this.tables.delete(relation);
    }
  }

  /**
   * Removes messages from `waiting` until they need `LOOKUPS_MAX` lookups. It describes their new relations, replaces changes
   * with their widened form, and adds the remaining work to `pending`.
   */
  private async takeMessages(waiting: WalMessage[], pending: PendingQueries): Promise<WalMessage[]> {
    let [count, lookups] = [0, 0];
    while (count < waiting.length && lookups < LOOKUPS_MAX) {
      const message = waiting[count++]!;
      if ("relation" in message) {
        const table = this.tables.has(message.relation)
          ? this.of(message.relation)
          : await this.describe(message.relation);
        this.noteForReview(table, message);
        const generated = this.generated.get(message.relation);
        if (generated) {
          const change = generated.widen(message);
          // The `splice` below returns the widened change in the place of the original.
          waiting[count - 1] = change;
          addTo(pending.widened, generated, change);
          if (change.after && !generated.completes(change.after, table!.usedIndexes)) lookups++;
        } else if (table && needsLookup(table, message)) {
          pending.incomplete.push(message);
          lookups++;
        }
      } else if (message.kind === "BEGIN") {
        this.side.received(message.txId);
        this.transaction = message;
      } else if (message.kind === "TRUNCATE")
        for (const relation of message.relations) if (!this.tables.has(relation)) await this.describe(relation);
    }
    return waiting.splice(0, count);
  }

  /**
   * `noteWritten` stores the columns of the latest written row, so that the review finds columns that were added or renamed
   * later. `noteChanged` remembers a table or partition that has had events before any review has seen it.
   */
  private noteForReview(table: CapturedTable | null, message: RowChange): void {
    if (table && message.after && !this.written.has(table)) {
      this.written.add(table);
      noteWritten(this.scope, table);
      noteChanged(this.scope, message.relation);
    }
    if (table && message.partition) noteChanged(this.scope, message.relation, message.partition);
  }

  /** Fills in the generated columns of the widened changes. A change that still needs a lookup is added to `incomplete`. */
  private async computeGenerated({ widened, incomplete }: PendingQueries): Promise<void> {
    for (const [generated, changes] of widened) {
      const table = this.of(generated.relation)!;
      await generated.compute(await this.side.open(), changes, table.usedIndexes);
      for (const change of changes) if (needsLookup(table, change)) incomplete.push(change);
    }
  }

  /**
   * Looks up the rows of these changes, and returns the completed form of each change that could be read. For the others,
   * `noteUnread` marks the table of a capture as suspect.
   */
  private async complete(changes: readonly RowChange[]): Promise<Map<WalMessage, RowChange>> {
    const { scope, side } = this;
    const completed = new Map<WalMessage, RowChange>();
    const relations = new Set(changes.map((change) => change.relation));
    if (!(await side.untilVisible())) {
      // A placeholder is better than a value from before the change. A deferrable key has no such substitute.
      if (changes.some((change) => vacatesDeferrableKey(this.of(change.relation)!, change)))
        throw new Error(
          "A transaction that changed a deferrable key is not visible yet. Check the synchronous standby servers.",
        );
      for (const relation of relations) noteUnread(scope, relation);
      return completed;
    }
    for (const relation of relations) {
      const ofTable = changes.filter((change) => change.relation === relation);
      const connection = await side.open();
      const results = await this.locked.attempt(connection, relation.oid, () =>
        reselect(scope, connection, this.of(relation)!, ofTable),
      );
      if (results) ofTable.forEach((change, index) => completed.set(change, results[index]!));
      else noteUnread(scope, relation);
    }
    return completed;
  }

  private async generatedColumns(connection: Connection, relation: Relation, current: TableDefinition) {
    const generations = await this.locked.attempt(connection, relation.oid, () =>
      describeGenerations(connection, relation.oid),
    );
    if (generations === undefined) this.provisional.add(relation);
    return new GeneratedColumns(relation, current, generations ?? []);
  }

  private async withAncestors(relation: Relation) {
    await this.side.untilVisible();
    return { ...relation, ancestors: await ancestorsOf(this.scope, await this.side.open(), relation) };
  }

  /** Describes a new relation, and remembers the result. Returns null if its table is not captured. */
  private async describe(relation: Relation): Promise<CapturedTable | null> {
    const { scope, side } = this;
    let table: CapturedTable | null = null;
    // The first test avoids a query for a table that the filters exclude by its own name. The second also applies
    // the filters to the tables above a partition.
    const mayBeCaptured = splitsKeylessTables(scope.config) || scope.capture.captures(relation);
    const withParents = mayBeCaptured && (await this.withAncestors(relation));
    if (withParents && scope.capture.captures(withParents)) {
      const connection = await side.open();
      if (await isCopyOfView(connection, relation.oid)) {
        this.tables.set(relation, null);
        return null;
      }
      // The server has applied the row filter to the stream.
      const current = await describeTable(scope, connection, relation.oid, { withRowFilter: false });
      const generated = current.unsent.length > 0 && (await this.generatedColumns(connection, relation, current));
      const { columns } = generated ? generated.relation : relation;
      const types = await describeTypes(
        connection,
        columns.map(({ typeOid }) => typeOid),
      );
      table = tableOfRelation(scope, { ...withParents, columns }, current, types);
      if (generated) {
        this.generated.set(relation, generated);
        this.tables.set(generated.relation, table);
      }
      const { commitLsn, txId } = this.transaction;
      // This compares the version with the previous one, and marks the table as suspect if a migration may have changed its rows.
      noteVersion(scope, table, {
        commitLsn,
        altered: await columnsAlteredSince(connection, { oid: relation.oid, txId }),
      });
    } else {
      // This detects a table that a rename moves out of the filters, or into them.
      noteUncaptured(scope, relation, this.transaction.commitLsn);
    }
    this.tables.set(relation, table);
    return table;
  }
}
