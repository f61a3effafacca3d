// kafka-console-producer. Source: org.apache.kafka.tools.ConsoleProducer of Kafka 4.1.
import { isUtf8 } from "node:buffer";
import { asUtf8, parsePairs, splitLines } from "@moldau/admin-kit";
import { toText } from "../java-error";
import { bootstrapServer, type OptionDefinition, requireOptions } from "../options";
import type { KafkaTool, ToolRun } from "../tool";
import { ToolError } from "../tool-error";
import { PendingWork } from "../pending-work";
import { type LineRules, lineRules, recordOfLine } from "./line-reader";
import { producerSettings, withoutTransactions } from "./producer-settings";
import { type LineEncoder, schemaReader, schemaTypeOf } from "./schema-classes";

/**
 * Options that set a property of the producer. The option takes precedence over the property, and the property over the default.
 */
const settings: readonly (readonly [flag: string, key: string, preset: string | undefined, help: string])[] = [
  ["timeout", "linger.ms", "1000", "time that a record may wait for others in its batch, ms"],
  ["request-required-acks", "acks", "-1", "required acknowledgements: all or -1, 1, 0"],
  ["request-timeout-ms", "request.timeout.ms", "1500", "time limit of a request, ms"],
  ["message-send-max-retries", "retries", "3", "number of retries"],
  ["retry-backoff-ms", "retry.backoff.ms", "100", "delay before a retry, ms"],
  ["socket-buffer-size", "send.buffer.bytes", "102400", "size of the socket's buffer"],
  ["max-memory-bytes", "buffer.memory", "33554432", "limit of buffered records, bytes"],
  ["batch-size", "batch.size", undefined, "batch size, bytes"],
  ["max-partition-memory-bytes", "batch.size", undefined, "same as --batch-size"],
  ["metadata-expiry-ms", "metadata.max.age.ms", "300000", "maximum age of metadata, ms"],
  ["max-block-ms", "max.block.ms", "60000", "longest wait for buffer space, ms"],
];

export const consoleProducerTool: KafkaTool = {
  name: "kafka-console-producer",
  purpose: "send the lines of standard input as records",
  summary: "This tool helps to read data from standard input and publish it to Kafka.",
  examples: [
    ["--bootstrap-server localhost:9092 --topic orders", "one record per line"],
    [
      "--bootstrap-server localhost:9092 --topic orders --property parse.key=true --property key.separator=:",
      "lines like 7:paid",
    ],
    [
      "--bootstrap-server localhost:9092 --topic orders --property parse.headers=true --compression-codec zstd",
      "lines like source:web<Tab>paid",
    ],
  ],
  command: {
    options: [
      // Kafka 3 also has this name.
      { ...bootstrapServer, also: "broker-list" },
      { flag: "topic", value: "topic", help: "the topic" },
      { flag: "sync", help: "send one record at a time" },
      {
        flag: "compression-codec",
        value: "codec",
        valueOptional: true,
        help: "none, gzip, snappy, lz4 or zstd; gzip if no codec is given",
      },
      ...settings.map(([flag, , preset, help]): OptionDefinition => ({
        flag,
        value: flag === "request-required-acks" ? "acks" : "n",
        ...(flag === "request-required-acks" ? {} : { type: "integer" as const }),
        default: preset,
        help,
      })),
      {
        flag: "line-reader",
        value: "class",
        help: "class that parses lines: Kafka's default, or one of Confluent's for schemas",
      },
      {
        flag: "property",
        also: "reader-property",
        value: "key=value",
        help:
          "property of the line reader; may be repeated: parse.key, key.separator, parse.headers, headers.delimiter, headers.separator, " +
          "headers.key.separator, null.marker, ignore.error",
      },
      { flag: "reader-config", value: "file", help: "file with properties of the line reader" },
      {
        flag: "producer-property",
        also: "command-property",
        value: "key=value",
        help: "property of the producer; may be repeated",
      },
      { flag: "producer.config", also: "command-config", value: "file", help: "file with properties of the producer" },
    ],
    run,
  },
};

