// Runs a generated program with one library, and returns everything that the program could observe.
import { createAdmin } from "@moldau/client";
import { eventually, until } from "@moldau/e2e-support";
import type { Kafka, KafkaMessage } from "kafkajs";
import { runConcurrent } from "./concurrent-step";
import type { Library } from "./libraries";
import { BASE_TIME_MS, type Consumption, type Program, type Step } from "./random-program";

const TOPIC_RESOURCE = 2;

const byPartition = <T extends { partition: number }>(list: T[]) => list.toSorted((a, b) => a.partition - b.partition);

/** The messages of broker errors are each library's own. */
const outcomeOf = (call: Promise<unknown>) =>
  call.catch(({ name, type, code, retriable }: Record<string, unknown>) => ({ name, type, code, retriable }));

export async function runProgram(library: Library, brokers: string[], program: Program): Promise<unknown[]> {
  const topic = crypto.randomUUID();
  const kafka = new library.Kafka({
    brokers,
    logLevel: 0,
    connectionTimeout: 30_000,
    retry: { initialRetryTime: 10, maxRetryTime: 200, retries: 100 },
  });
  const createPartitioner = library.Partitioners[program.partitioner];
  const observer = createAdmin({ bootstrap: brokers });
  let partitions = Array.from({ length: program.partitions }, (_, partition) => ({ topic, partition }));
  const connect = async () => {
    const clients = {
      admin: kafka.admin(),
      producer: kafka.producer({ createPartitioner, idempotent: program.idempotent }),
      transactional: kafka.producer({ createPartitioner, transactionalId: topic }),
    };
    await Promise.all(Object.values(clients).map((client) => client.connect()));
    return clients;
  };
  let clients = await connect();
  const disconnect = () => Promise.all(Object.values(clients).map((client) => client.disconnect()));
  const groupIds = [`${topic}-0`, `${topic}-1`] as const;
  const waitForLeaders = () => eventually(() => observer.listOffsets(partitions, "latest"));

  async function perform(step: Step): Promise<unknown> {
    const { admin, producer, transactional } = clients;
    switch (step.kind) {
      case "send": {
        const { acks, compression } = step;
        const topicMessages = step.parts.map((messages) => ({ topic, messages }));
        const sent =
          topicMessages.length > 1
            ? producer.sendBatch({ acks, compression, topicMessages })
            : producer.send({ acks, compression, ...topicMessages[0]! });
        return outcomeOf(sent.then(byPartition));
      }
      case "concurrent":
        return runConcurrent(kafka, observer, step);
      case "transaction": {
        const transaction = await transactional.transaction();
        const results = await transaction.send({ topic, messages: step.messages });
        const topics = [
          { topic, partitions: results.map(({ partition, baseOffset }) => ({ partition, offset: baseOffset! })) },
        ];
        if (step.group !== undefined) await transaction.sendOffsets({ consumerGroupId: groupIds[step.group]!, topics });
        await (step.commits ? transaction.commit() : transaction.abort());
        await until(async () => (await observer.describeTransactions([topic]))[0]!.state.startsWith("Complete"));
        return [byPartition(results), transaction.isActive(), await outcomeOf(transaction.commit())];
      }
      case "setOffsets":
      case "deleteRecords": {
        const offsets = (await admin.fetchTopicOffsets(topic)).map(({ partition, low, high }) => ({
          partition,
          offset: String(Number(low) + Math.floor(step.share * (Number(high) - Number(low)))),
        }));
        if (step.kind === "deleteRecords") return admin.deleteTopicRecords({ topic, partitions: offsets });
        return admin.setOffsets({ groupId: groupIds[step.group]!, topic, partitions: offsets });
      }
      case "alterConfigs": {
        const resource = { type: TOPIC_RESOURCE, name: topic };
        await admin.alterConfigs({ validateOnly: false, resources: [{ ...resource, configEntries: [step] }] });
        await until(async () => (await observer.topicConfigValues([topic], step.name)).get(topic) === step.value);
        const { resources } = await admin.describeConfigs({
          includeSynonyms: true,
          resources: [{ ...resource, configNames: ["retention.ms", "segment.ms"] }],
        });
        return resources[0]!.configEntries.toSorted((a, b) => a.configName.localeCompare(b.configName));
      }
      case "findTimestamp":
        return byPartition(await admin.fetchTopicOffsetsByTimestamp(topic, step.timestamp));
      case "addPartition":
        partitions = [...partitions, { topic, partition: partitions.length }];
        await admin.createPartitions({ topicPartitions: [{ topic, count: partitions.length }] });
        await waitForLeaders();
        // The libraries would notice the partition at different times.
        await disconnect();
        clients = await connect();
        return (await clients.admin.fetchTopicMetadata({ topics: [topic] })).topics[0]!.partitions.toSorted(
          (a, b) => a.partitionId - b.partitionId,
        );
      case "createAgain":
        return admin.createTopics({ topics: [{ topic }] });
      case "deleteGroup":
        return outcomeOf(admin.deleteGroups([groupIds[0]]));
      case "invalidCalls":
        return Promise.all(
          [
            producer.transaction(),
            admin.createPartitions({ topicPartitions: [{ topic, count: 1 }] }),
            admin.createTopics({ topics: [{ topic: "no spaces" }] }),
            producer.send({ topic, messages: [{ value: Buffer.alloc(2_000_000) }] }),
          ].map(outcomeOf),
        );
      case "consume": {
        const messages = partitions.map(({ partition }) => ({
          partition,
          value: "last",
          timestamp: String(BASE_TIME_MS),
        }));
        const last = byPartition(await producer.send({ topic, messages })).map(({ baseOffset }) => baseOffset!);
        return consume(kafka, step, { topic, groupId: groupIds[step.group]!, last });
      }
    }
  }

  try {
    await observer.createTopic({ name: topic, partitions: partitions.length });
    await waitForLeaders();
    // kafkajs does not retry `fetchOffsets` while the coordinator is loading.
    for (const groupId of groupIds) await observer.committedOffsets(groupId);
    const trace = [];
    for (const step of program.steps) {
      const result = await perform(step);
      const committed = await Promise.all(
        groupIds.map((groupId) => clients.admin.fetchOffsets({ groupId, topics: [topic] })),
      );
      trace.push({
        result,
        offsets: byPartition(await clients.admin.fetchTopicOffsets(topic)),
        committed: committed.map(([only]) => byPartition(only!.partitions)),
      });
    }
    return JSON.parse(JSON.stringify(trace).replaceAll(topic, "topic")) as unknown[];
  } finally {
    await disconnect();
    await observer.close();
  }
}

