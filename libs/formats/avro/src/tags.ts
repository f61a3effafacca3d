import { isArray, isObject, type Json, type JsonObject, type Taggable, taggableObject } from "@moldau/schema-language";
import { fullName } from "./schema";

/** The records and fields in the JSON of a printed schema: `shop.Order.id`, or `Order.id`. */
export function taggablesIn(json: Json | undefined, outer = ""): Taggable[] {
  if (isArray(json)) return json.flatMap((branch) => taggablesIn(branch, outer));
  if (!isObject(json)) return [];
  const fields = json.get("fields") as JsonObject[] | undefined;
  if (fields === undefined) return taggablesIn(json.get("items") ?? json.get("values"), outer);
  const name = json.get("name") as string;
  const namespace = (json.get("namespace") as string | undefined) ?? outer;
  const paths = (otherPath: string) => ({ entityPath: fullName({ name: otherPath, namespace }), otherPath });
  return [
    taggableObject(json, { entityType: "sr_record", ...paths(name) }),
    ...fields.flatMap((field) => [
      taggableObject(field, { entityType: "sr_field", ...paths(`${name}.${field.get("name") as string}`) }),
      ...taggablesIn(field.get("type"), namespace),
    ]),
  ];
}
