// Looks ahead in the events to find the rows that a cascade must spare. When a delete is repeated, rows of the copy can refer
// to a later parent with the same key. Their own events would restore them after the cascade, but would not restore their
// children.
import { addTo } from "@moldau/base";
import { type Change, type FieldValue, rowIdOf } from "../changes";

/** Describes the parent that a row refers to. */
export interface Reference {
  readonly table: string;
  readonly columns: readonly string[];
  of(row: readonly FieldValue[]): string;
}

export class Outlook {
  private places: Map<string, number[]> | undefined;
  private readonly updates = new Map<string, Map<string, number[]>>();

  /** `changes` are those of a batch, followed by those that are still held. */
  constructor(private readonly changes: readonly Change[]) {}

  /** The keys of the rows that an update after `index` points to `parent`, and that are not created in between. */
  survivors(index: number, reference: Reference, parent: string): (readonly FieldValue[])[] {
    const { changes } = this;
    const id = JSON.stringify([reference.table, reference.columns]);
    if (!this.updates.has(id))
      this.updates.set(
        id,
        this.indexBy(
          ({ table, event, keys, others }) =>
            table === reference.table && event?.op === "u" && reference.of([...keys, ...others]),
        ),
      );
    return (this.updates.get(id)!.get(parent) ?? []).flatMap((at) => {
      if (at <= index) return [];
      this.places ??= this.indexBy((change) => change.event !== undefined && rowIdOf(change));
      const next = this.places.get(rowIdOf(changes[at]!))!.find((each) => each > index)!;
      return changes[next]!.event!.op === "c" ? [] : [changes[at]!.keys];
    });
  }

  private indexBy(keyOf: (change: Change) => string | false): Map<string, number[]> {
    const places = new Map<string, number[]>();
    for (const [at, change] of this.changes.entries()) {
      const key = keyOf(change);
      if (key !== false) addTo(places, key, at);
    }
    return places;
  }
}
