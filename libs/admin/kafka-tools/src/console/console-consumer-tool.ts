// kafka-console-consumer. Source: org.apache.kafka.tools.consumer.ConsoleConsumer of Kafka 4.1.
import { isHiddenFromPattern } from "@moldau/base";
import type { Admin, Consumer, ConsumerOptions, IncomingRecord } from "@moldau/client";
import { parsePairs } from "@moldau/admin-kit";
import { bootstrapServer, type OptionDefinition, type Options, requireOptions } from "../options";
import type { KafkaTool, ToolRun } from "../tool";
import { ToolError, ToolUsageError } from "../tool-error";
import { topicNames } from "../topic-names";
import { awaitTopics } from "./await-topics";
import { groupSettings } from "./group-settings";
import { formatterOf } from "./record-formatter";
import { schemaFormatter, schemaTypeOf } from "./schema-classes";

const DEFAULT_FORMATTER = "org.apache.kafka.tools.consumer.DefaultMessageFormatter";
/** Longest wait for records, so that an interruption is noticed in time. */
const POLL_MS = 500;
const COMMIT_INTERVAL_MS = 5_000;

export const formatterOptions: readonly OptionDefinition[] = [
  { flag: "formatter", value: "class", default: DEFAULT_FORMATTER, help: "class that formats records" },
  {
    flag: "property",
    also: "formatter-property",
    value: "key=value",
    help:
      "property of the formatter; may be repeated: print.timestamp, print.key, print.offset, print.epoch, print.partition, print.headers, " +
      "print.value, key.separator, line.separator, headers.separator, null.literal, key.deserializer, value.deserializer, " +
      "headers.deserializer",
  },
  { flag: "formatter-config", value: "file", help: "file with properties of the formatter" },
  { flag: "key-deserializer", value: "class", help: "class that decodes keys" },
  { flag: "value-deserializer", value: "class", help: "class that decodes values" },
];

export const consoleConsumerTool: KafkaTool = {
  name: "kafka-console-consumer",
  purpose: "print the records of topics",
  summary: "This tool helps to read data from Kafka topics and outputs it to standard output.",
  examples: [
    ["--bootstrap-server localhost:9092 --topic orders --from-beginning", "all records, then new ones"],
    ["--bootstrap-server localhost:9092 --topic orders --group billing --timeout-ms 5000", "as a member of a group"],
    ["--bootstrap-server localhost:9092 --topic orders --partition 0 --offset 42 --max-messages 1", "one record"],
    [
      "--bootstrap-server localhost:9092 --topic orders --property print.key=true --property print.headers=true",
      "with headers and key",
    ],
  ],
  command: {
    options: [
      bootstrapServer,
      { flag: "topic", value: "topic", help: "the topic" },
      { flag: "include", also: "whitelist", value: "regex", help: "topics that match a regular expression" },
      {
        flag: "partition",
        value: "n",
        type: "integer",
        help: "read only this partition, from its end unless --offset is given",
      },
      { flag: "offset", value: "offset", default: "latest", help: "first offset: a number, earliest or latest" },
      { flag: "from-beginning", help: "start with the first record if there is no committed offset" },
      { flag: "group", value: "group", help: "read as a member of this group" },
      { flag: "max-messages", value: "n", type: "integer", help: "exit after this many records" },
      { flag: "timeout-ms", value: "ms", type: "integer", help: "end after this time without a record" },
      {
        flag: "isolation-level",
        value: "level",
        default: "read_uncommitted",
        help: "read_committed skips records of open and aborted transactions",
      },
      ...formatterOptions,
      {
        flag: "consumer-property",
        also: "command-property",
        value: "key=value",
        help: "property of the consumer; may be repeated",
      },
      { flag: "consumer.config", also: "command-config", value: "file", help: "file with properties of the consumer" },
      { flag: "skip-message-on-error", help: "skip records that cannot be formatted" },
      { flag: "enable-systest-events", help: "print an event when the consumer ends" },
    ],
    run,
  },
};

