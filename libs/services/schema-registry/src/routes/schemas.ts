// Source: SchemasResource.java.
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
import { type Asked, route } from "../http/asked";
import { associationEntityOf } from "./associations";
import { distinct, entityOf, plainEntityOf, textOf, unlessEmpty } from "./entities";

const USUAL_LIMIT = 1_000;
const immutable = { isImmutable: true } as const;

export const schemaRoutes = [
  route("GET /schemas", "login", listSchemas),
  route("GET /schemas/types", "login", () => schemaTypes, immutable),
  route("GET /schemas/ids/:id", "login", describeId, immutable),
  route("GET /schemas/ids/:id/schema", "login", async (asked) => textOf(asked, (await withId(asked))[0]!), immutable),
  route("GET /schemas/ids/:id/subjects", "login", async (asked) => asked.page(await subjectsOfId(asked))),
  route("GET /schemas/ids/:id/versions", "login", async (asked) => asked.page(await placesOfId(asked))),
  route("GET /schemas/guids/:guid", "login", describeGuid, immutable),
  route("GET /schemas/guids/:guid/ids", "login", async ({ schemas, rights, params }) => {
    const holders = await rights.visible(schemas.withGuid(params["guid"]!));
    const ids = new Map(holders.map(({ subject, id }) => [contextOf(subject), id]));
    return [...ids.keys()].sort().map((context) => ({ context, id: ids.get(context) }));
  }),
];

const hintOf = (asked: Asked): string => asked.subjectNamed(asked.query.get("subject") ?? "");

function withId(asked: Asked): Promise<readonly RegisteredSchema[]> {
  const id = asked.params["id"]!;
  if (!/^-?\d{1,10}$/.test(id)) throw new RegistryError(404, "HTTP 404 Not Found");
  return readable(asked, asked.schemas.withId(Number(id), hintOf(asked)));
}

/** The right on one of a schema's subjects is enough. */
async function readable({ rights }: Asked, holders: readonly RegisteredSchema[]): Promise<readonly RegisteredSchema[]> {
  const visible = await rights.visible(holders);
  if (visible.length > 0) return visible;
  throw new RegistryError(Code.forbidden, "this schema needs the right describe on the topic of one of its subjects");
}

async function describeId(asked: Asked) {
  const holders = await withId(asked);
  const hint = hintOf(asked);
  const own = holders.findLast(({ subject }) => subject === hint);
  // The subject may have this id in a context that this node does not know yet.
  if (own === undefined && hint !== "" && !asked.store.election.isLeader) await asked.store.refresh();
  const known = own ?? (await withId(asked))[0]!;
  const maxId = asked.flag("fetchMaxId") ? asked.schemas.highestId(contextOf(known.subject)) : undefined;
  // Karapace's parameter, on which its REST proxy relies.
  const subjects = asked.flag("includeSubjects") ? await subjectsOfId(asked) : undefined;
  return Object.assign(await entityOf(asked, known), { id: undefined, maxId, subjects });
}

async function describeGuid(asked: Asked) {
  const holders = asked.schemas.withGuid(asked.params["guid"]!);
  if (holders.length === 0) throw schemaNotFound(asked.params["guid"]);
  const entity = await entityOf(asked, (await readable(asked, holders))[0]!);
  return Object.assign(entity, { id: undefined, subject: undefined, version: undefined });
}

async function placesOfId(asked: Asked) {
  return (await withId(asked))
    .filter(({ deleted }) => asked.deleted || !deleted)
    .map(({ subject, version }) => ({ subject, version }));
}

async function subjectsOfId(asked: Asked): Promise<string[]> {
  return distinct((await placesOfId(asked)).map(({ subject }) => subject));
}

async function listSchemas(asked: Asked) {
  const { schemas } = asked;
  const prefix = asked.prefix("");
  const ruleType = asked.query.get("ruleType");
  const aliases = asked.flag("aliases") ? await aliasesByTarget(asked, prefix) : undefined;
  const subjects = schemas.subjectNames(asked).filter((subject) => hasPrefix(subject, prefix) || aliases?.has(subject));
  const associationsOf = associationsWanted(asked);
  const chosen = (await asked.rights.visible(subjects))
    .filter((subject) => associationsOf(subject) !== undefined)
    .flatMap((subject) => schemas.versionsOf(subject, asked).slice(asked.flag("latestOnly") ? -1 : 0))
    .filter(({ ruleSet }) => !ruleType || rulesIn(ruleSet).some(({ type }) => type === ruleType));
  return asked.page(chosen, USUAL_LIMIT).map((known) => ({
    ...plainEntityOf(known),
    aliases: aliases?.get(known.subject),
    associations: unlessEmpty(associationsOf(known.subject)!.map(associationEntityOf)),
  }));
}

async function aliasesByTarget({ schemas: { settings }, rights }: Asked, prefix: string) {
  const aliases = [...settings.configs.keys()].filter(
    (name) => hasPrefix(name, prefix) && settings.targetOf(name) !== name,
  );
  return groupBy(await rights.visible(aliases.sort()), (alias) => settings.targetOf(alias));
}

/** The associations to show with a subject; undefined if the parameters leave the subject out. */
function associationsWanted({ schemas, query }: Asked) {
  const [types, lifecycles] = [query.getAll("associationType"), query.getAll("lifecycle")];
  const resourceType = query.get("resourceType") ?? undefined;
  if (resourceType === undefined && types.length + lifecycles.length === 0) return () => [];
  const all = schemas.associations({ resourceType, associationTypes: types.length === 0 ? undefined : types });
  const bySubject = groupBy(all, ({ subject }) => subject);
  return (subject: string) => {
    const own = bySubject.get(subject);
    if (own === undefined) return lifecycles.includes("NONE") ? [] : undefined;
    return unlessEmpty(own.filter(({ lifecycle }) => lifecycles.length === 0 || lifecycles.includes(lifecycle)));
  };
}

function groupBy<Item>(items: readonly Item[], keyOf: (item: Item) => string): Map<string, Item[]> {
  const groups = new Map<string, Item[]>(items.map((item) => [keyOf(item), []]));
  for (const item of items) groups.get(keyOf(item))!.push(item);
  return groups;
}
