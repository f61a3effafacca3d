import { KafkaError } from "@moldau/base";
import type { Consumer, EachOptions } from "../api";
import { checkOptions } from "../check-options";
import { KafkaClientError } from "../client-error";
import { readPartition, wholeNumberOf } from "../read-offsets";
import type { TopicPartition } from "../topic-partition";
import type { GroupSubscription } from "./consumer-member";

const DEFAULT_POLL_MS = 1_000;
const DEFAULT_POLL_RECORDS = 500;

/**
 * Reads the argument of `subscribe`: a list, one name, an object as other clients take it, or a regular expression. @throws
 * KafkaClientError
 */
export function readSubscription(given: Parameters<Consumer["subscribe"]>[0]): GroupSubscription {
  const any = given as unknown;
  if (any instanceof RegExp) {
    if (any.flags.replace(/[gu]/g, "") !== "")
      throw refusal(`subscribe: the flags of ${String(any)} are not supported`);
    return { topics: [], pattern: any.source };
  }
  if (typeof any === "string") return { topics: [nameOf(any)] };
  if (Array.isArray(any)) return { topics: any.map(nameOf) };
  checkOptions("subscribe", any, { names: ["pattern", "topics"], accepted: ["topic", "fromBeginning"] });
  const { pattern, topics, topic } = (any ?? {}) as { pattern?: unknown; topics?: unknown; topic?: unknown };
  if (typeof pattern === "string") return { topics: [], pattern };
  if (Array.isArray(topics)) return { topics: topics.map(nameOf) };
  if (topic !== undefined) return { topics: [nameOf(topic)] };
  throw refusal("subscribe: expected a list of topics, or { pattern }");
}

/** Where kafkajs's `fromBeginning` in a subscription says to start; undefined if it is absent. @throws KafkaClientError */
export function readFromBeginning(given: unknown): "earliest" | "latest" | undefined {
  const { fromBeginning } = given as { fromBeginning?: unknown };
  if (fromBeginning === undefined) return undefined;
  if (fromBeginning === true || fromBeginning === "true") return "earliest";
  if (fromBeginning === false || fromBeginning === "false") return "latest";
  throw refusal(`subscribe: fromBeginning must be true or false, not ${String(fromBeginning)}`);
}

/** The partitions of `pause` and `resume`, also as kafkajs names them: a topic with a list, or alone for all that are `assigned`. */
export function readPartitions(
  call: string,
  given: readonly TopicPartition[],
  assigned: readonly TopicPartition[],
): TopicPartition[] {
  if (!Array.isArray(given)) throw refusal(`${call}: expected a list of { topic, partition }`);
  return given.flatMap((each: TopicPartition & { partitions?: unknown }) => {
    if (typeof each?.topic !== "string" || "partition" in (each as object)) return [readPartition(call, each)];
    const { topic, partitions } = each;
    if (partitions === undefined) return assigned.filter((at) => at.topic === topic);
    return ([partitions].flat() as number[]).map((partition) => readPartition(call, { topic, partition }));
  });
}

function nameOf(given: unknown): string {
  if (typeof given === "string" && given !== "") return given;
  throw refusal(`subscribe: ${given === "" ? "an empty string" : String(given)} is not a topic name`);
}

type Start = number | "earliest" | "latest" | "committed";

/** An offset in `assign`. Kafka reports -1 for a partition without an offset, and `offsetReset` decides then. */
export function readAssignedStart(given: unknown): Start | "reset" {
  return typeof given === "number" && given < 0 ? "reset" : readStart(given);
}

/** An offset in `assign` or `seek`. @throws KafkaClientError */
export function readStart(given: unknown, call = "assign"): Start {
  if (given === "earliest" || given === "latest" || given === "committed") return given;
  const offset = wholeNumberOf(given);
  if (offset !== undefined) return offset;
  throw refusal(`${call}: an offset is a whole number, "earliest", "latest" or "committed", not ${String(given)}`);
}

/** Reads the timeout of `poll`. Default: one second. */
export function readPollTime(given: unknown): number {
  const ms = Number(given ?? DEFAULT_POLL_MS);
  if (Number.isNaN(ms)) throw refusal(`poll: expected a number of milliseconds, not ${String(given)}`);
  return ms;
}

/** How many records `poll` returns at most. @throws KafkaClientError */
export function readPollRecords(given: unknown): number {
  const count = Number(given ?? DEFAULT_POLL_RECORDS);
  if (!(count >= 0)) throw refusal(`poll: expected a number of records, not ${String(given)}`);
  return count;
}

/** The commit interval of a loop that sets none. */
export const COMMIT_EVERY_MS = 5_000;

/** Validates the arguments of `each`, and applies the defaults. @throws KafkaClientError */
export function readEachOptions(
  handle: unknown,
  options: EachOptions,
): Required<Pick<EachOptions, "concurrency" | "orderBy" | "commitEveryMs">> {
  if (typeof handle !== "function")
    throw refusal(`each: expected a function that handles a record, not ${typeof handle}`);
  checkOptions("each", options, {
    names: ["concurrency", "orderBy", "commitEveryMs", "signal", "onFailure"],
    remedies: { partitionsConsumedConcurrently: "use concurrency", autoCommit: "use poll and commit" },
  });
  const { concurrency = 1, orderBy = "partition", commitEveryMs = COMMIT_EVERY_MS } = options;
  // A numeric string is accepted, because the value may come from an environment variable.
  const count = Number(concurrency);
  if (!Number.isInteger(count) || count < 1) {
    throw refusal(`each: concurrency must be a whole number of at least 1, not ${String(concurrency)}`);
  }
  if (orderBy !== "partition" && orderBy !== "key") {
    throw refusal(`each: orderBy must be "partition" or "key", not ${String(orderBy)}`);
  }
  const ms = Number(commitEveryMs);
  if (!(ms >= 0)) throw refusal(`each: commitEveryMs must be a number of milliseconds, not ${String(commitEveryMs)}`);
  return { concurrency: count, orderBy, commitEveryMs: ms };
}

function refusal(what: string): KafkaClientError {
  return new KafkaClientError(what, KafkaError.INVALID_REQUEST);
}
