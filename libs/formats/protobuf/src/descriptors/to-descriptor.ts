// Converts the syntax tree of a .proto file to a FileDescriptorProto, as protoc does. The tree must be linked, so that each
// type name has its definition in `target`.
import { create, type DescMessage, fromBinary, type MessageShape } from "@bufbuild/protobuf";
import * as pb from "@bufbuild/protobuf/wkt";
import { SchemaError } from "@moldau/schema-language";
import { builtInNames } from "../built-in/files";
import { mapEntryOf } from "../maps";
import { isRepeated, optionText } from "../options";
import {
  camelCase,
  type Container,
  type Enum,
  type Field,
  fieldsOf,
  type Import,
  INT32_MAX,
  type Message,
  messagesIn,
  type Option,
  type ProtoFile,
  qualified,
  type Range,
  type Reserved,
  scalars,
  type Service,
  type TypeName,
  type Visibility,
} from "../proto-file";
import { escapedBytes, integerOf } from "../text/literals";
import { writeOptions } from "./write-options";

const { FieldDescriptorProto_Label: Label, FieldDescriptorProto_Type: FieldType } = pb;

interface Settings {
  readonly name: string;
  readonly imports: readonly Import[];
  /** Whether every field has a JSON name, as protoc gives it to plugins, or only those whose text names one. */
  readonly allJsonNames: boolean;
}

/** @throws SchemaError if a type is not defined */
export function toDescriptor(file: ProtoFile, settings: Settings): pb.FileDescriptorProto {
  return new DescriptorBuilder(file, settings).build();
}

class DescriptorBuilder {
  constructor(
    private readonly file: ProtoFile,
    private readonly settings: Settings,
  ) {}

  build(): pb.FileDescriptorProto {
    const { file } = this;
    const imports = this.settings.imports.filter(({ kind }) => kind !== "option");
    const indexesOf = (kind: Import["kind"]) => imports.flatMap((each, i) => (each.kind === kind ? [i] : []));
    return create(pb.FileDescriptorProtoSchema, {
      name: this.settings.name,
      package: file.package || undefined,
      syntax: file.edition === undefined ? file.syntax : "editions",
      edition: pb.Edition[`EDITION_${file.edition}` as keyof typeof pb.Edition],
      dependency: imports.map(({ path }) => path),
      publicDependency: indexesOf("public"),
      weakDependency: indexesOf("weak"),
      optionDependency: this.settings.imports.filter(({ kind }) => kind === "option").map(({ path }) => path),
      messageType: messagesIn(file).map((message) => this.message(message, file.package)),
      enumType: file.enums.map(enumeration),
      extension: this.extensions(file),
      service: file.services.map(service),
      options: optionsAs(pb.FileOptionsSchema, file.options),
    });
  }

  private message(message: Message, outer: string): pb.DescriptorProto {
    const scope = qualified(outer, message.name);
    const fields = fieldsOf(message).sort((a, b) => a.at - b.at);
    const oneofs = [...message.oneofs.filter((oneof) => oneof.fields.length > 0), ...this.syntheticOneofs(message)];
    const oneofIndexes = new Map(oneofs.flatMap((oneof, i) => oneof.fields.map((field) => [field, i])));
    // Records name a nested message by its position, and Confluent's serializers count only those that the text declares.
    const nested = [...messagesIn(message), ...fields.filter((field) => field.mapKey !== undefined).map(mapEntryOf)];
    return create(pb.DescriptorProtoSchema, {
      name: message.name,
      visibility: visibilityOf(message.visibility),
      field: fields.map((field) => ({ oneofIndex: oneofIndexes.get(field), ...this.field(field, scope) })),
      oneofDecl: oneofs.map(({ name, options }) => ({ name, options: optionsAs(pb.OneofOptionsSchema, options) })),
      nestedType: nested.map((each) => this.message(each, scope)),
      enumType: message.enums.map(enumeration),
      extension: this.extensions(message),
      extensionRange: message.extensionRanges.flatMap((statement) => {
        const options = optionsAs(pb.ExtensionRangeOptionsSchema, statement.options);
        return statement.ranges.map((range) => ({ options, ...exclusive(range) }));
      }),
      options: optionsAs(pb.MessageOptionsSchema, message.options),
      ...reserved(message.reserved, exclusive),
    });
  }

  /**
   * Returns the oneofs that protoc adds for optional fields. An optional field of proto3 is the only member of a oneof,
   * whose name nothing else has.
   */
  private syntheticOneofs(message: Message): Message["oneofs"] {
    const taken = new Set([...fieldsOf(message), ...message.oneofs].map(({ name }) => name));
    return message.fields
      .filter((field) => this.isProto3Optional(field))
      .map((field) => {
        let name = field.name.replace(/^_?/, "_");
        while (taken.has(name)) name = `X${name}`;
        taken.add(name);
        return { name, at: field.at, options: [], fields: [field] };
      });
  }

