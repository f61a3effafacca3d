import { hasCode, KafkaError } from "@moldau/base";
import {
  type Admin,
  createProducer,
  KafkaClientError,
  type Producer,
  type ProducerQueue,
  withoutAddingReplicas,
} from "@moldau/client";
import { type LogEntry, quoteName, quoteString } from "@moldau/sql";
import type { ServiceState } from "../commands/service-state";
import type { NodeSettings } from "../options";
import type { DropReason } from "./drop-counts";

/** The columns that ksqlDB's documentation gives the log, the position of the record that has failed, and the reason. */
const COLUMNS = `LOGGER STRING, LEVEL STRING, TIME BIGINT, MESSAGE STRUCT<
  TYPE INT,
  DESERIALIZATIONERROR STRUCT<TARGET STRING, ERRORMESSAGE STRING, RECORDB64 STRING, CAUSE ARRAY<STRING>, \`topic\` STRING>,
  RECORDPROCESSINGERROR STRUCT<ERRORMESSAGE STRING, RECORD STRING, CAUSE ARRAY<STRING>>,
  PRODUCTIONERROR STRUCT<ERRORMESSAGE STRING>,
  SERIALIZATIONERROR STRUCT<TARGET STRING, ERRORMESSAGE STRING, RECORD STRING, CAUSE ARRAY<STRING>, \`topic\` STRING>,
  KAFKASTREAMSTHREADERROR STRUCT<ERRORMESSAGE STRING, THREADNAME STRING, CAUSE ARRAY<STRING>>
>, QUERY_ID STRING, SOURCE_TOPIC STRING, SOURCE_PARTITION INT, SOURCE_OFFSET BIGINT, REASON STRING`;

const kinds = {
  deserialization: { type: 0, field: "deserializationError" },
  processing: { type: 1, field: "recordProcessingError" },
  serialization: { type: 3, field: "serializationError" },
  failure: { type: 4, field: "kafkaStreamsThreadError" },
};

const PENDING_BYTES_MAX = 8 * 1024 * 1024;
const MESSAGE_LENGTH_MAX = 2_000;
/** In Base64, it still fits the default size of a batch. */
const RECORD_BYTES_MAX = 512 * 1024;
const RETENTION = { "retention.ms": `${7 * 24 * 3_600_000}`, "retention.bytes": `${2 ** 30}` };

/** Writes why records were skipped to a topic. Queries never wait for it: when its buffer is full, entries are lost. */
export class ProcessingLog {
  written = 0;
  lost = 0;
  /** Whether a write has found the topic deleted since the last `createTopic`. */
  isTopicMissing = false;
  private readonly producer: Producer & ProducerQueue;
  private hasWarned = false;
  private derived: { readonly sequence: number; readonly topics: ReadonlySet<string> } | undefined;
  private readonly listener = {
    onAcknowledged: (): void => {
      this.written++;
      this.hasWarned = false;
    },
    onFailed: (error: Error): void => {
      this.isTopicMissing ||= hasCode(error, KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
      this.lose(error.message);
    },
  };

  constructor(
    private readonly settings: NodeSettings,
    private readonly state: ServiceState,
  ) {
    this.producer = createProducer({
      ...settings.client,
      compression: "none",
      lingerMs: 20,
      allowAutoTopicCreation: false,
    });
  }

  /** The statement that defines the stream over the log. */
  get definition(): string {
    const { processingLogStream: name, processingLogTopic: topic } = this.settings;
    const properties = `KAFKA_TOPIC=${quoteString(topic)}, KEY_FORMAT='KAFKA', VALUE_FORMAT='JSON'`;
    return `CREATE STREAM IF NOT EXISTS ${quoteName(name.toUpperCase())} (${COLUMNS}) WITH (${properties});`;
  }

  /** The topic gets as many replicas as `commandTopic` has. */
  async createTopic(admin: Admin, commandTopic: string): Promise<void> {
    const name = this.settings.processingLogTopic;
    this.isTopicMissing = false;
    if ((await admin.listTopics()).some((topic) => topic.name === name)) return;
    const [commands] = await withoutAddingReplicas(admin, await admin.describeTopics([commandTopic]));
    const replicationFactor = commands!.partitions[0]!.replicas.length;
    const retention = { configs: RETENTION, adjustableConfigs: Object.keys(RETENTION) };
    await admin
      .createTopic({ name, partitions: 1, replicationFactor, prefersDefaultFactor: true, ...retention })
      .catch((error: unknown) => {
        if (!(error instanceof KafkaClientError && error.code === KafkaError.TOPIC_ALREADY_EXISTS)) throw error;
      });
  }

  /** `inputs` are the topics from which the failed record may have come. */
  write(
    queryId: string,
    entry: Omit<LogEntry, "stage"> & { stage: keyof typeof kinds; reason?: DropReason },
    inputs: readonly string[],
  ): void {
    const { processingLogTopic, logsRecords } = this.settings;
    const { stage, message, topic, partition, offset, reason, recordValue } = entry;
    // A query that fails on the log's own records would otherwise feed itself.
    if (inputs.some((input) => this.derivedTopics().has(input))) return;
    if (this.producer.pendingBytes > PENDING_BYTES_MAX) return this.lose("its buffer is full");
    const { type, field } = kinds[stage];
    const isIncluded =
      logsRecords && stage === "deserialization" && recordValue && recordValue.length <= RECORD_BYTES_MAX;
    const recordB64 = isIncluded ? Buffer.from(recordValue).toString("base64") : undefined;
    const value = JSON.stringify({
      logger: `processing.${queryId}`,
      level: "ERROR",
      time: Date.now(),
      message: { type, [field]: { errorMessage: message.slice(0, MESSAGE_LENGTH_MAX), recordB64, cause: [], topic } },
      query_id: queryId,
      source_topic: topic,
      source_partition: partition,
      source_offset: offset,
      reason,
    });
    try {
      this.producer.enqueue({ topic: processingLogTopic, value }, this.listener);
    } catch (error) {
      this.lose((error as Error).message);
    }
  }

  async close(): Promise<void> {
    await this.producer.close().catch(() => undefined);
  }

  /** The log's topic, and the topics into which queries copy it. */
  private derivedTopics(): ReadonlySet<string> {
    const { sequence, queries } = this.state;
    if (this.derived?.sequence === sequence) return this.derived.topics;
    const topics = new Set([this.settings.processingLogTopic]);
    for (const topic of topics) {
      for (const { sources, sink } of queries.values()) {
        if (sources.some((source) => source.topic === topic)) topics.add(sink.topic);
      }
    }
    this.derived = { sequence, topics };
    return topics;
  }

  private lose(reason: string): void {
    this.lost++;
    if (!this.hasWarned) this.settings.log("warn", `entries of the processing log are being lost: ${reason}`);
    this.hasWarned = true;
  }
}
