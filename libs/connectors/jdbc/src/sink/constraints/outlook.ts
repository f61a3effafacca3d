/**
 * Looks ahead in the events to find the rows that a cascading delete must spare. Suppose that a parent was deleted and created
 * again, and a child was then updated to refer to it. If the delete event is repeated, the child in the target already refers
 * to the new parent, and would be deleted with its own children. The repeated update would restore the child, but not those
 * children.
 */
import { addTo } from "@moldau/base";
import { type Change, type FieldValue, rowIdOf } from "../changes";

/** Describes the parent that a row refers to. */
export interface Reference {
  readonly table: string;
  readonly columns: readonly string[];
  of(row: readonly FieldValue[]): string;
}

export class Outlook {
  private indexesByRow: Map<string, number[]> | undefined;
  /** For each foreign key, the indexes of the updates by the parent that they refer to. It is built on demand. */
  private readonly updatesByReference = new Map<string, Map<string, number[]>>();

  /** `changes` are those of a batch, followed by those that are still held. */
  constructor(private readonly changes: readonly Change[]) {}

  /** The keys of the rows that an update after `index` points to `parent`, and that are not created in between. */
  survivors(index: number, reference: Reference, parent: string): (readonly FieldValue[])[] {
    const { changes } = this;
    const id = JSON.stringify([reference.table, reference.columns]);
    if (!this.updatesByReference.has(id))
      this.updatesByReference.set(
        id,
        this.indexBy(
          ({ table, event, keys, others }) =>
            table === reference.table && event?.op === "u" && reference.of([...keys, ...others]),
        ),
      );
    return (this.updatesByReference.get(id)!.get(parent) ?? []).flatMap((at) => {
      if (at <= index) return [];
      this.indexesByRow ??= this.indexBy((change) => change.event !== undefined && rowIdOf(change));
      const next = this.indexesByRow.get(rowIdOf(changes[at]!))!.find((each) => each > index)!;
      return changes[next]!.event!.op === "c" ? [] : [changes[at]!.keys];
    });
  }

  private indexBy(keyOf: (change: Change) => string | false): Map<string, number[]> {
    const indexes = new Map<string, number[]>();
    for (const [at, change] of this.changes.entries()) {
      const key = keyOf(change);
      if (key !== false) addTo(indexes, key, at);
    }
    return indexes;
  }
}
