// Registries accept some schemas that protoc rejects. Their wire format is still clear, so the descriptors are adjusted for @bufbuild/protobuf.
import { create, createFileRegistry, type DescField, type DescMessage, type FileRegistry } from "@bufbuild/protobuf";
import {
  type DescriptorProto,
  FieldDescriptorProto_Label as Label,
  FieldDescriptorProto_Type as FieldType,
  type FileDescriptorProto,
  FileDescriptorSetSchema,
} from "@bufbuild/protobuf/wkt";

const invalidKeyTypes = [
  FieldType.FLOAT,
  FieldType.DOUBLE,
  FieldType.BYTES,
  FieldType.ENUM,
  FieldType.MESSAGE,
  FieldType.GROUP,
];

/** Builds the registry of types for these files, after repairing their invalid maps, colliding names and invalid defaults. */
export function usableRegistry(files: FileDescriptorProto[]): FileRegistry {
  demoteInvalidMaps(files);
  const registry = createFileRegistry(create(FileDescriptorSetSchema, { file: files }));
  for (const type of registry) {
    if (type.kind !== "message") continue;
    separateNames(type);
    type.fields.forEach(dropInvalidDefault);
  }
  return registry;
}

/** A message with the option `map_entry` that is not declared or used like a map's entry becomes an ordinary message. */
function demoteInvalidMaps(files: readonly FileDescriptorProto[]): void {
  const messages = new Map<string, { message: DescriptorProto; file: FileDescriptorProto }>();
  const collect = (all: readonly DescriptorProto[], scope: string, file: FileDescriptorProto): void => {
    for (const message of all) {
      messages.set(`${scope}.${message.name}`, { message, file });
      collect(message.nestedType, `${scope}.${message.name}`, file);
    }
  };
  for (const file of files) collect(file.messageType, file.package && `.${file.package}`, file);
  const demote = ({ options }: DescriptorProto) => {
    if (options?.mapEntry) options.mapEntry = false;
  };
  for (const { message, file } of messages.values()) {
    const [key, value, ...more] = message.field.toSorted((a, b) => a.number - b.number);
    const isEntry =
      key?.number === 1 && value?.number === 2 && more.length === 0 && !invalidKeyTypes.includes(key.type);
    if (!isEntry || key.label === Label.REPEATED || value.label === Label.REPEATED) demote(message);
    for (const { typeName, label } of message.field) {
      const target = messages.get(typeName);
      if (target && (label !== Label.REPEATED || target.file !== file)) demote(target.message);
    }
  }
}

/** `user_id` and `userId` would share one property and overwrite each other. Such fields keep their names from the schema. */
function separateNames({ members, oneofs, fields }: DescMessage): void {
  // `key` is the derived name that must be unique. `claims` counts the members that use each name, as derived or as declared.
  const separate = <Key extends string>(all: readonly (Record<Key, string> & { name: string })[], key: Key) => {
    const claims = new Map<string, number>();
    for (const each of all)
      for (const name of new Set([each[key], each.name])) claims.set(name, (claims.get(name) ?? 0) + 1);
    const taken = new Set<string>();
    for (const each of all.filter((one) => claims.get(one[key])! > 1)) {
      // A oneof can have the same name as a field.
      let name = each.name;
      while (taken.has(name)) name += "$";
      taken.add(name);
      Object.assign(each, { [key]: name });
    }
  };
  separate(members, "localName");
  for (const oneof of oneofs) separate(oneof.fields, "localName");
  separate(fields, "jsonName");
}

/** Ignores a field's invalid default. A default is never written, so one that names no valid value changes no record. */
function dropInvalidDefault(field: DescField): void {
  if (field.fieldKind !== "scalar" && field.fieldKind !== "enum") return;
  try {
    field.getDefaultValue();
  } catch {
    field.getDefaultValue = () => undefined;
  }
}
