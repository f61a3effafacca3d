// kafka-share-consumer-perf-test. Source: org.apache.kafka.tools.ShareConsumerPerformance of Kafka 4.4.
import { parsePairs } from "@moldau/admin-kit";
import type { ShareConsumer } from "@moldau/client";
import { javaTime } from "../java-time";
import { bootstrapServer, requireOptions } from "../options";
import type { KafkaTool, ToolRun } from "../tool";
import { ToolUsageError } from "../tool-error";
import { shareSettings } from "./share-settings";

const MEGABYTE = 1024 * 1024;
const POLL_MS = 100;

interface Tally {
  records: number;
  bytes: number;
}

export const shareConsumerPerfTestTool: KafkaTool = {
  name: "kafka-share-consumer-perf-test",
  purpose: "measure the throughput of a share group",
  summary: "This tool is used to verify the share consumer performance.",
  examples: [
    [
      "--bootstrap-server localhost:9092 --topic load --num-records 1000000 --threads 4",
      "four members, a million records",
    ],
  ],
  command: {
    options: [
      bootstrapServer,
      { flag: "topic", value: "topic", help: "the topic" },
      { flag: "num-records", also: "messages", value: "n", type: "integer", help: "number of records" },
      { flag: "group", value: "group", default: "perf-share-consumer", help: "the share group" },
      { flag: "threads", value: "n", type: "integer", default: "1", help: "number of members, all in one process" },
      { flag: "fetch-size", value: "bytes", type: "integer", default: "1048576", help: "bytes per fetch" },
      {
        flag: "timeout",
        value: "ms",
        type: "integer",
        default: "10000",
        help: "exit after this time without a record",
      },
      { flag: "reporting-interval", value: "ms", type: "integer", default: "5000", help: "ms between lines" },
      { flag: "show-detailed-stats", help: "print a line for each member and interval" },
      { flag: "show-consumer-stats", help: "print a total for each member" },
      { flag: "hide-header", help: "omit the header" },
      { flag: "command-property", value: "key=value", help: "property of the consumers; may be repeated" },
      { flag: "command-config", also: "consumer.config", value: "file", help: "file with properties of the consumers" },
    ],
    run,
  },
};

async function run(tool: ToolRun): Promise<void> {
  const { options, terminal, print } = tool;
  requireOptions(options, "topic", "bootstrap-server", "num-records");
  for (const flag of ["threads", "reporting-interval"]) {
    if (options.integer(flag)! <= 0) throw new ToolUsageError(`Option [${flag}] must be greater than 0.`);
  }
  const properties = new Map([...(await tool.properties()), ...parsePairs(options.values("command-property"))]);
  const { maxRecords, ...settings } = shareSettings(properties);
  const client = await tool.clientOptions({ clientId: "perf-share-consumer-client", properties });
  const { createShareConsumer } = await tool.client(client);
  if (!options.has("hide-header")) {
    print("start.time, end.time, data.consumed.in.MB, MB.sec, nMsg.sec, data.consumed.in.nMsg, fetch.time.ms");
  }
  const count = options.integer("threads")!;
  const members = Array.from({ length: count }, (_, i) => {
    const clientId = count === 1 ? client.clientId : `${client.clientId}-${i + 1}`;
    const own = { clientId, groupId: options.required("group"), fetchBytesMax: options.integer("fetch-size") };
    const consumer = createShareConsumer({ ...client, ...settings, ...own, onWarning: tool.warn });
    return { number: i + 1, clientId, consumer, maxRecords, read: { records: 0, bytes: 0 } };
  });
  const total = { records: 0, bytes: 0 };
  const startMs = terminal.wallMs();
  let endMs: number;
  try {
    await Promise.all(members.map((member) => consume(tool, member, total)));
    endMs = terminal.wallMs();
  } finally {
    await Promise.all(members.map(({ consumer }) => consumer.close()));
  }
  for (const { number, clientId, read } of options.has("show-consumer-stats") ? members : []) {
    print(`Share consumer ${number} having client id ${clientId} consumption metrics- ${line(read, startMs, endMs)}`);
  }
  if (total.records < options.integer("num-records")!) {
    print(
      "WARNING: Exiting before consuming the expected number of records: " +
        `timeout (${options.integer("timeout")} ms) exceeded. You can use the --timeout option to increase the timeout.`,
    );
  }
  print(line(total, startMs, endMs));
}

async function consume(
  { options, terminal, print, flush }: ToolRun,
  { number, consumer, maxRecords, read }: { number: number; consumer: ShareConsumer; maxRecords: number; read: Tally },
  total: Tally,
): Promise<void> {
  const wanted = options.integer("num-records")!;
  const timeoutMs = options.integer("timeout")!;
  const interrupted = terminal.interrupted();
  await consumer.subscribe([options.required("topic")]);
  let lastRecordMs = terminal.nowMs();
  let reported = { ...read, atMs: terminal.wallMs() };
  while (total.records < wanted && !interrupted.aborted && terminal.nowMs() - lastRecordMs <= timeoutMs) {
    const records = await consumer.poll(POLL_MS, maxRecords);
    if (records.length === 0) continue;
    lastRecordMs = terminal.nowMs();
    let bytes = 0;
    for (const record of records) {
      bytes += (record.key?.length ?? 0) + (record.value?.length ?? 0);
      consumer.acknowledge(record);
    }
    for (const tally of [read, total]) {
      tally.records += records.length;
      tally.bytes += bytes;
    }
    const atMs = terminal.wallMs();
    if (!options.has("show-detailed-stats") || atMs - reported.atMs < options.integer("reporting-interval")!) continue;
    print(`${line(read, reported.atMs, atMs, reported)} for share consumer ${number}`);
    reported = { ...read, atMs };
    await flush();
  }
}

/** Totals, and the rates since `before`. */
function line(read: Tally, startMs: number, endMs: number, before: Tally = { records: 0, bytes: 0 }): string {
  const seconds = Math.max(endMs - startMs, 1) / 1000;
  const rates = [(read.bytes - before.bytes) / MEGABYTE / seconds, (read.records - before.records) / seconds];
  const figures = [read.bytes / MEGABYTE, ...rates].map((figure) => figure.toFixed(4));
  return [javaTime(startMs, ":"), javaTime(endMs, ":"), ...figures, read.records, endMs - startMs].join(", ");
}
