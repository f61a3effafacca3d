// The keys after `producer.`, `consumer.` and `admin.` in a worker's configuration, and after `….override.` in a connector's (KIP-458).
import type { ConfigDefinition, ConfigOf, Configurable } from "@moldau/connect";

export const CLIENT_ROLES = ["producer", "consumer", "admin"] as const;
export type ClientRole = (typeof CLIENT_ROLES)[number];

const positive = { type: "int", min: 1 } as const;

const definitions = {
  producer: {
    "client.id": { type: "string" },
    acks: { type: "string", values: ["all", "-1", "1"] },
    "compression.type": { type: "string", values: ["none", "gzip", "snappy", "lz4", "zstd"] },
    "enable.idempotence": { type: "boolean" },
    "linger.ms": { type: "int", min: 0 },
    "batch.size": { type: "int", min: 0 },
    "buffer.memory": { type: "long", min: 1 },
    "delivery.timeout.ms": positive,
    "transaction.timeout.ms": positive,
  },
  consumer: {
    "client.id": { type: "string" },
    "client.rack": { type: "string" },
    "group.id": { type: "string" },
    "group.protocol": { type: "string", values: ["classic", "consumer"] },
    "auto.offset.reset": { type: "string", values: ["earliest", "latest", "none"] },
    "isolation.level": { type: "string", values: ["read_committed", "read_uncommitted"] },
    "max.poll.records": positive,
    "fetch.max.bytes": positive,
    "fetch.max.wait.ms": { type: "int", min: 0 },
    "session.timeout.ms": positive,
    "heartbeat.interval.ms": positive,
  },
  admin: {
    "client.id": { type: "string" },
    "default.api.timeout.ms": positive,
  },
} as const satisfies Record<ClientRole, ConfigDefinition>;

export type ClientDefinition<R extends ClientRole> = (typeof definitions)[R];
export type ClientConfig<R extends ClientRole> = ConfigOf<ClientDefinition<R>>;

const INTERCEPTORS = "io.confluent.monitoring.clients.interceptor";

export function clientKeys<R extends ClientRole>(role: R): Configurable<ClientDefinition<R>> {
  return {
    config: definitions[role],
    otherKeys: ["bootstrap.servers", "security.protocol", "sasl.*", "ssl.*"],
    ignoredKeys: [
      ...[
        "max.*",
        "retries",
        "retry.*",
        "reconnect.*",
        "request.timeout.ms",
        "metadata.*",
        "metric*",
        "fetch.min.bytes",
      ],
      ...["connections.*", "socket.*", "send.*", "receive.*", "partition.assignment.strategy", "group.instance.id"],
    ],
    unsupportedKeys: {
      // These only report metrics to Confluent's Control Center.
      "interceptor.classes": ["Consumer", "Producer"].map((side) => `${INTERCEPTORS}.Monitoring${side}Interceptor`),
      "partitioner.class": ["org.apache.kafka.clients.producer.internals.DefaultPartitioner"],
      "partitioner.ignore.keys": ["false"],
      "enable.auto.commit": ["false"],
      "transactional.id": [],
    },
  };
}

export function isConnectionKey(key: string): boolean {
  return /^(?:bootstrap\.servers$|security\.protocol$|sasl\.|ssl\.)/.test(key);
}
