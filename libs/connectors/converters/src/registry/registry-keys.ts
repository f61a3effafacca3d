// Source: Confluent's AbstractKafkaSchemaSerDeConfig.java.
import type { ConfigDefinition, ConfigOf } from "@moldau/connect";

const STRATEGIES = "io.confluent.kafka.serializers.subject.";
export const SUBJECT_STRATEGIES = {
  [`${STRATEGIES}TopicNameStrategy`]: "topic",
  [`${STRATEGIES}RecordNameStrategy`]: "record",
  [`${STRATEGIES}TopicRecordNameStrategy`]: "topic-record",
} as const;

function strategy(what: string) {
  const documentation = `How the subject of ${what} is named. The default is TopicNameStrategy.`;
  return { type: "class", values: Object.keys(SUBJECT_STRATEGIES), documentation } as const;
}

export const registryKeys = {
  "schema.registry.url": { type: "list", required: true, documentation: "The URLs of the schema registry." },
  "basic.auth.user.info": {
    type: "password",
    aliases: ["schema.registry.basic.auth.user.info"],
    documentation: "The credentials for the registry, as `user:password`.",
  },
  "bearer.auth.token": { type: "password", documentation: "A bearer token for the registry." },
  "auto.register.schemas": {
    type: "boolean",
    default: true,
    documentation: "Whether a new schema is registered. Otherwise the subject must already have it.",
  },
  "use.latest.version": {
    type: "boolean",
    default: false,
    documentation: "With `auto.register.schemas=false`, records are written in the subject's latest schema.",
  },
  "use.schema.id": {
    type: "int",
    default: -1,
    documentation: "With `auto.register.schemas=false`, the id of the schema in which records are written.",
  },
  "normalize.schemas": { type: "boolean", default: false, documentation: "Whether the registry normalizes schemas." },
  "key.subject.name.strategy": strategy("keys"),
  "value.subject.name.strategy": strategy("values"),
  "schema.registry.ssl.truststore.location": {
    type: "string",
    documentation: "A file with the CA: PEM, JKS or PKCS12.",
  },
  "schema.registry.ssl.truststore.certificates": { type: "string", documentation: "The CA as PEM text." },
  "schema.registry.ssl.truststore.password": { type: "password", documentation: "The password of the truststore." },
  "schema.registry.ssl.keystore.location": {
    type: "string",
    documentation: "A file with the client certificate and its key.",
  },
  "schema.registry.ssl.keystore.password": { type: "password", documentation: "The password of the keystore." },
  "schema.registry.ssl.key.password": { type: "password", documentation: "The password of the key in the keystore." },
} as const satisfies ConfigDefinition;

export type RegistryConfig = ConfigOf<typeof registryKeys>;

export const otherRegistryKeys = {
  ignoredKeys: [
    ...[
      "schemas.enable",
      "converter.type",
      "schemas.cache.*",
      "max.schemas.per.subject",
      "latest.*",
      "id.compatibility.strict",
    ],
    ...[
      "http.*",
      "max.retries",
      "retries.*",
      "schema.registry.ssl.truststore.type",
      "schema.registry.ssl.keystore.type",
    ],
  ],
  unsupportedKeys: {
    "basic.auth.credentials.source": ["URL", "USER_INFO"],
    "bearer.auth.credentials.source": ["STATIC_TOKEN"],
    "context.name.strategy": [],
    "use.latest.with.metadata": [],
    "key.schema.id.serializer": ["io.confluent.kafka.serializers.schema.id.PrefixSchemaIdSerializer"],
    "value.schema.id.serializer": ["io.confluent.kafka.serializers.schema.id.PrefixSchemaIdSerializer"],
    "rule.*": [],
  },
};
