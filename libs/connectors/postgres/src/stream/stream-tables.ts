// The queries that messages need before they can be translated: the definitions of their tables, and missing values.
import { columnsAlteredSince } from "../catalog/storage";
import { ancestorsOf, describeTable } from "../catalog/tables";
import { describeTypes } from "../catalog/types";
import type { CapturedTable } from "../events/captured-table";
import { noteUncaptured, noteVersion } from "../events/migrations";
import { noteChanged } from "../events/storage-review";
import type { TaskScope } from "../events/task-scope";
import { noteWritten } from "../events/written-tables";
import type { Relation, RowChange, WalMessage } from "./pgoutput";
import { tableOfRelation } from "./relation-table";
import { LOOKUPS_MAX, needsLookup, reselect, vacatesDeferrableKey } from "./reselect";
import type { SideConnection } from "./side-connection";

export class StreamTables {
  private readonly tables = new WeakMap<Relation, CapturedTable | null>();
  private readonly written = new WeakSet<CapturedTable>();
  private transaction = { commitLsn: 0, txId: 0 };

  constructor(
    private readonly scope: TaskScope,
    private readonly side: SideConnection,
  ) {}

  /** For a relation of a prepared message. Null if the table is not captured. */
  of(relation: Relation): CapturedTable | null {
    return this.tables.get(relation)!;
  }

  /** Removes the first messages from `waiting`, and returns them ready for translation. */
  async prepare(waiting: WalMessage[]): Promise<WalMessage[]> {
    const incomplete: RowChange[] = [];
    let count = 0;
    while (count < waiting.length && incomplete.length < LOOKUPS_MAX) {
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
        if (table && needsLookup(this.scope, table, message)) incomplete.push(message);
      } else if (message.kind === "BEGIN") {
        this.side.received(message.txId);
        this.transaction = message;
      } else if (message.kind === "TRUNCATE")
        for (const relation of message.relations) if (!this.tables.has(relation)) await this.describe(relation);
    }
    const messages = waiting.splice(0, count);
    if (incomplete.length === 0) return messages;
    const completed = await this.complete(incomplete);
    return messages.map((message) => completed.get(message) ?? message);
  }

  private async complete(changes: readonly RowChange[]): Promise<Map<WalMessage, RowChange>> {
    const { scope, side } = this;
    const completed = new Map<WalMessage, RowChange>();
    if (!(await side.untilVisible())) {
      // A placeholder is better than a value from before the change. A deferrable key has no such substitute.
      if (!changes.some((change) => vacatesDeferrableKey(this.of(change.relation)!, change))) return completed;
      throw new Error(
        "A transaction that changed a deferrable key is not visible yet. Check the synchronous standby servers.",
      );
    }
    for (const relation of new Set(changes.map((change) => change.relation))) {
      const ofTable = changes.filter((change) => change.relation === relation);
      const results = await reselect(scope, await side.open(), this.of(relation)!, ofTable);
      ofTable.forEach((change, index) => completed.set(change, results[index]!));
    }
    return completed;
  }

  private async withAncestors(relation: Relation) {
    await this.side.untilVisible();
    return { ...relation, ancestors: await ancestorsOf(this.scope, await this.side.open(), relation) };
  }

  private async describe(relation: Relation): Promise<CapturedTable | null> {
    const { scope, side } = this;
    let table: CapturedTable | null = null;
    const placed = scope.capture.captures(relation) && (await this.withAncestors(relation));
    if (placed && scope.capture.captures(placed)) {
      const connection = await side.open();
      const types = await describeTypes(
        connection,
        relation.columns.map(({ typeOid }) => typeOid),
      );
      table = tableOfRelation(scope, placed, await describeTable(scope, connection, relation.oid), types);
      const { commitLsn, txId } = this.transaction;
      noteVersion(scope, table, {
        commitLsn,
        altered: await columnsAlteredSince(connection, { oid: relation.oid, txId }),
      });
    } else noteUncaptured(scope, relation);
    this.tables.set(relation, table);
    return table;
  }
}
