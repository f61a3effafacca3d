// An association names the subject of a topic's keys or values. A STRONG one owns its subject; WEAK ones may share it.
import { type StaticDecode } from "@moldau/validation";
import { Code } from "../registry-error";
import { schemaRequestJson } from "./schema";
import { flag, list, object, oneOf, text } from "./json";

const lifecycle = oneOf(["STRONG", "WEAK"], Code.invalidAssociation);
const resourceFields = { resourceName: text, resourceNamespace: text, resourceId: text, resourceType: text };

/** Source: AssociationValue.java. */
export const associationJson = object(
  { guid: text, tenant: text, ...resourceFields, associationType: text, subject: text, lifecycle, frozen: flag },
  ["resourceName", "associationType", "subject", "lifecycle"],
);
export type Association = StaticDecode<typeof associationJson> & { createTs?: number; updateTs?: number };

const entry = object({
  subject: text,
  associationType: oneOf(["key", "value"], Code.invalidAssociation),
  lifecycle,
  frozen: flag,
  schema: schemaRequestJson,
  normalize: flag,
  // These fields occur only in batches.
  opType: oneOf(["CREATE", "UPSERT", "DELETE"]),
  cascadeLifecycle: flag,
});
export type AssociationEntry = StaticDecode<typeof entry>;

export const associationRequestJson = object(
  { ...resourceFields, resourceType: oneOf(["topic"], Code.invalidAssociation), associations: list(entry) },
  ["resourceName", "resourceNamespace", "associations"],
  Code.invalidAssociation,
);
export type AssociationRequest = StaticDecode<typeof associationRequestJson>;

export const associationFilterJson = object({
  ...resourceFields,
  subject: text,
  associationTypes: list(text),
  lifecycle,
});
export type AssociationFilter = StaticDecode<typeof associationFilterJson>;

/** A name or namespace "-" matches any. */
export function matches(association: Association, filter: AssociationFilter): boolean {
  const isSame = (field: keyof Association & keyof AssociationFilter): boolean =>
    filter[field] === undefined || filter[field] === association[field];
  return (
    (["resourceId", "resourceType", "subject", "lifecycle"] as const).every(isSame) &&
    (["resourceName", "resourceNamespace"] as const).every((field) => filter[field] === "-" || isSame(field)) &&
    (filter.associationTypes?.includes(association.associationType) ?? true)
  );
}
