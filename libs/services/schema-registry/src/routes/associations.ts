// The routes for associations. An association ties a subject to the keys or the values of a topic (its "resource"), and
// serializers look it up before they fall back to the subject TOPIC-value. With the lifecycle STRONG, removing the association
// can also delete the subject. Source: AssociationsResource.java.
import { randomUUID } from "node:crypto";
import { HttpError, Reply } from "@moldau/services-kit";
import {
  associate,
  type Associated,
  type Association,
  type AssociationFilter,
  type AssociationRequest,
  type AssociationEntry,
  Code,
  dissociate,
  LATEST,
  plannedAssociation,
  associationFilterJson,
  associationRequestJson,
  RegistryError,
  requireCompatibleAssociations,
  json,
  read,
} from "@moldau/schemas";
import { type RequestContext, route, scopeNamed } from "../http/request-context";
import type { Commit } from "../store";
import { plainEntityOf, requireReferences, unlessEmpty } from "./entities";

const RESOURCE = "/associations/resources/:resource";
const BATCH_MAX = 1_000;
const batchJson = json.object({ requests: json.list(json.anyObject) }, ["requests"], Code.invalidAssociation);

export const associationRoutes = [
  route("GET /associations/subjects/:subject", "describe", (ctx) => list(ctx, { subject: ctx.subject })),
  route(`GET ${RESOURCE}`, "authenticated", (ctx) => list(ctx, { resourceId: ctx.params["resource"] })),
  route(`GET ${RESOURCE}/:name`, "authenticated", (ctx) =>
    list(ctx, { resourceNamespace: ctx.params["resource"], resourceName: ctx.params["name"] }),
  ),
  route("POST /associations", "authenticated", (ctx) => putAll(ctx, read(associationRequestJson, ctx.body()), true)),
  route(`PUT ${RESOURCE}`, "authenticated", (ctx) => {
    const resource = { resourceId: ctx.params["resource"], ...read(associationRequestJson, ctx.body()) };
    if (resource.resourceId !== ctx.params["resource"]) throw invalid("path and body name different resources");
    return putAll(ctx, resource, false);
  }),
  route(`DELETE ${RESOURCE}`, "authenticated", (ctx) =>
    ctx.exclusively((commit) => {
      const toRemove = ctx.schemas.associations({ resourceId: ctx.params["resource"], ...filterOf(ctx) });
      if (toRemove.length === 0)
        throw new RegistryError(Code.associationNotFound, "this resource has no such association");
      return remove(ctx, commit, toRemove, ctx.flag("cascadeLifecycle"));
    }),
  ),
  route("POST /associations::batchGet", "authenticated", (ctx) => batch(ctx, (request) => get(ctx, request))),
  route("POST /associations::batchMutate", "authenticated", (ctx) =>
    ctx.exclusively((commit) => batch(ctx, (request) => mutate(ctx, commit, request))),
  ),
];

export const associationEntityOf = (association: Association) => ({ ...association, tenant: undefined });

/** A subject with the same permissions as the association's topic. */
const topicSubjectOf = ({ resourceName, associationType }: Association): string => `${resourceName}-${associationType}`;

function filterOf({ query }: RequestContext): AssociationFilter {
  const [resourceType, lifecycle] = [query.get("resourceType"), query.get("lifecycle")];
  return read(associationFilterJson, { resourceType, lifecycle, associationTypes: query.getAll("associationType") });
}

/**
 * Filters by the topic's permissions instead of the subject's: a producer that cannot see an association would silently
 * use another subject.
 */
async function visible({ schemas, permissions }: RequestContext, filter: AssociationFilter): Promise<Association[]> {
  const all = schemas.associations(filter);
  const allowed = new Set(await permissions.visible(all.map(topicSubjectOf)));
  return all.filter((each) => allowed.has(topicSubjectOf(each)));
}

async function list(ctx: RequestContext, filter: AssociationFilter) {
  return ctx.page(await visible(ctx, { ...filterOf(ctx), ...filter })).map(associationEntityOf);
}

async function get(ctx: RequestContext, request: unknown) {
  const filter = read(associationFilterJson, request);
  if (!(filter.resourceId ?? filter.resourceName)) throw invalid("resourceId or resourceName must be given");
  const found = await visible(ctx, filter);
  const withSchemas = ctx.flag("includeSchemas");
  if (withSchemas)
    await ctx.permissions.require(
      "describe",
      found.map(({ subject }) => subject),
    );
  const schemaOf = ({ subject }: Association) => (withSchemas ? ctx.schemas.get(subject, LATEST) : undefined);
  return responseOf(
    { ...found[0], ...filter },
    found.map((association) => ({ association, schema: schemaOf(association) })),
  );
}

