// The nodes' spans as a tenant sees them: those of its own requests and records, without its prefix.
import type { FinishedSpan } from "@moldau/telemetry";

/** Set by a gateway on the spans of the requests of a tenant's user, and of the deliveries to it. */
const TENANT = "moldau.tenant";
/** The spans of requests and of deliveries have this attribute. */
const CLIENT_ID = "messaging.client.id";
const NAMES = ["messaging.destination.name", "messaging.consumer.group.name", "messaging.kafka.transactional.id"];
/** The topics of a request for several, separated by commas. */
const TOPICS = "moldau.topics";
/** The cluster's own machines. */
const HOSTS = ["host.name", "network.peer.address"];
/** Replaces the name of an offered topic, whose full name would reveal the prefix of its owner. */
const OFFERED_TOPIC = "an offered topic";

type Span = Pick<FinishedSpan, "spanId" | "parentSpanId" | "name" | "attributes" | "nodeId"> & {
  error?: string | undefined;
};
type Tenant = { readonly name: string; readonly prefix: string };

/**
 * Returns the spans that belong to the tenant, with its prefix removed from names. A span belongs to it if its nearest ancestor
 * that is a request or a delivery does. Spans without a node id come from the cluster's own services, and are omitted.
 */
export function spansOfTenant<S extends Span>(spans: readonly S[], tenant: Tenant): S[] {
  const byId = new Map(spans.filter(({ nodeId }) => nodeId >= 0).map((span) => [span.spanId, span]));
  const isOwn = (span: Span): boolean => {
    // A client chooses the parent of its request's span, so the ancestors may form a cycle.
    const seen = new Set<Span>();
    for (let at: Span | undefined = span; at !== undefined && !seen.has(at); at = byId.get(at.parentSpanId)) {
      seen.add(at);
      if (TENANT in at.attributes || CLIENT_ID in at.attributes) return at.attributes[TENANT] === tenant.name;
      // Internal topics take part in a tenant's requests. Their names are removed.
      if (!namesOf(at).every((name) => name.startsWith(tenant.prefix) || name.startsWith("__"))) return false;
    }
    return false;
  };
  return [...byId.values()].filter(isOwn).map((span) => withoutPrefix(span, tenant.prefix));
}

function namesOf({ attributes }: Span): string[] {
  return NAMES.flatMap((key) => (key in attributes ? String(attributes[key]) : []));
}

function withoutPrefix<S extends Span>(span: S, prefix: string): S {
  const attributes = { ...span.attributes };
  let { name, error } = span;
  for (const key of HOSTS) delete attributes[key];
  if (TOPICS in attributes) {
    const own = String(attributes[TOPICS])
      .split(",")
      .filter((topic) => topic.startsWith(prefix));
    if (own.length === 0) delete attributes[TOPICS];
    else attributes[TOPICS] = own.map((topic) => topic.slice(prefix.length)).join();
  }
  for (const key of NAMES.filter((each) => each in attributes)) {
    const full = String(attributes[key]);
    const isOwn = full.startsWith(prefix);
    const shown = isOwn ? full.slice(prefix.length) : OFFERED_TOPIC;
    if (isOwn) attributes[key] = shown;
    else delete attributes[key];
    if (full === "" || full.startsWith("__")) continue;
    name = name.replace(` ${full}`, () => ` ${shown}`);
    error = error?.replaceAll(full, () => shown);
  }
  return { ...span, name, attributes, error };
}
