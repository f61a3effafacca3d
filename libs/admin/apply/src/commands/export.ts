import { CliError, describeError, type Session, usageError } from "@moldau/admin-kit";
import { stringify } from "yaml";
import { forEachLimited } from "@moldau/timers";
import { Connection, type Service, SERVICE_TITLES } from "../cluster/connection";
import { REQUESTS_AT_ONCE } from "../cluster/driver";
import { statusOf } from "../cluster/json-api";
import { type Found, manifestsOf } from "../files/manifests";
import { HIDDEN, keyOf, RESOURCE_TYPES, type ResourceType } from "../planner/resource";
import { addressesOf, type ServiceFlags, warningsOf } from "./addresses";

export interface ExportFlags extends ServiceFlags {
  readonly owner?: string;
}

const SERVICE_OF: Partial<Record<ResourceType, Service>> = { schema: "registry", sql: "sql", connector: "connect" };

/** `moldau export`. `words` name the types; without any, a service that is neither named nor running is left out. */
export async function runExport(session: Session, words: readonly string[], flags: ExportFlags): Promise<void> {
  const named = words.map((word) => {
    const type = RESOURCE_TYPES.find((each) => [each, `${each}s`].includes(word.toLowerCase().replace(/^kafka/, "")));
    if (type === undefined) throw usageError(`${word} is not a type of resource; use ${RESOURCE_TYPES.join(", ")}`);
    return type;
  });
  const isWanted = (type: ResourceType) => named.length === 0 || named.includes(type);
  const warn = warningsOf(session);
  const addresses = await addressesOf(session, flags);
  const connection = new Connection(addresses, warn);
  const found: Found[] = [];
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
        const service = SERVICE_OF[type];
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
