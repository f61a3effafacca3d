// kafka-verifiable-consumer: prints one JSON event per line. Source: org.apache.kafka.tools.VerifiableConsumer of Kafka 4.1.
import type { Consumer, IncomingRecord, TopicPartitionName } from "@moldau/client";
import { isKafkaClientError } from "@moldau/admin-kit";
import { groupSettings } from "../console/group-settings";
import { messageOf } from "../java-error";
import { bootstrapServer } from "../options";
import type { KafkaTool, ToolRun } from "../tool";
import { ToolUsageError } from "../tool-error";

const POLL_MS = 500;

export const verifiableConsumerTool: KafkaTool = {
  name: "kafka-verifiable-consumer",
  purpose: "consume as a group member, and print events",
  summary:
    "This tool consumes messages from a specific topic and emits consumer events (e.g. group rebalances, received messages, and offsets committed) as JSON objects to STDOUT.",
  examples: [["--bootstrap-server localhost:9092 --topic orders --group-id billing --verbose", "until it is stopped"]],
  command: {
    options: [
      bootstrapServer,
      { flag: "topic", value: "topic", help: "the topic" },
      {
        flag: "group-protocol",
        value: "protocol",
        default: "classic",
        help: "group protocol: classic, consumer",
      },
      { flag: "group-remote-assignor", value: "name", help: "assignor of the coordinator, for the consumer protocol" },
      { flag: "group-id", value: "group", help: "the group" },
      { flag: "group-instance-id", value: "id", help: "name of a static member" },
      { flag: "max-messages", value: "n", type: "integer", default: "-1", help: "exit after this many records" },
      { flag: "session-timeout", value: "ms", type: "integer", help: "session timeout" },
      { flag: "verbose", help: "print an event for every record" },
      { flag: "enable-autocommit", help: "commit automatically, without events" },
      {
        flag: "reset-policy",
        value: "policy",
        default: "earliest",
        help: "reset policy without a committed offset: earliest, latest, none",
      },
      {
        flag: "assignment-strategy",
        value: "class",
        default: "org.apache.kafka.clients.consumer.RangeAssignor",
        help: "partition assignor, for the classic protocol",
      },
      { flag: "consumer.config", also: "command-config", value: "file", help: "file with properties of the consumer" },
    ],
    run,
  },
};

async function run(tool: ToolRun): Promise<void> {
  const { options, terminal } = tool;
  const needed = (flag: string): string => {
    const value = options.value(flag);
    if (value === undefined) throw new ToolUsageError(`argument --${flag} is required`);
    return value;
  };
  const topic = needed("topic");
  const groupId = needed("group-id");
  const policy = options.value("reset-policy");
  if (policy !== "earliest" && policy !== "latest" && policy !== "none") {
    throw new ToolUsageError(`argument --reset-policy: invalid choice: '${policy}'`);
  }
  const membership = groupSettings(await membershipProperties(tool));
  const client = await tool.clientOptions({ configFlag: "consumer.config" });
  const { createConsumer } = await tool.client(client);
  const event = (name: string, fields: object = {}): void =>
    tool.print(JSON.stringify({ timestamp: terminal.wallMs(), name, ...fields }));
  const named = (partitions: readonly TopicPartitionName[]) =>
    partitions.map(({ topic: name, partition }) => ({ topic: name, partition }));
  let assignedPartitions: TopicPartitionName[] = [];
  const consumer = createConsumer({
    ...client,
    groupId,
    offsetReset: policy,
    isolation: "read_uncommitted",
    ...membership,
    onAssigned: (partitions) => {
      assignedPartitions.push(...partitions);
      event("partitions_assigned", { partitions: named(partitions) });
    },
    onRevoked: (partitions) => {
      assignedPartitions = assignedPartitions.filter(
        (at) => !partitions.some((gone) => gone.topic === at.topic && gone.partition === at.partition),
      );
      event("partitions_revoked", { partitions: named(partitions) });
    },
  });
  event("startup_complete");
  try {
    await consumer.subscribe([topic]);
    await consume(tool, consumer, event);
  } finally {
    await consumer.close({ commit: options.has("enable-autocommit") });
    // Java's client revokes its partitions when it is closed.
    if (assignedPartitions.length > 0) event("partitions_revoked", { partitions: named(assignedPartitions) });
    event("shutdown_complete");
  }
}

/** Properties from the file, with the group options of the command line. */
async function membershipProperties(tool: ToolRun): Promise<Map<string, string>> {
  const { options } = tool;
  const properties = await tool.properties("consumer.config");
  const usesConsumerProtocol = options.value("group-protocol")!.toLowerCase() === "consumer";
  const given = [
    ["group.protocol", options.value("group-protocol")],
    ["group.remote.assignor", usesConsumerProtocol ? options.value("group-remote-assignor") : undefined],
    ["partition.assignment.strategy", usesConsumerProtocol ? undefined : options.value("assignment-strategy")],
    ["group.instance.id", options.value("group-instance-id")],
    ["session.timeout.ms", options.value("session-timeout")],
  ] as const;
  for (const [key, value] of given) if (value !== undefined) properties.set(key, value);
  return properties;
}

type Event = (name: string, fields?: object) => void;

async function consume({ options, terminal, flush }: ToolRun, consumer: Consumer, event: Event): Promise<void> {
  const max = options.integer("max-messages")!;
  const interrupted = terminal.interrupted();
  let count = 0;
  while ((max < 0 || count < max) && !interrupted.aborted) {
    const records = await consumer.poll(POLL_MS, max < 0 ? undefined : max - count);
    if (records.length > 0) {
      count += records.length;
      consumed(records, event, options.has("verbose"));
      if (!options.has("enable-autocommit")) await commit(consumer, records, event);
    }
    await flush();
  }
}

function consumed(records: readonly IncomingRecord[], event: Event, verbose: boolean): void {
  const partitions = [...lastOffsets(records).values()].map(({ topic, partition }) => {
    const offsets = records
      .filter((record) => record.topic === topic && record.partition === partition)
      .map(({ offset }) => offset);
    return { topic, partition, count: offsets.length, minOffset: offsets[0], maxOffset: offsets.at(-1) };
  });
  const text = (bytes: Uint8Array | null): string | null =>
    bytes === null ? null : Buffer.from(bytes).toString("utf8");
  for (const { key, value, topic, partition, offset } of verbose ? records : []) {
    event("record_data", { key: text(key), value: text(value), topic, partition, offset });
  }
  event("records_consumed", { count: records.length, partitions });
}

async function commit(consumer: Consumer, records: readonly IncomingRecord[], event: Event): Promise<void> {
  const offsets = [...lastOffsets(records).values()].map(({ topic, partition, offset }) => ({
    topic,
    partition,
    offset: offset + 1,
  }));
  try {
    await consumer.commit();
    event("offsets_committed", { offsets, success: true });
  } catch (error) {
    if (!isKafkaClientError(error)) throw error;
    event("offsets_committed", { offsets, error: messageOf(error), success: false });
  }
}

function lastOffsets(records: readonly IncomingRecord[]): Map<string, IncomingRecord> {
  return new Map(records.map((record) => [`${record.topic}-${record.partition}`, record]));
}
