import { HTTP_KEYS, type ServiceKeys, TELEMETRY_DECLARATIONS } from "@moldau/services-kit";

export const REGISTRY_KEYS = {
  listeners: {
    ...HTTP_KEYS.listeners,
    defaultText: "`127.0.0.1:8081`",
    documentation: "The `http://` and `https://` addresses to listen on.",
  },
  "host.name": {
    type: "string",
    defaultText: "Taken from the listener; HTTPS is preferred",
    documentation: "The address at which other nodes reach this node.",
  },
  "moldau.advertised.url": { type: "list" },
  "host.port": { type: "int", min: 1 },
  "inter.instance.protocol": { type: "string", values: ["http", "https"] },
  "moldau.host.names": {
    type: "list",
    defaultText: "None",
    documentation:
      "Further host names of the registry, for the [`Host` check](../security/between-nodes.md#the-host-header).",
  },
  "moldau.tls.proxies": {
    type: "list",
    defaultText: "None",
    documentation:
      "The addresses and CIDR ranges of [proxies that terminate TLS](../security/between-nodes.md#passwords-over-http).",
  },
  "ssl.*": {
    type: "string",
    defaultText: "None",
    documentation: "The key store, the trust store and client authentication.",
  },
  "authentication.method": {
    ...HTTP_KEYS["authentication.method"],
    defaultText: "`BASIC` if the registry has credentials",
    documentation: "`NONE` gives every caller all permissions.",
  },
  "sasl.oauthbearer.sub.claim.name": {
    type: "string",
    defaultText: "`sub`",
    documentation: "The claim that holds the username. It must match the cluster's setting.",
  },
  "kafkastore.bootstrap.servers": {
    type: "list",
    defaultText: "`127.0.0.1:9092`",
    documentation:
      "The cluster. Secure the connection with `kafkastore.security.protocol`, `kafkastore.sasl.*` and `kafkastore.ssl.*`.",
  },
  "kafkastore.topic": {
    type: "string",
    defaultText: "`_schemas`, `_dek_registry_keys`",
    documentation: "The topics for schemas and encryption keys.",
  },
  "dek.registry.topic": { type: "string" },
  "kafkastore.topic.replication.factor": {
    type: "int",
    min: 1,
    defaultText: "3",
    documentation: "The replication factor, capped at the number of brokers.",
  },
  "schema.registry.group.id": {
    type: "string",
    defaultText: "`schema-registry`",
    documentation: "The group in which the leader is elected.",
  },
  "leader.eligibility": {
    type: "boolean",
    defaultText: "`true`",
    documentation: "Whether the node can become the leader, and whether the mode can be changed.",
  },
  "master.eligibility": { type: "boolean" },
  "mode.mutability": { type: "boolean" },
  "kafkagroup.session.timeout.ms": {
    type: "int",
    min: 1,
    defaultText: "10000, 1000",
    documentation: "The session timeout and heartbeat interval in that group.",
  },
  "kafkagroup.heartbeat.interval.ms": { type: "int", min: 1 },
  "schema.compatibility.level": {
    type: "string",
    defaultText: "`BACKWARD`",
    documentation: "The default compatibility level.",
  },
  "avro.compatibility.level": { type: "string" },
  "schema.validate.fields": {
    type: "boolean",
    defaultText: "`false`, `true`",
    documentation: "Additional checks when a schema is registered.",
  },
  "schema.validate.new.schemas": { type: "boolean" },
  "moldau.trusted.leaders": {
    type: "list",
    defaultText: "None",
    documentation: "The URLs of other registries' nodes to which requests with credentials may be forwarded.",
  },
  "moldau.serve.tenants": {
    type: "boolean",
    defaultText: "`false`",
    documentation: "Whether the registry [serves the users of tenants](../security/tenant-services.md).",
  },
  "moldau.tenant.max.bytes": {
    type: "long",
    min: 1,
    defaultText: "32 MiB",
    documentation: "The limit for the schemas, settings and keys of one tenant.",
  },
  "moldau.tenant.cache.max.bytes": {
    type: "long",
    min: 1,
    defaultText: "256 MiB, 200",
    documentation: "The limits for the tenants that a node keeps in memory.",
  },
  "moldau.tenant.cache.max.count": { type: "int", min: 1 },
  ...TELEMETRY_DECLARATIONS,
} as const satisfies ServiceKeys;
