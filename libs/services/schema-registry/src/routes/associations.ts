// Serializers ask here for the subject of a topic before they fall back to its name. Source: AssociationsResource.java.
import { randomUUID } from "node:crypto";
import { HttpError, Reply } from "@moldau/services-kit";
import {
  associate,
  type Associated,
  type Association,
  type AssociationFilter,
  type AssociationRequest,
  type AssociationWish,
  Code,
  dissociate,
  LATEST,
  plannedAssociation,
  readAssociationFilter,
  readAssociationRequest,
  RegistryError,
  requireCompatibleAssociations,
  shapes,
} from "@moldau/schemas";
import { type Asked, route, scopeNamed } from "../http/asked";
import type { Commit } from "../store";
import { plainEntityOf, requireReferences, unlessEmpty } from "./entities";

const RESOURCE = "/associations/resources/:resource";
const BATCH_MAX = 1_000;
const readBatch = shapes.object({ requests: shapes.list(shapes.fieldsOf) }, ["requests"], Code.invalidAssociation);

export const associationRoutes = [
  route("GET /associations/subjects/:subject", "describe", (asked) => list(asked, { subject: asked.subject })),
  route(`GET ${RESOURCE}`, "login", (asked) => list(asked, { resourceId: asked.params["resource"] })),
  route(`GET ${RESOURCE}/:name`, "login", (asked) =>
    list(asked, { resourceNamespace: asked.params["resource"], resourceName: asked.params["name"] }),
  ),
  route("POST /associations", "login", (asked) => putAll(asked, readAssociationRequest(asked.body(), ""), true)),
  route(`PUT ${RESOURCE}`, "login", (asked) => {
    const resource = { resourceId: asked.params["resource"], ...readAssociationRequest(asked.body(), "") };
    if (resource.resourceId !== asked.params["resource"]) throw invalid("path and body name different resources");
    return putAll(asked, resource, false);
  }),
  route(`DELETE ${RESOURCE}`, "login", (asked) =>
    asked.store.exclusively((commit) => {
      const going = asked.schemas.associations({ resourceId: asked.params["resource"], ...filterOf(asked) });
      if (going.length === 0)
        throw new RegistryError(Code.associationNotFound, "this resource has no such association");
      return remove(asked, commit, going, asked.flag("cascadeLifecycle"));
    }),
  ),
  route("POST /associations::batchGet", "login", (asked) => batch(asked, (request) => get(asked, request))),
  route("POST /associations::batchMutate", "login", (asked) =>
    asked.store.exclusively((commit) => batch(asked, (request) => mutate(asked, commit, request))),
  ),
];

export const associationEntityOf = (association: Association) => ({ ...association, tenant: undefined });

/** The subject that has the rights of the association's topic. */
const topicSubjectOf = ({ resourceName, associationType }: Association): string => `${resourceName}-${associationType}`;

function filterOf({ query }: Asked): AssociationFilter {
  const [resourceType, lifecycle] = [query.get("resourceType"), query.get("lifecycle")];
  return readAssociationFilter({ resourceType, lifecycle, associationTypes: query.getAll("associationType") }, "");
}

/** By the topic's rights, not the subject's: a producer from which one were hidden would silently use another subject. */
async function visible({ schemas, rights }: Asked, filter: AssociationFilter): Promise<Association[]> {
  const all = schemas.associations(filter);
  const allowed = new Set(await rights.visible(all.map(topicSubjectOf)));
  return all.filter((each) => allowed.has(topicSubjectOf(each)));
}

async function list(asked: Asked, filter: AssociationFilter) {
  return asked.page(await visible(asked, { ...filterOf(asked), ...filter })).map(associationEntityOf);
}

async function get(asked: Asked, request: unknown) {
  const filter = readAssociationFilter(request, "");
  if (!(filter.resourceId ?? filter.resourceName)) throw invalid("resourceId or resourceName must be given");
  const found = await visible(asked, filter);
  const withSchemas = asked.flag("includeSchemas");
  if (withSchemas)
    await asked.rights.require(
      "describe",
      found.map(({ subject }) => subject),
    );
  const schemaOf = ({ subject }: Association) => (withSchemas ? asked.schemas.get(subject, LATEST) : undefined);
  return responseOf(
    { ...found[0], ...filter },
    found.map((association) => ({ association, schema: schemaOf(association) })),
  );
}

async function putAll(asked: Asked, resource: AssociationRequest, isCreate: boolean) {
  const made = await asked.store.exclusively((commit) =>
    put(asked, commit, { resource, isCreate }, resource.associations),
  );
  return responseOf(resource, made);
}

/** Checks all wishes before it writes the first. */
async function put(
  asked: Asked,
  commit: Commit,
  request: { resource: AssociationRequest; isCreate: boolean },
  wishes: readonly AssociationWish[],
): Promise<Associated[]> {
  const { schemas, rights, query } = asked;
  if (request.resource.resourceId === undefined && !asked.flag("dryRun")) throw invalid("resourceId must be given");
  if (wishes.length > 2) throw invalid("a topic has at most two, for keys and for values");
  const scope = asked.scope || scopeNamed(query.get("context") ?? ".");
  const orders = wishes.map((wish) => ({ wish, scope, guid: randomUUID(), ...request }));
  const planned = orders.map((order) => plannedAssociation(schemas, order).next);
  requireCompatibleAssociations(planned);
  await rights.require("alter-configs", planned.map(topicSubjectOf));
  await rights.require(
    "write",
    planned.map(({ subject }) => subject),
  );
  for (const [i, order] of orders.entries()) {
    await requireReferences(asked, { subject: planned[i]!.subject, references: order.wish.schema?.references });
    associate(schemas, order);
  }
  const made: Associated[] = [];
  if (!asked.flag("dryRun")) for (const order of orders) made.push(await commit(associate(schemas, order)));
  return made;
}

async function remove(asked: Asked, commit: Commit, going: readonly Association[], cascade: boolean): Promise<void> {
  const { schemas, rights } = asked;
  await rights.require("alter-configs", going.map(topicSubjectOf));
  await rights.require(
    "delete",
    going.flatMap(({ lifecycle, subject }) => (cascade && lifecycle === "STRONG" ? subject : [])),
  );
  for (const each of going) dissociate(schemas, each, cascade);
  if (!asked.flag("dryRun")) for (const each of going) await commit(dissociate(schemas, each, cascade));
}

async function mutate(asked: Asked, commit: Commit, request: unknown) {
  const resource = readAssociationRequest(request, "");
  const { resourceId = "" } = resource;
  if (resource.associations.some(({ opType }) => opType === undefined)) throw invalid("opType must be given");
  const made: Associated[] = [];
  for (const wish of resource.associations) {
    if (wish.opType === "DELETE") {
      const going = asked.schemas.associations({ resourceId, associationTypes: [wish.associationType ?? "value"] });
      await remove(asked, commit, going, wish.cascadeLifecycle ?? false);
    } else made.push(...(await put(asked, commit, { resource, isCreate: wish.opType === "CREATE" }, [wish])));
  }
  const now = asked.flag("dryRun") ? [] : await visible(asked, { resourceId });
  const schemaOf = ({ guid }: Association) => made.findLast((each) => each.association.guid === guid)?.schema;
  return responseOf(
    resource,
    now.map((association) => ({ association, schema: schemaOf(association) })),
  );
}

/** Each request succeeds or fails on its own. */
async function batch(asked: Asked, handle: (request: unknown) => Promise<unknown>): Promise<Reply> {
  const { requests } = readBatch(asked.body(), "");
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
