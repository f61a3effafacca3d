// Reads what plain JavaScript may pass for a schedule.
import type { OptionNames } from "@moldau/base";
import type { ClientOptions, Queue, QueueScheduleOptions, ScheduleOptions } from "../api";
import { CONSUMER_OPTIONS, PRODUCER_OPTIONS } from "../options";
import { readRecord } from "../producer/read-record";
import { invalid } from "../share/read-share-options";
import { CRON_DIALECTS } from "./dialects";
import { occurrencesOf } from "./occurrences";
import { readCron } from "./read-cron";
import type { Declaration } from "./stored-schedule";

export type AnyScheduleOptions = ScheduleOptions | QueueScheduleOptions;

/** Remedies for the options of BullMQ's job schedulers, and of a record. */
const FOREIGN_OPTIONS = {
  tz: "use timeZone",
  pattern: "use cron",
  every: "use cron",
  startDate: "start the schedule at that time",
  endDate: "close the schedule at that time",
  limit: "close the schedule after its last job",
  immediately: "send the first job with a producer",
  jobId: "each occurrence already becomes one job",
  data: "use value",
  delayMs: "use cron",
  partition: "use key",
};

const OPTIONS: Record<Exclude<keyof ScheduleOptions, keyof ClientOptions> | "queue", 1> = {
  topic: 1,
  queue: 1,
  name: 1,
  cron: 1,
  dialect: 1,
  timeZone: 1,
  missed: 1,
  clock: 1,
  key: 1,
  value: 1,
  headers: 1,
  onWarning: 1,
  signal: 1,
};

/** A queue, which may be spread into the options, has `groupId` and `topics`. */
export const SCHEDULE_OPTIONS: OptionNames = {
  names: Object.keys(OPTIONS),
  accepted: ["topics", ...PRODUCER_OPTIONS, ...CONSUMER_OPTIONS],
  remedies: FOREIGN_OPTIONS,
};

/**
 * The topic of a schedule, which is given by its name, or as a queue in `queue` or spread into the options.
 * @throws KafkaClientError if the queue has several topics, and none is named
 */
export function readTopic(options: object | undefined): string | undefined {
  const {
    topic,
    queue,
    topics = queue?.topics,
  } = (options ?? {}) as { topic?: string; queue?: Queue } & Partial<Queue>;
  if (topic !== undefined || !Array.isArray(topics)) return topic;
  if (topics.length > 1) throw invalid(`the queue has the topics ${topics.join(", ")}; name the schedule's in topic`);
  return topics[0];
}

/** @throws KafkaClientError */
export function readDeclaration(options: AnyScheduleOptions, topic: string | undefined): Declaration {
  const {
    name,
    cron,
    timeZone = "UTC",
    missed = "latest",
    clock = "cluster",
    key,
    value = null,
    headers,
  } = options ?? {};
  if (![topic, name, cron].every((text) => typeof text === "string" && text !== "")) {
    throw invalid('startSchedule: expected options, as in { topic: "emails", name: "digest", cron: "0 8 * * *" }');
  }
  if (!["latest", "all", "none"].includes(missed))
    throw invalid(`schedule ${name}: missed must be "latest", "all" or "none"`);
  if (!["cluster", "local"].includes(clock)) throw invalid(`schedule ${name}: clock must be "cluster" or "local"`);
  const translated = readTiming(options, timeZone);
  const { draft } = readRecord({ topic: topic!, key, value, headers });
  const textOf = (bytes: Uint8Array | null | undefined) => (bytes ? Buffer.from(bytes).toString("base64") : null);
  const stored = (draft.headers ?? []).map((header) => ({ name: header.key, value: textOf(header.value) }));
  return { cron: translated, timeZone, missed, key: textOf(draft.key), value: textOf(draft.value), headers: stored };
}

/** Returns the expression in the stored syntax. */
function readTiming({ name, cron, dialect }: AnyScheduleOptions, timeZone: string): string {
  if (dialect !== undefined && !CRON_DIALECTS.includes(dialect))
    throw invalid(`schedule ${name}: dialect must be one of ${CRON_DIALECTS.join(", ")}`);
  try {
    const translated = readCron(cron, dialect);
    if (occurrencesOf({ cron: translated, timeZone })(Date.now()) === Infinity)
      throw new Error("it has no future occurrence");
    return translated;
  } catch (error) {
    throw invalid(`schedule ${name}: "${cron}" in the time zone ${timeZone} is invalid: ${(error as Error).message}`);
  }
}
