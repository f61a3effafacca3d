// Removes the names that a user may not describe from spans. The steps and their times stay, except those of other
// applications' slow and failed requests.
import type { Admin } from "@moldau/client";
import type { FinishedSpan } from "@moldau/telemetry";

const TOPIC = "messaging.destination.name";
/** The topics of a request for several, separated by commas. */
const TOPICS = "moldau.topics";
const GROUP = "messaging.consumer.group.name";
const POSSIBLE_GROUPS = "moldau.possible_groups";
/** The topics whose ACLs apply to the span's query or connector, separated by commas. */
const GUARDS = "moldau.acl.topics";
/** The attributes that name a query or connector. They are shown only to users who may describe all its `GUARDS` topics. */
const OF_WORKLOAD = ["moldau.sql.query", "moldau.connect.connector", "server.address", GUARDS];
/** Gateways of release 0.7 also set the second. */
const CLIENT_IDS = ["messaging.client.id", "messaging.client_id"];
/** Who has sent a request, and from where. The permission for its topic does not extend to these. */
const OF_CALLER = ["user.name", "client.address", "client.port", "messaging.kafka.transactional.id", "moldau.tenant"];
/** Set on a request that was slow or has failed. */
const CAUSE = "moldau.cause";
const ERROR_WITHOUT_NAMES = /^(?:[A-Z_]+|HTTP \d+)$/;
const HIDDEN = "(hidden)";

type Span = Pick<FinishedSpan, "traceId" | "name" | "attributes"> & { error?: string | undefined };
type User = Pick<Admin, "authorizedOperations" | "listTopics" | "listGroups">;

interface Permissions {
  /** Whether the user may alter the cluster, and therefore its ACLs. */
  readonly isAdministrator: boolean;
  readonly describesCluster: boolean;
  topic(name: string): boolean;
  group(id: string): boolean;
}

/** `user` has the reader's credentials, so the cluster decides. Rejects if it cannot be asked. */
export async function visibleSpans<S extends Span>(spans: readonly S[], user: User): Promise<S[]> {
  if (spans.length === 0) return [];
  const may = await permissionsFor(spans, user);
  const hiddenKeys = spans.map((span) => hiddenKeysOf(span, may));
  // A trace is restricted if any of its spans has a hidden name.
  const restricted = new Set(spans.filter((_, i) => hiddenKeys[i]!.length > 0).map(({ traceId }) => traceId));
  const withTopic = new Set(spans.filter((span) => topicsOf(span).length > 0).map(({ traceId }) => traceId));
  // Without Describe on the cluster, a user sees the slow and failed requests only of its own topics and groups.
  const isOwn = (span: Span) => !restricted.has(span.traceId) && topicsOf(span).length + groupsOf(span).length > 0;
  const troubled = may.describesCluster ? [] : spans.filter((span) => CAUSE in span.attributes);
  const foreign = new Set(troubled.filter((span) => !isOwn(span)).map(({ traceId }) => traceId));
  return spans.flatMap((whole, i): S | [] => {
    if (foreign.has(whole.traceId)) return [];
    const span = may.isAdministrator ? whole : without(whole, OF_CALLER);
    const { traceId, name, attributes, error } = span;
    // Client ids and error messages often contain the name of a group, a query or a topic.
    if (!restricted.has(traceId) && (may.isAdministrator || withTopic.has(traceId))) return span;
    const hidden = [...hiddenKeys[i]!, ...CLIENT_IDS];
    const suffix = ` ${attributes[TOPIC]}`;
    return {
      ...without(span, hidden),
      name: hidden.includes(TOPIC) && name.endsWith(suffix) ? `${name.slice(0, -suffix.length)} ${HIDDEN}` : name,
      ...(error !== undefined && !ERROR_WITHOUT_NAMES.test(error) && { error: "failed" }),
    };
  });
}

function without<S extends Span>(span: S, keys: readonly string[]): S {
  const kept = Object.entries(span.attributes).filter(([key]) => !keys.includes(key));
  return { ...span, attributes: Object.fromEntries(kept) };
}

function hiddenKeysOf(span: Span, may: Permissions): string[] {
  const guards = guardsOf(span);
  const hidden = [
    ...(topicsOf(span).every(may.topic) ? [] : [TOPIC, TOPICS]),
    ...(groupsOf(span).every(may.group) ? [] : [GROUP, POSSIBLE_GROUPS]),
    // Without guards, nothing shows that the user may see the workload.
    ...(may.isAdministrator || (guards.length > 0 && guards.every(may.topic)) ? [] : OF_WORKLOAD),
  ];
  return hidden.filter((key) => key in span.attributes);
}

/** Asks for lists, because a request for a name that the user may not describe would be logged, and listed, as its failure. */
async function permissionsFor(spans: readonly Span[], user: User): Promise<Permissions> {
  const { cluster } = await user.authorizedOperations([]);
  if (cluster.includes("alter"))
    return { isAdministrator: true, describesCluster: true, topic: () => true, group: () => true };
  const [topics, groups] = await Promise.all([
    user.listTopics(),
    // While a coordinator is unavailable the groups are hidden, since traces are most useful during an outage.
    spans.some((span) => groupsOf(span).length > 0) ? user.listGroups().catch(() => []) : [],
  ]);
  const [topicNames, groupIds] = [
    new Set(topics.map(({ name }) => name)),
    new Set(groups.map(({ groupId }) => groupId)),
  ];
  return {
    isAdministrator: false,
    describesCluster: cluster.includes("describe"),
    topic: (name) => topicNames.has(name),
    group: (id) => groupIds.has(id),
  };
}

function topicsOf({ attributes }: Span): string[] {
  return TOPIC in attributes ? [String(attributes[TOPIC])] : (attributes[TOPICS]?.toString().split(",") ?? []);
}

function guardsOf({ attributes }: Span): string[] {
  return attributes[GUARDS]?.toString().split(",") ?? [];
}

function groupsOf({ attributes }: Span): string[] {
  if (GROUP in attributes) return [String(attributes[GROUP])];
  return JSON.parse(String(attributes[POSSIBLE_GROUPS] ?? "[]")) as string[];
}
