// kafka-producer-perf-test. Source: org.apache.kafka.tools.ProducerPerformance of Kafka 4.1.
import { randomUUID } from "node:crypto";
import type { ClientMetric } from "@moldau/client";
import { parsePairs } from "@moldau/admin-kit";
import { producerSettings, transactionSettings } from "../console/producer-settings";
import { toText } from "../java-error";
import type { KafkaTool, ToolRun } from "../tool";
import { ToolError, ToolUsageError } from "../tool-error";
import { Latencies } from "./latencies";
import { printMetrics } from "./print-metrics";
import { PendingWork } from "../pending-work";
import { throttleTo } from "./throttle";

const REPORT_MS = 5_000;
const TRANSACTION_DURATION_MS = 3_000;
const LETTERS = 26;
const FIRST_LETTER = 65;

export const producerPerfTestTool: KafkaTool = {
  name: "kafka-producer-perf-test",
  purpose: "measure throughput and latency of a producer",
  summary: "This tool is used to verify the producer performance.",
  examples: [
    [
      "--topic load --num-records 1000000 --record-size 100 --throughput -1 --producer-props bootstrap.servers=localhost:9092 acks=all",
      "at full speed",
    ],
    [
      "--topic load --num-records 1000000 --record-size 100 --throughput -1 --transaction-duration-ms 500 --producer-props bootstrap.servers=localhost:9092",
      "with transactions of half a second",
    ],
  ],
  command: {
    options: [
      { flag: "topic", value: "topic", help: "the topic" },
      { flag: "num-records", value: "n", type: "integer", help: "number of records" },
      { flag: "record-size", value: "bytes", type: "integer", help: "size of a record" },
      { flag: "payload-file", value: "file", help: "file with values, chosen at random" },
      { flag: "payload-delimiter", value: "text", default: "\\n", help: "delimiter of the values in the file" },
      { flag: "payload-monotonic", help: "use increasing numbers as values" },
      { flag: "throughput", value: "n", help: "limit of records per second; -1: none" },
      {
        flag: "producer-props",
        also: "command-property",
        value: "key=value...",
        variadic: true,
        help: "properties of the producer",
      },
      { flag: "producer.config", also: "command-config", value: "file", help: "file with properties of the producer" },
      { flag: "print-metrics", help: "print the producer's metrics at the end" },
      { flag: "transactional-id", value: "id", help: "use transactions with this id" },
      {
        flag: "transaction-duration-ms",
        value: "ms",
        type: "integer",
        help: "commit transactions at this interval; 3000 if only an id is given",
      },
    ],
    run,
  },
};

async function run(tool: ToolRun): Promise<void> {
  const { options, terminal, print, warn, flush } = tool;
  const needed = (flag: string): string => {
    const value = options.value(flag);
    if (value === undefined) throw new ToolUsageError(`argument --${flag} is required`);
    return value;
  };
  const topic = needed("topic");
  const count = Number(needed("num-records"));
  const throughput = Number(needed("throughput"));
  if (Number.isNaN(throughput))
    throw new ToolUsageError(`argument --throughput: could not convert '${needed("throughput")}' to Double`);
  if (count <= 0) throw new ToolUsageError("--num-records should be greater than zero");
  if (!options.has("producer-props") && !options.has("producer.config")) {
    throw new ToolUsageError("Either --producer-props or --producer.config must be specified.");
  }
  const durationMs = options.integer("transaction-duration-ms");
  if (durationMs !== undefined && durationMs <= 0) {
    throw new ToolUsageError("--transaction-duration-ms should be greater than zero");
  }
  const valueOf = await payloads(tool);
  const properties = new Map([
    ...(await tool.properties("producer.config")),
    ...parsePairs(options.values("producer-props")),
  ]);
  const client = await tool.clientOptions({
    clientId: "perf-producer-client",
    properties,
    configFlag: "producer.config",
  });
  const library = await tool.client(client);
  const transactionalId =
    options.value("transactional-id") ??
    properties.get("transactional.id") ??
    (durationMs === undefined ? undefined : `performance-producer-${randomUUID()}`);
  const transactional =
    transactionalId === undefined
      ? undefined
      : library.createTransactionalProducer({ ...client, ...transactionSettings(properties), transactionalId });
  const producer = transactional ?? library.createProducer({ ...client, ...producerSettings(properties) });
  await transactional?.initTransactions();
  const interrupted = terminal.interrupted();
  const latencies = new Latencies(terminal.nowMs());
  const pause = throttleTo(tool, throughput);
  const pending = new PendingWork();
  /** Start of the open transaction. */
  let begunMs: number | undefined;
  let metrics: readonly ClientMetric[] = [];
  try {
    for (let i = 0; i < count && !interrupted.aborted; i++) {
      const value = valueOf(i);
      if (transactional !== undefined && begunMs === undefined) {
        await transactional.beginTransaction();
        begunMs = terminal.nowMs();
      }
      const sentMs = terminal.nowMs();
      await pending.add(
        producer.send({ topic, value }).then(
          () => latencies.record(terminal.nowMs() - sentMs, value.length),
          (error: unknown) => warn(toText(error)),
        ),
      );
      if (begunMs !== undefined && sentMs - begunMs >= (durationMs ?? TRANSACTION_DURATION_MS)) {
        await transactional?.commitTransaction();
        begunMs = undefined;
      }
      // Let the event loop process responses after every 256 records.
      if ((i & 0xff) === 0xff) await new Promise((resolve) => setImmediate(resolve));
      await pause(i + 1);
      const line = latencies.report(terminal.nowMs(), REPORT_MS);
      if (line !== undefined) {
        print(line);
        await flush();
      }
    }
    if (begunMs !== undefined) await transactional?.commitTransaction();
    await producer.flush().catch(() => undefined);
    await pending.all();
    if (options.has("print-metrics")) metrics = producer.metrics();
  } finally {
    await producer.close();
  }
  print(latencies.total(terminal.nowMs()));
  if (metrics.length > 0) printMetrics(tool, metrics, client.clientId!);
}

/** Random capital letters of the requested size, numbers, or random lines of a file. */
async function payloads({ options, terminal, print }: ToolRun): Promise<(index: number) => Uint8Array> {
  const size = options.integer("record-size");
  const file = options.value("payload-file");
  if ([size !== undefined, file !== undefined, options.has("payload-monotonic")].filter(Boolean).length !== 1) {
    throw new ToolUsageError("one of the arguments --record-size --payload-file --payload-monotonic is required");
  }
  if (size !== undefined && size <= 0) throw new ToolUsageError("--record-size should be greater than zero");
  if (options.has("payload-monotonic")) return (index) => Buffer.from(String(index));
  if (file !== undefined) {
    print(`Reading payloads from: ${file}`);
    const delimiter = options.required("payload-delimiter").replaceAll("\\n", "\n");
    const values = (await terminal.readFile(file))
      .split(delimiter)
      .filter((text) => text !== "")
      .map((text) => Buffer.from(text));
    if (values.length === 0) throw new ToolError("File does not exist or empty file provided.");
    print(`Number of messages read: ${values.length}`);
    return () => values[Math.floor(Math.random() * values.length)]!;
  }
  return () => {
    const value = Buffer.allocUnsafe(size!);
    for (let at = 0; at < value.length; at++) value[at] = FIRST_LETTER + Math.floor(Math.random() * LETTERS);
    return value;
  };
}
