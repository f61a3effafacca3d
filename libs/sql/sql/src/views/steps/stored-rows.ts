// Multisets in a store, with an entry for each distinct row. Stored views depend on this format:
//
//   key:   a prefix, a line break, and the row's text or the digest of a long one
//   value: the number of copies, the number of partners in an outer join, and the text of a long row
import { assert } from "@moldau/base";
import type { Environment } from "../../functions";
import type { TextStore } from "./changes";

const KEY_TEXT_MAX = 120;
const COPIES_MAX = 250_000;
const CHARACTERS_MAX = 32 << 20;

export interface StoredRow {
  readonly id: string;
  readonly text: string;
  readonly count: number;
  readonly partners: number;
}

export function digestOf(text: string, { digest, toBytes, toText }: Environment): string {
  return toText(digest("sha256", toBytes(text, "utf8")).subarray(0, 18), "base64");
}

export class StoredRows {
  constructor(
    private readonly store: TextStore,
    private readonly environment: Environment,
  ) {}

  /** Returns the earlier number of copies. */
  add(prefix: string, { text, weight }: { readonly text: string; readonly weight: number }, partners = 0): number {
    const id = `${prefix}\n${text.length > KEY_TEXT_MAX ? digestOf(text, this.environment) : text}`;
    const before = parseInt(this.store.get(id) ?? "0");
    assert(before + weight >= 0, "a view removes only rows that it has added");
    this.put({ id, text, count: before + weight, partners });
    return before;
  }

  put({ id, text, count, partners }: StoredRow): void {
    this.store.put(id, count === 0 ? null : `${count} ${partners} ${text.length > KEY_TEXT_MAX ? text : ""}`);
  }

  /** The rows of a prefix, and of its extensions after a line break, in the order of their ids. */
  scan(prefix: string): Iterable<StoredRow> {
    return rowsIn(this.store.prefixScan(`${prefix}\n`));
  }

  /** The rows of the extensions from `first` to `last`, both included. Extensions are hexadecimal digits. */
  between(prefix: string, first: string, last: string): Iterable<StoredRow> {
    return rowsIn(this.store.range(`${prefix}\n${first}`, `${prefix}\n${last}g`));
  }

  /** The text of each copy of each row of a prefix, sorted. `subject` names the rows if they are too many for memory. */
  copies(prefix: string, subject: string): string[] {
    const texts: string[] = [];
    let characters = 0;
    for (const { text, count } of this.scan(prefix)) {
      characters += text.length;
      if (texts.length + count > COPIES_MAX || characters > CHARACTERS_MAX)
        throw new Error(
          `${subject} has more than ${COPIES_MAX} rows or ${CHARACTERS_MAX >> 20} MiB. Create the view again with smaller groups, or aggregate the rows first.`,
        );
      for (let copy = 0; copy < count; copy++) texts.push(text);
    }
    return texts.sort();
  }
}

function* rowsIn(entries: ReturnType<TextStore["all"]>): Iterable<StoredRow> {
  for (const { key: id, value } of entries) {
    const second = value.indexOf(" ") + 1;
    const text = value.slice(value.indexOf(" ", second) + 1) || id.slice(id.lastIndexOf("\n") + 1);
    yield { id, text, count: parseInt(value), partners: parseInt(value.slice(second)) };
  }
}
