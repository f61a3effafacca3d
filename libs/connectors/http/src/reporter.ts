/**
 * Writes a *report* with the HTTP response for each record that the sink has sent: to the result topic after a success, and to
 * the error topic after a rejection. The settings and the headers are those of Confluent's Connect Reporter.
 */
import { hasCode, KafkaError, topicNameProblem } from "@moldau/base";
import {
  ConfigError,
  type ConfigOf,
  type Context,
  errorKindOf,
  formatJson,
  type Report,
  type SinkContext,
  type SinkRecord,
} from "@moldau/connect";
import { textOf } from "./templates";

type Kind = "result" | "error";

const DEFAULT_TOPICS = { result: "${connector}-success", error: "${connector}-error" };
/**
 * With this limit, a report fits a topic's default size limit even as JSON. A report that did not fit would make its request
 * repeat forever.
 */
const REPORT_LENGTH_MAX = 100_000;
const RETRY_MS = 60_000;
/** Only an administrator can resolve these. After any other error, the task restarts and writes the report. */
const REJECTIONS = [
  KafkaError.TOPIC_AUTHORIZATION_FAILED,
  KafkaError.CLUSTER_AUTHORIZATION_FAILED,
  KafkaError.INVALID_REPLICATION_FACTOR,
  KafkaError.INVALID_PARTITIONS,
  KafkaError.INVALID_TOPIC_EXCEPTION,
  KafkaError.POLICY_VIOLATION,
];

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
  "reporter.required": {
    ...low,
    type: "boolean",
    documentation:
      "Whether the task fails if a report topic cannot be used. The default is true if `reporter.result.topic.name` is set.",
  },
  "report.errors.as": {
    ...low,
    type: "string",
    values: ["error_string", "http_response"],
    default: "error_string",
    documentation: "Whether the error topic gets a description, or the body of the response.",
  },
} as const;

type Settings = ConfigOf<typeof reporterKeys>;
type Write = (reports: readonly Report[]) => Promise<void>;

/**
 * Whether a report that cannot be written fails the task. A configuration that names no result topic often has the reporter's
 * keys only because Confluent's connector demands them, and may lack the topics and ACLs.
 */
function isRequired(config: Settings): boolean {
  return config["reporter.required"] ?? Boolean(config["reporter.result.topic.name"]);
}

/** @throws ConfigError */
export function checkReporter(context: Context<Settings>): void {
  if (isRequired(context.config)) for (const kind of ["result", "error"] as const) checkName(kind, context);
  const topics = [topicOf("result", context), topicOf("error", context)];
  if (context.config["reporter.bootstrap.servers"] && topics.some(Boolean)) {
    context.log.warn(
      "Reports go to the connector's own cluster. The addresses in reporter.bootstrap.servers are not used.",
    );
  }
}

/** Returns undefined without a topic. The function writes one report for each record, however often it gets the record. */
export async function openReporter(kind: Kind, context: SinkContext<Settings>) {
  const { config, log } = context;
  const name = topicOf(kind, context);
  if (name === "") return undefined;
  const open = async (): Promise<Write> => {
    checkName(kind, context);
    return context.openReports!({
      name,
      partitions: config[`reporter.${kind}.topic.partitions`],
      replicationFactor: config[`reporter.${kind}.topic.replication.factor`],
    });
  };
  const write = await (isRequired(config) ? open() : openOptional(name, open, context));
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

/** Omits reports while the cluster rejects their topic. */
async function openOptional(name: string, open: () => Promise<Write>, { log }: SinkContext<Settings>): Promise<Write> {
  let opened: Write | undefined;
  let retryAtMs = 0;
  const write: Write = async (reports) => {
    if (Date.now() < retryAtMs) return;
    try {
      opened ??= await open();
      if (reports.length > 0) await opened(reports);
    } catch (error) {
      if (!isRejection(error as Error)) throw error;
      retryAtMs = Date.now() + RETRY_MS;
      log.warn(
        `Records are delivered without their reports to ${name}: ${(error as Error).message} ` +
          "Create the topic and permit the connector to write it, or remove the reporter keys.",
      );
    }
  };
  await write([]);
  return write;
}

function isRejection(error: Error): boolean {
  return errorKindOf(error) === "config" || [error, error.cause].some((each) => hasCode(each, ...REJECTIONS));
}

/** An empty name turns the topic off. */
function topicOf(kind: Kind, { config, properties, connectorName }: Context<Settings>): string {
  const given = properties[`reporter.${kind}.topic.name`]?.trim();
  const pattern = given ?? (config["reporter.bootstrap.servers"] ? DEFAULT_TOPICS[kind] : "");
  return pattern.replaceAll("${connector}", () => connectorName);
}

function checkName(kind: Kind, context: Context<Settings>): void {
  const key = `reporter.${kind}.topic.name`;
  const name = topicOf(kind, context);
  const problem = name && topicNameProblem(name);
  if (problem) throw new ConfigError(`Set ${key} to a valid topic name: ${problem}`, { key });
}
