// Maps Protobuf messages to column types. A binding has the column type of a message or field, and converts its values to and
// from those of rows. Messages are accessed through the reflection API of @bufbuild/protobuf.
import {
  type DescEnum,
  type DescField,
  type DescMessage,
  fromBinary,
  fromJsonString,
  toJsonString,
} from "@bufbuild/protobuf";
import { reflect, type ReflectMessage } from "@bufbuild/protobuf/reflect";
import { type DataType, excerpt, type Field, type Row, Types, ValueError } from "@moldau/rows";
import { fieldParametersOf } from "@moldau/schema-codecs";
import { arrayOf, type Binding, binding, entriesOf, Expansion, mapFields, required, targetOfField } from "../binding";
import { indexOfField } from "../conversion";
import { withLogicalType } from "../meanings";
import { scalarBinding, wellKnownBinding } from "./scalar-bindings";

export interface MessageOptions {
  /**
   * With `exact.schemas`, Connect's Protobuf converter wraps nullable lists and elements in `ConnectBox` messages with one
   * field. This option reads such a box as its content.
   */
  readonly opensBoxes?: boolean;
  /** Keeps the nanoseconds and the unsigned 64-bit integers of Protobuf, in other types than those of ksqlDB. */
  readonly isExact?: boolean;
  /** Called while a time is read that has more digits than its type. */
  readonly onCutTime?: ((field: string, lacksMicros: boolean) => void) | undefined;
  /**
   * The columns that are needed. The other fields of a message or an Avro record, at any depth, may be read as NULL, so that
   * their values cannot make a record fail.
   */
  readonly columns?: readonly Field[] | undefined;
  /** Another version of the message. A field that has another name there is read under both names. */
  readonly reader?: DescMessage | undefined;
  /** Whether a field that only `reader` has is read as its zero value, unless it can be NULL. */
  readonly addsDefaults?: boolean;
}

interface FieldOptions extends MessageOptions {
  /** The type of the field's column, or of that column's elements. */
  readonly declared?: DataType | undefined;
}

/** Reads and writes a `ReflectMessage`. A message inside itself is a STRING that holds its JSON text. */
export function messageBinding(message: DescMessage, options: MessageOptions, expansion = new Expansion()): Binding {
  const asJson = () =>
    binding(
      Types.STRING,
      (datum: ReflectMessage) => toJsonString(message, datum.message),
      (text) => reflect(message, fromJsonString(message, text)),
    );
  if (/^google\.protobuf\.(?:Struct|Value|ListValue)$/.test(message.typeName)) return asJson();
  return expansion.enter(message, () => structBinding(message, options, expansion), asJson);
}

export function parseMessage(message: DescMessage, payload: Uint8Array): ReflectMessage {
  // Fields of bytes are views, and the row may outlive the payload.
  return reflect(message, fromBinary(message, Uint8Array.from(payload)), false);
}

/** Lists a message's fields. A field whose number has another name in `reader` is listed under both names. */
function namedFields({ fields }: DescMessage, reader: DescMessage | undefined) {
  return fields.flatMap((field) => {
    const other = reader?.fields.find(
      ({ number, proto }) => number === field.number && proto.type === field.proto.type,
    );
    const own = { name: field.name, field, reader: other?.message, isRenamed: false };
    if (other === undefined || indexOfField(fields, other.name) >= 0) return [own];
    return [
      { ...own, isRenamed: true },
      { ...own, name: other.name },
    ];
  });
}

/** The presence of a proto3 scalar, whose zero value cannot be told from an absent one. */
const IMPLICIT_PRESENCE = 2;

/** Whether the field can be unset, and therefore NULL. */
function hasPresence({ fieldKind, presence }: DescField): boolean {
  if (fieldKind === "list" || fieldKind === "map") return false;
  return fieldKind === "message" || presence !== IMPLICIT_PRESENCE;
}

/** Lists the fields that only the reader's version has, and that are read as their zero values. */
function addedFields({ fields }: DescMessage, { reader, addsDefaults }: MessageOptions) {
  if (!reader || !addsDefaults) return [];
  const numbers = new Set(fields.map(({ number }) => number));
  return reader.fields
    .filter((field) => !hasPresence(field) && !numbers.has(field.number) && indexOfField(fields, field.name) < 0)
    .map((field) => ({ name: field.name, field, reader: undefined, isRenamed: false }));
}

