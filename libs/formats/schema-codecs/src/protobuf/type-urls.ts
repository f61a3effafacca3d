// `fromJson` replaces the prefix in the type URL of every `Any` with type.googleapis.com. Google's parsers keep the URL.
import { fromBinary, type Registry, toBinary } from "@bufbuild/protobuf";
import { isReflectMessage, reflect, type ReflectMap, type ReflectMessage } from "@bufbuild/protobuf/reflect";
import { type Any, hasCustomJsonRepresentation } from "@bufbuild/protobuf/wkt";
import { fieldOf, type Fields, isFields } from "../objects";

/** Gives each `Any` in a message the URL that it has in the JSON from which the message was made. */
export function restoreTypeUrls(message: ReflectMessage, json: unknown, registry: Registry): void {
  const { desc } = message;
  if (!isFields(json)) return;
  if (desc.typeName === "google.protobuf.Any") return restoreInAny(message.message as Any, json, registry);
  if (hasCustomJsonRepresentation(desc)) return;
  for (const field of desc.fields) {
    if (!field.message || !message.isSet(field)) continue;
    const content = message.get(field);
    const part = fieldOf(json, field.jsonName) ?? fieldOf(json, field.name);
    if (isReflectMessage(content)) restoreTypeUrls(content, part, registry);
    else {
      for (const [key, item] of (content as ReflectMap<unknown, ReflectMessage>).entries()) {
        restoreTypeUrls(item, (part as Fields)[String(key)], registry);
      }
    }
  }
}

function restoreInAny(any: Any, json: Fields, registry: Registry): void {
  const url = json["@type"];
  if (typeof url !== "string") return;
  // A bare name is no valid URL, so it keeps the prefix that it was given.
  if (url.includes("/")) any.typeUrl = url;
  const type = registry.getMessage(url.slice(url.lastIndexOf("/") + 1))!;
  const packed = reflect(type, fromBinary(type, any.value), false);
  restoreTypeUrls(packed, hasCustomJsonRepresentation(type) ? json.value : json, registry);
  any.value = toBinary(type, packed.message);
}
