// Compiles a function that writes the values of a Connect schema as a Protobuf message with fields of the same names.
import type { DescField, DescMessage } from "@bufbuild/protobuf";
import { reflect, type ReflectMessage } from "@bufbuild/protobuf/reflect";
import { fieldOf, type Schema, Schemas, type StructSchema, type Value } from "@moldau/connect";
import { scrubbed } from "../avro/names";
import * as check from "../checks";
import { isBox } from "./exact-schemas";
import { isEntry, UNION } from "./read-protobuf";
import { primitiveBinding, scalarBindingOf } from "./scalar-bindings";
import type { ProtobufOptions } from "./to-protobuf-schema";

/** Sets the fields of a message that correspond to a value. */
type Fill = (message: ReflectMessage, value: Value) => void;

/** Compiles a function that converts a struct to a Protobuf message. The compilation and the function both throw `DataError`. */
export function messageWriter(
  message: DescMessage,
  schema: Schema,
  options: ProtobufOptions,
): (value: Value) => ReflectMessage {
  if (schema.type !== "struct")
    throw new check.Mismatch(`has the type ${schema.type}, but ${message.name} is a message`);
  const fill = structFiller(message, schema, options);
  return (value) => {
    const result = reflect(message);
    fill(result, value);
    return result;
  };
}

function structFiller(message: DescMessage, { fields }: StructSchema, options: ProtobufOptions): Fill {
  const fillers = fields.map(({ name, schema }) => {
    const target = message.fields.find((each) => each.name === (options.scrubsNames ? scrubbed(name) : name));
    try {
      if (target) return { name, schema, fill: fieldFiller(target, schema, options) };
      // The members of a oneof are fields of the message itself.
      if (schema.type === "struct" && schema.name?.startsWith(UNION))
        return { name, schema, fill: structFiller(message, schema, options) };
      throw new check.Mismatch(`is not in the message ${message.name}. Add it there, or remove it with ReplaceField`);
    } catch (error) {
      throw check.Mismatch.inField(name, error);
    }
  });
  return (result, value) => {
    const struct = check.asStruct(value);
    for (const { name, schema, fill } of fillers) {
      try {
        const present = fieldOf(struct, name) ?? check.substituteOf(schema, options.replacesNull);
        if (present !== null) fill(result, present);
      } catch (error) {
        throw check.Mismatch.inField(name, error);
      }
    }
  };
}

function fieldFiller(field: DescField, schema: Schema, options: ProtobufOptions): Fill {
  function writerOf(single: Schema): (value: Value) => unknown {
    if (field.message && isBox(field.message)) {
      const write = messageWriter(field.message, Schemas.struct({ value: single }), options);
      return (value) => write({ value });
    }
    const write = scalarBindingOf(field)?.write ?? messageWriter(field.message!, single, options);
    return (value) => {
      if (value === null)
        throw new check.Mismatch("contains null, which Protobuf's lists cannot hold without exact.schemas=true");
      return write(value);
    };
  }
  if (field.fieldKind === "map" && schema.type === "map") {
    const writeKey = primitiveBinding(field.mapKey).write;
    const write = writerOf(schema.values);
    return (message, value) =>
      check.asEntries(value).forEach(([key, item]) => message.get(field).set(writeKey(key), write(item)));
  }
  if (field.fieldKind === "list" && schema.type === "map" && field.message && isEntry(field.message)) {
    const write = writerOf(Schemas.struct({ key: schema.keys, value: schema.values }));
    return (message, map) =>
      check.asEntries(map).forEach(([key, value]) => message.get(field).add(write({ key, value })));
  }
  if (field.fieldKind === "list" && schema.type === "array") {
    const write = writerOf(schema.items);
    return (message, value) => check.asArray(value).forEach((item) => message.get(field).add(write(item)));
  }
  if (field.fieldKind === "list" || field.fieldKind === "map") {
    throw new check.Mismatch(`has the type ${schema.type}, but is a ${field.fieldKind} in Protobuf`);
  }
  const write = writerOf(schema);
  return (message, value) => {
    if (field.oneof && message.oneofCase(field.oneof))
      throw new check.Mismatch(`is set, like another field of ${field.oneof.name}`);
    message.set(field, write(value));
  };
}
