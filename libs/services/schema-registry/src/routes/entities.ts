import { Reply } from "@moldau/services-kit";
import {
  formatted,
  qualify,
  readSchemaRequest,
  type RegisteredSchema,
  type SchemaRequest,
  tagsIn,
} from "@moldau/schemas";
import type { Asked } from "../http/asked";

/** A version as it is answered, by the parameters `format`, `referenceFormat` and `findTags`. */
export async function entityOf(asked: Asked, known: RegisteredSchema) {
  const { schemas, query } = asked;
  const entity = plainEntityOf(known);
  const format = query.get("format")?.trim();
  if (format) {
    if (format.toLowerCase() === "resolved") await requireReferences(asked, known);
    entity.schema = formatted(schemas.parsed(known), format);
  }
  if (query.get("referenceFormat") === "qualified") {
    entity.references = entity.references?.map((used) => ({ ...used, subject: qualify(used.subject, known.subject) }));
  }
  const wanted = query.getAll("findTags");
  if (wanted.length === 0) return entity;
  const tagged = tagsIn(schemas.parsed(known)).filter(({ tags }) =>
    wanted.some((tag) => tag === "*" || tags.includes(tag)),
  );
  return { ...entity, schemaTags: unlessEmpty(tagged) };
}

export function plainEntityOf(known: RegisteredSchema) {
  const { subject, version, id, guid, schemaType, metadata, ruleSet, schema, ts, deleted } = known;
  const references = unlessEmpty(known.references);
  return { subject, version, id, guid, schemaType, references, metadata, ruleSet, schema, ts, deleted };
}

export async function textOf(asked: Asked, known: RegisteredSchema): Promise<Reply> {
  return new Reply(200, (await entityOf(asked, known)).schema);
}

export async function schemaRequestOf(asked: Asked): Promise<SchemaRequest> {
  const request = {
    subject: asked.subject,
    normalize: asked.flag("normalize"),
    ...readSchemaRequest(asked.body(), ""),
  };
  await requireReferences(asked, request);
  return request;
}

/** A reference shows what it names, in messages and in resolved schemas, and keeps it from being deleted. */
export function requireReferences(
  { rights }: Asked,
  { subject, references = [] }: Pick<SchemaRequest, "subject" | "references">,
): Promise<void> {
  return rights.require(
    "describe",
    references.map((used) => qualify(used.subject, subject)),
  );
}

export const unlessEmpty = <Item>(items: readonly Item[]) => (items.length === 0 ? undefined : items);
export const distinct = <Item>(items: readonly Item[]): Item[] => [...new Set(items)];
