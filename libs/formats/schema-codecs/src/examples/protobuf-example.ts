// Example values for Protobuf messages, in their JSON form. `Expansion` keeps them finite: it returns undefined for a message
// inside itself, or after too many messages.
import { type DescField, type DescMessage, ScalarType } from "@bufbuild/protobuf";
import { isWrapperDesc } from "@bufbuild/protobuf/wkt";
import { type Expansion, listOf } from "./expansion";

/** Types with a JSON form of their own. Source: the ProtoJSON format, "Representation of each type". */
const wellKnown = new Map<string, unknown>([
  ["google.protobuf.Any", {}],
  ["google.protobuf.Duration", "0s"],
  ["google.protobuf.FieldMask", ""],
  ["google.protobuf.ListValue", []],
  ["google.protobuf.Struct", {}],
  ["google.protobuf.Value", ""],
]);

/** Builds an example value for a message. A `oneof` gets its first field. */
export function protobufExample(root: DescMessage, expansion: Expansion): unknown {
  const messageOf = (message: DescMessage): unknown => {
    if (message.typeName === "google.protobuf.Timestamp") return expansion.nowText;
    if (isWrapperDesc(message)) return itemOf(message.fields[0]);
    if (wellKnown.has(message.typeName)) return wellKnown.get(message.typeName);
    const fields = message.members.map((member) => (member.kind === "field" ? member : member.fields[0]!));
    return expansion.of(message, () => new Map(fields.map((field) => [field.jsonName, fieldOf(field)])));
  };

  const fieldOf = (field: DescField): unknown => {
    const item = itemOf(field);
    if (field.fieldKind === "list") return listOf(item);
    return field.fieldKind === "map" ? { [String(scalarOf(field.mapKey)) || "key"]: item } : item;
  };

  const itemOf = (field: DescField): unknown => {
    if (field.message) return messageOf(field.message);
    return field.enum ? field.enum.values[0]?.name : scalarOf(field.scalar);
  };

  return messageOf(root);
}

function scalarOf(type: ScalarType): unknown {
  if (type === ScalarType.BOOL) return false;
  return type === ScalarType.STRING || type === ScalarType.BYTES ? "" : 0;
}
