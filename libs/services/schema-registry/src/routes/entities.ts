import { Reply } from "@moldau/services-kit";
import {
  formatted,
  qualify,
  schemaRequestJson,
  type RegisteredSchema,
  type SchemaRequest,
  tagsIn,
  read,
} from "@moldau/schemas";
import type { RequestContext } from "../http/request-context";

/** The representation of a version, according to the parameters `format`, `referenceFormat` and `findTags`. */
export async function entityOf(ctx: RequestContext, known: RegisteredSchema) {
  const { schemas, query } = ctx;
  const entity = plainEntityOf(known);
  const format = query.get("format")?.trim();
  if (format) {
    if (format.toLowerCase() === "resolved") await requireReferences(ctx, known);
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

export async function textOf(ctx: RequestContext, known: RegisteredSchema): Promise<Reply> {
  return new Reply(200, (await entityOf(ctx, known)).schema);
}

export async function schemaRequestOf(ctx: RequestContext): Promise<SchemaRequest> {
  const request = {
    subject: ctx.subject,
    normalize: ctx.flag("normalize"),
    ...read(schemaRequestJson, ctx.body()),
  };
  await requireReferences(ctx, request);
  return request;
}

/**
 * Requires Describe on the referenced subjects. A reference reveals its schema in error messages and in resolved schemas, and
 * keeps that schema from being deleted.
 */
export function requireReferences(
  { permissions }: RequestContext,
  { subject, references = [] }: Pick<SchemaRequest, "subject" | "references">,
): Promise<void> {
  return permissions.require(
    "describe",
    references.map((used) => qualify(used.subject, subject)),
  );
}

export const unlessEmpty = <Item>(items: readonly Item[]) => (items.length === 0 ? undefined : items);
export const distinct = <Item>(items: readonly Item[]): Item[] => [...new Set(items)];
