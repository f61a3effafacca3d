// What a new tenant or an assignment means for existing topics and running clients.
import type { TenantChange, TenantImpact } from "@moldau/extensions";
import type { MetadataImage } from "@moldau/metadata";
import { tenantOf, USER_TYPE } from "./membership";
import { defaultPrefix } from "./prefixes";

/** A client has recently produced to a topic, or fetched from it. */
interface TopicUse {
  readonly principal: string;
  readonly clientId: string;
  readonly topic: string;
}

/** The change must be valid, and not made yet. */
export function impactOf(
  image: MetadataImage,
  change: TenantChange,
  uses: readonly TopicUse[],
): Omit<TenantImpact, "omitsClients"> {
  const clientsOf = (joins: (principal: string) => boolean) =>
    groupClients(uses.filter(({ principal }) => joins(principal) && tenantOf(image, principal) === undefined));
  if (change.action === "assign") return { topics: [], clients: clientsOf((each) => each === change.principal) };
  if (change.action !== "create") return { topics: [], clients: [] };
  const { prefix = defaultPrefix(change.name) } = change;
  return {
    topics: [...image.topicsByName.keys()].filter((topic) => topic.startsWith(prefix)).sort(),
    clients: clientsOf((each) => each.startsWith(USER_TYPE + prefix)),
  };
}

function groupClients(uses: readonly TopicUse[]): TenantImpact["clients"] {
  return [...Map.groupBy(uses, ({ principal, clientId }) => JSON.stringify([principal, clientId]))]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, same]) => {
      const { principal, clientId } = same[0]!;
      return { principal, clientId, topics: [...new Set(same.map(({ topic }) => topic))].sort() };
    });
}
