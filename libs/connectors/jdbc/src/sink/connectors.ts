import {
  ConfigError,
  type ConfigOf,
  type Context,
  defineSink,
  type SinkRecord,
  type TopicPartition,
} from "@moldau/connect";
import { COPIES_TABLE } from "@moldau/connectors-kit";
import { type ConnectionContext, ignoredConnectionKeys, withDatabase } from "../database/connect";
import { openCopy } from "../verify/copy-reader";
import { openRepair } from "../verify/copy-repair";
import { changeOf } from "./changes";
import { sinkKeys, type SinkSettings } from "./config";
import { rewindProgress } from "./constraints/progress-table";
import { disownTables } from "./copied-tables";
import { PERMISSION_REMEDY } from "./reports";
import { JdbcSinkTask } from "./sink-task";
import { Target } from "./target";

const ignoredKeys = [...ignoredConnectionKeys, "max.retries", "retry.backoff.ms", "table.types"];
const storesOffsets = { target: "table", when: { "pk.mode": "kafka" } };

export const jdbcSink = defineSink({
  name: "io.confluent.connect.jdbc.JdbcSinkConnector",
  aliases: ["io.aiven.connect.jdbc.JdbcSinkConnector"],
  documentation: "Writes records to tables of PostgreSQL, MySQL or MariaDB.",
  config: sinkKeys,
  storesOffsets,
  ignoredKeys: [...ignoredKeys, "mssql.use.merge.holdlock"],
  unsupportedKeys: {
    "timestamp.fields.list": [],
    "date.timezone": ["UTC"],
    "trim.sensitive.log": ["false"],
    "topics.to.tables.mapping": [],
    "table.name.normalize": ["false"],
    "sql.quote.identifiers": ["true"],
  },
  validate: (context) => validate(context, settingsOf(context)),
  ruleCheck: (context) => exclusionCheck(settingsOf(context)),
  start: (context) => new JdbcSinkTask(context, settingsOf(context)),
  alterOffsets: (context, partitions) => alterOffsets(context, partitions),
  openCopy: (context, ...table) => openCopy(context, settingsOf(context), ...table),
  openRepair: (context) => openRepair(context, settingsOf(context)),
});

const debeziumKeys = {
  ...sinkKeys,
  "quote.identifiers": {
    type: "boolean",
    default: false,
    importance: "low",
    documentation: "Keeps the case of names.",
  },
} as const;

export const debeziumSink = defineSink({
  name: "io.debezium.connector.jdbc.JdbcSinkConnector",
  documentation: "Writes change events to tables of PostgreSQL, MySQL or MariaDB.",
  config: debeziumKeys,
  storesOffsets,
  ignoredKeys: [...ignoredKeys, "hibernate.*", "flush.max.retries", "flush.retry.delay.ms", "use.reduction.buffer"],
  unsupportedKeys: { "collection.naming.strategy": [], "table.naming.strategy": [], "column.naming.strategy": [] },
  validate: (context) => validate(context, debeziumSettings(context)),
  ruleCheck: (context) => exclusionCheck(debeziumSettings(context)),
  start: (context) => new JdbcSinkTask(context, debeziumSettings(context)),
  alterOffsets: (context, partitions) => alterOffsets(context, partitions),
  openCopy: (context, ...table) => openCopy(context, debeziumSettings(context), ...table),
  openRepair: (context) => openRepair(context, debeziumSettings(context)),
});

/**
 * Updates what the sink stores in its database when its offsets are changed, or reset if `partitions` is undefined. It rewinds
 * the progress, so that records are written again. After a reset, a copy also stops counting its tables as its own. A failure
 * is only a warning, because most sinks store neither, and their offsets can be changed while the database is down.
 */
async function alterOffsets(context: ConnectionContext, partitions?: readonly TopicPartition[]): Promise<void> {
  await withDatabase(context, (database) => rewindProgress(database, context, partitions)).catch(({ message }: Error) =>
    context.log.warn(`If the database has the table moldau_progress, delete this connector's rows from it. ${message}`),
  );
  if (partitions !== undefined || !context.properties["source.connector"]) return;
  await withDatabase(context, (database) => disownTables(database, context.connectorName)).catch(({ message }: Error) =>
    context.log.warn(
      `Before you use this name for another copy, set is_own to 0 in its rows of ${COPIES_TABLE}. ${message}`,
    ),
  );
}

function settingsOf(context: Context<ConfigOf<typeof sinkKeys>>): SinkSettings {
  return { ...context.config, isDebezium: false };
}

function debeziumSettings(context: Context<ConfigOf<typeof debeziumKeys>>): SinkSettings {
  const quoting = context.config["quote.identifiers"] ? "always" : "never";
  return { ...settingsOf(context), "quote.sql.identifiers": quoting, isDebezium: true };
}

function exclusionCheck(settings: SinkSettings): ((record: SinkRecord) => void) | undefined {
  if (settings["field.exclude.list"].length === 0) return undefined;
  return (record) => void changeOf(record, settings, { matches: () => false });
}

/** Transforms can rename topics, so with them any name may be right. */
function checkExcludedTopics({ properties }: ConnectionContext, settings: SinkSettings): void {
  const key = "field.exclude.list";
  if (properties.transforms?.trim() || !properties.topics?.trim()) return;
  const topics = properties.topics.split(",").map((topic) => topic.trim());
  const stray = settings[key].find((entry) => entry.includes(":") && !topics.includes(entry.split(":")[0]!));
  if (stray) throw new ConfigError(`${key} has ${stray}, whose topic is not in topics. Correct it.`, { key });
}

async function validate(context: ConnectionContext, settings: SinkSettings): Promise<void> {
  const { "pk.mode": keyMode, "pk.fields": keyFields, "insert.mode": insertMode } = settings;
  if (insertMode !== "insert" && keyMode === "none") {
    throw new ConfigError(`insert.mode=${insertMode} needs a primary key. Set pk.mode.`, { key: "pk.mode" });
  }
  if (settings["delete.enabled"] && keyMode !== "record_key") {
    throw new ConfigError("delete.enabled needs pk.mode=record_key, because a tombstone has only a key.", {
      key: "pk.mode",
    });
  }
  if (keyMode === "kafka" && keyFields.length !== 0 && keyFields.length !== 3) {
    throw new ConfigError("With pk.mode=kafka, pk.fields names three columns: topic, partition and offset.", {
      key: "pk.fields",
    });
  }
  if (settings["source.connector"] && (insertMode !== "upsert" || keyMode === "kafka")) {
    throw new ConfigError("source.connector needs insert.mode=upsert, and the table's key in pk.mode.", {
      key: "source.connector",
    });
  }
  checkExcludedTopics(context, settings);
  const key = "constraint.handling.mode";
  if (settings[key] === "source" && insertMode !== "upsert")
    throw new ConfigError(`${key}=source needs insert.mode=upsert.`, { key });
  await withDatabase(context, async (database) => {
    if (settings[key] !== "source" || (await new Target(database, settings, context.log).mayIgnoreForeignKeys()))
      return;
    const [foreignKey] = await database.foreignKeys(undefined);
    if (foreignKey)
      throw new ConfigError(`The table ${foreignKey.table} has a foreign key. ${PERMISSION_REMEDY}`, { key });
  });
}