async function run(tool: ToolRun): Promise<void> {
  const { options, terminal } = tool;
  requireOptions(options, "topic", "bootstrap-server");
  const reader = options.value("line-reader");
  const hasSchema = schemaTypeOf(tool, "line-reader") !== undefined;
  if (reader !== undefined && !hasSchema && !reader.endsWith(".LineMessageReader")) {
    throw new ToolError(`${reader}: Java classes are not supported; omit --line-reader`);
  }
  const readerProperties = new Map([
    ...(await tool.properties("reader-config")),
    ...parsePairs(options.values("property")),
  ]);
  const rules = lineRules(readerProperties);
  const properties = await producerProperties(tool);
  withoutTransactions(properties, "kafka-console-producer");
  const client = await tool.clientOptions({ clientId: "console-producer", properties, configFlag: "producer.config" });
  const encode = hasSchema ? await schemaReader(tool, client, readerProperties) : undefined;
  const producer = (await tool.client(client)).createProducer({ ...client, ...producerSettings(properties) });
  try {
    const partitionOf = await partitionerOf(tool, properties.get("partitioner.class"));
    // Each record's failure is reported by its own send.
    const hurry = (): Promise<void> => producer.flush().catch(() => undefined);
    const settled = await sendLines(tool, rules, {
      encode,
      send: (record) => producer.send({ ...record, partition: partitionOf?.() }),
      hurry: () => void hurry(),
    });
    // No more records will fill the batches.
    await hurry();
    await settled();
  } finally {
    await producer.close();
  }
  if (terminal.input.isTerminal) tool.print("");
}

/** Returns a function that chooses the next partition for RoundRobinPartitioner. Undefined leaves the choice to the client. */
async function partitionerOf(tool: ToolRun, className: string | undefined): Promise<(() => number) | undefined> {
  if (className === undefined || className === "") return undefined;
  if (!className.endsWith(".RoundRobinPartitioner")) {
    throw new ToolError(`${className}: Java classes are not supported, except for RoundRobinPartitioner`);
  }
  const topic = tool.options.required("topic");
  const [described] = await tool.withAdmin((admin) => admin.describeTopics([topic]), { configFlag: "producer.config" });
  let turn = -1;
  return () => (turn = (turn + 1) % described!.partitions.length);
}

async function producerProperties(tool: ToolRun): Promise<Map<string, string>> {
  const { options } = tool;
  const properties = new Map([
    ...(await tool.properties("producer.config")),
    ...parsePairs(options.values("producer-property")),
  ]);
  for (const [flag, key] of settings) {
    const value = options.value(flag);
    if (value !== undefined && (options.has(flag) || !properties.has(key))) properties.set(key, value);
  }
  const codec = options.has("compression-codec") ? options.value("compression-codec") || "gzip" : "none";
  properties.set("compression.type", codec);
  return properties;
}

/**
 * Reads no faster than the cluster acknowledges. A failed record is reported and, without `--sync`, skipped, as in Kafka's tool.
 * Resolves at the end of the input, with a function that waits until all records are acknowledged or have failed.
 */
async function sendLines(
  { options, terminal, warn, flush }: ToolRun,
  rules: LineRules,
  {
    encode,
    send,
    hurry,
  }: {
    encode: LineEncoder | undefined;
    send(record: ReturnType<typeof recordOfLine> & { topic: string }): Promise<unknown>;
    /** Called when reading pauses for acknowledgements: batches need not wait for more records. */
    hurry(): void;
  },
): Promise<() => Promise<void>> {
  const topic = options.required("topic");
  const sync = options.has("sync");
  const prompt = terminal.input.isTerminal ? (): Promise<void> => terminal.output.write(">") : undefined;
  const pending = new PendingWork();
  let read = 0;
  await prompt?.();
  const interrupted = terminal.interrupted();
  const input = terminal.input.chunks();
  for await (const bytes of splitLines(encode ? asUtf8(input) : input, Buffer.from("\n"), { interrupted })) {
    if (interrupted.aborted) break;
    const number = ++read;
    if (encode && !isUtf8(bytes)) throw new ToolError(`Error serializing line number ${number}: it is not UTF-8`);
    const line = Buffer.from(bytes).toString("utf8").replace(/\r$/, "");
    const record = { topic, ...recordOfLine(line, number, rules) };
    const sent = send(encode?.(record, number) ?? record);
    if (sync) await sent;
    else {
      const full = pending.add(
        sent.then(
          () => undefined,
          (error: unknown) => {
            warn(`Error when sending message to topic ${topic} with line ${number}: ${toText(error)}`);
            return flush();
          },
        ),
      );
      if (full !== undefined) {
        hurry();
        await full;
      }
    }
    await prompt?.();
  }
  return () => pending.all();
}
