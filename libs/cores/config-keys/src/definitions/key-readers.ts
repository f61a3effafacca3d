import { brokerDefinitionOf } from "./definitions";

export const roleNames = ["controller", "broker", "coordinator", "gateway"] as const;
export type RoleName = (typeof roleNames)[number];

/** The roles in whose configuration a key has to be set. */
export interface KeyReaders {
  readonly roles: readonly RoleName[];
  /** Other roles that read the key for a lesser purpose, and that purpose. */
  readonly partly?: { readonly roles: readonly RoleName[]; readonly effect: string };
}

const limitsMessages = { roles: roleNames, effect: "raises the size limit of messages between nodes" };

/**
 * The readers of keys. The first matching pattern applies, and every process reads the keys that match none. `readers.spec.ts`
 * compares this table with the code.
 */
const readers: readonly (readonly [RegExp, KeyReaders])[] = [
  [/^(log\.dirs?|min\.insync\.replicas|moldau\.disk\.reserve\.bytes)$/, { roles: ["controller", "broker"] }],
  [/^moldau\.remote\.storage\.(encryption|restore|accept|deleted)/, { roles: ["controller"] }],
  [/^moldau\.remote\.storage\.cache\./, { roles: ["broker"] }],
  [/^remote\.log\.manager\.task\.interval\.ms$/, { roles: ["controller", "broker"] }],
  [/^(remote\.log\.storage\.system\.enable$|moldau\.remote\.storage\.)/, { roles: ["controller", "broker"] }],
  [/^delegation\.token\.secret\.key$/, { roles: ["controller", "gateway"] }],
  [/^transaction\.partition\.verification\./, { roles: ["broker", "coordinator"] }],
  // Every role uses these for its connections to other nodes.
  [/^(sasl\.mechanism\.|ssl\.endpoint\.)/, { roles: roleNames }],
  [/^moldau\.node\.port\./, { roles: ["broker", "coordinator"] }],
  [/^broker\.(rack|heartbeat\.)/, { roles: ["broker", "coordinator", "gateway"] }],
  [
    /^(num\.partitions|default\.replication\.factor)$/,
    { roles: ["controller"], partly: { roles: ["gateway"], effect: "applies to automatically created topics" } },
  ],
  [
    /^(offsets\.topic|transaction\.state\.log|share\.coordinator\.state\.topic)\.replication\.factor$/,
    { roles: ["gateway"], partly: { roles: ["controller"], effect: "keeps the existing topic from gaining replicas" } },
  ],
  [
    /^offsets\.topic\.num\.partitions$/,
    { roles: ["gateway"], partly: { roles: ["coordinator"], effect: "applies until the offsets topic exists" } },
  ],
  [
    /^transaction\.max\.timeout\.ms$/,
    {
      roles: ["coordinator"],
      partly: {
        roles: ["broker"],
        effect: "decides which transactions the metrics count as late, and when hanging ones are aborted",
      },
    },
  ],
  [/^(fetch|socket\.request)\.max\.bytes$/, { roles: ["gateway"], partly: limitsMessages }],
  [/^replica\.fetch\.response\.max\.bytes$/, { roles: ["broker"], partly: limitsMessages }],
  [/^group\.share\.max\.share\.sessions$/, { roles: ["gateway"] }],
  [/^group\.(share|streams)\.(min\.|max\.(?!size$))/, { roles: ["controller"] }],
  [/^group\.share\.(delivery|partition|record)\./, { roles: ["broker"] }],
  [/^share\.coordinator\.state\.topic\.(num|min|segment)\./, { roles: ["gateway"] }],
  [/^errors\.deadletterqueue\.auto\./, { roles: ["gateway"] }],
  [/^errors\.deadletterqueue\./, { roles: ["broker", "gateway"] }],
  [/^share\.coordinator\./, { roles: ["coordinator"] }],
  [/^moldau\.balancer\.throttle\./, { roles: ["broker"] }],
  ...only(
    "controller",
    "auto.leader.",
    "broker.session.",
    "controller.quorum.auto.",
    "controller.quorum.election.",
    "controller.quorum.fetch.",
    "controller.quota.",
    "delegation.token.",
    "delete.topic.",
    "group.consumer.max.heartbeat.",
    "group.consumer.max.session.",
    "group.consumer.min.",
    "leader.imbalance.",
    "metadata.log.",
    "moldau.balancer.",
    "moldau.controller.",
    "moldau.election.",
    "unclean.",
  ),
  ...only(
    "gateway",
    "auto.create.",
    "moldau.auto.create.",
    "connection.",
    "connections.",
    "max.connection",
    "max.incremental.",
    "max.request.",
    "moldau.advertise",
    "moldau.connection.",
    "moldau.gateway.",
    "moldau.mirror.",
    "moldau.login.",
    "moldau.proxy.",
    "moldau.quota.",
    "moldau.request.",
    "moldau.tls.",
    "offsets.topic.segment.",
    "queued.",
    "quota.",
    "sasl.",
    "socket.receive.",
    "socket.send.",
    "ssl.",
    "telemetry.",
    "transaction.state.log.min.",
    "transaction.state.log.num.",
    "transaction.state.log.replication.",
    "transaction.state.log.segment.",
  ),
  ...only(
    "coordinator",
    "group.",
    "moldau.coordinator.",
    "moldau.group.",
    "offset.",
    "offsets.",
    "transaction.",
    "transactional.",
  ),
  ...only(
    "broker",
    "add.partitions.",
    "alter.log.",
    "compression.",
    "controlled.shutdown.",
    "follower.",
    "leader.replication.",
    "log.",
    "max.decompressed.",
    "message.",
    "moldau.broker.accept.",
    "moldau.deduplication.",
    "moldau.durability",
    "moldau.log.check.",
    "moldau.log.remote.",
    "moldau.max.decompressed.",
    "moldau.ready.",
    "moldau.set.aside.",
    "moldau.replication.",
    "moldau.schema.",
    "num.recovery.",
    "producer.",
    "remote.",
    "replica.",
    "replication.",
    "request.timeout.",
  ),
];

function only(role: RoleName, ...prefixes: string[]): [RegExp, KeyReaders][] {
  return prefixes.map((prefix) => [new RegExp(`^${prefix.replaceAll(".", "\\.")}`), { roles: [role] }]);
}

/** Which roles read a node's key; none if the key is unknown or has no effect anywhere. */
export function readersOf(key: string): KeyReaders {
  const definition = brokerDefinitionOf(key);
  if (definition === undefined || definition.inert !== undefined) return { roles: [] };
  return readers.find(([pattern]) => pattern.test(definition.name))?.[1] ?? { roles: roleNames };
}
