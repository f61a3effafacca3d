// Builds the documents that `moldau export` prints, from the resources that were read from a cluster. This is the reverse of
// expand.ts. Several resources can share a document: a queue includes its topic, a tenant its members, and a KafkaAcl all ACLs
// of one principal.
import { addTo } from "@moldau/base";
import { ownedTopicText, parseOwnedTopic } from "@moldau/extensions";
import { QUEUE_KEYS, queuePresets } from "../cluster/groups";
import type { SchemaField } from "../cluster/schemas";
import { aclOf, aliasOf, credentialOf, DEFAULT_ENTITY, entityOf, memberOf, offerOf } from "../planner/names";
import { policyOf } from "../planner/policy-fields";
import { redacted } from "../planner/redact";
import { type Fields, type Observed, type ResourceName, type ResourceType, STATE } from "../planner/resource";
import { isThrottle } from "../planner/values";
import { type Kind, MOLDAU_API, QUOTA_KEYS, STRIMZI_API } from "./kinds";

export type Found = ResourceName & Observed;

function manifest(kind: Kind, name: string, spec: object): object {
  const apiVersion = ["KafkaTopic", "KafkaUser", "KafkaConnector"].includes(kind) ? STRIMZI_API : MOLDAU_API;
  return { apiVersion, kind, metadata: { name }, spec };
}

/** Returns a `config` with sorted keys, so that two exports can be compared, or undefined if no key remains. */
function configOf(fields: Fields, convert: (key: string, value: string) => string | undefined): object | undefined {
  const entries = Object.keys(fields)
    .sort()
    .map((key) => [key, convert(key, fields[key]!)] as const)
    .filter(([, value]) => value !== undefined);
  return entries.length > 0 ? Object.fromEntries(entries) : undefined;
}

const numberOf = (text: string | undefined) => (/^\d+$/.test(text ?? "") ? Number(text) : undefined);
const camel = (word: string) => word.replace(/-(.)/g, (_all, letter: string) => letter.toUpperCase());
const pascal = (word: string) => camel(`-${word}`);

export function manifestsOf(found: readonly Found[]): object[] {
  const all = (type: ResourceType) => found.filter((each) => each.type === type);
  const topics = new Set(all("topic").map(({ name }) => name));
  const queues = new Map(
    all("queue")
      .filter(({ name }) => topics.has(name))
      .map(({ name, fields }) => [name, fields]),
  );
  return [
    ...tenantManifests(all("tenant"), all("member")),
    ...all("policy").map(({ name, fields }) => {
      const { name: _name, replicationFactor: replicas, configs: config, ...rest } = policyOf(name, fields);
      return manifest("KafkaPolicy", name, { ...rest, replicas, config });
    }),
    ...all("topic").map((topic) => topicManifest(topic, queues.get(topic.name))),
    ...offerManifests(all("offer")),
    ...all("alias").map(aliasManifest),
    ...all("group").flatMap(({ name, fields }) => {
      const isOfQueue = (key: string) =>
        queues.has(name) && (Object.values(QUEUE_KEYS).includes(key) || queuePresets(name)[key] === fields[key]);
      const config = configOf(fields, (key, value) => (isOfQueue(key) ? undefined : value));
      return config ? [manifest("KafkaGroup", name, { config })] : [];
    }),
    ...all("user")
      .map(({ name }) => credentialOf(name))
      .map(({ user, mechanism }) => manifest("KafkaUser", user, { authentication: { type: mechanism.toLowerCase() } })),
    ...all("quota").map(quotaManifest),
    ...aclManifests(all("acl")),
    ...all("schema").map(({ name, fields: { compatibility, schema } }) => {
      const { schemaType: type, references, ...rest } = JSON.parse(schema!) as SchemaField;
      return manifest("KafkaSchema", name, {
        type,
        compatibility,
        ...(references.length > 0 && { references }),
        ...rest,
      });
    }),
    ...all("sql").map(({ name, fields, inherited = {} }) => {
      const settings = Object.entries(inherited).map(
        ([key, value]) => `SET '${key}' = '${value.replaceAll("'", "''")}';\n`,
      );
      // A literal ${name} becomes $${name}, so that it is not read as a variable when the document is applied.
      const statement = fields.statement!.replace(/\$\{[\w@]+\}/g, "$$$&");
      return manifest("KafkaSql", name, { sql: `${settings.join("")}${statement}\n` });
    }),
    ...all("connector").map(
      ({ name, fields: { "connector.class": type, "tasks.max": tasks, [STATE]: state, ...config } }) =>
        manifest("KafkaConnector", name, {
          class: type,
          tasksMax: numberOf(tasks),
          ...(state !== "running" && { state }),
          config: configOf(config, redacted),
        }),
    ),
  ];
}

