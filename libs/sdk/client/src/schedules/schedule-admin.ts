// Lists and changes schedules from outside their instances. A change is a transaction like those of the instances, and needs none to run.
import { randomUUID } from "node:crypto";
import { KafkaError } from "@moldau/base";
import { listTopics } from "../admin/topics";
import type { ClientOptions, Queue, ScheduleAdmin, ScheduleDescription, ScheduledJob, ScheduleName } from "../api";
import { isClientError, KafkaClientError } from "../client-error";
import { Cluster } from "../cluster";
import { readOptions } from "../options";
import { invalid } from "../share/read-share-options";
import { MISSED_AFTER_MS } from "./occurrences";
import { ScheduleClock } from "./schedule-clock";
import { ScheduleLog, TOPIC_PREFIX } from "./schedule-log";
import { nextRunMs, type StoredSchedule } from "./stored-schedule";
import { type Committed, producerOptionsOf, transact, untilNotOvertaken } from "./transact";
import { type Change, type Moment, pause, resume, sendEarly, trigger } from "./transitions";

export function scheduleAdmin(cluster: Cluster): ScheduleAdmin {
  const update = (schedule: ScheduleName, decide: (stored: StoredSchedule, moment: Moment) => Change | undefined) =>
    change(cluster, schedule, (log, moment) => decide(log.get(schedule.name) ?? throwNotFound(schedule), moment));
  return {
    listSchedules: (of) => listSchedules(cluster, of),
    pauseSchedule: async (schedule) => void (await update(schedule, pause)),
    resumeSchedule: async (schedule) => void (await update(schedule, resume)),
    triggerSchedule: async (schedule) => {
      const committed = await update(schedule, trigger);
      if (committed !== undefined) return jobsOf(schedule.name, committed)[0]!;
      const what = `schedule ${schedule.name} of ${schedule.topic}: the job was sent, but its offset is unknown; do not repeat the call`;
      throw new KafkaClientError(what, KafkaError.DUPLICATE_RESOURCE);
    },
    // The record is not decoded, so that one that cannot be read can be removed.
    removeSchedule: async (schedule) =>
      void (await change(cluster, schedule, (log) =>
        log.has(schedule.name) ? { stored: null, timesMs: [] } : undefined,
      )),
  };
}

/** Sends the next job of each schedule of a topic at once, instead of at its time. Returns these jobs. */
export async function runSchedulesNow({
  topic,
  ...options
}: ClientOptions & { topic: string }): Promise<ScheduledJob[]> {
  const client = readOptions("runSchedulesNow", options);
  const cluster = new Cluster(client);
  try {
    const log = await readLog(cluster, topic);
    const clock = new ScheduleClock("local");
    const sent: ScheduledJob[] = [];
    for (const name of log.names) {
      const committed = await untilNotOvertaken(() =>
        transact({ log, name, clock, client: producerOptionsOf(client) }, ({ nowMs }) => {
          const stored = log.get(name);
          return stored && sendEarly(stored, nowMs);
        }),
      );
      if (committed !== undefined) sent.push(...jobsOf(name, committed));
    }
    return sent;
  } finally {
    await cluster.close();
  }
}

async function listSchedules(cluster: Cluster, of: string | Queue | undefined): Promise<ScheduleDescription[]> {
  if (of === undefined) return listAll(cluster);
  const topics = typeof of === "string" ? [of] : of?.topics;
  if (!Array.isArray(topics)) throw invalid("listSchedules: expected a topic, or the result of createQueue");
  const lists = topics.map(async (topic) => {
    const orphaned = await listOrphaned(cluster, topic);
    if (orphaned.length > 0) return orphaned;
    const log = await readLog(cluster, topic);
    // A misspelled topic must not look like one without schedules.
    if (log.names.length === 0) await cluster.topicMetadata(topic);
    return describeAll(log);
  });
  return (await Promise.all(lists)).flat();
}

async function listAll(cluster: Cluster): Promise<ScheduleDescription[]> {
  const topics = await listTopics(cluster);
  const names = new Set(topics.map(({ name }) => name));
  const schedules: ScheduleDescription[][] = [];
  for (const { name, partitions } of topics) {
    const topic = name.slice(TOPIC_PREFIX.length);
    if (!name.startsWith(TOPIC_PREFIX) || partitions !== 1) continue;
    try {
      if (names.has(topic)) schedules.push(describeAll(await readLog(cluster, topic)));
      else schedules.push(await listOrphaned(cluster, topic));
    } catch (error) {
      if (!isClientError(error, KafkaError.TOPIC_AUTHORIZATION_FAILED)) throw error;
    }
  }
  return schedules.flat();
}

/** Lists the schedules that have outlasted their topic. Their instances keep trying to send jobs until they are removed. */
async function listOrphaned(cluster: Cluster, topic: string): Promise<ScheduleDescription[]> {
  const log = new ScheduleLog(cluster, topic);
  if (!(await log.isOrphaned())) return [];
  await log.readAll();
  return describeAll(log).map((schedule) => ({ ...schedule, state: "orphaned" }));
}

function describeAll(log: ScheduleLog): ScheduleDescription[] {
  const nowMs = Date.now();
  const bytesOf = (text: string | null) => (text === null ? null : Buffer.from(text, "base64"));
  return log.names.sort().map((name) => {
    const stored = log.get(name)!;
    const { key, value, headers, ...timing } = stored.declaration;
    const nextMs = nextRunMs(stored);
    return {
      topic: log.queueTopic,
      name,
      ...timing,
      key: bytesOf(key),
      value: bytesOf(value),
      headers: headers.map((header) => ({ name: header.name, value: bytesOf(header.value) })),
      state: stateOf(stored, nextMs - nowMs),
      lastRunMs: stored.lastRunMs ?? null,
      nextRunMs: nextMs < Infinity ? nextMs : null,
    };
  });
}

function stateOf({ isPaused }: StoredSchedule, dueInMs: number): ScheduleDescription["state"] {
  if (isPaused) return "paused";
  if (dueInMs === Infinity) return "ended";
  return dueInMs < -MISSED_AFTER_MS ? "overdue" : "active";
}

async function change(
  cluster: Cluster,
  schedule: ScheduleName,
  decide: (log: ScheduleLog, moment: Moment) => Change | undefined,
): Promise<Committed | undefined> {
  const { topic, name } = schedule ?? {};
  if (typeof topic !== "string" || typeof name !== "string")
    throw invalid('expected a schedule, as in { topic: "emails", name: "digest" }');
  const log = await readLog(cluster, topic);
  if (!log.has(name)) throwNotFound(schedule);
  const target = { log, name, clock: new ScheduleClock("cluster") };
  const writer = randomUUID();
  return untilNotOvertaken(() => transact(target, ({ nowMs }) => decide(log, { nowMs, writer })));
}

/** Reads the whole schedule log, which is empty if its topic does not exist. */
async function readLog(cluster: Cluster, topic: string): Promise<ScheduleLog> {
  const log = new ScheduleLog(cluster, topic);
  if (await log.exists()) await log.readAll();
  return log;
}

function jobsOf(name: string, { timesMs, places }: Committed): ScheduledJob[] {
  return timesMs.map((timeMs, index) => ({ name, timeMs, ...places[index]! }));
}

function throwNotFound({ topic, name }: ScheduleName): never {
  throw new KafkaClientError(`the topic ${topic} has no schedule ${name}`, KafkaError.RESOURCE_NOT_FOUND);
}
