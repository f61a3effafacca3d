// The configuration files of a cluster, in Kafka's format and with Kafka's keys only. Both systems get the same files.
import {
  clientListenerOf,
  type Configuration,
  hasTls,
  idsOf,
  type ListenerName,
  mechanismsOf,
  type Security,
} from "./configurations";

export const HOST = "127.0.0.1";
export const CLUSTER_ID = "bGlzdGVuZXItbWF0cml4IQ";

/** `node` and `admin` are super users, and `user` has no ACLs. */
const ACCOUNTS = ["node", "admin", "user"] as const;
export type Account = (typeof ACCOUNTS)[number];

export const passwordOf = (account: Account): string => `${account}-password`;

export interface Endpoint {
  readonly nodeId: number;
  readonly listener: ListenerName;
  readonly port: number;
  /** The port of a relay, if the listener is one that nodes use. */
  readonly advertisedPort: number;
}

export interface Layout {
  /** Contains `node.pem`, `ca.pem` and the data directories. */
  readonly folder: string;
  readonly endpoints: readonly Endpoint[];
}

type Keys = Record<string, string | number | boolean>;

/** The listeners that each node opens. */
export function listenersOf({ nodes, listeners }: Configuration): Pick<Endpoint, "nodeId" | "listener">[] {
  return nodes.flatMap((roles, index) =>
    (Object.keys(listeners) as ListenerName[])
      .filter((listener) => roles.includes(listener === "CONTROLLER" ? "controller" : "broker"))
      .map((listener) => ({ nodeId: index + 1, listener })),
  );
}

/** The text of each node's file, in the order of the node ids. */
export function filesOf(configuration: Configuration, layout: Layout): string[] {
  return configuration.nodes.map((_, index) =>
    Object.entries(keysOf(configuration, layout, index + 1))
      .map(([key, value]) => `${key}=${value}\n`)
      .join(""),
  );
}

/** The options of `kafka-storage format`, except the file. */
export function formatOptionsOf(configuration: Configuration): string[] {
  const users = mechanismsOf(configuration)
    .filter((mechanism) => mechanism !== "PLAIN")
    .flatMap((mechanism) => ACCOUNTS.map((name) => `${mechanism}=[name=${name},password=${passwordOf(name)}]`));
  return ["--cluster-id", CLUSTER_ID, ...users.flatMap((user) => ["--add-scram", user])];
}

function keysOf(configuration: Configuration, { folder, endpoints }: Layout, nodeId: number): Keys {
  const roles = configuration.nodes[nodeId - 1]!;
  const isBroker = roles.includes("broker");
  const own = endpoints.filter((each) => each.nodeId === nodeId);
  const voters = endpoints.filter(({ listener }) => listener === "CONTROLLER");
  // A separate controller knows nothing of the brokers' listeners or their credentials.
  const used = (Object.entries(configuration.listeners) as [ListenerName, Security][]).filter(
    ([name]) => isBroker || name === "CONTROLLER",
  );
  const keys: Keys = {
    "node.id": nodeId,
    "process.roles": roles,
    "log.dirs": `${folder}/data-${nodeId}`,
    listeners: own.map(({ listener, port }) => `${listener}://${HOST}:${port}`).join(),
    "advertised.listeners": own.map(({ listener, advertisedPort }) => `${listener}://${HOST}:${advertisedPort}`).join(),
    "listener.security.protocol.map": used.map(([name, { protocol }]) => `${name}:${protocol}`).join(),
    "controller.listener.names": "CONTROLLER",
    "controller.quorum.voters": voters.map((voter) => `${voter.nodeId}@${HOST}:${voter.advertisedPort}`).join(),
    ...(isBroker && {
      "inter.broker.listener.name": "BROKER",
      "offsets.topic.num.partitions": 2,
      "offsets.topic.replication.factor": idsOf(configuration, "broker").length,
      "group.initial.rebalance.delay.ms": 0,
      // The default takes 128 MB of the heap that Kafka's nodes share.
      "log.cleaner.dedupe.buffer.size": 2_097_152,
    }),
    ...(used.some(([, security]) => hasTls(security)) && {
      "ssl.keystore.type": "PEM",
      "ssl.keystore.location": `${folder}/node.pem`,
      "ssl.truststore.type": "PEM",
      "ssl.truststore.location": `${folder}/ca.pem`,
    }),
    ...authorizerKeys(configuration),
  };
  for (const [name, { mechanism, clientAuth }] of used) {
    const prefix = `listener.name.${name.toLowerCase()}`;
    if (clientAuth) keys[`${prefix}.ssl.client.auth`] = clientAuth;
    if (!mechanism) continue;
    keys[`${prefix}.sasl.enabled.mechanisms`] = mechanism;
    keys[`${prefix}.${mechanism.toLowerCase()}.sasl.jaas.config`] = jaasOf(configuration, name);
    if (name === "CONTROLLER") keys["sasl.mechanism.controller.protocol"] = mechanism;
    if (name === "BROKER") keys["sasl.mechanism.inter.broker.protocol"] = mechanism;
  }
  return keys;
}

function authorizerKeys({ authorizer }: Configuration): Keys {
  if (!authorizer) return {};
  const anonymous = authorizer === "anonymous is a super user" ? ["ANONYMOUS"] : [];
  return {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": ["node", "CN=node", "admin", "CN=admin", ...anonymous].map((name) => `User:${name}`).join(";"),
    ...(authorizer === "allows everyone" && { "allow.everyone.if.no.acl.found": true }),
  };
}

/** Without an authorizer, the list of a listener's users is all that keeps a client's user away from the nodes' listeners. */
function jaasOf(configuration: Configuration, name: ListenerName): string {
  const own = name === "CLIENT" ? "" : ` username="node" password="${passwordOf("node")}"`;
  if (configuration.listeners[name]!.mechanism !== "PLAIN") {
    return `org.apache.kafka.common.security.scram.ScramLoginModule required${own};`;
  }
  const knowsClients = configuration.authorizer !== undefined || name === clientListenerOf(configuration);
  const users = ACCOUNTS.filter((account) => knowsClients || account === "node");
  const list = users.map((account) => ` user_${account}="${passwordOf(account)}"`).join("");
  return `org.apache.kafka.common.security.plain.PlainLoginModule required${own}${list};`;
}
