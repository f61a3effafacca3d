// The routes under /schemas, which find schemas by id or GUID, or list them. The "holders" of an id are the subject versions
// that have it. Source: SchemasResource.java.
import {
  Code,
  contextOf,
  hasPrefix,
  type RegisteredSchema,
  RegistryError,
  rulesIn,
  schemaNotFound,
  schemaTypes,
} from "@moldau/schemas";
import { type RequestContext, route } from "../http/request-context";
import { associationEntityOf } from "./associations";
import { distinct, entityOf, plainEntityOf, textOf, unlessEmpty } from "./entities";

const USUAL_LIMIT = 1_000;
const immutable = { isImmutable: true } as const;

export const schemaRoutes = [
  route("GET /schemas", "authenticated", listSchemas),
  route("GET /schemas/types", "authenticated", () => schemaTypes, immutable),
  route("GET /schemas/ids/:id", "authenticated", describeId, immutable),
  route("GET /schemas/ids/:id/schema", "authenticated", async (ctx) => textOf(ctx, (await withId(ctx))[0]!), immutable),
  route("GET /schemas/ids/:id/subjects", "authenticated", async (ctx) => ctx.page(await subjectsOfId(ctx))),
  route("GET /schemas/ids/:id/versions", "authenticated", async (ctx) => ctx.page(await placesOfId(ctx))),
  route("GET /schemas/guids/:guid", "authenticated", describeGuid, immutable),
  route("GET /schemas/guids/:guid/ids", "authenticated", async ({ schemas, permissions, params }) => {
    const holders = await permissions.visible(schemas.withGuid(params["guid"]!));
    const ids = new Map(holders.map(({ subject, id }) => [contextOf(subject), id]));
    return [...ids.keys()].sort().map((context) => ({ context, id: ids.get(context) }));
  }),
];

/** The parameter `subject`, which selects the context in which an id is looked up. */
const hintOf = (ctx: RequestContext): string => ctx.subjectNamed(ctx.query.get("subject") ?? "");

function withId(ctx: RequestContext): Promise<readonly RegisteredSchema[]> {
  const id = ctx.params["id"]!;
  if (!/^-?\d{1,10}$/.test(id)) throw new RegistryError(404, "HTTP 404 Not Found");
  return readable(ctx, ctx.schemas.withId(Number(id), hintOf(ctx)));
}

/** The permission on one of a schema's subjects is enough. */
async function readable(
  { permissions }: RequestContext,
  holders: readonly RegisteredSchema[],
): Promise<readonly RegisteredSchema[]> {
  const visible = await permissions.visible(holders);
  if (visible.length > 0) return visible;
  throw new RegistryError(
    Code.forbidden,
    "this schema requires the describe permission on the topic of one of its subjects",
  );
}

async function describeId(ctx: RequestContext) {
  const holders = await withId(ctx);
  const hint = hintOf(ctx);
  const own = holders.findLast(({ subject }) => subject === hint);
  // The subject may have this id in a context that this node does not know yet.
  if (own === undefined && hint !== "") await ctx.store.refresh();
  const known = own ?? (await withId(ctx))[0]!;
  const maxId = ctx.flag("fetchMaxId") ? ctx.schemas.highestId(contextOf(known.subject)) : undefined;
  // Karapace's parameter, on which its REST proxy relies.
  const subjects = ctx.flag("includeSubjects") ? await subjectsOfId(ctx) : undefined;
  return Object.assign(await entityOf(ctx, known), { id: undefined, maxId, subjects });
}

async function describeGuid(ctx: RequestContext) {
  const holders = ctx.schemas.withGuid(ctx.params["guid"]!);
  if (holders.length === 0) throw schemaNotFound(ctx.params["guid"]);
  const entity = await entityOf(ctx, (await readable(ctx, holders))[0]!);
  return Object.assign(entity, { id: undefined, subject: undefined, version: undefined });
}

/** The subjects and versions that have the id. */
async function placesOfId(ctx: RequestContext) {
  return (await withId(ctx))
    .filter(({ deleted }) => ctx.deleted || !deleted)
    .map(({ subject, version }) => ({ subject, version }));
}

async function subjectsOfId(ctx: RequestContext): Promise<string[]> {
  return distinct((await placesOfId(ctx)).map(({ subject }) => subject));
}

async function listSchemas(ctx: RequestContext) {
  return ctx.page(await ctx.withShared(chosenSchemas), USUAL_LIMIT).map(({ entity }) => entity());
}

/** The entities are built only for the requested page. */
async function chosenSchemas(ctx: RequestContext) {
  const { schemas } = ctx;
  const prefix = ctx.prefix("");
  const ruleType = ctx.query.get("ruleType");
  const aliases = ctx.flag("aliases") ? await aliasesByTarget(ctx, prefix) : undefined;
  const subjects = schemas.subjectNames(ctx).filter((subject) => hasPrefix(subject, prefix) || aliases?.has(subject));
  const associationsOf = associationsWanted(ctx);
  const chosen = (await ctx.permissions.visible(subjects))
    .filter((subject) => associationsOf(subject) !== undefined)
    .flatMap((subject) => schemas.versionsOf(subject, ctx).slice(ctx.flag("latestOnly") ? -1 : 0))
    .filter(({ ruleSet }) => !ruleType || rulesIn(ruleSet).some(({ type }) => type === ruleType));
  return chosen.map((known) => ({
    subject: known.subject,
    entity: () => ({
      ...plainEntityOf(known),
      aliases: aliases?.get(known.subject),
      associations: unlessEmpty(associationsOf(known.subject)!.map(associationEntityOf)),
    }),
  }));
}

async function aliasesByTarget({ schemas: { settings }, permissions }: RequestContext, prefix: string) {
  const aliases = [...settings.configs.keys()].filter(
    (name) => hasPrefix(name, prefix) && settings.targetOf(name) !== name,
  );
  return Map.groupBy(await permissions.visible(aliases.sort()), (alias) => settings.targetOf(alias));
}

/** The associations to show with a subject; undefined if the parameters leave the subject out. */
function associationsWanted({ schemas, query }: RequestContext) {
  const [types, lifecycles] = [query.getAll("associationType"), query.getAll("lifecycle")];
  const resourceType = query.get("resourceType") ?? undefined;
  if (resourceType === undefined && types.length + lifecycles.length === 0) return () => [];
  const all = schemas.associations({ resourceType, associationTypes: types.length === 0 ? undefined : types });
  const bySubject = Map.groupBy(all, ({ subject }) => subject);
  return (subject: string) => {
    const own = bySubject.get(subject);
    if (own === undefined) return lifecycles.includes("NONE") ? [] : undefined;
    return unlessEmpty(own.filter(({ lifecycle }) => lifecycles.length === 0 || lifecycles.includes(lifecycle)));
  };
}
