import { types } from "node:util";
import { isHiddenFromPattern } from "@moldau/base";
import { describeGroup } from "../admin/groups";
import type {
  Consumer,
  ConsumerConfig,
  ConsumerEvents,
  ConsumerSubscribeTopic,
  ConsumerSubscribeTopics,
  TopicSelection,
} from "../api";
import { EARLIEST, ensure, ensureTopic, integerOf, isString, readOffset } from "../arguments";
import { readOptions } from "../options";
import { byTopic, nameOf } from "../partitions";
import { reportCodecPlugins } from "../producer/codecs";
import { type KafkaContext, Session } from "../session";
import { clusterViewOf } from "./cluster-view";
import type { Membership } from "./membership";
import { PartitionAssigners } from "./round-robin";
import type { Subscription } from "./run-context";
import { Supervisor } from "./supervisor";

/**
 * Implements kafkajs's consumer. `run` starts a `Supervisor`, which restarts the consumer after a crash. Its `Membership` is
 * the current member of the group, and holds the pauses and seeks.
 */
export function createConsumer(context: KafkaContext, given: ConsumerConfig): Consumer {
  const config = {
    sessionTimeout: 30_000,
    heartbeatInterval: 3_000,
    ...readOptions("consumer", given, context.logger),
  };
  const { groupId, sessionTimeout, heartbeatInterval, partitionAssigners = [PartitionAssigners.roundRobin] } = config;
  ensure(groupId && isString(groupId), "Consumer groupId must be a non-empty string.");
  ensure(
    heartbeatInterval < sessionTimeout,
    `Consumer heartbeatInterval (${heartbeatInterval}) must be lower than sessionTimeout (${sessionTimeout}).`,
  );
  // As in kafkajs, a consumer without its own `retry` does not inherit the number of retries.
  const session = new Session("Consumer", context, config.retry ?? { retries: 5 });
  const { logger } = session;
  const cluster = clusterViewOf(session, { autoCreate: config.allowAutoTopicCreation ?? true });
  const assigners = partitionAssigners.map((create) => create({ groupId, logger, cluster }));
  const topics = new Map<string, Subscription>();
  let supervisor: Supervisor | undefined;

  /** The current member of the group. Throws unless `run` has been called. */
  function running(): Membership {
    ensure(supervisor?.membership, "Consumer group was not initialized, consumer#run must be called first");
    return supervisor.membership;
  }

  function setPaused(call: "pause" | "resume", selections: TopicSelection[] = []): void {
    for (const selection of selections) {
      ensureTopic(selection?.topic);
      const { partitions = [] } = selection;
      ensure(
        Array.isArray(partitions) && partitions.every((each) => integerOf(each) >= 0),
        `Array of valid partitions required to ${call} specific partitions instead of ${String(partitions)}`,
      );
    }
    running().pauses.set(selections, call === "pause");
    running().wake();
  }

  return {
    ...session.facade<ConsumerEvents>(),
    async subscribe(subscription) {
      ensure(!supervisor?.membership, "Cannot subscribe to topic while consumer is running");
      const wanted = readTopics(subscription);
      const existing = wanted.every(isString) ? [] : await session.use(({ admin }) => admin.listTopics());
      const names = wanted.flatMap((each) =>
        typeof each === "string"
          ? each
          : existing
              .map(({ name }) => name)
              .filter((name) => name.search(each) >= 0 && !isHiddenFromPattern(each.source, name)),
      );
      // Programs may call `run` without awaiting this call.
      for (const name of names)
        topics.set(name, { fromBeginning: Boolean(subscription.fromBeginning), partitionCount: Infinity });
      await cluster.addMultipleTargetTopics(names);
      for (const name of names)
        topics.get(name)!.partitionCount = cluster.findTopicPartitionMetadata(name).length || Infinity;
    },
    async run(runConfig) {
      if (supervisor?.membership)
        return logger.warn("The consumer is already running, so this call of run has no effect", { groupId });
      const options = { autoCommit: true, ...readOptions("run", runConfig, logger) };
      reportCodecPlugins(logger);
      // This run replaces a pending restart.
      void supervisor?.stop();
      supervisor = new Supervisor({ session, config, options, cluster, assigners, topics, starts: new Map() });
      await supervisor.start();
    },
    stop: async () => supervisor?.stop(),
    async disconnect() {
      await supervisor?.stop();
      await session.disconnect();
    },
    async commitOffsets(offsets = []) {
      const read = offsets.map((each) => readOffset(each));
      await running().commit(read);
    },
    seek(to) {
      const read = readOffset(to, EARLIEST);
      running().seeks.set(nameOf(read), read);
      running().wake();
    },
    pause: (selections) => setPaused("pause", selections),
    resume: (selections) => setPaused("resume", selections),
    paused() {
      const membership = supervisor?.membership;
      return byTopic(
        membership?.assigned.filter((at) => membership.pauses.has(at)) ?? [],
        ({ partition }) => partition,
      );
    },
    describeGroup: () => describeGroup(session, groupId),
  };
}

function readTopics({ topic, topics }: Partial<ConsumerSubscribeTopic & ConsumerSubscribeTopics>): (string | RegExp)[] {
  const list = topics ?? (topic ? [topic] : undefined);
  ensure(list, 'Missing required argument "topics"');
  ensure(Array.isArray(list), 'Argument "topics" must be an array');
  for (const each of list) {
    ensure(
      isString(each) || types.isRegExp(each),
      `Invalid topic ${String(each)} (${typeof each}), the topic name has to be a String or a RegExp`,
    );
  }
  return list;
}
