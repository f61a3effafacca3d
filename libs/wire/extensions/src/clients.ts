// The clients of a cluster. Releases exchange these types as JSON, so they may only gain optional fields.

/** Rates per second, averaged over the last five to ten seconds. */
export interface ClientRates {
  /** The bytes of requests. */
  bytesIn: number;
  /** The bytes of responses. */
  bytesOut: number;
  requests: number;
  /** Responses with an error, except for the errors of an ordinary rebalance. */
  errors: number;
  /** The pauses that quotas have imposed, summed over the connections: 1,000 is one connection that is paused all the time. */
  throttleMs: number;
}

/** The traffic with one topic. The rates count the bytes of records, and the partitions that had an error. */
export interface TopicTraffic extends Pick<ClientRates, "bytesIn" | "bytesOut" | "errors"> {
  name: string;
}

/** The connections with one principal, client id and address. */
export interface ClientDescription extends ClientRates {
  principal: string;
  /** Null for the sum of clients that have disconnected, if they are too many to be listed. */
  clientId: string | null;
  /** The library and its version; null if the client has not named them (KIP-511). */
  software: string | null;
  softwareVersion: string | null;
  address: string;
  /** The node ids of the gateways that the client uses. Empty unless the caller may see the cluster's nodes. */
  gateways: number[];
  /** 0 for a client that has disconnected within the last minute. */
  connections: number;
  groups: string[];
  topics: TopicTraffic[];
  /** The name of the latest error code, if it is less than a minute old. */
  lastError: string | null;
}

export const CLIENT_ORDERS = [
  "bytes",
  "bytesIn",
  "bytesOut",
  "requests",
  "errors",
  "throttleMs",
  "connections",
  "name",
] as const;

/** The most clients in one response. */
export const CLIENTS_LISTED_MAX = 20_000;

/** Selects the clients that match all of the given filters. */
export interface ClientQuery {
  /** A text in the client id, principal, address, software, or last error, whatever its case. */
  search?: string;
  principal?: string;
  clientId?: string;
  address?: string;
  /** Only the connections to this gateway count. */
  gateway?: number;
  topic?: string;
  group?: string;
  /** Figures are sorted in descending order, and names in ascending order. Default: `bytes`, the sum of both directions. */
  sort?: (typeof CLIENT_ORDERS)[number];
  offset?: number;
  /** Default and maximum: 20,000. */
  limit?: number;
  /** Adds `activity` to the result. */
  activity?: boolean;
}

/** One process of the cluster. Its rates are those of its gateway's clients, or else those of its broker's records. */
export interface NodeActivity extends Pick<ClientRates, "bytesIn" | "bytesOut"> {
  nodeIds: number[];
  /** The host name of a standalone gateway or an ephemeral coordinator. */
  name: string | null;
  roles: string[];
  /** The share of the time in which the event loop worked, from 0 to 1; null during the process's first seconds. */
  busy: number | null;
  memoryBytes: number;
  /** These are null without a gateway. */
  connections: number | null;
  requests: number | null;
  errors: number | null;
}

export interface GroupActivity {
  name: string;
  clients: number;
  /** The sum for those clients. */
  bytesOut: number;
  /** Records that the group had not committed at the latest measurement; null before the first. */
  lag: number | null;
  /** The age of the oldest of them. */
  lagSeconds: number | null;
}

export interface ClientList {
  clients: ClientDescription[];
  /** The number of matching clients, whatever the offset and the limit. */
  total: number;
  /** The sums for all matching clients. */
  totals: ClientRates & { connections: number };
  /** One sentence for each reason why clients are missing, such as a gateway that has not responded. */
  gaps: string[];
  /** The busiest topics and groups of the matching clients, each list up to the limit, and the cluster's processes. */
  activity?: { topics: (TopicTraffic & { clients: number })[]; groups: GroupActivity[]; nodes: NodeActivity[] };
}

const TEXT_FILTERS = ["search", "principal", "clientId", "address", "topic", "group"] as const;

/** Returns what is wrong with a query; undefined if it is valid. */
export function clientQueryProblem(value: unknown): string | undefined {
  if (typeof value !== "object" || value === null) return "The query for clients is malformed or too long.";
  const query = value as ClientQuery;
  const text = TEXT_FILTERS.find((key) => query[key] !== undefined && typeof query[key] !== "string");
  if (text !== undefined) return `${text} must be a string.`;
  for (const key of ["gateway", "offset", "limit"] as const) {
    const number = query[key] ?? 0;
    if (!Number.isSafeInteger(number) || number < 0) return `${key} must be a whole number, 0 or more.`;
  }
  if ((query.limit ?? 0) > CLIENTS_LISTED_MAX)
    return `limit must be at most ${CLIENTS_LISTED_MAX}; use offset for more.`;
  return CLIENT_ORDERS.includes(query.sort ?? "bytes") ? undefined : `sort must be one of ${CLIENT_ORDERS.join(", ")}.`;
}