function tenantManifests(tenants: readonly Found[], members: readonly Found[]): object[] {
  const users = new Map<string, object[]>();
  for (const { name, fields } of members) {
    const { tenant, principal } = memberOf(name);
    const user = { name: principal.slice("User:".length), ...(fields.admin === "true" && { admin: true }) };
    addTo(users, tenant, user);
  }
  return tenants.map(({ name, fields: { prefix, ...limits } }) => {
    const entries = Object.entries(limits).map(([limit, value]) => [limit, Number(value)] as const);
    const spec = { prefix, ...(entries.length > 0 && { limits: Object.fromEntries(entries) }) };
    return manifest("KafkaTenant", name, { ...spec, users: users.get(name) });
  });
}

function offerManifests(offers: readonly Found[]): object[] {
  const readersByTopic = new Map<string, string[]>();
  for (const offer of offers.map(({ name }) => offerOf(name)))
    addTo(readersByTopic, ownedTopicText(offer), offer.reader);
  return [...readersByTopic].map(([text, readers]) => {
    const { owner, topic } = parseOwnedTopic(text);
    return manifest("KafkaTopicOffer", topic, { owner, readers });
  });
}

function aliasManifest({ name: resource, fields, inherited }: Found): object {
  const { reader: tenant, name } = aliasOf(resource);
  const withoutOffer = (tenant !== undefined && inherited?.offered === "false") || undefined;
  return manifest("KafkaTopicAlias", name, { tenant, ...parseOwnedTopic(fields.topic!), withoutOffer });
}

function topicManifest({ name, fields: { partitions, replicas, ...own } }: Found, queue: Fields | undefined): object {
  const config = configOf(own, (key, value) => (isThrottle(key) ? undefined : value));
  const shape = { partitions: numberOf(partitions), replicas: numberOf(replicas) };
  if (queue === undefined) return manifest("KafkaTopic", name, { ...shape, config });
  const options = {
    attempts: numberOf(queue.attempts),
    backoffMs: numberOf(queue.backoffMs),
    orderByKey: queue.orderByKey === "true",
  };
  return manifest("KafkaQueue", name, { ...shape, ...options, config });
}

function quotaManifest({ name, fields }: Found): object {
  const entity = Object.entries(entityOf(name)).map(
    ([part, value]: [string, unknown]) => [part, value ?? DEFAULT_ENTITY] as const,
  );
  const rates = Object.entries(QUOTA_KEYS).flatMap(([field, key]) =>
    key in fields ? [[field, Number(fields[key])] as const] : [],
  );
  return manifest("KafkaQuota", name, { ...Object.fromEntries(entity), quotas: Object.fromEntries(rates) });
}

/** One document for each principal, and one rule for all operations on a resource. */
function aclManifests(found: readonly Found[]): object[] {
  const principals = new Map<string, Map<string, { operations: string[] }>>();
  for (const { name } of found) {
    const { principal, resourceType, resourceName, patternType, host, permission, operation } = aclOf(name);
    const resource = {
      type: camel(resourceType),
      ...(resourceType !== "cluster" && { name: resourceName }),
      ...(patternType === "prefixed" && { patternType: "prefix" }),
    };
    const rule = { resource, ...(host !== "*" && { host }), ...(permission !== "allow" && { type: permission }) };
    const rules = principals.get(principal) ?? new Map<string, { operations: string[] }>();
    const key = JSON.stringify(rule);
    rules.set(key, { ...rule, operations: [...(rules.get(key)?.operations ?? []), pascal(operation)] });
    principals.set(principal, rules);
  }
  return [...principals].map(([principal, rules]) =>
    manifest("KafkaAcl", principal, { principal, acls: [...rules.values()] }),
  );
}
