// A map has two spellings: `map<K, V>`, and a repeated message with the option map_entry, which descriptors use.
import { fieldIndex, optionText, plainOption } from "./options";
import { cached, camelCase, emptyMessage, type Field, type Message } from "./proto-file";

export const isMapEntry = cached(
  (message: Message) =>
    optionText(message.options, "map_entry") === "true" &&
    fieldIndex(message).has("key") &&
    fieldIndex(message).has("value"),
);

/** Converts a field of map entries to `map<K, V>`. Any other field is returned unchanged. */
export function withMapRestored(field: Field): Field {
  const entry = field.type.target?.message;
  if (entry === undefined || field.mapKey !== undefined || !isMapEntry(entry)) return field;
  const fields = fieldIndex(entry);
  return { ...field, label: undefined, mapKey: fields.get("key")!.type.name, type: fields.get("value")!.type };
}

/** The message that `map<K, V>` stands for. */
export const mapEntryOf = cached(({ name, at, mapKey, type }: Field): Message => ({
  ...emptyMessage(`${camelCase(`_${name}`)}Entry`, at),
  options: [plainOption("map_entry", "word", "true")],
  fields: [
    { name: "key", at, number: 1, type: { name: mapKey!, at }, options: [] },
    { name: "value", at, number: 2, type, options: [] },
  ],
}));

/** The message that each value of a field is on the wire. */
export function messageOf(field: Field): Message | undefined {
  return field.mapKey === undefined ? field.type.target?.message : mapEntryOf(field);
}
