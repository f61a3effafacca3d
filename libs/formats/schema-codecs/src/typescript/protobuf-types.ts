// Generates TypeScript types for Protobuf messages, as @bufbuild/protobuf represents them at run time. For example:
//
// export interface Order { $typeName?: "shop.Order"; id: bigint; payment: { case: "card"; value: string } | { case: undefined;
// value?: undefined }; }
import { type DescEnum, type DescField, type DescFile, type DescMessage } from "@bufbuild/protobuf";
import { scalarTypeScriptType } from "@bufbuild/protobuf/codegenv2";
import { nestedTypes } from "@bufbuild/protobuf/reflect";
import { FeatureSet_FieldPresence, isWrapperDesc } from "@bufbuild/protobuf/wkt";
import { type Declarations, member, objectOf, unionOf } from "./declarations";

export function declareProtobuf(file: DescFile, declarations: Declarations): void {
  const declared = (type: DescMessage | DescEnum): string =>
    declarations.nameOf(type, localName(type), (name) =>
      type.kind === "enum" ? enumOf(type, name) : `export interface ${name} ${objectOf(membersOf(type))}`,
    );

  const membersOf = (message: DescMessage): string[] => [
    member("$typeName", JSON.stringify(message.typeName), { isOptional: true }),
    ...message.members.map((each) => {
      if (each.kind === "field") {
        return member(each.localName, typeOf(each), {
          isOptional: each.presence === FeatureSet_FieldPresence.EXPLICIT,
        });
      }
      const cases = each.fields.map((field) => `{ case: ${JSON.stringify(field.localName)}; value: ${typeOf(field)} }`);
      return member(each.localName, unionOf([...cases, "{ case: undefined; value?: undefined }"]));
    }),
  ];

  const typeOf = (field: DescField): string => {
    if (field.fieldKind === "list") return `${itemOf(field)}[]`;
    if (field.fieldKind === "map") return `{ [key: string]: ${itemOf(field)} }`;
    // The library unwraps a wrapper such as StringValue to its scalar, except in a oneof.
    return field.message && !field.oneof && isWrapperDesc(field.message)
      ? itemOf(field.message.fields[0])
      : itemOf(field);
  };

  const itemOf = (field: DescField): string => {
    const type = field.message ?? field.enum;
    if (!type) return scalarTypeScriptType(field.scalar!, "longAsString" in field && field.longAsString);
    // The library represents a Struct as plain JSON, except inside a Value.
    const isJson = type.typeName === "google.protobuf.Struct" && field.parent.typeName !== "google.protobuf.Value";
    return isJson ? "{ [key: string]: unknown }" : declared(type);
  };

  for (const type of nestedTypes(file)) if (type.kind === "message" || type.kind === "enum") declared(type);
}

function localName({ name, parent }: DescMessage | DescEnum): string {
  return parent ? `${localName(parent)}_${name}` : name;
}

/** Declares an enum as a constant object and a type, because Node cannot run an `enum` without a compiler. */
function enumOf({ values }: DescEnum, name: string): string {
  const entries = values.map((value) => `${JSON.stringify(value.localName)}: ${value.number},`);
  return `export const ${name} = ${objectOf(entries)} as const;\nexport type ${name} = (typeof ${name})[keyof typeof ${name}];`;
}
