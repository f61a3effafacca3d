import { compareText } from "@moldau/base";
import { isMapEntry, messageOf, withMapRestored } from "./maps";
import { fieldFor, folded, grouped, isRepeated, itemsOf, keyText } from "./options";
import type {
  Container,
  Entry,
  Enum,
  Field,
  Key,
  Message,
  Method,
  Option,
  ProtoFile,
  Range,
  Reserved,
  TypeName,
  Value,
} from "./proto-file";
import { plainNumber } from "./text/literals";

/**
 * One spelling for files that mean the same: full names, maps as maps, and everything sorted whose order has no meaning.
 * Messages keep their order, since records name them by position.
 */
export function normalized(file: ProtoFile): ProtoFile {
  return {
    ...file,
    ...container(file),
    syntax: file.syntax === "proto3" ? "proto3" : undefined,
    imports: unique(file.imports, ({ kind, path }) => `${kind} ${path}`).sort((a, b) => compareText(a.path, b.path)),
    services: file.services.map((service) => ({ ...withOptions(service), methods: service.methods.map(method) })),
  };
}

function container(given: Container): Container {
  const filled = given.extends.filter((each) => each.fields.length > 0);
  return {
    options: options(given.options),
    messages: given.messages.filter((each) => !isMapEntry(each)).map(message),
    enums: given.enums.map(enumeration),
    extends: grouped(filled, ({ extendee }) => inFull(extendee).name).map((same) => ({
      extendee: inFull(same[0].extendee),
      fields: fields(same.flatMap((each) => each.fields)),
    })),
  };
}

function message(given: Message): Message {
  return {
    ...given,
    ...container(given),
    reserved: reserved(given.reserved),
    fields: fields(given.fields),
    oneofs: given.oneofs
      .filter((oneof) => oneof.fields.length > 0)
      .map((oneof) => ({ ...withOptions(oneof), fields: fields(oneof.fields) }))
      .sort((a, b) => a.fields[0]!.number - b.fields[0]!.number),
    extensionRanges: given.extensionRanges
      .map(withOptions)
      .flatMap((statement) => statement.ranges.map((each) => ({ ...statement, ranges: [range(each)] })))
      .sort((a, b) => a.ranges[0]!.from - b.ranges[0]!.from),
  };
}

function fields(given: Field[]): Field[] {
  return given
    .map(withMapRestored)
    .map((field) => ({ ...withOptions(field), type: inFull(field.type), group: field.group && message(field.group) }))
    .sort((a, b) => a.number - b.number);
}

function enumeration(given: Enum): Enum {
  const values = given.values.map(withOptions).sort((a, b) => a.number - b.number || compareText(a.name, b.name));
  return { ...withOptions(given), reserved: reserved(given.reserved), values };
}

function method(given: Method): Method {
  const argument = ({ type, isStream }: Method["request"]) => ({ type: inFull(type), isStream });
  return { ...withOptions(given), request: argument(given.request), response: argument(given.response) };
}

function reserved(statements: Reserved[]): Reserved[] {
  const items = statements.flat();
  const ranges = items.filter((item) => typeof item !== "string").map(range);
  const names = items.filter((item) => typeof item === "string");
  return [...ranges.sort((a, b) => a.from - b.from), ...names.sort()].map((item) => [item]);
}

function range({ from, to }: Range): Range {
  return to === from ? { from } : { from, to };
}

/** Replaces a type's name with its fully qualified one, if its definition (`target`) is known. */
function inFull(type: TypeName): TypeName {
  return type.target === undefined ? type : { ...type, name: `.${type.target.fullName}` };
}

function keyInFull(key: Key): Key {
  return { ...key, name: key.target?.fullName ?? key.name };
}

function withOptions<T extends { options: Option[] }>(part: T): T {
  return { ...part, options: options(part.options) };
}

/**
 * Normalizes a list of options, and sorts it by name. Assignments to parts of a known custom option or of `features` are
 * merged, so `(a).b = 1` and `(a).c = 2` become `(a) = {b: 1, c: 2}`. Those of a repeated option stay separate.
 */
function options(given: Option[]): Option[] {
  return grouped(given, ({ path }) => keyText(keyInFull(path[0])))
    .flatMap((same): Option[] => {
      const key = keyInFull(same[0].path[0]);
      if (key.target === undefined && keyText(key) !== "features") return same;
      const values = same.map((option) => folded(option).value);
      const field = key.target?.field;
      return (field && isRepeated(field) ? values : [merged(values, field)]).map((each) => ({
        path: [key],
        value: each,
      }));
    })
    .map(({ path, value }): Option => ({
      path,
      value: value.kind === "list" ? { kind: "list", items: value.items.map(sorted) } : sorted(value),
    }))
    .sort((a, b) => compareText(a.path[0].name, b.path[0].name));
}

/** Several values for one field that is not repeated: messages add up, and otherwise the last one counts. */
function merged(values: Value[], field: Field | undefined): Value {
  if (values.length === 1 || !values.every((value) => value.kind === "message")) return values.at(-1)!;
  const entries = grouped(
    values.flatMap((value) => value.entries),
    ({ key }) => keyText(keyInFull(key)),
  ).map((same): Entry => {
    if (same.length === 1) return same[0];
    const { key } = same[0];
    const inner = fieldFor(key, field && messageOf(field));
    const parts = same.map(({ value }) => value);
    if (inner !== undefined && !isRepeated(inner)) return { key, value: merged(parts, inner) };
    return { key, value: { kind: "list", items: unique(parts.flatMap(itemsOf), fingerprint) } };
  });
  return { kind: "message", entries };
}

/** Normalizes an option's value: numbers get one spelling, a list of one item becomes that item, and entries are sorted by key. */
function sorted(value: Value): Value {
  switch (value.kind) {
    case "string":
      return value;
    case "word":
      return { kind: "word", text: plainNumber(value.text) };
    case "list":
      return value.items.length === 1 ? sorted(value.items[0]!) : { kind: "list", items: value.items.map(sorted) };
    case "message": {
      const entries = value.entries
        .map((entry) => ({ key: keyInFull(entry.key), value: sorted(entry.value) }))
        .filter((entry) => itemsOf(entry.value).length > 0);
      return { kind: "message", entries: entries.sort((a, b) => compareText(keyText(a.key), keyText(b.key))) };
    }
  }
}

function fingerprint(value: Value): string {
  return JSON.stringify(sorted(value), (key, part: unknown) => (key === "target" ? undefined : part));
}

function unique<T>(items: readonly T[], keyOf: (item: T) => string): T[] {
  return grouped(items, keyOf).map(([first]) => first);
}
