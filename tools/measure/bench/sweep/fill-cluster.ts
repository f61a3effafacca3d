// Fills a cluster with what the commands and routes work on. Every amount grows with the scale.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { SeededRandom } from "@moldau/base";
import { type Admin, createAdmin, createProducer, DeadLetterHeader, startSchedule } from "@moldau/client";
import { EVENT_SCHEMA, eventOf, writeEvents } from "../http/events";
import { request, type Served } from "../http/services";

const USUAL = {
  topics: 60,
  /** Of the topic `wide`. */
  partitions: 20,
  /** In each of the topics `events` and `avro`. */
  records: 10_000,
  groups: 40,
  /** And as many dead letters. */
  jobs: 1_000,
  subjects: 60,
  /** Of the subject `evolved`. */
  versions: 10,
  /** Each has a quota and five ACLs. */
  users: 20,
  schedules: 5,
  connectors: 3,
  streams: 10,
};

export type Amounts = typeof USUAL;

export const amountsAt = (scale: number) =>
  Object.fromEntries(Object.entries(USUAL).map(([name, amount]) => [name, amount * scale])) as Amounts;

export const connectorConfig = {
  "connector.class": "DatagenConnector",
  "kafka.topic": "generated",
  quickstart: "orders",
};

/** A version of the subject `evolved`, which has one more field than the version before. */
export function evolvedSchema(version: number): string {
  const fields = times(10 + version, (i) => ({ name: `field_${i}`, type: ["null", "string"], default: null }));
  return JSON.stringify({ type: "record", name: "Evolved", fields });
}

export function times<T>(length: number, make: (index: number) => T): T[] {
  return Array.from({ length }, (_, index) => make(index));
}

async function repeat(count: number, work: (index: number) => Promise<unknown>): Promise<void> {
  let next = 0;
  const worker = async () => {
    while (next < count) await work(next++);
  };
  await Promise.all(times(8, worker));
}

/** `dir` gets the files that the commands read. */
export async function fillCluster(served: Served, amounts: Amounts, dir: string): Promise<void> {
  const { bootstrap } = served.system;
  await using admin = createAdmin({ bootstrap: [bootstrap] });
  await repeat(amounts.topics, (i) => admin.createTopic({ name: `topic-${i}`, partitions: 2 }));
  await admin.createTopic({ name: "wide", partitions: amounts.partitions });
  const events = { count: amounts.records, seed: 1, hasKeys: true };
  await writeEvents(bootstrap, { topic: "events", ...events });
  await writeEvents(bootstrap, { topic: "avro", registryUrl: served.urls.registry, ...events });
  await addGroups(admin, amounts);
  await addJobs(admin, bootstrap, amounts);
  await addAccounts(admin, amounts);
  await fillServices(served, amounts);
  const random = new SeededRandom(2);
  const files = {
    "events.jsonl": times(amounts.records, () => `${JSON.stringify(eventOf(random))}\n`).join(""),
    "evolved.avsc": evolvedSchema(amounts.versions + 1),
    "event.avsc": EVENT_SCHEMA,
    "connector.json": JSON.stringify({ name: "added", config: connectorConfig }),
    "topics.json": JSON.stringify({ version: 1, topics: [{ topic: "wide" }] }),
    "offsets.json": JSON.stringify({ version: 1, partitions: [{ topic: "written", partition: 0, offset: 1 }] }),
    password: "an example password\n",
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(dir, name), text);
}

/** Each group is behind in `events`, and has offsets for two more topics. The group `wide` reads all of the topic `wide`. */
async function addGroups(admin: Admin, amounts: Amounts): Promise<void> {
  const offsets = (topic: string, partitions: number, offset = 0) =>
    times(partitions, (partition) => ({ topic, partition, offset }));
  await repeat(amounts.groups, (i) =>
    admin.commitOffsets(`group-${i}`, [
      ...offsets("events", 6, i),
      ...offsets(`topic-${i}`, 2),
      ...offsets(`topic-${i + 1}`, 2),
    ]),
  );
  await admin.commitOffsets("wide", offsets("wide", amounts.partitions));
}

async function addJobs(admin: Admin, bootstrap: string, amounts: Amounts): Promise<void> {
  await using producer = createProducer({ bootstrap: [bootstrap] });
  const random = new SeededRandom(3);
  const value = () => JSON.stringify(eventOf(random));
  for (const topic of ["emails", "reminders"]) {
    await admin.createQueue({ name: topic });
    const delayMs = () => 3_600_000 + random.below(3_600_000);
    await producer.sendAll(
      times(amounts.jobs, (i) => ({ topic, jobId: `job-${i}`, value: value(), delayMs: delayMs() })),
    );
  }
  for (const topic of ["topic-0.dead-letters", "topic-1.dead-letters"]) {
    await admin.createTopic({ name: topic, partitions: 1 });
    const headersOf = (offset: number) => ({
      [DeadLetterHeader.TOPIC]: topic.split(".")[0]!,
      [DeadLetterHeader.PARTITION]: "0",
      [DeadLetterHeader.OFFSET]: String(offset),
      [DeadLetterHeader.ERROR]: "the warehouse did not respond",
    });
    await producer.sendAll(times(amounts.jobs, (i) => ({ topic, value: value(), headers: headersOf(i) })));
  }
  await repeat(amounts.schedules, async (i) => {
    const options = { bootstrap: [bootstrap], topic: "topic-2", name: `schedule-${i}`, cron: "0 8 1 1 *", value: "{}" };
    await (await startSchedule(options))[Symbol.asyncDispose]();
  });
}

async function addAccounts(admin: Admin, amounts: Amounts): Promise<void> {
  await repeat(amounts.users, async (i) => {
    const user = `user-${i}`;
    await admin.alterUserScramCredentials([{ user, mechanism: "SCRAM-SHA-256", password: `password of ${user}` }]);
    await admin.alterClientQuotas({ user }, { producer_byte_rate: 1e7 });
    const rule = {
      resourceType: "topic",
      patternType: "literal",
      host: "*",
      operation: "read",
      permission: "allow",
    } as const;
    await admin.createAcls(times(5, (n) => ({ resourceName: `topic-${i + n}`, principal: `User:${user}`, ...rule })));
  });
}

async function fillServices({ urls }: Served, amounts: Amounts): Promise<void> {
  const register = (subject: string, schema: string) =>
    request("POST", `${urls.registry}/subjects/${subject}/versions`, { schema });
  await repeat(amounts.subjects, (i) => register(`topic-${i}-value`, EVENT_SCHEMA.replace("Event", `Event${i}`)));
  for (let version = 1; version <= amounts.versions; version++) await register("evolved", evolvedSchema(version));
  for (let i = 0; i < amounts.connectors; i++) {
    const connector = { name: `connector-${i}`, config: connectorConfig, initial_state: "STOPPED" };
    await request("POST", `${urls.connect}/connectors`, connector);
  }
  const streamOn = (name: string, topic: string) =>
    `CREATE STREAM ${name} (type STRING, city STRING, amount DOUBLE) WITH (kafka_topic='${topic}', value_format='JSON');`;
  const streams = [streamOn("events", "events"), ...times(amounts.streams, (i) => streamOn(`s${i}`, `topic-${i}`))];
  for (const ksql of streams) await request("POST", `${urls.sql}/ksql`, { ksql });
}
