// Chooses the schemas with which a request is served: the caller's own, or those of a topic that another tenant owns.
//
// A record has only an id, and the owner's ids may equal the reader's. A lookup therefore goes to the shared topic if its URL
// or its subject names one. Otherwise it is served only if all stores that the caller can read agree on the schema.
import {
  Code,
  isInterchangeable,
  isUsableInAnyTopic,
  qualify,
  type RegisteredSchemas,
  RegistryError,
  sharedSchemas,
  sharedTopicOf,
} from "@moldau/schemas";
import type { Exchange } from "@moldau/services-kit";
import { type Permissions, permissionsOfTopic } from "../http/permissions";
import type { Source } from "../http/request-context";
import type { Store } from "../store";
import type { SharedTopic, SharedTopics } from "./shared-topics";

export interface CallerParts {
  /** The caller's tenant; undefined for a user of the cluster. */
  readonly tenant: string | undefined;
  readonly store: Store;
  readonly permissions: Permissions;
  readonly sharedTopics: SharedTopics;
  /** Returns the store with all acknowledged changes. The empty prefix selects the cluster's store. */
  storeOf(prefix: string): Promise<Store>;
}

interface SharedSource extends Source {
  readonly name: string;
  readonly owner: RegisteredSchemas;
}

type Request = Pick<Exchange, "params" | "query"> & { readonly isRead: boolean };

/**
 * Returns the schemas for a request. A tenant reads another tenant's topic under an "alias", as long as the owner offers it. A
 * user of the cluster, which has no tenant, reads a tenant's topic under its full name.
 */
export async function sourceFor(caller: CallerParts, request: Request): Promise<Source> {
  const { store, permissions, tenant } = caller;
  const { params } = request;
  const own = { store, permissions };
  if (params["context"] !== undefined) return own;
  const subject = qualify(params["subject"] ?? request.query.get("subject") ?? "");
  const name = params["topic"] ?? sharedTopicOf(subject);
  if (tenant === undefined) {
    // The cluster's administrators can register subjects under full names.
    if (name === undefined || !request.isRead || store.schemas.has(subject, { deleted: true })) return own;
    const topic = await caller.sharedTopics.withFullName(name);
    if (topic === undefined || !(await mayDescribe(caller, topic))) return own;
    const source = await sourceOf(caller, topic);
    return source.store.schemas.counts.subjects > 0 ? source : own;
  }
  const isLookup = (params["id"] ?? params["guid"]) !== undefined;
  if (name === undefined && !isLookup) return { shared: () => listedSources(caller, tenant), ...own };
  const aliases = await caller.sharedTopics.aliasesOf(tenant);
  const named = aliases.find((alias) => alias.name === name);
  if (named !== undefined) {
    if (named.isOffered) await permissions.require("describe", [`${named.name}-value`]);
    const source = named.isOffered ? await sourceOf(caller, named) : undefined;
    // After status 403 or 404, some clients repeat the lookup without the subject, and would get the reader's schema.
    if (isLookup && holdersIn(own, params).length > 0 && !(source && holdersIn(source, params).length > 0))
      throw new RegistryError(Code.ambiguousId, `the owner of the topic ${named.name} does not offer this schema`);
    if (source !== undefined) return source;
    throw new RegistryError(Code.forbidden, `the owner of the topic ${named.name} does not offer it any more`);
  }
  if (!isLookup || params["topic"] !== undefined) return own;
  if (holdersIn(own, params).some((known) => known.subject === store.schemas.settings.targetOf(subject))) return own;
  const shared = await Promise.all((await readable(caller, aliases)).map((topic) => sourceOf(caller, topic)));
  return onlySource(own, shared, params);
}

/**
 * For an id without a topic: returns the first store that has the id, provided that all others agree on its schema.
 * @throws RegistryError if the id may mean different schemas
 */
async function onlySource(own: Source, shared: readonly SharedSource[], params: Exchange["params"]): Promise<Source> {
  const ownHolders = await own.permissions.visible(holdersIn(own, params));
  const found = [
    ...ownHolders.slice(0, 1).map((known) => ({ source: own, known })),
    ...shared.flatMap((source) =>
      holdersIn(source, params)
        .slice(0, 1)
        .map((known) => ({ source, known })),
    ),
  ].map(({ source, known }) => ({ source, known, schemas: source.store.schemas }));
  const [first] = found;
  if (first === undefined) return own;
  const id = params["id"] ?? params["guid"]!;
  // The contents of subjects that are not shared are not compared, because the result would confirm a guess.
  const isUnshared = ({ owner }: SharedSource): boolean =>
    isUsableInAnyTopic(owner, Number(id)) && !shared.some((each) => each.owner === owner && holdersIn(each, params)[0]);
  if (found.every((each) => each === first || isInterchangeable(first, each)) && !shared.some(isUnshared))
    return first.source;
  const names = shared.filter((each) => holdersIn(each, params).length > 0 || isUnshared(each)).map(({ name }) => name);
  throw new RegistryError(
    Code.ambiguousId,
    `the id ${id} is ambiguous, because the owner of ${names.join(" and ")} has its own ids; add ?subject=TOPIC-value to the request, or /topics/TOPIC to the client's registry URL`,
  );
}

/** The subject versions in a store that have the id or GUID of the request. */
function holdersIn({ store: { schemas } }: Source, { id, guid }: Exchange["params"]) {
  return guid === undefined ? schemas.holdersOf(Number(id), "") : schemas.withGuid(guid);
}

/** An owner whose store fails must not break the reader's lists. A request for its subject reports the failure. */
async function listedSources(caller: CallerParts, tenant: string): Promise<Source[]> {
  const topics = await readable(caller, await caller.sharedTopics.aliasesOf(tenant));
  const results = await Promise.allSettled(topics.map((topic) => sourceOf(caller, topic)));
  return results.flatMap((result) => (result.status === "fulfilled" ? [result.value] : []));
}

async function readable({ permissions }: CallerParts, topics: readonly SharedTopic[]): Promise<readonly SharedTopic[]> {
  const offered = topics.filter(({ isOffered }) => isOffered);
  return permissions.visible(offered.map((topic) => ({ subject: `${topic.name}-value`, ...topic })));
}

async function mayDescribe(caller: CallerParts, topic: SharedTopic): Promise<boolean> {
  return (await readable(caller, [topic])).length > 0;
}

async function sourceOf(caller: CallerParts, topic: SharedTopic): Promise<SharedSource> {
  const { name } = topic;
  const { schemas: owner } = await caller.storeOf(topic.ownerPrefix).catch((error: Error) => {
    // The reason concerns the owner's topics, which the reader must not learn about.
    caller.store.settings.log("warn", `cannot read the schemas of the shared topic ${name}: ${error.message}`);
    throw new RegistryError(
      Code.storeFailed,
      `the schemas of ${name} are unavailable; the registry's log has the reason`,
    );
  });
  const { settings, admin, keys } = caller.store;
  const readOnly = `the subjects of ${name} belong to the topic's owner, and are read-only`;
  const store: Store = {
    settings,
    admin,
    keys,
    schemas: sharedSchemas(owner, topic),
    refresh: (kind) => (kind === "keys" ? caller.store.refresh(kind) : Promise.resolve()),
    exclusively: () => Promise.reject(new RegistryError(Code.notPermitted, readOnly)),
  };
  return { name, owner, store, permissions: permissionsOfTopic(caller.permissions, name) };
}