  private isProto3Optional({ label }: Field): boolean {
    return this.file.syntax === "proto3" && label === "optional";
  }

  private extensions(container: Container) {
    return container.extends.flatMap(({ extendee, fields }) =>
      fields.map((field) => ({ extendee: fullNameOf(extendee), ...this.field(field, "") })),
    );
  }

  private field(field: Field, scope: string) {
    const { name, number, label, options } = field;
    const singularLabel = label === "required" ? Label.REQUIRED : Label.OPTIONAL;
    return {
      name,
      number,
      label: isRepeated(field) ? Label.REPEATED : singularLabel,
      proto3Optional: this.isProto3Optional(field) || undefined,
      jsonName: optionText(options, "json_name") ?? (this.settings.allJsonNames ? camelCase(name) : undefined),
      defaultValue: defaultOf(field),
      options: optionsAs(pb.FieldOptionsSchema, options),
      ...typeOf(field, scope),
    };
  }
}

function typeOf(field: Field, scope: string): { type: pb.FieldDescriptorProto_Type; typeName?: string } {
  if (field.mapKey !== undefined) return { type: FieldType.MESSAGE, typeName: `.${scope}.${mapEntryOf(field).name}` };
  const scalar = scalars.get(field.type.name);
  if (scalar !== undefined) return { type: scalar };
  const namedType = field.type.target?.enum ? FieldType.ENUM : FieldType.MESSAGE;
  const type = field.group ? FieldType.GROUP : namedType;
  return { type, typeName: fullNameOf(field.type) };
}

function defaultOf({ type, options }: Field): string | undefined {
  const text = optionText(options, "default");
  if (text === undefined || type.name === "string") return text;
  return type.name === "bytes" ? escapedBytes(text) : String(integerOf(text) ?? text);
}

function enumeration(given: Enum): pb.EnumDescriptorProto {
  return create(pb.EnumDescriptorProtoSchema, {
    name: given.name,
    visibility: visibilityOf(given.visibility),
    value: given.values.map(({ name, number, options }) => ({
      name,
      number,
      options: optionsAs(pb.EnumValueOptionsSchema, options),
    })),
    options: optionsAs(pb.EnumOptionsSchema, given.options),
    ...reserved(given.reserved, inclusive),
  });
}

function service(given: Service): pb.ServiceDescriptorProto {
  return create(pb.ServiceDescriptorProtoSchema, {
    name: given.name,
    options: optionsAs(pb.ServiceOptionsSchema, given.options),
    method: given.methods.map(({ name, request, response, options }) => ({
      name,
      inputType: fullNameOf(request.type),
      outputType: fullNameOf(response.type),
      clientStreaming: request.isStream || undefined,
      serverStreaming: response.isStream || undefined,
      options: optionsAs(pb.MethodOptionsSchema, options),
    })),
  });
}

// In a descriptor, the end of a message's range is exclusive, and the end of an enum's range is inclusive.
const inclusive = ({ from, to = from }: Range) => ({ start: from, end: to });
const exclusive = ({ from, to = from }: Range) => ({ start: from, end: Math.min(to + 1, INT32_MAX) });

function reserved(statements: Reserved[], bounds: typeof inclusive) {
  const items = statements.flat();
  return {
    reservedRange: items.filter((item) => typeof item !== "string").map(bounds),
    reservedName: items.filter((item) => typeof item === "string"),
  };
}

function visibilityOf(visibility: Visibility | undefined): pb.SymbolVisibility | undefined {
  return visibility && pb.SymbolVisibility[visibility === "local" ? "VISIBILITY_LOCAL" : "VISIBILITY_EXPORT"];
}

function fullNameOf({ name, target }: TypeName): string {
  if (target === undefined)
    throw new SchemaError(`nothing defines ${name}: define it here, or name a schema with it in references`);
  return `.${target.fullName}`;
}

function optionsAs<Schema extends DescMessage>(
  schema: Schema,
  options: readonly Option[],
): MessageShape<Schema> | undefined {
  if (options.length === 0) return undefined;
  const bytes = writeOptions(options, builtInNames().type(schema.typeName)!);
  try {
    return bytes.length === 0 ? undefined : fromBinary(schema, bytes);
  } catch (cause) {
    throw new SchemaError(`a custom option has the number of one of ${schema.typeName}; use one from 1000 on`, {
      cause,
    });
  }
}
