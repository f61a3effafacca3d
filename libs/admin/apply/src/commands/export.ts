// `moldau export` reads the resources of a cluster and of its services, and prints the documents with which `moldau apply`
// would declare them.
import { CliError, describeError, type Session, usageError } from "@moldau/admin-kit";
import { hasCode, KafkaError } from "@moldau/base";
import type { Admin } from "@moldau/client";
import { stringify } from "yaml";
import { forEachLimited } from "@moldau/timers";
import { Connection, type Service, SERVICE_TITLES } from "../cluster/connection";
import { readerFor, REQUESTS_AT_ONCE } from "../cluster/driver";
import { statusOf } from "../cluster/json-api";
import { clusterTenants } from "../cluster/tenants";
import { type Found, manifestsOf } from "../files/manifests";
import { principalOf } from "../planner/extras";
import { HIDDEN, keyOf, RESOURCE_TYPES, type ResourceType } from "../planner/resource";
import { addressesOf, type ServiceFlags, warningsOf } from "./addresses";

export interface ExportFlags extends ServiceFlags {
  readonly owner?: string;
}

const SERVICE_OF: Partial<Record<ResourceType, Service>> = { schema: "registry", sql: "sql", connector: "connect" };

/** The `status` of an error if the service did not respond. */
const NO_RESPONSE = 0;

const IRREGULAR_PLURALS: Partial<Record<ResourceType, string>> = { policy: "policies", alias: "aliases" };

type ServiceAddresses = Awaited<ReturnType<typeof addressesOf>>;

/** Runs the command. `words` name the types to export. Without any, it exports all types that are available to the user. */
export async function runExport(session: Session, words: readonly string[], flags: ExportFlags): Promise<void> {
  const named = words.map(typeNamedBy);
  // Without its tenant, an exported user would become a user of the cluster.
  const needsTenants = named.some((type) => ["tenant", "member", "user", "acl"].includes(type));
  const implied: ResourceType[] = needsTenants ? ["tenant", "member"] : [];
  const isWanted = (type: ResourceType) => named.length === 0 || named.includes(type) || implied.includes(type);
  const warn = warningsOf(session);
  const addresses = await addressesOf(session, flags);
  const connection = new Connection(addresses, warn);
  let found: Found[] = [];
  try {
    const ownerships = flags.owner === undefined ? undefined : await connection.ownerships.read();
    const read = async (type: ResourceType, all: readonly string[]) => {
      const resources = all
        .map((name) => ({ type, name }))
        .filter((each) => ownerships?.get(keyOf(each))?.owner === flags.owner);
      const readOne = readerFor(resources, connection.drivers);
      await forEachLimited(resources, REQUESTS_AT_ONCE, async (resource) => {
        const observed = await readOne(resource);
        if (observed) found.push({ ...resource, ...observed });
      });
    };
    for (const type of RESOURCE_TYPES.filter(isWanted)) {
      try {
        await read(type, await connection.drivers[type].list());
        // A queue's document includes its topic.
        if (type === "queue" && !isWanted("topic"))
          await read(
            "topic",
            found.map(({ name }) => name),
          );
      } catch (error) {
        // A type that the user has named is never left out.
        const omission =
          named.length === 0 ? await omissionWarning(type, error, addresses, connection.admin) : undefined;
        if (omission === undefined)
          throw new CliError(
            `cannot export the type ${type}: ${describeError(error)}. To leave it out, name the others, as in moldau export topics`,
          );
        warn(omission);
      }
    }
    if (isWanted("user") || isWanted("acl")) found = await withoutBlockedUsers(found, connection.admin);
    if (found.some(({ type }) => type === "topic")) found = await withoutAutomaticReplicas(found, connection.admin);
  } finally {
    await connection.close();
  }
  const items = manifestsOf(found.sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1)));
  const list = { apiVersion: "v1", kind: "List", items };
  const text =
    session.settings().output === "json"
      ? `${JSON.stringify(list, null, 2)}\n`
      : (items.length > 0 ? items : [list]).map((item) => stringify(item, { lineWidth: 0 })).join("---\n");
  if (text.includes(HIDDEN))
    warn(`secrets of connectors are exported as ${HIDDEN}; replace them with references for another cluster`);
  await session.terminal.output.write(text);
}

/** Accepts a type or the kind of its documents, in the singular or plural: `topic`, `policies`, `KafkaUser`, `KafkaTopicOffers`. */
function typeNamedBy(word: string): ResourceType {
  const withoutKindPrefix = word.toLowerCase().replace(/^kafka(topic(?=offer|alias))?/, "");
  const pluralOf = (type: ResourceType) => IRREGULAR_PLURALS[type] ?? `${type}s`;
  const type = RESOURCE_TYPES.find((each) => [each, pluralOf(each)].includes(withoutKindPrefix));
  if (type === undefined) throw usageError(`${word} is not a type of resource; use ${RESOURCE_TYPES.join(", ")}`);
  return type;
}

/** Returns the warning with which a full export leaves out a type that it cannot read, or undefined if the export must fail. */
async function omissionWarning(
  type: ResourceType,
  error: unknown,
  addresses: ServiceAddresses,
  admin: Admin,
): Promise<string | undefined> {
  // A tenant's administrator cannot read policies, but may export everything else.
  if (type === "policy" && hasCode(error, KafkaError.CLUSTER_AUTHORIZATION_FAILED))
    return "the type policy is left out, because only the cluster's administrators manage it";

  const service = SERVICE_OF[type];
  if (service === undefined) return undefined;
  // The cluster's own services do not serve tenants.
  if (statusOf(error) === 403 && (await admin.ownTenant()))
    return `the type ${type} is left out: ${describeError(error)}`;

  // A service whose address the user has not given need not exist.
  const isOptional = addresses.assumed.includes(service);
  if (!isOptional) return undefined;
  const isAbsent = !addresses.services[service] || statusOf(error) === NO_RESPONSE;
  if (!isAbsent) return undefined;
  return `the type ${type} is left out, because no ${SERVICE_TITLES[service]} was found; ${addresses.remedy(service)}`;
}

/** Omits `replicas` where the number follows the brokers. A file with today's number would later remove the added replicas. */
async function withoutAutomaticReplicas(found: readonly Found[], admin: Admin): Promise<Found[]> {
  const growing = new Set(await admin.listGrowingTopics());
  return found.map((each) => {
    if (each.type !== "topic" || !growing.has(each.name)) return each;
    const { replicas: _replicas, ...fields } = each.fields;
    return { ...each, fields };
  });
}

/**
 * Omits the credentials and ACLs of users that a tenant has blocked, and of the users of deleted tenants. No document can
 * declare a block, so another cluster would treat them as its own users.
 */
async function withoutBlockedUsers(found: readonly Found[], admin: Admin): Promise<Found[]> {
  const tenants = await clusterTenants(admin);
  const blocked = new Set(
    tenants.flatMap(({ users }) => users.flatMap((user) => (user.isBlocked ? user.principal : []))),
  );
  const prefixes = tenants.flatMap(({ prefix, isDeleted }) => (isDeleted ? `User:${prefix}` : []));
  const isBlocked = (principal: string) =>
    blocked.has(principal) || prefixes.some((each) => principal.startsWith(each));
  return found.filter((each) => !((each.type === "user" || each.type === "acl") && isBlocked(principalOf(each))));
}
