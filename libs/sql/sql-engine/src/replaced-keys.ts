// When the primary key of a table changes, its capture deletes all rows and writes them again with the new key. A table that was
// declared since then loses nothing by skipping the earlier records. One that was declared before cannot read the later ones.
import { REPLACED_KEY_HEADER } from "@moldau/extensions";
import { ValueError } from "@moldau/rows";
import type { Sample } from "./ports";

/** The key of a record in a capture's topic does not fit the declared key. */
export class OtherKey extends ValueError {
  constructor(
    reason: string,
    readonly keySinceMs: number,
  ) {
    super(`${reason}; the primary key of the database's table has changed`);
  }
}

type Written = Pick<Sample, "timestampMs" | "headers">;

export function deletesReplacedKey({ headers = [] }: Written): boolean {
  return headers.some(({ name }) => name === REPLACED_KEY_HEADER);
}

/** Whether the error only means that the record belongs to an earlier key. */
export function hasReplacedKey(error: unknown, record: Written): boolean {
  return error instanceof OtherKey && ((record.timestampMs ?? 0) <= error.keySinceMs || deletesReplacedKey(record));
}

/** Whether an unreadable key is one that the table has had before its declaration, or one that it has got since. */
export function keyErrorOf(error: unknown, record: Written): "replaced" | "changed" | undefined {
  if (!(error instanceof OtherKey)) return undefined;
  return hasReplacedKey(error, record) ? "replaced" : "changed";
}
