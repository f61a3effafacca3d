import { CliError, describeError, type Session, usageError } from "@moldau/admin-kit";
import { hasCode, KafkaError } from "@moldau/base";
import type { Admin } from "@moldau/client";
import { stringify } from "yaml";
import { forEachLimited } from "@moldau/timers";
import { Connection, type Service, SERVICE_TITLES } from "../cluster/connection";
import { REQUESTS_AT_ONCE } from "../cluster/driver";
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

/** `moldau export`. `words` name the types; without any, a service that is neither named nor running is left out. */
export async function runExport(session: Session, words: readonly string[], flags: ExportFlags): Promise<void> {
  const named = words.map((word) => {
    const type = RESOURCE_TYPES.find((each) =>
      [each, `${each}s`.replace(/ys$/, "ies").replace(/ss$/, "ses")].includes(
        word.toLowerCase().replace(/^kafka(topic(?=offer|alias))?/, ""),
      ),
    );
    if (type === undefined) throw usageError(`${word} is not a type of resource; use ${RESOURCE_TYPES.join(", ")}`);
    return type;
  });
  // Without its tenant, an exported user would become a user of the cluster.
  const hasTenants = named.some((type) => ["tenant", "member", "user", "acl"].includes(type));
  const isWanted = (type: ResourceType) =>
    named.length === 0 || named.includes(type) || (hasTenants && (type === "tenant" || type === "member"));
  const warn = warningsOf(session);
  const addresses = await addressesOf(session, flags);
  const connection = new Connection(addresses, warn);
  let found: Found[] = [];
  try {
    const ownerships = flags.owner === undefined ? undefined : await connection.ownerships.read();
    const read = async (type: ResourceType, all: readonly string[]) => {
      const names = all.filter((name) => ownerships?.get(keyOf({ type, name }))?.owner === flags.owner);
      await forEachLimited(names, REQUESTS_AT_ONCE, async (name) => {
        const observed = await connection.drivers[type].read(name);
        if (observed) found.push({ type, name, ...observed });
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
        // A tenant's administrator may export everything else.
        if (type === "policy" && named.length === 0 && hasCode(error, KafkaError.CLUSTER_AUTHORIZATION_FAILED)) {
          warn("the type policy is left out, because only the cluster's administrators manage it");
          continue;
        }
        const service = SERVICE_OF[type];
        // The cluster's own services do not serve tenants.
        if (service && named.length === 0 && statusOf(error) === 403 && (await connection.admin.ownTenant())) {
          warn(`the type ${type} is left out: ${describeError(error)}`);
          continue;
        }
        const isAbsent =
          service && addresses.assumed.includes(service) && (!addresses.services[service] || statusOf(error) === 0);
        if (!isAbsent || named.length > 0)
          throw new CliError(
            `cannot export the type ${type}: ${describeError(error)}. To leave it out, name the others, as in moldau export topics`,
          );
        warn(
          `the type ${type} is left out, because no ${SERVICE_TITLES[service]} was found; ${addresses.remedy(service)}`,
        );
      }
    }
    if (isWanted("user") || isWanted("acl")) found = await withoutBlockedUsers(found, connection.admin);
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

/**
 * Omits the credentials and ACLs of blocked members. No document can declare a block, so another cluster would treat them as its
 * own users.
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
