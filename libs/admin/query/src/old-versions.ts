// `moldau query` shows every record of a topic as a row. This warns when those are change events, or several versions of a key
// in a compacted topic, because the user probably means the current rows.
import { readCleanupPolicy } from "@moldau/base";
import type { Admin } from "@moldau/client";
import { type Database, quoteName } from "./duckdb/database";
import { identityOf } from "./duckdb/topic-view";
import type { TopicPlan } from "./options";
import type { Spool } from "./records/spool-topic";

/** Returns a warning if a topic is read in a way that shows outdated versions of its rows. The view of the topic must exist. */
export async function oldVersionsWarning(
  { topic, isLatest, formats }: TopicPlan,
  spool: Spool,
  admin: Admin,
  database: Database,
): Promise<string | undefined> {
  const { fields } = spool.value.shapes.objects;
  // Connect's JSON converter may wrap an event as { schema, payload }.
  const event = (fields.has("schema") && fields.get("payload")?.fields) || fields;
  if (formats.value === "auto" && ["op", "after", "source"].every((name) => event.has(name)))
    return `${topic} has change events; for the rows of the database's table, pass --value-format ${topic}=debezium`;
  if (isLatest) return undefined;
  // The query needs no permission to describe configs.
  const configs = await admin.describeConfigs({ type: "topic", name: topic }).catch(() => []);
  if (!configs.some(({ name, value }) => name === "cleanup.policy" && readCleanupPolicy(value).compacts))
    return undefined;
  const [result] = await database.rows(
    `SELECT count(_key) > count(DISTINCT ${identityOf("_key", spool)}) FROM ${quoteName(topic)}`,
  );
  return result![0]
    ? `${topic} is compacted, but still has earlier values of some keys; for the current ones, pass --latest ${topic}`
    : undefined;
}
