/**
 * The names of topics, schemas and fields, as Debezium forms them. The adjustment mode `avro` replaces invalid characters with
 * `_`, and `avro_unicode` replaces them with `_uXXXX`.
 */
import type { ChangeCaptureConfig } from "./config";
import { qualifiedName, type TableId } from "./table";

type AdjustmentMode = ChangeCaptureConfig["schema.name.adjustment.mode"];

export function topicName(config: ChangeCaptureConfig, ...parts: string[]): string {
  return parts.join(config["topic.delimiter"]).replace(/[^\w.-]/g, "_");
}

export function tableTopic(config: ChangeCaptureConfig, { namespace, name }: TableId): string {
  const parts = [config["topic.prefix"], namespace, name];
  if (!config["topic.naming.strategy"]?.includes("Unicode")) return topicName(config, ...parts);
  return parts.join(config["topic.delimiter"]).replace(/[^A-Za-z\d.-]/g, escape);
}

/**
 * Returns a warning for each table that shares its topic with another table. That happens if names differ only in characters
 * that topic names do not allow.
 */
export function sharedTopics(config: ChangeCaptureConfig, tables: Iterable<TableId>): Map<string, string> {
  const firstByTopic = new Map<string, string>();
  const texts = new Map<string, string>();
  for (const table of tables) {
    const [name, topic] = [qualifiedName(table), tableTopic(config, table)];
    const first = firstByTopic.get(topic) ?? name;
    firstByTopic.set(topic, first);
    if (first === name) continue;
    const text =
      `${first} and ${name} share the topic ${topic}, where equal keys replace each other. ` +
      "Set topic.naming.strategy to io.debezium.schema.SchemaUnicodeTopicNamingStrategy.";
    texts.set(first, texts.get(first) ?? text).set(name, text);
  }
  return texts;
}

export function adjustSchemaName(mode: AdjustmentMode, name: string): string {
  if (mode === "none") return name;
  return mode === "avro" ? name.replace(/^[^A-Za-z_]|[^\w.]/g, "_") : name.replace(/^[^A-Za-z]|[^A-Za-z\d.]/g, escape);
}

export function adjustFieldName(mode: AdjustmentMode, name: string): string {
  if (mode === "none") return name;
  return mode === "avro" ? name.replace(/^(?=\d)|\W/g, "_") : name.replace(/^\d|[^A-Za-z\d]/g, escape);
}

function escape(character: string): string {
  return `_u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}
