/**
 * Decides which actions of foreign keys (cascades) the sink must perform for a change event. MySQL logs no events for the rows
 * that such an action changes, and the sink writes with the target's foreign keys turned off. The keys come from a header of
 * the event, or else from the target's catalog. This module also reports an incident if a cascade has run out of the source's
 * order.
 */
import { isDeepStrictEqual } from "node:util";
import { reportIncident, type TaskContext } from "@moldau/connect";
import { cascadesFrom, type ForeignKey } from "@moldau/connectors-kit";
import { incident } from "@moldau/problems";
import { type Change, isFromMysql, partitionOf, rowBefore } from "../changes";
import type { Target } from "../target";
import type { RowEdit } from "./cascades";
import { isEarlier, momentOf } from "./source-order";

export interface Cascade {
  readonly edit: RowEdit;
  readonly keys: readonly ForeignKey[];
}

export class ForeignKeys {
  /** By table: the last change that was written to it, and the last change whose actions have reached it. */
  private readonly written = new Map<string, Change>();
  private readonly reached = new Map<string, Change>();
  private readonly reported = new Set<string>();

  constructor(private readonly context: TaskContext<unknown>) {}

  /** Whether the table takes part in actions that the source does not log. */
  async needsOrder(target: Target, change: Change): Promise<boolean> {
    if (!isFromMysql(change)) return false;
    const keys = change.cascades ?? (await target.foreignKeys(change.table));
    return keys.some(({ table, parent }) => table === change.table || parent === change.table);
  }

  /** The actions of a batch, by the change that sets them off. */
  async cascadesOf(target: Target, changes: readonly Change[]): Promise<Map<Change, Cascade>> {
    const cascades = new Map<Change, Cascade>();
    const byTable = new Map<string, readonly ForeignKey[]>();
    for (const [index, change] of changes.entries()) {
      const { table, event, kind, newKey } = change;
      if (event?.op !== "d" && !(event?.op === "u" && event.before)) continue;
      if (!change.cascades && !byTable.has(table)) byTable.set(table, await this.keysOfCopy(target, change));
      const keys = change.cascades ?? byTable.get(table)!;
      if (keys.length === 0) continue;
      const before = rowBefore(change);
      // A change of the key is a delete event, perhaps a tombstone, and a create event.
      const creationUnderNewKey = () =>
        newKey && changes.slice(index + 1, index + 3).find((each) => isCreationFor(change, each));
      const write = kind === "write" ? change : creationUnderNewKey();
      const after = write ? [...write.keys, ...write.others] : newKey;
      const referenced = keys
        .flatMap((key) => (key.parent === table ? key.parentColumns : []))
        .map((name) => name.toLowerCase());
      const changesReferencedValue = ({ name, value }: (typeof before)[number]): boolean =>
        referenced.includes(name.toLowerCase()) &&
        !isDeepStrictEqual(value, before.find((each) => each.name === name)?.value);
      if (!after || after.some(changesReferencedValue)) cascades.set(change, { edit: { table, before, after }, keys });
    }
    return cascades;
  }

  /** Call it for each batch that was written. An action that was taken out of order may have reached the wrong rows. */
  checkOrder(changes: readonly Change[], cascades: ReadonlyMap<Change, Cascade>): void {
    for (const change of changes.filter(isFromMysql)) {
      const arrivesAfterLater = (other: Change | undefined): boolean =>
        other !== undefined &&
        partitionOf(other.position) !== partitionOf(change.position) &&
        isEarlier(momentOf(change)!, momentOf(other)!);
      if (arrivesAfterLater(this.reached.get(change.table))) this.reportDisorder(change.table);
      for (const { table } of cascades.get(change)?.keys ?? []) {
        if (this.context.taskCount > 1 || arrivesAfterLater(this.written.get(table))) this.reportDisorder(table);
        this.reached.set(table, change);
      }
      this.written.set(change.table, change);
    }
  }

  private reportDisorder(table: string): void {
    if (this.reported.has(table)) return;
    this.reported.add(table);
    reportIncident(this.context.log, incident("unordered-cascade", { subject: table }));
  }

  /**
   * Returns the copy's foreign keys whose actions the sink must repeat. PostgreSQL logs the rows that actions change, so with
   * that source only the tables that the sink does not copy need them.
   */
  private async keysOfCopy(target: Target, change: Change): Promise<ForeignKey[]> {
    const all = await target.foreignKeys(change.table);
    if (isFromMysql(change)) return cascadesFrom(change.table, all);
    const plain = (name: string): string => name.toLowerCase().replace(/\W/g, "_");
    const topics = this.context.properties.topics?.split(",").map((topic) => plain(topic.trim())) ?? [];
    const hasTopic = (table: string): boolean =>
      topics.some((topic) => topic.endsWith(plain(table.split(".").at(-1)!)));
    return hasTopic(change.table)
      ? cascadesFrom(
          change.table,
          all.filter(({ table }) => !hasTopic(table)),
        )
      : [];
  }
}

/** Whether `other` is the create event that completes a change of the key. */
function isCreationFor(deletion: Change, other: Change): boolean {
  return other.event?.op === "c" && isDeepStrictEqual(other.event.source, deletion.event!.source);
}
