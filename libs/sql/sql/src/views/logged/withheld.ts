// Withholds the changes of a view's result until its task has reached a commit of the database. Changes that precede the last batch wait
// in a store, so a transaction of any size can span commits of the task. Stored views depend on this format:
//
//   key:   the text of a row's key
//   value: a line with 1 if the topic has the key from an earlier query, and otherwise 0; then a line with each change's weight and row
import { barrierOfTask, type Step } from "@moldau/topology";
import type { RowText } from "../../planner/internal-serde";
import type { KeyChanges, NetChange, TextStore } from "./changes";

/** The key of an entry that exists while the result is that of one commit. It precedes the keys of rows. */
export const WHOLE_MARK = "#";
const FIRST_KEY = "[";
const RELEASED_KEYS_MAX = 256;

interface Withholding {
  readonly step: Step;
  readonly store: TextStore;
  readonly keys: RowText;
  readonly rows: RowText;
}

/**
 * Wraps `apply`. Changes pass at once if they are the last before a database commit (`isLast`) and nothing is withheld.
 * Others are stored, and released in portions when the task reaches the commit. The first input of a key has its changes,
 * and the second is not empty if an earlier query wrote that key to the topic.
 */
export function withheld(
  { step, store, keys, rows }: Withholding,
  apply: (changes: KeyChanges) => void,
): (changes: KeyChanges, isLast: boolean) => void {
  /** A lower bound of the withheld keys in the store. Undefined if nothing is withheld. */
  let nextWithheldKey: string | undefined = FIRST_KEY;
  let isWhole = store.get(WHOLE_MARK) !== null;
  const weightsOf = (stored: string) =>
    stored
      .split("\n")
      .slice(1)
      .map((line) => [line.slice(line.indexOf(" ") + 1), parseInt(line)] as const);

  const release = (from: string): string | undefined => {
    const entries = [];
    for (const entry of store.range(from, null)) {
      entries.push(entry);
      if (entries.length > RELEASED_KEYS_MAX) break;
    }
    for (const { key: text, value } of entries.slice(0, RELEASED_KEYS_MAX)) {
      store.put(text, null);
      const key = keys.parse(text);
      const changes = weightsOf(value).map(([each, weight]): NetChange => ({
        row: rows.parse(each),
        text: each,
        weight,
      }));
      apply({ key, text, inputs: [changes, value[0] === "1" ? [{ row: key, text, weight: 1 }] : []] });
    }
    return entries[RELEASED_KEYS_MAX]?.key;
  };
  step.task.shared(barrierOfTask).releases.push(() => {
    if (nextWithheldKey !== undefined) nextWithheldKey = release(nextWithheldKey);
    const isAllReleased = nextWithheldKey === undefined;
    if (isWhole !== isAllReleased) {
      isWhole = isAllReleased;
      store.put(WHOLE_MARK, isWhole ? "1" : null);
    }
    return !isWhole;
  });

  return (changes, isLast) => {
    if (isLast && nextWithheldKey === undefined) return apply(changes);
    const [added = [], inherited = []] = changes.inputs;
    const stored = store.get(changes.text) ?? "0";
    const weights = new Map(weightsOf(stored));
    for (const { text, weight } of added) weights.set(text, (weights.get(text) ?? 0) + weight);
    let value = inherited.length > 0 ? "1" : stored[0]!;
    for (const [text, weight] of weights) if (weight !== 0) value += `\n${weight} ${text}`;
    store.put(changes.text, value === "0" ? null : value);
    nextWithheldKey = FIRST_KEY;
  };
}
