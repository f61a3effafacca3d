// The result topic and the error topic, with the keys and the headers of Confluent's Connect Reporter.
import { topicNameProblem } from "@moldau/base";
import {
  ConfigError,
  type ConfigOf,
  type Context,
  formatJson,
  type SinkContext,
  type SinkRecord,
} from "@moldau/connect";
import { textOf } from "./templates";

type Kind = "result" | "error";

const DEFAULT_TOPICS = { result: "${connector}-success", error: "${connector}-error" };
/** Even as JSON, a report then fits a topic's default limit. One that did not would make its request repeat without end. */
const REPORT_LENGTH_MAX = 100_000;

const low = { importance: "low", group: "Reports" } as const;
const partitions = { ...low, type: "int", default: 1, min: 1, documentation: "For a new topic." } as const;
const replicas = { ...low, type: "int", documentation: "For a new topic. The default is the cluster's." } as const;
const format = {
  ...low,
  type: "string",
  values: ["json", "string"],
  default: "json",
  documentation: "`json` writes text as a JSON string.",
} as const;

export const reporterKeys = {
  "reporter.bootstrap.servers": {
    ...low,
    type: "string",
    documentation:
      "If it is set, the topics default to `${connector}-success` and `${connector}-error`. They are always in the connector's own cluster.",
  },
  "reporter.result.topic.name": { ...low, type: "string", documentation: "The topic for successful responses." },
  "reporter.result.topic.partitions": partitions,
  "reporter.result.topic.replication.factor": replicas,
  "reporter.result.topic.key.format": format,
  "reporter.result.topic.value.format": format,
  "reporter.error.topic.name": {
    ...low,
    type: "string",
    documentation: "The topic for responses that reject a record.",
  },
  "reporter.error.topic.partitions": partitions,
  "reporter.error.topic.replication.factor": replicas,
  "reporter.error.topic.key.format": format,
  "reporter.error.topic.value.format": format,
  "report.errors.as": {
    ...low,
    type: "string",
    values: ["error_string", "http_response"],
    default: "error_string",
    documentation: "Whether the error topic gets a description, or the body of the response.",
  },
} as const;

type Settings = ConfigOf<typeof reporterKeys>;

/** @throws ConfigError */
export function checkReporter(context: Context<Settings>): void {
  const topics = [topicOf("result", context), topicOf("error", context)];
  if (context.config["reporter.bootstrap.servers"] && topics.some(Boolean)) {
    context.log.warn(
      "Reports go to the connector's own cluster. The addresses in reporter.bootstrap.servers are not used.",
    );
  }
}

/** Undefined without a topic. The function writes one report for each record, however often it gets the record. */
export async function openReporter(kind: Kind, context: SinkContext<Settings>) {
  const { config, log } = context;
  const name = topicOf(kind, context);
  if (name === "") return undefined;
  const write = await context.openReports!({
    name,
    partitions: config[`reporter.${kind}.topic.partitions`],
    replicationFactor: config[`reporter.${kind}.topic.replication.factor`],
  });
  const formatOf = (part: "key" | "value") =>
    config[`reporter.${kind}.topic.${part}.format`] === "json" ? formatJson : textOf;
  const reported = new WeakSet<SinkRecord>();
  return async (records: readonly SinkRecord[], status: number, text: string): Promise<void> => {
    const isCut = text.length > REPORT_LENGTH_MAX;
    if (isCut) log.warn(`${name} gets only the first ${REPORT_LENGTH_MAX} characters of a response.`);
    const value = formatOf("value")(text.slice(0, REPORT_LENGTH_MAX));
    const reports = records
      .filter((record) => !reported.has(record))
      .map(({ key, offset, timestampMs, partition, originalTopic }) => ({
        key: key === null ? null : formatOf("key")(key),
        value,
        headers: {
          input_record_offset: String(offset),
          input_record_timestamp: String(timestampMs ?? null),
          input_record_partition: String(partition),
          input_record_topic: originalTopic,
          status_code: String(status),
          ...(isCut && { truncated: "true" }),
        },
      }));
    await write(reports);
    for (const record of records) reported.add(record);
  };
}

/** An empty name turns the topic off. */
function topicOf(kind: Kind, { config, properties, connectorName }: Context<Settings>): string {
  const key = `reporter.${kind}.topic.name` as const;
  const pattern = properties[key]?.trim() ?? (config["reporter.bootstrap.servers"] ? DEFAULT_TOPICS[kind] : "");
  const name = pattern.replaceAll("${connector}", () => connectorName);
  const problem = name && topicNameProblem(name);
  if (problem) throw new ConfigError(`Set ${key} to a valid topic name: ${problem}`, { key });
  return name;
}
