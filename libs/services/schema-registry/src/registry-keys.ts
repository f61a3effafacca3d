import { declareKeys as declare, type KeyOf, TELEMETRY_KEYS } from "@moldau/services-kit";

export const REGISTRY_KEYS = [
  declare(["listeners"], "`127.0.0.1:8081`", "The `http://` and `https://` addresses to listen on."),
  declare(
    ["host.name", "moldau.advertised.url", "host.port", "inter.instance.protocol"],
    "Taken from the listener; HTTPS is preferred",
    "The address at which other nodes reach this node.",
  ),
  declare(
    ["moldau.host.names"],
    "None",
    "Further host names of the registry, for the [`Host` check](../security/between-nodes.md#the-host-header).",
  ),
  declare(["moldau.host.check"], "`loopback`", "`all` checks `Host` in every request, on all addresses."),
  declare(["ssl.*"], "None", "The key store, the trust store and client authentication."),
  declare(
    ["authentication.method"],
    "`BASIC` if the registry has credentials",
    "`NONE` gives every caller all permissions.",
  ),
  declare(
    ["sasl.oauthbearer.sub.claim.name"],
    "`sub`",
    "The claim that holds the username. It must match the cluster's setting.",
  ),
  declare(
    ["kafkastore.bootstrap.servers"],
    "`127.0.0.1:9092`",
    "The cluster. Secure the connection with `kafkastore.security.protocol`, `kafkastore.sasl.*` and `kafkastore.ssl.*`.",
  ),
  declare(
    ["kafkastore.topic", "dek.registry.topic"],
    "`_schemas`, `_dek_registry_keys`",
    "The topics for schemas and encryption keys.",
  ),
  declare(["kafkastore.topic.replication.factor"], "3", "The replication factor, capped at the number of brokers."),
  declare(["schema.registry.group.id"], "`schema-registry`", "The group in which the leader is elected."),
  declare(
    ["leader.eligibility", "master.eligibility", "mode.mutability"],
    "`true`",
    "Whether the node can become the leader, and whether the mode can be changed.",
  ),
  declare(
    ["kafkagroup.session.timeout.ms", "kafkagroup.heartbeat.interval.ms"],
    "10000, 1000",
    "The session timeout and heartbeat interval in that group.",
  ),
  declare(["schema.compatibility.level", "avro.compatibility.level"], "`BACKWARD`", "The default compatibility level."),
  declare(
    ["schema.validate.fields", "schema.validate.new.schemas"],
    "`false`, `true`",
    "Additional checks when a schema is registered.",
  ),
  declare(
    ["moldau.trusted.leaders"],
    "None",
    "The URLs of other registries' nodes to which requests with credentials may be forwarded.",
  ),
  declare(TELEMETRY_KEYS, "As for the roles", "[Logs and traces](../reference/configuration.md)."),
] as const;

export type RegistryKey = KeyOf<typeof REGISTRY_KEYS>;
