// Helpers for the options in the syntax tree of a .proto file. An option assigns a value to a path of keys, as in `(a).b = 1`.
// A key in parentheses names an extension. A value is a string, a word (a number or an identifier), a list, or a message of
// entries.
import {
  cached,
  type Entry,
  type Field,
  fieldsOf,
  type Key,
  type Message,
  type Option,
  type Value,
} from "./proto-file";

export const plainKey = (name: string): Key => ({ name, isExtension: false });

export function plainOption(name: string, kind: "string" | "word", text: string): Option {
  return { path: [plainKey(name)], value: { kind, text } };
}

export function isOption({ path }: Option, name: string): boolean {
  return path.length === 1 && !path[0].isExtension && path[0].name === name;
}

export function optionText(options: readonly Option[], name: string): string | undefined {
  const value = options.findLast((option) => isOption(option, name))?.value;
  return value !== undefined && "text" in value ? value.text : undefined;
}

export function itemsOf(value: Value): Value[] {
  return value.kind === "list" ? value.items : [value];
}

/** Returns the key as it is written inside braces. */
export function keyText({ name, isExtension }: Key): string {
  return isExtension ? `[${name}]` : name;
}

/** Moves the rest of an option's path into its value, so `(a).b = 1` becomes `(a) = {b: 1}`. */
export function folded({ path: [key, ...rest], value }: Option): Entry {
  return {
    key,
    value: rest.reduceRight<Value>(
      (inner, each) => ({ kind: "message", entries: [{ key: each, value: inner }] }),
      value,
    ),
  };
}

/** Returns the groups in the order in which the keys first occur. */
export function grouped<T>(items: readonly T[], keyOf: (item: T) => string | number): [T, ...T[]][] {
  const groups = new Map<string | number, [T, ...T[]]>();
  for (const item of items) {
    const key = keyOf(item);
    if (groups.has(key)) groups.get(key)!.push(item);
    else groups.set(key, [item]);
  }
  return [...groups.values()];
}

/** The values of a key that occurs several times become one list. */
export function messageValue(entries: readonly Entry[]): Value {
  const joined = (same: [Entry, ...Entry[]]): Entry =>
    same.length === 1
      ? same[0]
      : { key: same[0].key, value: { kind: "list", items: same.flatMap(({ value }) => itemsOf(value)) } };
  return { kind: "message", entries: grouped(entries, ({ key }) => keyText(key)).map(joined) };
}

/** The fields of a message, by name and by number. */
export const fieldIndex = cached((message: Message) => {
  const index = new Map<string | number, Field>();
  for (const field of fieldsOf(message))
    index
      .set(field.name, field)
      .set(field.group?.name ?? field.name, field)
      .set(field.number, field);
  return index;
});

export function fieldFor(key: Key, message: Message | undefined): Field | undefined {
  return key.isExtension ? key.target?.field : message && fieldIndex(message).get(key.name);
}

export function isRepeated(field: Field): boolean {
  return field.label === "repeated" || field.mapKey !== undefined;
}
