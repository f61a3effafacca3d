import { define, type ConfigDefinition, splitList } from "./definition";

function advertiseMap(value: string): string | undefined {
  const wrong = splitList(value).find((item) => !/^[\w.-]+:(ports|sni)$/.test(item));
  return wrong === undefined ? undefined : `"${wrong}" is not LISTENER:ports or LISTENER:sni`;
}

function poolName(value: string): string | undefined {
  return /^[\w-]{0,63}$/.test(value) ? undefined : "use at most 63 letters, digits, hyphens and underscores";
}

function hostPattern(value: string): string | undefined {
  return /^[a-z0-9.-]*\{id\}[a-z0-9.-]*$/i.test(value.replace("{host}", "host"))
    ? undefined
    : `"${value}" is not a host name with one {id} in it, e.g. kafka-{id}.example.org`;
}

function passwordsByName(value: string): string | undefined {
  const problem = 'expected a JSON object such as {"alice":"secret"}';
  try {
    const isValid = ([name, password]: [string, unknown]) =>
      name !== "" && typeof password === "string" && password !== "";
    return value === "" || (value.startsWith("{") && Object.entries(JSON.parse(value) as object).every(isValid))
      ? undefined
      : problem;
  } catch {
    return problem;
  }
}

/** Keys for processes that an orchestrator starts, probes and stops, and for gateways behind load balancers. */
export const deploymentRows: readonly ConfigDefinition[] = [
  define(
    "int",
    "moldau.node.id.base",
    -1,
    "If node.id is not set, the node id is this value plus the number at the end of the " +
      "host name, such as the ordinal of a StatefulSet's pod; -1 disables this.",
    { min: -1 },
  ),
  define(
    "int",
    "moldau.shutdown.timeout.ms",
    10_000,
    "How long a clean shutdown may go without progress before the process exits with status 1. If it is set, it also limits " +
      "the last uploads to tiered storage. Keep it within the grace period of the process supervisor.",
    { min: 2_000 },
  ),
  define(
    "long",
    "moldau.ready.isr.timeout.ms",
    0,
    "How long after registration a broker's /readyz waits for its replicas to be in sync, so " +
      "that it can gate a rolling restart; 0 disables the wait, -1 removes the limit.",
    { min: -1 },
  ),
  define(
    "password",
    "moldau.controller.initial.users",
    null,
    "The initial users of a new cluster, as a JSON object of names and passwords. Ignored once the cluster exists.",
    { check: passwordsByName },
  ),
  define(
    "string",
    "moldau.controller.initial.users.dir",
    "",
    "Directory with the initial users of a new cluster: one file per user, named after " +
      "the user and containing the password. Ignored once the cluster exists.",
  ),
  define(
    "list",
    "moldau.advertise.map",
    "",
    "Advertising modes of a gateway's additional listeners under moldau.advertise=ports or " +
      "sni, e.g. EXTERNAL:sni. moldau.advertise applies to the first listener.",
    { check: advertiseMap },
  ),
  define(
    "string",
    "moldau.advertise.sni.host",
    "node-{id}.{host}",
    "Host name of a node under moldau.advertise=sni: {id} is its id, {host} the listener's advertised host.",
    { check: hostPattern },
  ),
  define(
    "string",
    "moldau.gateway.pool",
    "",
    "Standalone gateways with the same pool send clients only to each other. Those without a name form the default pool.",
    { check: poolName },
  ),
  define(
    "boolean",
    "moldau.gateway.balance.enable",
    false,
    "Whether clients are moved between the standalone gateways of a pool to even out their load. The default is true for a gateway that is ephemeral or in a named pool.",
    { mode: "cluster-wide" },
  ),
  define(
    "boolean",
    "moldau.node.ephemeral",
    false,
    "Whether the cluster forgets this gateway or coordinator when it has stopped or failed. Always true without node.id.",
  ),
  define(
    "boolean",
    "moldau.gateway.subscriptions.enable",
    true,
    "Whether a gateway subscribes to the partitions whose consumers have caught up, and serves them from one copy of " +
      "the new records. Otherwise it calls the broker for each Fetch request.",
  ),
  define(
    "int",
    "moldau.gateway.linger.ms",
    5,
    "How long a standalone gateway may hold a small Produce request to send it to the broker together with others. " +
      "Applies only while at least 100 connections write to that broker within 100 ms; 0 disables it.",
    { min: 0, max: 100 },
  ),
  define(
    "int",
    "moldau.node.port.offset",
    0,
    "Under moldau.advertise=ports, clients reach this node at a gateway's bootstrap port plus this " +
      "offset, which must be unique in the cluster; 0 uses the node id.",
    { min: 0, max: 65_535 },
  ),
  define(
    "list",
    "moldau.proxy.protocol.addresses",
    "",
    "IP addresses and CIDR ranges of the load balancers that may name their clients " +
      "with the PROXY protocol, version 1 or 2. Empty disables the protocol.",
  ),
  define(
    "list",
    "moldau.proxy.protocol.listeners",
    "",
    "The listeners that accept the PROXY protocol. Empty means all listeners for clients.",
  ),
  define(
    "boolean",
    "moldau.proxy.protocol.required",
    true,
    "Whether a connection from moldau.proxy.protocol.addresses is rejected without a PROXY protocol " +
      "header. Disable this only while you enable the protocol on a load balancer.",
  ),
  define(
    "string",
    "moldau.quota.scope",
    "gateway",
    "Whether a client quota holds for each gateway separately, or for all gateways of the cluster together.",
    { allowed: ["gateway", "cluster"], mode: "cluster-wide" },
  ),
];
