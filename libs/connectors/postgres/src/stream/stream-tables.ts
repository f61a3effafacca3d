/**
 * Prepares messages of the replication stream for their translation, which is synchronous. It runs the queries that they need
 * on the *side* connection, an ordinary one beside the stream: it describes each new relation (a version of a table), computes
 * the generated columns that the server does not send, and looks up missing large values.
 */
import { addTo } from "@moldau/base";
import { describeGenerations } from "../catalog/generations";
import { columnsAlteredSince } from "../catalog/storage";
import { ancestorsOf, describeTable, isCopyOfView, type TableDefinition } from "../catalog/tables";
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

export class StreamTables {
  private readonly tables = new WeakMap<Relation, CapturedTable | null>();
  /** The generated columns, by the relation that the server has sent. */
  private readonly generated = new WeakMap<Relation, GeneratedColumns>();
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
    for (const relation of this.provisional) {
      if (this.locked.isResting(relation.oid)) continue;
      this.provisional.delete(relation);
      this.tables.delete(relation);
    }
    const incomplete: RowChange[] = [];
    const widened = new Map<GeneratedColumns, RowChange[]>();
    let [count, lookups] = [0, 0];
    while (count < waiting.length && lookups < LOOKUPS_MAX) {
      const message = waiting[count++]!;
      if ("relation" in message) {
        const table = this.tables.has(message.relation)
          ? this.of(message.relation)
          : await this.describe(message.relation);
        if (table && message.after && !this.written.has(table)) {
          this.written.add(table);
          noteWritten(this.scope, table);
          noteChanged(this.scope, message.relation);
        }
        if (table && message.partition) noteChanged(this.scope, message.relation, message.partition);
        const generated = this.generated.get(message.relation);
        if (generated) {
          const change = generated.widen(message);
          waiting[count - 1] = change;
          addTo(widened, generated, change);
          if (change.after && !generated.completes(change.after, table!.usedIndexes)) lookups++;
        } else if (table && needsLookup(this.scope, table, message)) {
          incomplete.push(message);
          lookups++;
        }
      } else if (message.kind === "BEGIN") {
        this.side.received(message.txId);
        this.transaction = message;
      } else if (message.kind === "TRUNCATE")
        for (const relation of message.relations) if (!this.tables.has(relation)) await this.describe(relation);
    }
    const messages = waiting.splice(0, count);
    for (const [generated, changes] of widened) {
      const table = this.of(generated.relation)!;
      await generated.compute(await this.side.open(), changes, table.usedIndexes);
      for (const change of changes) if (needsLookup(this.scope, table, change)) incomplete.push(change);
    }
    if (incomplete.length === 0) return messages;
    const completed = await this.complete(incomplete);
    return messages.map((message) => completed.get(message) ?? message);
  }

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
      const results = await this.unlessLocked(connection, relation, () =>
        reselect(scope, connection, this.of(relation)!, ofTable),
      );
      if (results) ofTable.forEach((change, index) => completed.set(change, results[index]!));
      else noteUnread(scope, relation);
    }
    return completed;
  }

  /** Only a capture repairs what its events lack, so any other connector waits for the table. */
  private unlessLocked<T>(connection: Connection, { oid }: Relation, work: () => Promise<T>): Promise<T | undefined> {
    return this.scope.capture.states.repairs ? this.locked.attempt(connection, oid, work) : work();
  }

  private async generatedColumns(connection: Connection, relation: Relation, current: TableDefinition) {
    const generations = await this.unlessLocked(connection, relation, () =>
      describeGenerations(connection, relation.oid),
    );
    if (generations === undefined) this.provisional.add(relation);
    return new GeneratedColumns(relation, current, generations ?? []);
  }

  private async withAncestors(relation: Relation) {
    await this.side.untilVisible();
    return { ...relation, ancestors: await ancestorsOf(this.scope, await this.side.open(), relation) };
  }

  private async describe(relation: Relation): Promise<CapturedTable | null> {
    const { scope, side } = this;
    let table: CapturedTable | null = null;
    const withParents = scope.capture.captures(relation) && (await this.withAncestors(relation));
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
      noteVersion(scope, table, {
        commitLsn,
        altered: await columnsAlteredSince(connection, { oid: relation.oid, txId }),
      });
    } else noteUncaptured(scope, relation, this.transaction.commitLsn);
    this.tables.set(relation, table);
    return table;
  }
}
