// The state of an operator as text in an ordered store. Stored views depend on this format:
//
//   a cell      key:   the text of its key
//               value: the text of its row
//   a bag       key:   its name and the text of a key; in a sorted bag, a line break and the sort keys; then a line break, and the
//                      row's text or the digest of a long one
//               value: the number of copies, the number of partners in an outer join, and the text of a long row
//   the time    key:   time
import { assert } from "@moldau/base";
import type { Row, Value } from "@moldau/rows";
import type { Environment } from "../../functions";
import { type RowText, rowText } from "../../planner/internal-serde";
import type { SortOrder } from "./sort-order";
import type { Bag, BagShape, Cells, Change, Entry, OperatorState, SortedBag, StoredTime, Types, Visit } from "./state";

const KEY_TEXT_MAX = 120;
const TIME_KEY = "time";

export interface TextEntries {
  get(key: string): string | null;
  put(key: string, value: string | null): void;
  /** Returns the entries in the order of their keys' UTF-8 bytes. No key equals `to`. The caller can replace the entry that it has reached. */
  range(from: string, to: string): Iterable<{ readonly key: string; readonly value: string }>;
}

export function digestOf(text: string, { digest, toBytes, toText }: Environment): string {
  return toText(digest("sha256", toBytes(text, "utf8")).subarray(0, 18), "base64");
}

export function idOfText(text: string, environment: Environment): string {
  return text.length > KEY_TEXT_MAX ? digestOf(text, environment) : text;
}

/** Caches the text of the last key, because an operator passes the same key several times in succession. */
function keyPrinter(types: Types, environment: Environment): (key: Row) => string {
  const { print } = rowText(types, environment);
  let lastKey: Row | undefined;
  let lastText = "";
  return (key) => {
    if (key !== lastKey) {
      lastKey = key;
      lastText = print(key);
    }
    return lastText;
  };
}

export class TextState implements OperatorState {
  constructor(
    protected readonly entries: TextEntries,
    protected readonly environment: Environment,
  ) {}

  cells(shape: { readonly key: Types; readonly value: Types }): Cells {
    const { entries, environment } = this;
    const printKey = keyPrinter(shape.key, environment);
    const { print, parse } = rowText(shape.value, environment);
    return {
      get(key) {
        const text = entries.get(printKey(key));
        return text === null ? undefined : parse(text);
      },
      put: (key, value) => entries.put(printKey(key), value ? print(value) : null),
    };
  }

  bag(shape: BagShape): Bag {
    return new TextBag(this.entries, this.environment, shape);
  }

  sortedBag(shape: BagShape, order: SortOrder): SortedBag {
    return new TextBag(this.entries, this.environment, shape, order);
  }

  time(): StoredTime {
    return {
      get: () => {
        const text = this.entries.get(TIME_KEY);
        return text === null ? undefined : Number(text);
      },
      set: (timeMs) => this.entries.put(TIME_KEY, String(timeMs)),
    };
  }
}

/** Its row is parsed only if it is used. */
class TextEntry implements Entry {
  readonly text: string;
  readonly count: number;
  readonly partners: number;
  private parsed: Row | undefined;

  constructor(
    readonly id: string,
    value: string,
    private readonly parse: RowText["parse"],
  ) {
    const second = value.indexOf(" ") + 1;
    this.text = value.slice(value.indexOf(" ", second) + 1) || id.slice(id.lastIndexOf("\n") + 1);
    this.count = parseInt(value);
    this.partners = parseInt(value.slice(second));
  }

  get row(): Row {
    return (this.parsed ??= this.parse(this.text));
  }
}

class TextBag implements Bag, SortedBag {
  private readonly prefixOf: (key: Row) => string;
  private readonly print: (change: Change) => string;
  private readonly parse: RowText["parse"];

  constructor(
    private readonly entries: TextEntries,
    private readonly environment: Environment,
    shape: BagShape,
    private readonly order?: SortOrder,
  ) {
    const printKey = shape.key ? keyPrinter(shape.key, environment) : () => "";
    const { print, parse } = rowText(shape.row, environment);
    const own = shape.print;
    this.prefixOf = (key) => shape.name + printKey(key);
    this.print = own ? ({ row }) => own(row) : ({ row, text }) => text ?? print(row);
    this.parse = parse;
  }

  add(key: Row, change: Change, partners = 0): number {
    const { order } = this;
    const text = this.print(change);
    const rank = order ? `\n${order.encode(order.rankOf(change.row))}` : "";
    const id = `${this.prefixOf(key)}${rank}\n${idOfText(text, this.environment)}`;
    const before = parseInt(this.entries.get(id) ?? "0");
    assert(before + change.weight >= 0, "a view removes only rows that it has added");
    this.put({ id, text, count: before + change.weight, partners });
    return before;
  }

  scan(key: Row, visit: Visit): void {
    const prefix = this.prefixOf(key);
    // A vertical tab is the character after a line break.
    this.visitRange(`${prefix}\n`, `${prefix}\v`, visit);
  }

  scanBetween(key: Row, bounds: readonly [Value, Value], visit: Visit): void {
    const [first, last] = bounds.map(this.order!.encode).sort();
    const prefix = this.prefixOf(key);
    // Sort keys are hexadecimal digits.
    this.visitRange(`${prefix}\n${first}`, `${prefix}\n${last}g`, visit);
  }

  setPartners(entry: Entry, partners: number): void {
    const { id, text, count } = entry as TextEntry;
    this.put({ id, text, count, partners });
  }

  textOf(entry: Entry): string {
    return (entry as TextEntry).text;
  }

  haveSameRow(a: Entry, b: Entry): boolean {
    return this.textOf(a) === this.textOf(b);
  }

  private put({ id, text, count, partners }: Omit<TextEntry, "row">): void {
    this.entries.put(id, count === 0 ? null : `${count} ${partners} ${text.length > KEY_TEXT_MAX ? text : ""}`);
  }

  private visitRange(from: string, to: string, visit: Visit): void {
    for (const { key, value } of this.entries.range(from, to))
      if (visit(new TextEntry(key, value, this.parse)) === false) return;
  }
}
