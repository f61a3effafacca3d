import { type KeyDeclarations, splitList } from "./definition";

function advertiseMapProblem(value: string): string | undefined {
  const wrong = splitList(value).find((item) => !/^[\w.-]+:(ports|sni)$/.test(item));
  return wrong === undefined ? undefined : `"${wrong}" is not LISTENER:ports or LISTENER:sni`;
}

function poolNameProblem(value: string): string | undefined {
  return /^[\w-]{0,63}$/.test(value) ? undefined : "use at most 63 letters, digits, hyphens and underscores";
}

function hostPatternProblem(value: string): string | undefined {
  return /^[a-z0-9.-]*\{id\}[a-z0-9.-]*$/i.test(value.replace("{host}", "host"))
    ? undefined
    : `"${value}" is not a host name with one {id} in it, e.g. kafka-{id}.example.org`;
}

function initialUsersProblem(value: string): string | undefined {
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
export const deploymentRows = {
  "moldau.settings.from.controllers": {
    type: "boolean",
    default: false,
    documentation:
      "Whether the controllers' configuration also holds the settings of the other roles. Set it on all nodes. " +
      "A node then waits for these settings at its start, and its own take precedence. " +
      "Secrets, the keys that every process reads, and those of one node, such as log.dirs, are not passed on.",
  },
  "moldau.node.id.base": {
    type: "int",
    default: -1,
    documentation:
      "If node.id is not set, the node id is this value plus the number at the end of the host name, such as the ordinal of a StatefulSet's pod; -1 disables this.",
    min: -1,
  },
  "moldau.shutdown.timeout.ms": {
    type: "int",
    default: 10_000,
    documentation:
      "How long a clean shutdown may go without progress before the process exits with status 1. " +
      "If it is set, it also limits the last uploads to tiered storage. " +
      "Keep it within the grace period of the process supervisor.",
    min: 2_000,
  },
  "moldau.ready.isr.timeout.ms": {
    type: "long",
    default: 3_600_000,
    documentation:
      "How long after registration a broker's /readyz waits for its replicas to be in sync, so that it can gate a rolling restart; " +
      "-1 removes the limit.",
    min: -1,
    check: (value) => (Number(value) === 0 ? "must be positive, or -1 for no limit" : undefined),
  },
  "moldau.controller.initial.users": {
    type: "password",
    documentation:
      "The initial users of a new cluster, as a JSON object of names and passwords. Ignored once the cluster exists.",
    check: initialUsersProblem,
  },
  "moldau.controller.initial.users.dir": {
    type: "string",
    default: "",
    documentation:
      "Directory with the initial users of a new cluster: " +
      "one file per user, named after the user and containing the password. Ignored once the cluster exists.",
  },
  "moldau.advertise.map": {
    type: "list",
    default: [],
    documentation:
      "Advertising modes of a gateway's additional listeners under moldau.advertise=ports or sni, e.g. EXTERNAL:sni. " +
      "moldau.advertise applies to the first listener.",
    check: advertiseMapProblem,
  },
  "moldau.advertise.sni.host": {
    type: "string",
    default: "node-{id}.{host}",
    documentation:
      "Host name of a node under moldau.advertise=sni: {id} is its id, {host} the listener's advertised host.",
    check: hostPatternProblem,
  },
  "moldau.gateway.pool": {
    type: "string",
    default: "",
    documentation:
      "Standalone gateways with the same pool send clients only to each other. Those without a name form the default pool.",
    check: poolNameProblem,
  },
  "moldau.gateway.balance.enable": {
    type: "boolean",
    default: true,
    documentation: "Whether clients are moved between the standalone gateways of a pool to even out their load.",
    mode: "cluster-wide",
  },
  "moldau.node.ephemeral": {
    type: "boolean",
    default: false,
    documentation:
      "Whether the cluster forgets this gateway or coordinator when it has stopped or failed. Always true without node.id.",
  },
  "moldau.gateway.subscriptions.enable": {
    type: "boolean",
    default: true,
    documentation:
      "Whether a gateway subscribes to partitions, and serves their consumers from its cache of batches. " +
      "Otherwise it calls the broker for each Fetch request.",
  },
  "moldau.gateway.cache.bytes": {
    type: "long",
    default: -1,
    documentation:
      "Memory for the batches that a gateway's consumers share, at least 65536. -1 for an eighth of the memory that the process may use, up to 512 MiB.",
    min: -1,
    check: (value) =>
      Number(value) === -1 || Number(value) >= 65_536 ? undefined : "it must be -1, or at least 65536",
  },
  "moldau.gateway.linger.ms": {
    type: "int",
    default: 5,
    documentation:
      "How long a standalone gateway may hold a small Produce request to send it to the broker together with others. " +
      "Applies only while at least 100 connections write to that broker within 100 ms; 0 disables it.",
    min: 0,
    max: 100,
  },
  "moldau.node.port.offset": {
    type: "int",
    default: 0,
    documentation:
      "Under moldau.advertise=ports, clients reach this node at a gateway's bootstrap port plus this offset, which must be unique in the cluster; 0 uses the node id.",
    min: 0,
    max: 65_535,
  },
  "moldau.proxy.protocol.addresses": {
    type: "list",
    default: [],
    documentation:
      "IP addresses and CIDR ranges of the load balancers that may name their clients with the PROXY protocol, version 1 or 2. " +
      "Empty disables the protocol.",
  },
  "moldau.proxy.protocol.listeners": {
    type: "list",
    default: [],
    documentation: "The listeners that accept the PROXY protocol. Empty means all listeners for clients.",
  },
  "moldau.proxy.protocol.required": {
    type: "boolean",
    default: true,
    documentation:
      "Whether a connection from moldau.proxy.protocol.addresses is rejected without a PROXY protocol header. " +
      "Disable this only while you enable the protocol on a load balancer.",
  },
  "moldau.quota.scope": {
    type: "string",
    default: "gateway",
    documentation:
      "Whether a client quota holds for each gateway separately, or for all gateways of the cluster together.",
    values: ["gateway", "cluster"],
    mode: "cluster-wide",
  },
} as const satisfies KeyDeclarations;
