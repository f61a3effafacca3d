// A view with a single task has a store in which earlier releases withheld the changes of an unfinished database transaction. Their
// input is committed, so the task applies them before any other change. Nothing is added to the store.
//
//   key:   the text of a row's key
//   value: a line with 1 if the topic has the key from an earlier query, and otherwise 0; then a line with each change's weight and row
import type { RowText } from "../../planner/internal-serde";
import type { KeyChanges, NetChange, TextStore } from "./changes";

/** The keys of rows begin with it. */
const FIRST_KEY = "[";
const PAGE_KEYS = 256;

/** Yields the withheld changes, and deletes them. The second input of a key is not empty if an earlier query wrote that key. */
export function* takeWithheld(store: TextStore, texts: { keys: RowText; rows: RowText }): Iterable<KeyChanges> {
  const changeOf = (line: string): NetChange => {
    const text = line.slice(line.indexOf(" ") + 1);
    return { row: texts.rows.parse(text), text, weight: parseInt(line) };
  };
  for (let from: string | undefined = FIRST_KEY; from !== undefined;) {
    const page: { key: string; value: string }[] = Iterator.from(store.range(from, null)).take(PAGE_KEYS).toArray();
    for (const { key: text, value } of page) {
      store.put(text, null);
      const [isInherited, ...lines] = value.split("\n");
      const key = texts.keys.parse(text);
      yield { key, text, inputs: [lines.map(changeOf), isInherited === "1" ? [{ row: key, text, weight: 1 }] : []] };
    }
    from = page.at(-1)?.key;
  }
}
