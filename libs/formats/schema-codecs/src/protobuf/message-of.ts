// Builds a message of @bufbuild/protobuf from a program's value, and rejects whatever the message would not hold. The value is
// a plain object, an instance of a class, or a generated message, which has a `$typeName`. A member is a field or a whole
// oneof.
import { types } from "node:util";
import { create, type DescField, type DescMessage, type DescOneof, type Message, ScalarType } from "@bufbuild/protobuf";
import { isWrapperDesc, timestampFromMs } from "@bufbuild/protobuf/wkt";
import { Mismatch } from "../codec-error";
import { fieldOf, type Fields, hiddenKeysOf, isFields, keysOf, millisecondsOf, under, unexpected } from "../objects";
import { listOf, mapOf, requireMessageDepth, scalarOf, structOf } from "./scalars";

type Member = DescField | DescOneof;

const membersByName = new WeakMap<DescMessage, ReadonlyMap<string, Member>>();

/** Converts a value to a message. Fields may have their generated names (`orderId`) or those of the schema (`order_id`). */
export function messageOf(type: DescMessage, value: unknown, depth = 1): Message {
  requireMessageDepth(depth);
  if (type.typeName === "google.protobuf.Timestamp" && types.isDate(value))
    return timestampFromMs(millisecondsOf(value));
  if (!isFields(value)) throw unexpected(`an object for ${type.typeName}`, value);
  const { $typeName, $unknown } = value as Partial<Message>;
  if ($typeName !== undefined && $typeName !== type.typeName) {
    throw new Mismatch(`expected ${type.typeName}, found ${$typeName}`);
  }
  const given = givenMembers(type, value);
  const message = create(type) as Message & Fields;
  for (const member of type.members) {
    const key = given.get(member) ?? member.localName;
    // A generated message inherits the defaults of fields that are not set.
    const content = $typeName !== undefined && !given.has(member) ? undefined : fieldOf(value, key);
    if (content === undefined || content === null) continue;
    message[member.localName] = under(key, () => memberOf(member, content, depth));
  }
  if ($unknown) message.$unknown = $unknown;
  return message;
}

/** Returns the name of the value's property that holds each member. Throws for a property that is unknown, or repeats a member. */
function givenMembers(type: DescMessage, value: Fields): Map<Member, string> {
  if (!membersByName.has(type)) {
    const names = (key: "name" | "localName") => type.members.map((member) => [member[key], member] as const);
    membersByName.set(type, new Map([...names("name"), ...names("localName")]));
  }
  const members = membersByName.get(type)!;
  const isGenerated = value.$typeName !== undefined;
  const given = new Map<Member, string>();
  for (const key of isGenerated ? Object.keys(value) : keysOf(value)) {
    const member = members.get(key);
    if (member && !given.has(member)) given.set(member, key);
    else if (member) throw Mismatch.under(key, new Mismatch(`the field is also given as ${given.get(member)}`));
    else if (!isAnnotation(key) && !(isGenerated && isUnset(value[key]))) {
      const field = type.fields.find(({ name, localName }) => name === key || localName === key);
      const remedy = field?.oneof ? `; write ${field.oneof.localName}: { case: "${field.localName}", value }` : "";
      throw Mismatch.under(key, new Mismatch(`${type.typeName} has no such field${remedy}`));
    }
  }
  for (const key of isGenerated ? [] : hiddenKeysOf(value, members.keys())) {
    const member = members.get(key)!;
    if (!given.has(member)) given.set(member, key);
  }
  return given;
}

/** No field's name begins with `$`. Code generators use such properties for themselves, as ts-proto does with `$type`. */
function isAnnotation(key: string): boolean {
  return key.startsWith("$");
}

/** Code generated from a newer schema has further fields. Nothing is lost while they have their zero values. */
function isUnset(value: unknown): boolean {
  return !value || (isFields(value) ? keysOf(value).length === 0 : (value as { length?: number }).length === 0);
}

function memberOf(member: Member, value: unknown, depth: number): unknown {
  if (member.kind === "oneof") return oneofOf(member, value, depth);
  const item = (each: unknown) => itemOf(member, each, depth);
  if (member.fieldKind === "list") return listOf(value, item);
  if (member.fieldKind === "map") return mapOf(member.mapKey, value, item);
  return member.message && isWrapperDesc(member.message)
    ? scalarOf(member.message.fields[0].scalar, value)
    : item(value);
}

function oneofOf({ fields }: DescOneof, value: unknown, depth: number): unknown {
  if (!isFields(value) || keysOf(value).some((key) => key !== "case" && key !== "value")) {
    throw unexpected("{ case, value }", value);
  }
  if ((value.case ?? value.value ?? undefined) === undefined) return { case: undefined };
  const field =
    fields.find(({ localName }) => localName === value.case) ?? fields.find(({ name }) => name === value.case);
  if (field === undefined)
    throw unexpected(`the case ${fields.map(({ localName }) => localName).join(" or ")}`, value.case);
  return { case: field.localName, value: under(field.localName, () => itemOf(field, value.value, depth)) };
}

function itemOf(field: DescField, value: unknown, depth: number): unknown {
  if (field.message) {
    // @bufbuild/protobuf represents a Struct as plain JSON, except inside a Value.
    const isJson =
      field.message.typeName === "google.protobuf.Struct" && field.parent.typeName !== "google.protobuf.Value";
    return isJson ? structOf(value, depth + 1) : messageOf(field.message, value, depth + 1);
  }
  if (!field.enum) return scalarOf(field.scalar, value);
  const number = scalarOf(ScalarType.INT32, value) as number;
  // Readers treat any other number of a closed enum as an unknown field.
  if (field.enum.open || field.enum.value[number]) return number;
  throw unexpected(`a value of ${field.enum.typeName}`, value);
}
