// Decides a registration, and returns the records for the schema topic. Source: KafkaSchemaRegistry.register.
//
// In the mode READWRITE, the registry checks compatibility and chooses the id and the version. In the mode IMPORT, the
// request gives the id, and compatibility is not checked. In both, an id is never reassigned to other content, because
// records in topics refer to it, and repeating a request adds no version.
//
// As in Confluent's API, a negative `id` means that the request gives none, and its `version` is one of these:
// - ANY_VERSION, the default: any existing version with this content satisfies the request.
// - LATEST: only the latest version does. A schema that equals an older version becomes a new version.
// - A positive number: the schema must have or get exactly this version.
import { tagsIn, withTags } from "../languages";
import { checkRuleSet, mergeRuleSets, VERSION_PROPERTY, withoutRules, withVersion } from "../model/data-contracts";
import { guidOf } from "../model/guid";
import { hasSameContent, LATEST, type RegisteredSchema, type SchemaRequest, type TagRequest } from "../model/schema";
import { INT_MAX } from "../model/json";
import { checkSubject, contextOf } from "../model/subjects";
import { Code, RegistryError } from "../registry-error";
import type { RegisteredSchemas } from "../state/registered-schemas";
import { contextRecord, type Decision, schemaRecord } from "../state/topic-records";
import { type Candidate, candidateOf, withInherited } from "./candidate";
import { violations } from "./compatibility";
import { matchAmong } from "./look-up";

const ANY_VERSION = 0;
const NO_ID = -1;

/** The existing version that equals the request. Any node can return it, in any mode. */
export function alreadyRegistered(schemas: RegisteredSchemas, request: SchemaRequest): RegisteredSchema | undefined {
  const { subject, schema, version = ANY_VERSION, id = NO_ID } = request;
  const config = schemas.settings.configFor(subject);
  // In these cases the stored schema would differ from the request's, so only `evolve` can tell whether it exists.
  const amendment =
    config.defaultMetadata ?? config.overrideMetadata ?? config.defaultRuleSet ?? config.overrideRuleSet;
  if (!schema?.trim() || amendment || editsTags(request) || request.propagateSchemaTags) return undefined;
  const versions = version === ANY_VERSION ? schemas.versionsOf(subject) : [schemas.get(subject, version) ?? []].flat();
  // A request with an id matches only that id. One with a version number but without an id is left to `evolve`.
  const possible = versions.filter((known) => known.id === id || (id < 0 && version <= 0));
  return possible.length === 0
    ? undefined
    : matchAmong(schemas, candidateOf(schemas, request, { isNew: false }), possible);
}

export function register(schemas: RegisteredSchemas, request: SchemaRequest): Decision<RegisteredSchema> {
  const { subject, id = NO_ID } = request;
  checkSubject(subject);
  checkRuleSet(request.ruleSet);
  const known = alreadyRegistered(schemas, request);
  if (known !== undefined) return { result: known, writes: [] };
  schemas.settings.requireWritable(subject);
  const mode = schemas.settings.modeFor(subject);
  if (mode === "READWRITE") {
    if (id >= 0) throw notPermitted(`${subject} is not in import mode, so the registry chooses the id`);
    return evolve(schemas, request);
  }
  if (id < 0) throw notPermitted(`${subject} is not in read-write mode; in the mode ${mode} a schema needs an id`);
  return importSchema(schemas, request, id);
}

/** Registers a copy of `known` with other tags, metadata or rules. */
export function retag(
  schemas: RegisteredSchemas,
  known: RegisteredSchema,
  request: TagRequest,
): Decision<RegisteredSchema> {
  const { subject, schemaType, references } = known;
  const { rulesToMerge, rulesToRemove, tagsToAdd = [], tagsToRemove = [] } = request;
  const version = request.newVersion ?? nextVersion(schemas, subject);
  let { ruleSet } = request;
  if (rulesToMerge ?? rulesToRemove) {
    if (ruleSet)
      throw new RegistryError(Code.invalidRuleSet, "specify either ruleSet, or rulesToMerge and rulesToRemove");
    const merged = mergeRuleSets(schemas.get(subject, LATEST)?.ruleSet, rulesToMerge);
    ruleSet = merged && withoutRules(merged, new Set(rulesToRemove));
  }
  const schema = withTags(schemas.parsed(known), tagsToAdd, tagsToRemove);
  const metadata = request.metadata ?? known.metadata;
  return register(schemas, { subject, version, schemaType, references, metadata, ruleSet, schema });
}

