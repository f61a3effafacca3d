// The keys that Debezium's relational connectors share (CommonConnectorConfig, RelationalDatabaseConnectorConfig).
import type { ConfigDefinition, ConfigOf, Configurable } from "@moldau/connect";

const adjustmentModes = ["none", "avro", "avro_unicode"] as const;

function checkTopicName(name: string): string | undefined {
  return /^[\w.-]+$/.test(name) ? undefined : "Use only letters, digits, hyphens, dots and underscores.";
}

/** A connector spreads these keys into its own, and replaces the keys whose values or defaults differ. */
export const changeCaptureConfig = {
  "topic.prefix": {
    type: "string",
    required: true,
    aliases: ["database.server.name"],
    check: checkTopicName,
    documentation: "The first part of every topic name. It also identifies the offsets, so it must not change.",
  },
  "topic.delimiter": {
    type: "string",
    default: ".",
    importance: "low",
    check: checkTopicName,
    documentation: "Separates the parts of a topic name.",
  },
  "table.include.list": {
    type: "list",
    aliases: ["table.whitelist"],
    importance: "high",
    documentation: "Regular expressions for the qualified names of the tables to capture. The default is all tables.",
  },
  "table.exclude.list": {
    type: "list",
    aliases: ["table.blacklist"],
    documentation: "Regular expressions for the qualified names of the tables to leave out.",
  },
  "column.include.list": {
    type: "list",
    aliases: ["column.whitelist"],
    documentation: "Regular expressions for the qualified names of the columns to include in values.",
  },
  "column.exclude.list": {
    type: "list",
    aliases: ["column.blacklist"],
    documentation: "Regular expressions for the qualified names of the columns to leave out of values.",
  },
  "column.propagate.source.type": {
    type: "list",
    importance: "low",
    documentation: "Regular expressions for the columns whose schemas name their database type, length and scale.",
  },
  "datatype.propagate.source.type": {
    type: "list",
    importance: "low",
    documentation: "As `column.propagate.source.type`, but matches the qualified table name, a dot and the type name.",
  },
  "message.key.columns": {
    type: "string",
    documentation:
      "Replaces the primary key in record keys: `TABLE:COLUMN,COLUMN;TABLE:COLUMN`, with regular expressions.",
  },
  "tombstones.on.delete": {
    type: "boolean",
    default: true,
    documentation: "Whether a record without a value follows each delete event, so that compaction removes the key.",
  },
  "skipped.operations": {
    type: "list",
    values: ["c", "u", "d", "t", "none"],
    default: ["t"],
    documentation:
      "The operations that produce no event: create, update, delete and truncate. Unless this key is set, truncated rows get delete events.",
  },
  "skip.messages.without.change": {
    type: "boolean",
    default: false,
    importance: "low",
    documentation: "Whether to leave out updates that change no included column. It needs the complete old row.",
  },
  "decimal.handling.mode": {
    type: "string",
    values: ["precise", "double", "string"],
    default: "precise",
    documentation: "How decimal columns are represented. `double` can lose digits.",
  },
  "time.precision.mode": {
    type: "string",
    values: ["adaptive", "adaptive_time_microseconds", "connect", "isostring", "microseconds", "nanoseconds"],
    default: "adaptive",
    documentation: "How dates, times and timestamps without a zone are represented. `connect` keeps only milliseconds.",
  },
  "binary.handling.mode": {
    type: "string",
    values: ["bytes", "base64", "base64-url-safe", "hex"],
    default: "bytes",
    documentation: "How binary columns are represented.",
  },
  "schema.name.adjustment.mode": {
    type: "string",
    values: adjustmentModes,
    default: "none",
    documentation:
      "Replaces characters that Avro rejects in schema names: with `_` (`avro`) or `_uXXXX` (`avro_unicode`).",
  },
  "field.name.adjustment.mode": {
    type: "string",
    values: adjustmentModes,
    default: "none",
    documentation: "As `schema.name.adjustment.mode`, for the names of columns.",
  },
  "heartbeat.interval.ms": {
    type: "int",
    default: 0,
    min: 0,
    documentation:
      "The time between records in the heartbeat topic. With 0, there are none. Offsets advance without them.",
  },
  "topic.heartbeat.prefix": {
    type: "string",
    default: "__debezium-heartbeat",
    aliases: ["heartbeat.topics.prefix"],
    importance: "low",
    check: checkTopicName,
    documentation: "The heartbeat topic is this prefix, followed by `topic.prefix`.",
  },
  "provide.transaction.metadata": {
    type: "boolean",
    default: false,
    documentation: "Whether events name their transaction, and the transaction topic receives BEGIN and END records.",
  },
  "topic.transaction": {
    type: "string",
    default: "transaction",
    importance: "low",
    check: checkTopicName,
    documentation: "The transaction topic is `topic.prefix`, followed by this name.",
  },
  "snapshot.mode": {
    type: "string",
    values: ["initial", "initial_only", "always", "when_needed", "no_data", "never"],
    default: "initial",
    documentation:
      "When existing rows are read: at the first start (`initial`; " +
      "`initial_only` does not stream afterwards), at every start (`always`), also when the stored position is no longer available (`when_needed`), or not at all.",
  },
  "snapshot.include.collection.list": {
    type: "list",
    documentation: "Regular expressions for the captured tables that the snapshot reads. The default is all of them.",
  },
  "snapshot.select.statement.overrides": {
    type: "list",
    documentation: "The tables whose snapshot runs the statement in `snapshot.select.statement.overrides.TABLE`.",
  },
  "topic.naming.strategy": {
    type: "string",
    values: ["Schema", "Default", "SchemaUnicode", "DefaultUnicode"].map(
      (name) => `io.debezium.schema.${name}TopicNamingStrategy`,
    ),
    importance: "low",
    documentation:
      "A character that topics do not allow becomes `_`. With a Unicode strategy, it and `_` become `_uXXXX`.",
  },
  "signal.enabled.channels": {
    type: "list",
    values: ["source", "kafka"],
    default: ["source"],
    documentation:
      "Where signals are read: in `signal.data.collection`, in `signal.kafka.topic`, or both. `moldau connect snapshot` needs neither.",
  },
  "signal.data.collection": {
    type: "string",
    documentation:
      "The qualified name of a table whose new rows are signals. Its columns are the id, the type and the data.",
  },
  "signal.kafka.topic": {
    type: "string",
    check: checkTopicName,
    documentation:
      "A topic with one partition, whose records with the key `topic.prefix` are signals. The default is `PREFIX-signal`.",
  },
  "incremental.snapshot.chunk.size": {
    type: "int",
    default: 1024,
    min: 1,
    importance: "low",
    documentation:
      "The most rows that an incremental snapshot reads at once. Unless it is set, the repairs of a PostgreSQL capture read up to 4,096.",
  },
  capture: {
    type: "boolean",
    default: false,
    documentation:
      "Whether the connector is a capture, which keeps its topics equal to its tables. `moldau capture create` and `adopt` set it.",
  },
  "incompatible.schema.handling.mode": {
    type: "string",
    values: ["fail", "relax"],
    default: "fail",
    documentation:
      "If Moldau's registry rejects a table's new schema, `relax` sets the subject's compatibility level to `NONE` and continues.",
  },
  "skip.tables.without.key": {
    type: "boolean",
    default: false,
    importance: "low",
    documentation: "Whether tables without a key are left out, with a warning. A sink cannot match their rows.",
  },
} as const satisfies ConfigDefinition;