async function run(tool: ToolRun): Promise<void> {
  const { options } = tool;
  check(options);
  const properties = new Map([
    ...(await tool.properties("consumer.config")),
    ...parsePairs(options.values("consumer-property")),
  ]);
  const groupId = groupOf(options, properties);
  const client = await tool.clientOptions({ clientId: "console-consumer", properties, configFlag: "consumer.config" });
  const format = schemaTypeOf(tool, "formatter")
    ? await schemaFormatter(tool, client, await formatterProperties(tool))
    : formatterOf(options.required("formatter"), await formatterProperties(tool));
  const settings = { ...consumerSettings(options, properties), ...groupSettings(properties) };
  const autoCommit = groupId !== undefined && properties.get("enable.auto.commit") !== "false";
  const { createAdmin, createConsumer } = await tool.client(client);
  const admin = createAdmin(client);
  let consumer: Consumer | undefined;
  try {
    const topics = await topicsToRead(options, admin);
    consumer = createConsumer({
      ...client,
      ...settings,
      groupId,
      onRevoked: () => (autoCommit ? consumer?.commit() : undefined),
    });
    if (groupId !== undefined) await consumer.subscribe(topics);
    else {
      const timeoutMs = options.integer("timeout-ms") ?? -1;
      const state = await awaitTopics(admin, topics, { terminal: tool.terminal, timeoutMs });
      if (state === "missing") return void tool.warn("Processed a total of 0 messages");
      // All records of a topic that has appeared were written after the start.
      const reset = state === "appeared" ? "earliest" : settings.offsetReset;
      await consumer.assign(await startPositions(options, admin, topics, reset));
    }
    await consume(tool, consumer, format, autoCommit);
  } finally {
    await consumer?.close({ commit: autoCommit });
    await admin.close();
  }
  if (options.has("enable-systest-events")) tool.print("shutdown_complete");
}

function check(options: Options): void {
  if (options.has("topic") === options.has("include")) {
    throw new ToolUsageError("Exactly one of --include/--topic is required. ");
  }
  if (options.has("partition")) {
    if (!options.has("topic")) throw new ToolUsageError("The topic is required when partition is specified.");
    if (options.has("from-beginning") && options.has("offset")) {
      throw new ToolUsageError("Options from-beginning and offset cannot be specified together.");
    }
  } else if (options.has("offset")) {
    throw new ToolUsageError("The partition is required when offset is specified.");
  }
  requireOptions(options, "bootstrap-server");
  offsetOf(options);
}

/** The group id, which may be given in several places if they agree. */
function groupOf(options: Options, properties: ReadonlyMap<string, string>): string | undefined {
  const ids = new Set([options.value("group"), properties.get("group.id")].filter((id) => id !== undefined));
  if (ids.size > 1) {
    throw new ToolUsageError(
      "The group ids provided in different places (directly using '--group', via '--consumer-property', or via '--consumer.config') do not match. Detected group ids: " +
        `${[...ids].map((id) => `'${id}'`).join(", ")}`,
    );
  }
  if (ids.size > 0 && options.has("partition")) {
    throw new ToolUsageError("Options group and partition cannot be specified together.");
  }
  return [...ids][0];
}

export async function formatterProperties(tool: ToolRun): Promise<Map<string, string>> {
  const { options } = tool;
  const properties = await tool.properties("formatter-config");
  for (const what of ["key", "value"]) {
    const name = options.value(`${what}-deserializer`);
    if (name) properties.set(`${what}.deserializer`, name);
  }
  return new Map([...properties, ...parsePairs(options.values("property"))]);
}

function consumerSettings(
  options: Options,
  properties: ReadonlyMap<string, string>,
): Pick<ConsumerOptions, "isolation" | "maxWaitMs" | "fetchBytesMax"> & {
  offsetReset: NonNullable<ConsumerOptions["offsetReset"]>;
} {
  const number = (key: string): number | undefined => {
    const text = properties.get(key);
    return text === undefined ? undefined : Number(text);
  };
  const level = options.has("isolation-level") ? undefined : properties.get("isolation.level");
  const isolation = level ?? options.value("isolation-level")!;
  if (isolation !== "read_committed" && isolation !== "read_uncommitted") {
    throw new ToolError(
      `Invalid value ${isolation} for configuration isolation.level: String must be one of: read_committed, read_uncommitted`,
    );
  }
  const reset = properties.get("auto.offset.reset");
  if (reset !== undefined && options.has("from-beginning") && reset !== "earliest") {
    throw new ToolUsageError(
      `Can't simultaneously specify --from-beginning and 'auto.offset.reset=${reset}', please remove one option`,
    );
  }
  const resetByFlag = options.has("from-beginning") ? "earliest" : "latest";
  return {
    isolation,
    offsetReset: reset === "earliest" || reset === "none" ? reset : resetByFlag,
    maxWaitMs: number("fetch.max.wait.ms"),
    fetchBytesMax: number("fetch.max.bytes"),
  };
}