function structBinding(message: DescMessage, options: MessageOptions, expansion: Expansion): Binding {
  const { isExact = false, addsDefaults = false, opensBoxes, onCutTime, columns } = options;
  const added = addedFields(message, options);
  const defaults = added[0] && reflect(added[0].field.parent);
  const fields = [...namedFields(message, options.reader), ...added].map(({ name, field, reader, isRenamed }) => ({
    name,
    field,
    isRenamed,
    isRead: columns === undefined || indexOfField(columns, name) >= 0,
    isNullable: hasPresence(field),
    isAdded: added.some((each) => each.field === field),
    ...fieldBinding(
      field,
      { isExact, addsDefaults, opensBoxes, onCutTime, reader, ...(columns && declarationOf(field, name, columns)) },
      expansion,
    ),
  }));
  return binding(
    Types.struct(
      fields.map(({ name, type, isRenamed, isAdded }) => ({
        name,
        type,
        ...(isRenamed && { isRenamed }),
        ...(isAdded && { isAdded }),
      })),
    ),
    (datum: ReflectMessage): Row =>
      mapFields(fields, ({ field, isRead, isNullable, isAdded, read }) =>
        !isRead || (isNullable && !datum.isSet(field)) ? null : read((isAdded ? defaults! : datum).get(field)),
      ),
    (row) => {
      const result = reflect(message);
      mapFields(
        fields,
        ({ field, write }, index) => row[index] !== null && setField(result, field, write(row[index]!)),
      );
      return result;
    },
  );
}

/** Returns the declared type of a field's values, and the columns that are needed inside them. */
function declarationOf({ fieldKind }: DescField, name: string, columns: readonly Field[]): FieldOptions {
  let target = targetOfField(Types.struct(columns), name);
  if (fieldKind === "list") target = target?.kind === "ARRAY" ? target.element : undefined;
  if (fieldKind === "map") target = target?.kind === "MAP" ? target.value : undefined;
  return { declared: target ?? undefined, columns: target?.kind === "STRUCT" ? target.fields : undefined };
}

function setField(message: ReflectMessage, field: DescField, datum: unknown): void {
  if (field.fieldKind === "list") {
    for (const element of datum as unknown[]) message.get(field).add(required(element, "an element of an array"));
  } else if (field.fieldKind === "map") {
    for (const [key, value] of datum as [unknown, unknown][])
      message.get(field).set(key, required(value, "a value of a map"));
  } else {
    if (field.oneof && message.oneofCase(field.oneof))
      throw new ValueError(`another field of ${field.oneof.name} is set too`);
    message.set(field, datum);
  }
}

/** Returns the binding of one value of a field. A list or a map contains several such values. */
function elementBinding(field: DescField, options: FieldOptions, expansion: Expansion): Binding {
  const { isExact = false, declared } = options;
  if (field.message) {
    const onCut = (lacksMicros: boolean) => options.onCutTime?.(field.name, lacksMicros);
    const wellKnown = wellKnownBinding(field.message, () => fieldParametersOf(field), { isExact, declared, onCut });
    return wellKnown ?? messageBinding(field.message, options, expansion);
  }
  return field.enum ? enumBinding(field.enum) : scalarBinding(field.scalar!, isExact);
}

function fieldBinding(field: DescField, options: FieldOptions, expansion: Expansion): Binding {
  const { isExact = false } = options;
  if (options.opensBoxes && field.message?.name.startsWith("ConnectBox") && field.message.fields.length === 1) {
    const { type, read, write } = messageBinding(field.message, options, expansion);
    if (type.kind === "STRUCT") {
      const content = binding(
        type.fields[0]!.type,
        (datum) => (read(datum) as Row)[0]!,
        (value) => write([value]),
      );
      return field.fieldKind === "list" ? arrayOf(content) : content;
    }
  }
  const single = elementBinding(field, options, expansion);
  if (field.fieldKind === "list") return (field.message && isEntry(field.message) ? entriesOf : arrayOf)(single);
  if (field.fieldKind !== "map") return { ...single, type: withLogicalType(single.type, connectTypeOf(field)) };
  const key = scalarBinding(field.mapKey, isExact);
  return binding(
    Types.map(key.type, single.type),
    (datum: Iterable<[unknown, unknown]>) => new Map(Array.from(datum, ([k, v]) => [key.read(k), single.read(v)])),
    (map) => Array.from(map, ([k, v]) => [key.write(required(k, "the key of a map")), single.write(v)]),
  );
}

/** Returns the name and parameters of the field's Connect schema, which the converter's `exact.schemas` stores in field options. */
function connectTypeOf(field: DescField): { name?: string; parameters?: unknown } {
  const options = fieldParametersOf(field);
  const name = options.get("connect.name") ?? field.message?.name;
  try {
    return { name, parameters: JSON.parse(options.get("connect.parameters") ?? "{}") };
  } catch {
    return {};
  }
}

function isEntry({ name, fields }: DescMessage): boolean {
  return name.endsWith("Entry") && fields.map((field) => field.name).join() === "key,value";
}

/** A number that the schema does not name is kept as its digits. */
function enumBinding({ name, value, values }: DescEnum): Binding {
  return binding(
    Types.STRING,
    (datum: number) => value[datum]?.name ?? String(datum),
    (text) => {
      const number = /^-?\d+$/.test(text) ? Number(text) : values.find((each) => each.name === text)?.number;
      if (number === undefined) throw new ValueError(`${excerpt(text)} is not a value of the enum ${name}`);
      return number;
    },
  );
}