export type ChangeCaptureConfig = Omit<ConfigOf<typeof changeCaptureConfig>, "snapshot.mode">;

/** A connector adds its own entries to each of these. */
export const changeCaptureKeys = {
  otherKeys: [
    "column.mask.with.*",
    "column.mask.hash.*",
    "column.truncate.to.*",
    "snapshot.select.statement.overrides.*",
  ],
  ignoredKeys: [
    "custom.metric.tags",
    "errors.max.retries",
    "executor.shutdown.timeout.ms",
    "extended.headers.enabled",
    "guardrail.*",
    "incremental.snapshot.allow.schema.changes",
    "incremental.snapshot.watermarking.strategy",
    "max.batch.size",
    "max.queue.size",
    "max.queue.size.in.bytes",
    "notification.*",
    "openlineage.*",
    "poll.interval.ms",
    "query.fetch.size",
    "retriable.restart.connector.wait.ms",
    "schema.history.internal*",
    "database.history*",
    "signal.consumer.*",
    "signal.kafka.bootstrap.servers",
    "signal.kafka.groupId",
    "signal.kafka.poll.timeout.ms",
    "signal.poll.interval.ms",
    "snapshot.delay.ms",
    "snapshot.fetch.size",
    "snapshot.max.threads",
    "snapshot.tables.order.by.row.count",
    "streaming.delay.ms",
    "topic.cache.size",
  ],
  unsupportedKeys: {
    converters: [],
    "event.processing.failure.handling.mode": ["fail"],
    "post.processors": [],
    "sanitize.field.names": ["false"],

    "sourceinfo.struct.maker": [],
    "stale.rows.handling.mode": ["snapshot"],
    "table.ignore.builtin": ["true"],
    "topic.heartbeat.name": [],

    "transaction.metadata.factory": ["io.debezium.pipeline.txmetadata.DefaultTransactionMetadataFactory"],
  },
} as const satisfies Configurable;