/** Registers a schema in the mode READWRITE: returns an equal version, or checks compatibility and adds the next version. */
function evolve(schemas: RegisteredSchemas, request: SchemaRequest): Decision<RegisteredSchema> {
  // An edit of tags must show in the latest version, even if an older version has the resulting tags.
  const { subject, version: wanted = editsTags(request) ? LATEST : ANY_VERSION } = request;
  const version = nextVersion(schemas, subject);
  const live = schemas.versionsOf(subject);
  let next = withInherited(schemas, candidateOf(schemas, completed(schemas, request), { isNew: true }));
  // The metadata property `confluent:version` differs in each version. The search comes before its update, because a
  // repeated request would otherwise never match, and would add a version each time.
  const known = wanted > 0 ? undefined : matchAmong(schemas, next, wanted === ANY_VERSION ? live : live.slice(-1));
  if (known !== undefined) return { result: known, writes: [] };
  if (wanted !== ANY_VERSION || next.metadata?.properties?.[VERSION_PROPERTY] !== undefined) {
    next = { ...next, metadata: withVersion(next.metadata, version) };
  }
  const incompatibilities = violations(schemas, next, live);
  if (incompatibilities.length > 0) {
    throw new RegistryError(
      Code.incompatible,
      `Schema being registered is incompatible with an earlier schema for subject "${subject}", details: [${incompatibilities.join(", ")}]`,
    );
  }
  if (wanted > 0 && wanted !== version) {
    throw new RegistryError(Code.invalidSchema, `the next version of ${subject} is ${version}, not ${wanted}`);
  }
  const context = contextOf(subject);
  const sameContent = schemas
    .withGuid(guidOf(next))
    .findLast((each) => contextOf(each.subject) === context && hasSameContent(each, next));
  return store(schemas, next, { version, id: sameContent?.id ?? schemas.nextId(context) });
}

/** Registers a schema in the mode IMPORT, under the id that the request gives. */
function importSchema(schemas: RegisteredSchemas, request: SchemaRequest, id: number): Decision<RegisteredSchema> {
  const { subject, version: wanted = ANY_VERSION } = request;
  const next = candidateOf(schemas, request, { isNew: false });
  // All subjects of a context share its ids, so these versions may belong to other subjects.
  const holders = schemas.holdersOf(id, subject);
  if (holders.some((holder) => !hasSameContent(holder, next))) {
    throw notPermitted(`the id ${id} belongs to another schema, which is never overwritten`);
  }
  const known = holders.findLast((holder) => holder.subject === subject && !holder.deleted);
  const version = wanted > 0 ? wanted : (known?.version ?? nextVersion(schemas, subject));
  const replaced = schemas.get(subject, version, { deleted: true });
  if (replaced !== undefined && replaced.id !== id) {
    throw notPermitted(`version ${version} of ${subject} has the id ${replaced.id}; delete it permanently first`);
  }
  return store(schemas, next, { version, id });
}

function store(
  schemas: RegisteredSchemas,
  next: Candidate,
  { version, id }: { version: number; id: number },
): Decision<RegisteredSchema> {
  const { subject, schemaType, references, metadata, ruleSet, schema } = next;
  if (Math.max(id, version) > INT_MAX) throw notPermitted(`ids and versions end at ${INT_MAX}; use another context`);
  const guid = guidOf(next);
  const result = { subject, version, id, guid, schemaType, references, metadata, ruleSet, schema, deleted: false };
  const context = contextOf(subject);
  // A soft-deleted version that returns gets a new number. The old one is removed, unless others refer to it.
  const superseded = schemas
    .holdersOf(id, subject)
    .filter((old) => old.subject === subject && old.deleted && old.version < version)
    .filter((old) => schemas.usersOf(old, { deleted: true }).length === 0);
  return {
    result,
    writes: [
      ...(schemas.contextNames().includes(context) ? [] : [contextRecord(context, true)]),
      schemaRecord(result, result),
      ...superseded.map((old) => schemaRecord(old, null)),
    ],
  };
}

/** Completes a request with the text of the latest version if it has none, and with the requested tags. */
function completed(schemas: RegisteredSchemas, given: SchemaRequest): SchemaRequest {
  const latest = schemas.get(given.subject, LATEST);
  const { schemaType, references, schema } = given.schema?.trim() ? given : (latest ?? given);
  const request = { ...given, schemaType, references, schema };
  const inherited = given.propagateSchemaTags && latest ? tagsIn(schemas.parsed(latest)) : [];
  if (inherited.length === 0 && !editsTags(given)) return request;
  const { parsed } = candidateOf(schemas, request, { isNew: false });
  const { schemaTagsToAdd = [], schemaTagsToRemove = [] } = given;
  return { ...request, schema: withTags(parsed, [...inherited, ...schemaTagsToAdd], schemaTagsToRemove) };
}

function nextVersion(schemas: RegisteredSchemas, subject: string): number {
  return (schemas.versionsOf(subject, { deleted: true }).at(-1)?.version ?? 0) + 1;
}

const editsTags = (request: SchemaRequest) => (request.schemaTagsToAdd ?? request.schemaTagsToRemove) !== undefined;
const notPermitted = (message: string) => new RegistryError(Code.notPermitted, message);
