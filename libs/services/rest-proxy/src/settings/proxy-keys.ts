import { HTTP_KEYS, type ServiceKeys, TELEMETRY_DECLARATIONS } from "@moldau/services-kit";

export const PROXY_KEYS = {
  "bootstrap.servers": {
    type: "list",
    defaultText: "127.0.0.1:9092",
    documentation: "The cluster to connect to. On the command line: `--bootstrap`.",
  },
  "client.security.protocol": {
    type: "string",
    defaultText: "None",
    documentation:
      "Security settings for the proxy's own connection. On the command line: `--command-config`, `--profile`.",
  },
  "client.sasl.*": { type: "string" },
  "client.ssl.*": { type: "string" },
  listeners: {
    ...HTTP_KEYS.listeners,
    defaultText: "127.0.0.1:8082",
    documentation:
      "`http://` or `https://` addresses. An address without a scheme uses HTTPS if a key store is set. On the command line: `--listen`.",
  },
  "ssl.*": {
    type: "string",
    defaultText: "None",
    documentation:
      "TLS settings, as for a broker. Changed files are reloaded. On the command line: `--tls-keystore`, `--tls-truststore`.",
  },
  "schema.registry.url": {
    type: "string",
    defaultText: "http://127.0.0.1:8081; none with authentication",
    documentation: "The schema registry. On the command line: `--registry`.",
  },
  "schema.registry.basic.auth.user.info": {
    type: "password",
    defaultText: "The caller's credentials and the cluster's CA",
    documentation: "Security settings for the registry.",
  },
  "schema.registry.ssl.*": { type: "string" },
  "authentication.method": {
    ...HTTP_KEYS["authentication.method"],
    defaultText: "`BASIC` if the proxy has credentials",
    documentation: "`NONE` gives every caller the proxy's own permissions.",
  },
  "sasl.oauthbearer.sub.claim.name": {
    type: "string",
    defaultText: "`sub`",
    documentation: "The claim that holds the username. It must match the cluster's setting.",
  },
  "advertised.listeners": {
    type: "list",
    defaultText: "The listener's address",
    documentation:
      "The address at which other proxies reach this proxy. Do not use the load balancer's address. On the command line: `--advertise`.",
  },
  "host.name": { type: "string" },
  "moldau.peers.enable": {
    type: "boolean",
    defaultText: "true, `moldau-rest-proxy`, the proxy's password",
    documentation: "See [Load balancing](#load-balancing).",
  },
  "moldau.peers.group.id": { type: "string" },
  "moldau.peers.secret": { type: "password" },
  "moldau.host.names": {
    type: "list",
    defaultText: "None",
    documentation:
      "Further host names of the proxy, for the [`Host` check](../security/between-nodes.md#the-host-header). On the command line: `--name`.",
  },
  "moldau.tls.proxies": {
    type: "list",
    defaultText: "None",
    documentation:
      "The addresses and CIDR ranges of [proxies that terminate TLS](../security/between-nodes.md#passwords-over-http).",
  },
  "producer.compression.type": {
    type: "string",
    values: ["none", "gzip", "snappy", "lz4", "zstd"],
    defaultText: "None",
    documentation: "Producer settings.",
  },
  "producer.linger.ms": { type: "int", min: 0 },
  "consumer.auto.offset.reset": {
    type: "string",
    values: ["earliest", "latest", "none"],
    defaultText: "Kafka's defaults, but `earliest` and `read_committed`",
    documentation: "Defaults for consumer instances, which skip aborted records and wait for open transactions.",
  },
  "consumer.enable.auto.commit": { type: "boolean" },
  "consumer.isolation.level": { type: "string", values: ["read_committed", "read_uncommitted"] },
  "consumer.session.timeout.ms": { type: "int", min: 1 },
  "consumer.request.timeout.ms": {
    type: "int",
    min: 1,
    defaultText: "1 s, 8 MiB",
    documentation: "The timeout and maximum size of a read.",
  },
  "consumer.request.max.bytes": { type: "long", min: 1 },
  "consumer.instance.timeout.ms": {
    type: "int",
    min: 1,
    defaultText: "5 min",
    documentation: "The time after which an idle instance is closed.",
  },
  "moldau.consumer.instances.max": {
    type: "int",
    min: 1,
    defaultText: "1,000",
    documentation: "The maximum number of instances. Further instances are rejected with 429.",
  },
  "moldau.request.max.bytes": {
    type: "long",
    min: 1,
    defaultText: "8 MiB",
    documentation:
      "The maximum size of a request body, or of one record in a stream. Larger ones are rejected with 413.",
  },
  "moldau.buffer.max.bytes": {
    type: "long",
    min: 1,
    defaultText: "128 MiB",
    documentation: "The maximum total size of buffered request bodies. Further requests are rejected with 429.",
  },
  "client.id": {
    type: "string",
    defaultText: "`moldau-rest`",
    documentation: "The client id of the connections to the cluster.",
  },
  ...TELEMETRY_DECLARATIONS,
} as const satisfies ServiceKeys;
