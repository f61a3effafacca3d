// Driver for @platformatic/kafka, which uses only new API versions.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { pathToFileURL } from "node:url";
import {
  Collected,
  MemberLog,
  base64,
  drive,
  emit,
  inRequests,
  login,
  records,
  stopped,
  streamRecords,
  task,
} from "./driver-kit.mjs";

const require = createRequire(`${task.home}/node_modules/`);
const { Admin, Consumer, MessagesStreamModes, Producer } = await import(
  pathToFileURL(require.resolve("@platformatic/kafka")).href
);

const shared = {
  clientId: "conformance-platformatic",
  bootstrapBrokers: task.bootstrap.split(","),
  retries: 30,
  retryDelay: 200,
  autocreateTopics: false,
  ...(login && {
    tls: { ca: readFileSync(login.trusted, "utf8") },
    sasl: { mechanism: login.mechanism, username: login.username, password: login.password, token: login.token },
  }),
};
const toMessage = ({ key, value, headers, partition }) => ({
  topic: task.topic,
  key,
  value,
  partition,
  headers: new Map(headers.map(([name, header]) => [Buffer.from(name), header])),
});
const headersOf = (headers) => [...headers].map(([name, value]) => [Buffer.from(name).toString(), base64(value)]);

async function consumeWith(group, commit) {
  const collected = new Collected();
  const consumer = new Consumer({
    ...shared,
    groupId: group,
    sessionTimeout: 10_000,
    rebalanceTimeout: 10_000,
    heartbeatInterval: 500,
    maxBytes: 8 << 20,
    maxWaitTime: 500,
  });
  consumer.on("consumer:group:join", ({ assignments }) =>
    emit({ event: "assigned", partitions: (assignments ?? []).find((a) => a.topic === task.topic)?.partitions ?? [] }),
  );
  const stream = await consumer.consume({
    topics: [task.topic],
    mode: MessagesStreamModes.COMMITTED,
    fallbackMode: "earliest",
    autocommit: commit ? 200 : false,
  });
  stream.on("data", (message) => collected.add({ ...message, headers: headersOf(message.headers) }));
  stream.on("error", (error) => emit({ event: "retry", error: String(error.message) }));
  const why = await collected.done();
  // It commits only at intervals, even when it is closed.
  if (commit) await new Promise((resolve) => setTimeout(resolve, 600));
  await consumer.close(true);
  collected.flush();
  return { count: collected.count, why };
}

/**
 * Commits processed records, one request at a time. With the classic protocol, the client joins the group again for each commit
 * that fails in a rebalance. Its automatic commits overlap, so they can keep causing each other's next rebalance.
 */
async function commitUntilStopped(uncommitted) {
  while (!stopped()) {
    await new Promise((resolve) => setTimeout(resolve, 200));
    for (const [partition, message] of uncommitted) {
      uncommitted.delete(partition);
      await message.commit().catch((error) => emit({ event: "retry", error: String(error.message) }));
    }
  }
}

async function member() {
  const log = new MemberLog();
  const isClassic = task.protocol !== "consumer";
  /** The last processed record of each partition. A commit during a rebalance would carry the old generation, so none is kept then. */
  const uncommitted = new Map();
  let isJoining = false;
  const classic = { sessionTimeout: 10_000, rebalanceTimeout: 10_000, heartbeatInterval: 500 };
  const consumer = new Consumer({
    ...shared,
    groupId: task.group,
    maxWaitTime: 500,
    ...(isClassic ? classic : { groupProtocol: "consumer" }),
    ...(task.instanceId ? { groupInstanceId: task.instanceId } : {}),
  });
  const mine = () => (consumer.assignments ?? []).find(({ topic }) => topic === task.topic)?.partitions ?? [];
  if (isClassic) {
    const revoke = () => {
      isJoining = true;
      uncommitted.clear();
      log.revoked();
    };
    consumer.on("consumer:group:rebalance", revoke);
    // After a commit with an old generation, it joins again without that event.
    consumer.on("client:performWithRetry", (operation) => operation === "joinGroup" && revoke());
    consumer.on("consumer:group:join", () => {
      isJoining = false;
      log.revoked();
      log.assigned(mine());
    });
  } else {
    // It has no event for assignment changes with this protocol.
    consumer.on("consumer:heartbeat:end", () => log.now(mine()));
  }
  const stream = await consumer.consume({
    topics: [task.topic],
    mode: MessagesStreamModes.COMMITTED,
    fallbackMode: "earliest",
    autocommit: isClassic ? false : 200,
  });
  stream.on("data", (message) => {
    log.record(message.partition, message.offset, message.value);
    if (isClassic && !isJoining) uncommitted.set(message.partition, message);
  });
  stream.on("error", (error) => emit({ event: "retry", error: String(error.message) }));
  // A commit that meets a rebalance has to join the group again, which a closing consumer rejects with "Client is closed".
  await Promise.all([log.untilStopped(), isClassic && commitUntilStopped(uncommitted)]);
  await stream.close();
  await consumer.close();
  return {};
}

await drive({
  member,
  create: async () => {
    const admin = new Admin(shared);
    await admin.createTopics({ topics: [task.topic], partitions: task.partitions, replicas: task.replicationFactor });
    await admin.close();
    return {};
  },
  produce: async () => {
    const producer = new Producer(shared);
    const all = records();
    for (const run of inRequests(all)) {
      await producer.send({ messages: run.map(toMessage), acks: task.acks ?? -1, compression: task.codec ?? "none" });
    }
    await producer.close();
    return { acked: all.length };
  },
  produceStream: async () => {
    const producer = new Producer({ ...shared, idempotent: true });
    const result = await streamRecords(
      (value) =>
        producer.send({
          messages: [{ topic: task.topic, key: Buffer.from(value), value: Buffer.from(value) }],
          acks: -1,
        }),
      1,
    );
    await producer.close();
    return result;
  },
  consume: () => consumeWith(`assign-${task.topic}-${process.pid}`, false),
  consumeGroup: () => consumeWith(task.group, true),
});
