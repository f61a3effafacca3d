// Apart from `logLevel`, the values are those of Kafka's protocol.

export enum logLevel {
  NOTHING = 0,
  ERROR = 1,
  WARN = 2,
  INFO = 4,
  DEBUG = 5,
}

export enum CompressionTypes {
  None,
  GZIP,
  Snappy,
  LZ4,
  ZSTD,
}

export enum ConfigResourceTypes {
  UNKNOWN = 0,
  TOPIC = 2,
  BROKER = 4,
  BROKER_LOGGER = 8,
}

export enum ConfigSource {
  UNKNOWN,
  TOPIC_CONFIG,
  DYNAMIC_BROKER_CONFIG,
  DYNAMIC_DEFAULT_BROKER_CONFIG,
  STATIC_BROKER_CONFIG,
  DEFAULT_CONFIG,
  DYNAMIC_BROKER_LOGGER_CONFIG,
}

export enum AclResourceTypes {
  UNKNOWN,
  ANY,
  TOPIC,
  GROUP,
  CLUSTER,
  TRANSACTIONAL_ID,
  DELEGATION_TOKEN,
}

export enum AclPermissionTypes {
  UNKNOWN,
  ANY,
  DENY,
  ALLOW,
}

export enum AclOperationTypes {
  UNKNOWN,
  ANY,
  ALL,
  READ,
  WRITE,
  CREATE,
  DELETE,
  ALTER,
  DESCRIBE,
  CLUSTER_ACTION,
  DESCRIBE_CONFIGS,
  ALTER_CONFIGS,
  IDEMPOTENT_WRITE,
}

export enum ResourcePatternTypes {
  UNKNOWN,
  ANY,
  MATCH,
  LITERAL,
  PREFIXED,
}

// kafkajs declares enums, but exports plain objects. Programs that list their keys must not meet TypeScript's reverse mappings.
for (const members of [
  logLevel,
  CompressionTypes,
  ConfigResourceTypes,
  ConfigSource,
  AclResourceTypes,
  AclPermissionTypes,
  AclOperationTypes,
  ResourcePatternTypes,
]) {
  for (const key of Object.keys(members)) if (/^\d/.test(key)) Reflect.deleteProperty(members, key);
}
