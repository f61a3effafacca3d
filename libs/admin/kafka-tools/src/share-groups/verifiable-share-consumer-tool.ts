// kafka-verifiable-share-consumer: prints one JSON event per line. Source: VerifiableShareConsumer of Kafka 4.4.
import type { AcknowledgementOutcome, AcknowledgeType, ShareConsumer, ShareRecord } from "@moldau/client";
import { messageOf } from "../java-error";
import { bootstrapServer, type Options } from "../options";
import type { KafkaTool, ToolRun } from "../tool";
import { ToolUsageError } from "../tool-error";
import { shareSettings } from "./share-settings";

const POLL_MS = 500;
const types = ["accept", "release", "reject", "renew"] as const;
type Pattern = readonly (AcknowledgeType | "renew")[];

export const verifiableShareConsumerTool: KafkaTool = {
  name: "kafka-verifiable-share-consumer",
  purpose: "consume as a member of a share group, and print events",
  summary:
    "This tool consumes messages from a topic in a share group, and prints its events as JSON objects to STDOUT.",
  examples: [
    [
      "--bootstrap-server localhost:9092 --topic mails --group-id mailers --offset-reset-strategy earliest",
      "until it is stopped",
    ],
  ],
  command: {
    options: [
      bootstrapServer,
      { flag: "topic", value: "topic", help: "the topic" },
      { flag: "group-id", value: "group", help: "the share group" },
      {
        flag: "max-messages",
        value: "n",
        type: "integer",
        default: "-1",
        help: "exit after this many acknowledgements",
      },
      { flag: "verbose", help: "print an event for every record" },
      {
        flag: "acknowledgement-mode",
        value: "mode",
        default: "auto",
        help: "auto, async, or sync to wait after each poll",
      },
      {
        flag: "ack-pattern",
        value: "types",
        help: "cycle of accept, release, reject and renew, selected by the offset; needs the mode sync or async",
      },
      { flag: "offset-reset-strategy", value: "strategy", help: "set the group's share.auto.offset.reset first" },
      { flag: "command-config", value: "file", help: "file with properties of the consumer" },
    ],
    run,
  },
};

async function run(tool: ToolRun): Promise<void> {
  const { options, terminal } = tool;
  const missing = ["topic", "group-id"].find((flag) => !options.has(flag));
  if (missing !== undefined) throw new ToolUsageError(`argument --${missing} is required`);
  const groupId = options.required("group-id");
  const mode = options.required("acknowledgement-mode").toLowerCase();
  const pattern = patternOf(options, mode);
  const { maxRecords, ...settings } = shareSettings(await tool.properties());
  const client = await tool.clientOptions();
  const event = (name: string, fields: object = {}): void =>
    tool.print(JSON.stringify({ timestamp: terminal.wallMs(), name, ...fields }));
  let acknowledged = 0;
  const outcomes: AcknowledgementOutcome[] = [];
  const onAcknowledged = (outcome: AcknowledgementOutcome): void => void outcomes.push(outcome);
  const reportOutcomes = (): void => {
    const all = outcomes.splice(0);
    for (const error of new Set(all.map((each) => each.error))) {
      const summary = summaryOf(all.filter((each) => each.error === error));
      const { ackTypeCounts, ...fields } = summary;
      const result = error === null ? { success: true } : { success: false, error: messageOf(error) };
      event("offsets_acknowledged", { ...fields, ...result, ...(options.has("ack-pattern") && { ackTypeCounts }) });
      if (error === null) acknowledged += summary.count;
    }
  };
  const { createShareConsumer } = await tool.client(client);
  const consumer = createShareConsumer({ ...client, ...settings, groupId, onAcknowledged, onWarning: tool.warn });
  event("startup_complete");
  try {
    const offsetResetStrategy = options.value("offset-reset-strategy")?.toLowerCase();
    if (offsetResetStrategy) {
      const set = { "share.auto.offset.reset": offsetResetStrategy };
      await tool.withAdmin((admin) => admin.alterConfigs({ type: "group", name: groupId }, set));
      event("offset_reset_strategy_set", { offsetResetStrategy });
    }
    await consumer.subscribe([options.required("topic")]);
    const max = options.integer("max-messages")!;
    for (const interrupted = terminal.interrupted(); !interrupted.aborted && (max < 0 || acknowledged < max);) {
      const records = await consumer.poll(POLL_MS, maxRecords);
      if (records.length > 0) report(records, event, options.has("verbose"));
      for (const record of records) acknowledge(consumer, record, pattern);
      // `reportOutcomes` prints an event for a failed commit.
      if (mode === "sync") await consumer.commit().catch(() => undefined);
      reportOutcomes();
      await tool.flush();
    }
  } finally {
    await consumer.close();
    reportOutcomes();
    event("shutdown_complete");
  }
}

function patternOf(options: Options, mode: string): Pattern {
  if (!["auto", "async", "sync"].includes(mode)) {
    throw new ToolUsageError(`argument --acknowledgement-mode: invalid choice: '${mode}'`);
  }
  const text = options.value("ack-pattern");
  if (!text) return ["accept"];
  if (mode === "auto") {
    throw new ToolUsageError("--ack-pattern requires --acknowledgement-mode to be 'sync' or 'async', not 'auto'");
  }
  const pattern = text.split(",").map((word) => {
    const type = types.find((each) => each === word.trim().toLowerCase());
    if (type === undefined) throw new ToolUsageError(`argument --ack-pattern: '${word}' is not ${types.join(", ")}`);
    return type;
  });
  if (pattern.every((type) => type === "renew")) {
    throw new ToolUsageError("--ack-pattern must contain at least one non-RENEW type");
  }
  return pattern;
}

/** After a renewal, the next entry of the pattern applies to the same record. */
function acknowledge(consumer: ShareConsumer, record: ShareRecord, pattern: Pattern): void {
  for (let at = record.offset; ; at++) {
    const type = pattern[at % pattern.length]!;
    consumer.acknowledge(record, type);
    if (type !== "renew") return;
  }
}

function report(
  records: readonly ShareRecord[],
  event: (name: string, fields: object) => void,
  verbose: boolean,
): void {
  const text = (bytes: Uint8Array | null) => (bytes === null ? null : Buffer.from(bytes).toString());
  for (const { key, value, topic, partition, offset } of verbose ? records : []) {
    event("record_data", { key: text(key), value: text(value), topic, partition, offset });
  }
  event("records_consumed", { count: records.length, partitions: byPartition(records) });
}

function summaryOf(outcomes: readonly AcknowledgementOutcome[]) {
  const records = outcomes.flatMap(({ firstOffset, lastOffset, ...rest }) =>
    Array.from({ length: lastOffset - firstOffset + 1 }, (_, i) => ({ ...rest, offset: firstOffset + i })),
  );
  const ackTypeCounts: Record<string, number> = {};
  for (const type of records.map((each) => each.type.toUpperCase()).sort()) {
    ackTypeCounts[type] = (ackTypeCounts[type] ?? 0) + 1;
  }
  return { count: records.length, partitions: byPartition(records), ackTypeCounts };
}

/** Groups the offsets by partition only, because the tool reads a single topic. */
function byPartition(records: readonly Pick<ShareRecord, "topic" | "partition" | "offset">[]) {
  return [...new Set(records.map(({ partition }) => partition))].map((partition) => {
    const offsets = records.filter((each) => each.partition === partition).map(({ offset }) => offset);
    return { topic: records[0]!.topic, partition, count: offsets.length, offsets };
  });
}