async function putAll(ctx: RequestContext, resource: AssociationRequest, isCreate: boolean) {
  const made = await ctx.exclusively((commit) => put(ctx, commit, { resource, isCreate }, resource.associations));
  return responseOf(resource, made);
}

/** Checks all entries before it writes the first. */
async function put(
  ctx: RequestContext,
  commit: Commit,
  request: { resource: AssociationRequest; isCreate: boolean },
  entries: readonly AssociationEntry[],
): Promise<Associated[]> {
  const { schemas, permissions, query } = ctx;
  if (request.resource.resourceId === undefined && !ctx.flag("dryRun")) throw invalid("resourceId must be given");
  if (entries.length > 2) throw invalid("a topic has at most two, for keys and for values");
  const scope = ctx.scope || scopeNamed(query.get("context") ?? ".");
  const orders = entries.map((entry) => ({ entry, scope, guid: randomUUID(), ...request }));
  const planned = orders.map((order) => plannedAssociation(schemas, order).next);
  requireCompatibleAssociations(planned);
  await permissions.require("alter-configs", planned.map(topicSubjectOf));
  await permissions.require(
    "write",
    planned.map(({ subject }) => subject),
  );
  for (const [i, order] of orders.entries()) {
    await requireReferences(ctx, { subject: planned[i]!.subject, references: order.entry.schema?.references });
    // A decision has no effect until it is committed, so this call only validates the entry.
    associate(schemas, order);
  }
  const made: Associated[] = [];
  if (!ctx.flag("dryRun")) for (const order of orders) made.push(await commit(associate(schemas, order)));
  return made;
}

async function remove(
  ctx: RequestContext,
  commit: Commit,
  toRemove: readonly Association[],
  cascade: boolean,
): Promise<void> {
  const { schemas, permissions } = ctx;
  await permissions.require("alter-configs", toRemove.map(topicSubjectOf));
  await permissions.require(
    "delete",
    toRemove.flatMap(({ lifecycle, subject }) => (cascade && lifecycle === "STRONG" ? subject : [])),
  );
  // All removals are validated before the first one is committed.
  for (const each of toRemove) dissociate(schemas, each, cascade);
  if (!ctx.flag("dryRun")) for (const each of toRemove) await commit(dissociate(schemas, each, cascade));
}

async function mutate(ctx: RequestContext, commit: Commit, request: unknown) {
  const resource = read(associationRequestJson, request);
  const { resourceId = "" } = resource;
  if (resource.associations.some(({ opType }) => opType === undefined)) throw invalid("opType must be given");
  const made: Associated[] = [];
  for (const entry of resource.associations) {
    if (entry.opType === "DELETE") {
      const toRemove = ctx.schemas.associations({ resourceId, associationTypes: [entry.associationType ?? "value"] });
      await remove(ctx, commit, toRemove, entry.cascadeLifecycle ?? false);
    } else made.push(...(await put(ctx, commit, { resource, isCreate: entry.opType === "CREATE" }, [entry])));
  }
  const now = ctx.flag("dryRun") ? [] : await visible(ctx, { resourceId });
  const schemaOf = ({ guid }: Association) => made.findLast((each) => each.association.guid === guid)?.schema;
  return responseOf(
    resource,
    now.map((association) => ({ association, schema: schemaOf(association) })),
  );
}

/** Each request succeeds or fails on its own. */
async function batch(ctx: RequestContext, handle: (request: unknown) => Promise<unknown>): Promise<Reply> {
  const { requests } = read(batchJson, ctx.body());
  if (requests.length > BATCH_MAX) throw invalid(`a batch has at most ${BATCH_MAX} requests`);
  const results: unknown[] = [];
  for (const request of requests) {
    try {
      results.push({ result: await handle(request) });
    } catch (error) {
      if (!(error instanceof RegistryError || error instanceof HttpError)) throw error;
      results.push({ error: { error_code: error.code, message: error.message } });
    }
  }
  return Reply.json(207, { results });
}

function responseOf(
  { resourceName, resourceNamespace, resourceId, resourceType = "topic" }: AssociationFilter,
  all: readonly Associated[],
) {
  const associations = all.map(({ association: { subject, associationType, lifecycle, frozen }, schema }) => ({
    subject,
    associationType,
    lifecycle,
    frozen,
    schema: schema && plainEntityOf(schema),
  }));
  return { resourceName, resourceNamespace, resourceId, resourceType, associations: unlessEmpty(associations) };
}

const invalid = (problem: string) => new RegistryError(Code.invalidAssociation, `invalid association: ${problem}`);