async function topicsToRead(options: Options, admin: Admin): Promise<string[]> {
  const topic = options.value("topic");
  if (topic !== undefined) return [topic];
  const pattern = options.required("include");
  const names = topicNames(await admin.listTopics(), { pattern, excludeInternal: true }).filter(
    (name) => !isHiddenFromPattern(pattern, name),
  );
  if (names.length === 0) throw new ToolError(`no topic matches ${pattern}`);
  return names;
}

/** Without a group, all partitions are read from the offset in the options. */
async function startPositions(
  options: Options,
  admin: Admin,
  topics: readonly string[],
  reset: "earliest" | "latest" | "none",
): Promise<Parameters<Consumer["assign"]>[0]> {
  const partition = options.integer("partition");
  if (partition !== undefined) return [{ topic: topics[0]!, partition, offset: offsetOf(options) }];
  const described = await admin.describeTopics(topics);
  const offset = reset === "earliest" ? "earliest" : "latest";
  return described.flatMap(({ name, partitions }) =>
    partitions.map((at) => ({ topic: name, partition: at.partition, offset }) as const),
  );
}

function offsetOf(options: Options): number | "earliest" | "latest" {
  if (!options.has("offset")) return options.has("from-beginning") ? "earliest" : "latest";
  const text = options.value("offset")!;
  const word = text.toLowerCase();
  if (word === "earliest" || word === "latest") return word;
  if (!/^\d+$/.test(text)) {
    throw new ToolUsageError(
      `The provided offset value '${text}' is incorrect. Valid values are 'earliest', 'latest', or a non-negative long.`,
    );
  }
  return Number(text);
}

async function consume(
  tool: ToolRun,
  consumer: Consumer,
  format: (record: IncomingRecord) => Uint8Array | undefined | Promise<Uint8Array | undefined>,
  autoCommit: boolean,
): Promise<void> {
  const { options, terminal } = tool;
  // A negative value of these two options means no limit.
  const max = options.integer("max-messages") ?? -1;
  const timeout = options.integer("timeout-ms") ?? -1;
  const interrupted = terminal.interrupted();
  let count = 0;
  let lastRecordMs = terminal.nowMs();
  let lastCommitMs = lastRecordMs;
  const wantsMore = (): boolean => max < 0 || count < max;
  try {
    while (wantsMore() && !interrupted.aborted && !terminal.output.gone.aborted) {
      const idleMs = terminal.nowMs() - lastRecordMs;
      if (timeout >= 0 && idleMs > timeout) break;
      const wait = timeout < 0 ? POLL_MS : Math.max(1, Math.min(POLL_MS, timeout - idleMs + 1));
      const records = await consumer.poll(wait, max < 0 ? undefined : max - count);
      if (records.length > 0) {
        const shown: Uint8Array[] = [];
        for (const record of records) {
          try {
            const formatted = format(record);
            const bytes = formatted instanceof Promise ? await formatted : formatted;
            if (bytes !== undefined) shown.push(bytes);
          } catch (error) {
            if (!options.has("skip-message-on-error")) {
              // What is not printed must not be committed.
              const done = records.indexOf(record);
              for (const unread of records.slice(done).reverse()) consumer.seek(unread);
              count += done;
              await terminal.output.write(Buffer.concat(shown));
              throw error;
            }
            tool.warn(`Error processing message, skipping this message: ${(error as Error).message}`);
          }
        }
        count += records.length;
        if (shown.length > 0) await terminal.output.write(Buffer.concat(shown));
        lastRecordMs = terminal.nowMs();
      }
      if (autoCommit && terminal.nowMs() - lastCommitMs >= COMMIT_INTERVAL_MS) {
        await consumer.commit();
        lastCommitMs = terminal.nowMs();
      }
    }
    if (terminal.output.gone.aborted) tool.warn("Unable to write to standard out, closing consumer.");
  } finally {
    tool.warn(`Processed a total of ${count} messages`);
  }
}