/** Returns the deliveries of each partition, including repeated ones, up to its offset in `last`. */
async function consume(
  kafka: Kafka,
  step: Consumption,
  { topic, groupId, last }: { topic: string; groupId: string; last: string[] },
): Promise<unknown> {
  const { readUncommitted, maxBytesPerPartition, autoCommit } = step;
  const consumer = kafka.consumer({
    groupId,
    readUncommitted,
    maxBytesPerPartition,
    maxWaitTimeInMs: 10,
    retry: { maxRetryTime: 10 },
  });
  const deliveries = last.map((): unknown[] => []);
  const met = new Set<string>();
  const finished = new Set<number>();

  async function handle(partition: number, message: KafkaMessage, pause: () => () => void): Promise<void> {
    const { offset, timestamp, attributes, key, value, headers } = message;
    deliveries[partition]!.push({
      offset,
      timestamp,
      attributes,
      key: key?.toString("hex"),
      value: value?.toString("hex"),
      headers,
    });
    const isLast = offset === last[partition];
    const action = isLast ? "commit" : step.actions[Number(offset) % step.actions.length];
    if (met.has(`${partition}/${offset}`)) return;
    met.add(`${partition}/${offset}`);
    if (action === "fail") throw new Error("planned");
    if (action === "pause") setImmediate(pause());
    if (action === "repeat") consumer.seek({ topic, partition, offset });
    if (action === "commit" && !autoCommit)
      await consumer.commitOffsets([{ topic, partition, offset, metadata: `at ${offset}` }]);
    if (isLast) finished.add(partition);
  }

  try {
    await consumer.connect();
    await consumer.subscribe({ topics: [topic], fromBeginning: true });
    await consumer.run({
      autoCommit,
      partitionsConsumedConcurrently: step.concurrency,
      eachBatchAutoResolve: step.handler !== "partialBatch",
      eachMessage:
        step.handler === "eachMessage"
          ? ({ partition, message, pause }) => handle(partition, message, pause)
          : undefined,
      async eachBatch({ batch, resolveOffset, isStale, heartbeat, pause }) {
        for (const message of batch.messages.slice(0, step.handler === "partialBatch" ? 3 : undefined)) {
          if (isStale()) return;
          await handle(batch.partition, message, pause);
          resolveOffset(message.offset);
          await heartbeat();
        }
      },
    });
    await until(() => finished.size === last.length);
  } finally {
    await consumer.disconnect();
  }
  return deliveries;
}
