// kafka-console-share-consumer. Source: org.apache.kafka.tools.consumer.ConsoleShareConsumer of Kafka 4.4.
import { parsePairs } from "@moldau/admin-kit";
import type { ShareConsumer } from "@moldau/client";
import { formatterOptions, formatterProperties } from "../console/console-consumer-tool";
import { formatterOf, type RecordFormatter } from "../console/record-formatter";
import { bootstrapServer, requireOptions } from "../options";
import type { KafkaTool, ToolRun } from "../tool";
import { ToolUsageError } from "../tool-error";
import { shareSettings } from "./share-settings";

/** Longest wait for records, so that an interruption is noticed in time. */
const POLL_MS = 500;
const DEFAULT_GROUP = "console-share-consumer";

export const consoleShareConsumerTool: KafkaTool = {
  name: "kafka-console-share-consumer",
  purpose: "print the records of a topic as a member of a share group",
  summary: "This tool helps to read data from Kafka topics using share groups and outputs it to standard output.",
  examples: [
    ["--bootstrap-server localhost:9092 --topic mails --group mailers", "print and accept new records"],
    [
      "--bootstrap-server localhost:9092 --topic mails --release --formatter-property print.delivery=true",
      "release each record, and show its delivery count",
    ],
  ],
  command: {
    options: [
      bootstrapServer,
      { flag: "topic", value: "topic", help: "the topic" },
      { flag: "group", value: "group", help: `the share group; default: ${DEFAULT_GROUP}` },
      { flag: "max-messages", value: "n", type: "integer", help: "exit after this many records" },
      { flag: "timeout-ms", value: "ms", type: "integer", help: "exit after this time without a record" },
      { flag: "reject", help: "reject the records instead of accepting them" },
      { flag: "release", help: "release the records instead of accepting them" },
      { flag: "reject-message-on-error", help: "reject a record that cannot be formatted, and continue" },
      ...formatterOptions,
      {
        flag: "command-property",
        also: "consumer-property",
        value: "key=value",
        help: "property of the consumer; may be repeated",
      },
      { flag: "command-config", also: "consumer-config", value: "file", help: "file with properties of the consumer" },
      { flag: "enable-systest-events", help: "print an event when the consumer ends" },
    ],
    run,
  },
};

async function run(tool: ToolRun): Promise<void> {
  const { options } = tool;
  if (!options.has("topic")) throw new ToolUsageError("--topic is a required argument");
  requireOptions(options, "bootstrap-server");
  if (options.has("reject") && options.has("release")) {
    throw new ToolUsageError("At most one of --reject and --release may be specified.");
  }
  const properties = new Map([...(await tool.properties()), ...parsePairs(options.values("command-property"))]);
  const ids = [...new Set([options.value("group"), properties.get("group.id")].filter((id) => id !== undefined))];
  if (ids.length > 1) {
    throw new ToolUsageError(
      "The group ids provided in different places (directly using '--group', via '--command-property', or via '--command-config') do not match. Detected group ids: " +
        `${ids.map((id) => `'${id}'`).join(", ")}`,
    );
  }
  const format = formatterOf(options.required("formatter"), await formatterProperties(tool));
  const { maxRecords, ...settings } = shareSettings(properties);
  const client = await tool.clientOptions({ clientId: DEFAULT_GROUP, properties });
  const { createShareConsumer } = await tool.client(client);
  const groupId = ids[0] ?? DEFAULT_GROUP;
  const consumer = createShareConsumer({ ...client, ...settings, groupId, onWarning: tool.warn });
  try {
    await consumer.subscribe([options.required("topic")]);
    await consume(tool, consumer, format, maxRecords);
    await consumer.commit();
  } finally {
    await consumer.close();
  }
  if (options.has("enable-systest-events")) tool.print("shutdown_complete");
}

async function consume(
  tool: ToolRun,
  consumer: ShareConsumer,
  format: RecordFormatter,
  perPoll: number,
): Promise<void> {
  const { options, terminal } = tool;
  const limit = (flag: string) => ((options.integer(flag) ?? -1) < 0 ? Infinity : options.integer(flag)!);
  const [max, timeoutMs] = [limit("max-messages"), limit("timeout-ms")];
  let type: "accept" | "release" | "reject" = "accept";
  if (options.has("reject")) type = "reject";
  else if (options.has("release")) type = "release";
  const interrupted = terminal.interrupted();
  let count = 0;
  let lastRecordMs = terminal.nowMs();
  try {
    while (count < max && !interrupted.aborted && terminal.nowMs() - lastRecordMs <= timeoutMs) {
      const records = await consumer.poll(Math.min(POLL_MS, timeoutMs + 1), Math.min(perPoll, max - count));
      for (const record of records) {
        count++;
        let shown: Uint8Array | undefined;
        try {
          shown = format(record);
        } catch (error) {
          if (!options.has("reject-message-on-error")) throw error;
          tool.warn(`Error processing message, rejecting this message: ${(error as Error).message}`);
          consumer.acknowledge(record, "reject");
          continue;
        }
        if (shown !== undefined) await terminal.output.write(shown);
        // A record that was not printed is not acknowledged, so that another member gets it.
        if (terminal.output.gone.aborted) return tool.warn("Unable to write to standard out, closing consumer.");
        consumer.acknowledge(record, type);
      }
      if (records.length > 0) lastRecordMs = terminal.nowMs();
    }
  } finally {
    tool.warn(`Processed a total of ${count} messages`);
  }
}
