// Converts Protobuf's binary description of a file, a FileDescriptorProto, to the syntax tree that the text parser also
// produces. The tree's `at` is a position in the text, so it is always 0 here.
import { type DescMessage, isFieldSet, type MessageShape, toBinary } from "@bufbuild/protobuf";
import * as pb from "@bufbuild/protobuf/wkt";
import { SchemaError, shortened } from "@moldau/schema-language";
import { grouped, plainOption } from "../options";
import {
  type Declaration,
  type Enum,
  type Extend,
  type Field,
  type Import,
  type Message,
  type Option,
  type ProtoFile,
  type Range,
  scalars,
  type Service,
  type TypeName,
  type Visibility,
} from "../proto-file";
import { unescaped } from "../text/literals";

const { FieldDescriptorProto_Label: Label, FieldDescriptorProto_Type: FieldType } = pb;
const scalarNames = new Map([...scalars].map(([name, number]) => [number, name]));

type ReadOptions = (bytes: Uint8Array, typeName: string) => Option[];

/**
 * As in Confluent's registry, maps stay messages with the option map_entry until the file is normalised.
 * Without `readOptions`, options are left out.
 */
export function fromDescriptor(descriptor: pb.FileDescriptorProto, readOptions?: ReadOptions): ProtoFile {
  return new FileBuilder(descriptor, readOptions).build();
}

/** The messages of a scope. A proto2 group removes its message from this map, because the field then holds it. */
type Siblings = Map<string, Message>;

class FileBuilder {
  private readonly isProto2: boolean;

  constructor(
    private readonly file: pb.FileDescriptorProto,
    private readonly readOptions: ReadOptions | undefined,
  ) {
    this.isProto2 = file.syntax === "" || file.syntax === "proto2";
  }

  build(): ProtoFile {
    const { file } = this;
    const kinds = new Map<number, Import["kind"]>();
    for (const index of file.weakDependency) kinds.set(index, "weak");
    for (const index of file.publicDependency) kinds.set(index, "public");
    const siblings = this.messages(file.messageType);
    return {
      syntax: file.syntax === "proto2" || file.syntax === "proto3" ? file.syntax : undefined,
      edition:
        file.syntax === "editions"
          ? String(pb.Edition[file.edition] ?? file.edition).replace("EDITION_", "")
          : undefined,
      package: file.package && word(file.package),
      imports: [
        ...file.dependency.map((path, i): Import => ({ path, kind: kinds.get(i) ?? "" })),
        ...file.optionDependency.map((path): Import => ({ path, kind: "option" })),
      ],
      options: this.options(pb.FileOptionsSchema, file.options),
      extends: this.extends(file.extension, siblings),
      messages: [...siblings.values()],
      enums: file.enumType.map((each) => this.enum(each)),
      services: file.service.map((each) => this.service(each)),
    };
  }

  private messages(given: pb.DescriptorProto[]): Siblings {
    const siblings: Siblings = new Map();
    for (const each of given) {
      if (siblings.has(each.name)) throw new SchemaError(`${each.name} is defined twice`);
      siblings.set(each.name, this.message(each));
    }
    return siblings;
  }

  private message(given: pb.DescriptorProto): Message {
    const siblings = this.messages(given.nestedType);
    const fields: Field[] = [];
    const oneofs = given.oneofDecl.map((oneof) => ({
      fields: [] as Field[],
      ...this.declaration(pb.OneofOptionsSchema, oneof),
    }));
    for (const each of given.field) {
      const field = this.field(each, siblings);
      const oneof = oneofs[each.oneofIndex];
      if (!has(each, "oneofIndex") || each.proto3Optional) fields.push(field);
      else if (oneof !== undefined) oneof.fields.push({ ...field, label: undefined });
      else throw new SchemaError(`field ${field.name} is in a oneof that does not exist`);
    }
    return {
      ...this.declaration(pb.MessageOptionsSchema, given),
      visibility: visibilities[given.visibility],
      fields,
      oneofs: oneofs.filter((oneof) => oneof.fields.length > 0),
      reserved: [...given.reservedRange.map(({ start, end }) => range(start, end - 1)), ...given.reservedName].map(
        (item) => [item],
      ),
      extensionRanges: given.extensionRange.map(({ start, end, options }) => ({
        ranges: [range(start, end - 1)],
        options: this.options(pb.ExtensionRangeOptionsSchema, options),
      })),
      extends: this.extends(given.extension, siblings),
      messages: [...siblings.values()],
      enums: given.enumType.map((each) => this.enum(each)),
    };
  }

