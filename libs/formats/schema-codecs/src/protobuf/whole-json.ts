// Protobuf's JSON mapping has no place for fields that the schema lacks. They are kept under "$unknown", in their wire format as base64.
import { type DescMessage, fromBinary, type JsonValue, type Registry, toJson } from "@bufbuild/protobuf";
import { isReflectMessage, reflect, type ReflectMap, type ReflectMessage } from "@bufbuild/protobuf/reflect";
import { BinaryWriter } from "@bufbuild/protobuf/wire";
import { type Any, hasCustomJsonRepresentation } from "@bufbuild/protobuf/wkt";
import { bufferOf } from "../bytes";
import { Mismatch } from "../codec-error";
import type { Fields } from "../objects";
import { checkMessage } from "./check-message";
import { requireMessageDepth } from "./scalars";

interface Options {
  readonly registry: Registry;
  /** False with a reader's schema, which leaves out other fields on purpose. */
  readonly keepsUnknown: boolean;
}

/**
 * Decodes a payload to Protobuf's JSON. It then walks the message and the JSON together, and adds `$unknown` to each object
 * that needs it.
 */
export function wholeJson(type: DescMessage, payload: Uint8Array, { registry, keepsUnknown }: Options): JsonValue {
  const addUnknownFields = (message: ReflectMessage, json: Fields, depth: number): void => {
    requireMessageDepth(depth);
    const { desc } = message;
    const unknown = message.getUnknown()?.filter(({ no }) => !registry.getExtensionFor(desc, no)) ?? [];
    if (keepsUnknown && unknown.length > 0) {
      if (hasCustomJsonRepresentation(desc))
        throw new Mismatch(`${desc.typeName} has the unknown field ${unknown[0]!.no}`);
      const writer = new BinaryWriter();
      for (const { no, wireType, data } of unknown) writer.tag(no, wireType).raw(data);
      json.$unknown = bufferOf(writer.finish()).toString("base64");
    }
    if (desc.typeName === "google.protobuf.Any") return addUnknownFieldsOfAny(message.message as Any, json, depth);
    if (hasCustomJsonRepresentation(desc)) return;
    for (const field of desc.fields) {
      if (!field.message || !message.isSet(field)) continue;
      const content = message.get(field);
      const part = json[field.jsonName] as Record<string, Fields>;
      if (isReflectMessage(content)) addUnknownFields(content, part, depth + 1);
      else
        for (const [key, item] of (content as ReflectMap<unknown, ReflectMessage>).entries())
          addUnknownFields(item, part[String(key)]!, depth + 1);
    }
  };

  const addUnknownFieldsOfAny = ({ typeUrl, value }: Any, json: Fields, depth: number): void => {
    const inner = registry.getMessage(typeUrl.slice(typeUrl.lastIndexOf("/") + 1));
    if (inner === undefined && value.length > 0) throw new Mismatch("an Any has a value but no type");
    if (inner === undefined) return;
    checkMessage(inner, value, inner);
    const part = hasCustomJsonRepresentation(inner) ? (json.value as Fields) : json;
    addUnknownFields(reflect(inner, fromBinary(inner, value), false), part, depth + 1);
  };

  const message = fromBinary(type, payload);
  const json = toJson(type, message, { registry, alwaysEmitImplicit: true });
  addUnknownFields(reflect(type, message, false), json as Fields, 1);
  return json;
}
