import { declareKeys as declare, type KeyOf, TELEMETRY_KEYS } from "@moldau/services-kit";

export const PROXY_KEYS = [
  declare(["bootstrap.servers"], "127.0.0.1:9092", "The cluster to connect to. On the command line: `--bootstrap`."),
  declare(
    ["client.security.protocol", "client.sasl.*", "client.ssl.*"],
    "None",
    "Security settings for the proxy's own connection. On the command line: `--command-config`, `--profile`.",
  ),
  declare(
    ["listeners"],
    "127.0.0.1:8082",
    "`http://` or `https://` addresses. An address without a scheme uses HTTPS if a key store is set. On the command line: `--listen`.",
  ),
  declare(
    ["ssl.*"],
    "None",
    "TLS settings, as for a broker. Changed files are reloaded. On the command line: `--tls-keystore`, `--tls-truststore`.",
  ),
  declare(
    ["schema.registry.url"],
    "http://127.0.0.1:8081; none with authentication",
    "The schema registry. On the command line: `--registry`.",
  ),
  declare(
    ["schema.registry.basic.auth.user.info", "schema.registry.ssl.*"],
    "The caller's credentials and the cluster's CA",
    "Security settings for the registry.",
  ),
  declare(
    ["authentication.method"],
    "`BASIC` if the proxy has credentials",
    "`NONE` gives every caller the proxy's own permissions.",
  ),
  declare(
    ["sasl.oauthbearer.sub.claim.name"],
    "`sub`",
    "The claim that holds the username. It must match the cluster's setting.",
  ),
  declare(
    ["advertised.listeners", "host.name"],
    "The listener's address",
    "The address at which other proxies reach this proxy. Do not use the load balancer's address. On the command line: `--advertise`.",
  ),
  declare(
    ["moldau.peers.enable", "moldau.peers.group.id", "moldau.peers.secret"],
    "true, `moldau-rest-proxy`, the proxy's password",
    "See [Load balancing](#load-balancing).",
  ),
  declare(
    ["moldau.host.names"],
    "None",
    "Further host names of the proxy, for the [`Host` check](../security/between-nodes.md#the-host-header). On the command line: `--name`.",
  ),
  declare(["moldau.host.check"], "`loopback`", "`all` checks `Host` in every request, on all addresses."),
  declare(["producer.compression.type", "producer.linger.ms"], "None", "Producer settings."),
  declare(
    [
      "consumer.auto.offset.reset",
      "consumer.enable.auto.commit",
      "consumer.isolation.level",
      "consumer.session.timeout.ms",
    ],
    "Kafka's defaults",
    "Defaults for consumer instances.",
  ),
  declare(
    ["consumer.request.timeout.ms", "consumer.request.max.bytes"],
    "1 s, 8 MiB",
    "The timeout and maximum size of a read.",
  ),
  declare(["consumer.instance.timeout.ms"], "5 min", "The time after which an idle instance is closed."),
  declare(
    ["moldau.consumer.instances.max"],
    "1,000",
    "The maximum number of instances. Further instances are rejected with 429.",
  ),
  declare(
    ["moldau.request.max.bytes"],
    "8 MiB",
    "The maximum size of a request body, or of one record in a stream. Larger ones are rejected with 413.",
  ),
  declare(
    ["moldau.buffer.max.bytes"],
    "128 MiB",
    "The maximum total size of buffered request bodies. Further requests are rejected with 429.",
  ),
  declare(["client.id"], "`moldau-rest`", "The client id of the connections to the cluster."),
  declare(TELEMETRY_KEYS, "As for the roles", "[Logs and traces](../reference/configuration.md)."),
] as const;

export type ProxyKey = KeyOf<typeof PROXY_KEYS>;