  private extends(fields: pb.FieldDescriptorProto[], siblings: Siblings): Extend[] {
    return grouped(fields, ({ extendee }) => extendee).map((same) => ({
      extendee: typeName(same[0].extendee),
      fields: same.map((field) => this.field(field, siblings)),
    }));
  }

  private field(given: pb.FieldDescriptorProto, siblings: Siblings): Field {
    const { name, at, options } = this.declaration(pb.FieldOptionsSchema, given);
    const type = typeName(given.typeName || (scalarNames.get(given.type) ?? ""));
    if (has(given, "defaultValue") && this.file.syntax !== "proto3") options.push(defaultOf(given));
    if (has(given, "jsonName")) options.push(plainOption("json_name", "string", given.jsonName));
    const group =
      this.isProto2 && given.type === FieldType.GROUP ? siblings.get(type.name.split(".").at(-1)!) : undefined;
    if (group !== undefined) siblings.delete(group.name);
    return { name, at, options, type, group, number: given.number, label: this.label(given) };
  }

  private label({ label, proto3Optional }: pb.FieldDescriptorProto): Field["label"] {
    if (label === Label.REPEATED) return "repeated";
    if (this.isProto2) return label === Label.REQUIRED ? "required" : "optional";
    return proto3Optional ? "optional" : undefined;
  }

  private enum(given: pb.EnumDescriptorProto): Enum {
    return {
      ...this.declaration(pb.EnumOptionsSchema, given),
      visibility: visibilities[given.visibility],
      values: given.value.map((value) => ({
        number: value.number,
        ...this.declaration(pb.EnumValueOptionsSchema, value),
      })),
      reserved: [...given.reservedRange.map(({ start, end }) => range(start, end)), ...given.reservedName].map(
        (item) => [item],
      ),
    };
  }

  private service(given: pb.ServiceDescriptorProto): Service {
    const methods = given.method.map((method) => ({
      request: { type: typeName(method.inputType), isStream: method.clientStreaming },
      response: { type: typeName(method.outputType), isStream: method.serverStreaming },
      ...this.declaration(pb.MethodOptionsSchema, method),
    }));
    return { methods, ...this.declaration(pb.ServiceOptionsSchema, given) };
  }

  private declaration<Schema extends DescMessage>(
    schema: Schema,
    given: { name: string; options?: MessageShape<Schema> },
  ): Declaration {
    return { name: word(given.name), at: 0, options: this.options(schema, given.options) };
  }

  private options<Schema extends DescMessage>(schema: Schema, options: MessageShape<Schema> | undefined): Option[] {
    return options && this.readOptions ? this.readOptions(toBinary(schema, options), schema.typeName) : [];
  }
}

const visibilities: Partial<Record<pb.SymbolVisibility, Visibility>> = {
  [pb.SymbolVisibility.VISIBILITY_LOCAL]: "local",
  [pb.SymbolVisibility.VISIBILITY_EXPORT]: "export",
};

function has(field: pb.FieldDescriptorProto, part: "oneofIndex" | "defaultValue" | "jsonName"): boolean {
  return isFieldSet(field, pb.FieldDescriptorProtoSchema.field[part]);
}

function defaultOf({ type, defaultValue }: pb.FieldDescriptorProto): Option {
  if (type === FieldType.STRING) return plainOption("default", "string", defaultValue);
  if (type === FieldType.BYTES) return plainOption("default", "string", unescaped(defaultValue));
  return plainOption("default", "word", word(defaultValue));
}

const range = (from: number, to: number): Range => (from === to ? { from } : { from, to });
const typeName = (name: string): TypeName => ({ name: word(name), at: 0 });

/** Checks a text that is printed without quotes. It must be a single name or number, so that it cannot inject syntax. */
function word(text: string): string {
  if (/^[\w.+-]+$/.test(text)) return text;
  throw new SchemaError(`${JSON.stringify(shortened(text))} is no valid name or number`);
}
