// Reads the options of share consumers and workers, which may come from plain JavaScript.
import { fieldsOf, KafkaError } from "@moldau/base";
import type { ShareConsumerOptions, ShareMemberOptions, WorkerOptions } from "../api";
import { KafkaClientError } from "../client-error";
import { readSubscription } from "../consumer/read-arguments";
import { callback, flag, PRODUCER_OPTIONS, readOption, readOptions, type Rule, word } from "../options";
import { wholeNumberOf } from "../read-offsets";
import { foreignOptions } from "./foreign-options";

export function count(min: number): Rule {
  return {
    read: (given) => ((wholeNumberOf(given) ?? -1) >= min ? wholeNumberOf(given) : undefined),
    expected: `a whole number of at least ${min}`,
  };
}

function objectWith(method: string, expected: string): Rule {
  return {
    read: (given) => (typeof (given as Record<string, unknown> | null)?.[method] === "function" ? given : undefined),
    expected,
  };
}

const serde = objectWith("deserialize", "a serde, such as text or json()");
const offsetResets = word("earliest", "latest");
/** The options that a share group's member has in common with a consumer. */
const CONSUMER_OPTIONS = ["groupId", "offsetReset", "rack", "maxWaitMs", "fetchBytesMax", "decompressedBytesMax"];
const memberRules = { onAcknowledged: callback, onWarning: callback };
const consumerRules = {
  ...memberRules,
  acquireMode: word("record_limit", "batch_optimized"),
  renewLocks: flag,
  configureGroup: flag,
};
const workerRules = {
  ...memberRules,
  concurrency: count(1),
  prefetchMax: count(0),
  stopTimeoutMs: count(0),
  jobTimeoutMs: count(1),
  signal: objectWith("addEventListener", "an AbortSignal"),
  onFailure: callback,
  key: serde,
  value: serde,
};

export function readShareConsumerOptions(options: ShareConsumerOptions): ShareConsumerOptions {
  return readMemberOptions("createShareConsumer", options, consumerRules);
}

export function readWorkerOptions<K, V>(options: WorkerOptions<K, V>): WorkerOptions<K, V> {
  if (typeof options !== "object") {
    throw invalid("createWorker: expected options, as in createWorker({ bootstrap, groupId, topics }).run(handler)");
  }
  const read = readMemberOptions("createWorker", options, workerRules);
  const { topics, topic } = fieldsOf(options as { topics?: unknown; topic?: unknown }, ["topics", "topic"]);
  if ((topics ?? topic) === undefined) throw invalid('topics: name the topics of the jobs, e.g. topics: ["emails"]');
  return { ...read, topics: readShareTopics(topics ?? topic) };
}

/** @throws KafkaClientError */
export function readShareTopics(given: unknown): string[] {
  const { topics, pattern } = readSubscription(given as string[]);
  if (pattern !== undefined) throw invalid("share groups do not support patterns; list the topics");
  if (topics.length === 0) throw invalid("the list of topics is empty; name at least one topic");
  return [...new Set(topics)];
}

function readMemberOptions<O extends ShareMemberOptions>(
  call: string,
  options: O,
  rules: Readonly<Record<string, Rule>>,
): O {
  // The general rule also accepts "none", which its error would offer.
  const { offsetReset, groupId } = fieldsOf(options, ["offsetReset", "groupId"]);
  if (offsetReset !== undefined) readOption("offsetReset", offsetReset, offsetResets);
  const read = readOptions(call, options, {
    names: [...CONSUMER_OPTIONS, ...Object.keys(rules)],
    // A queue, which may be spread into the options, has `topics`.
    accepted: ["topics", "topic", ...PRODUCER_OPTIONS],
    remedies: foreignOptions(groupId),
  }) as O & Record<string, unknown>;
  if (!read.groupId) throw invalid('groupId: name the share group, e.g. groupId: "mailers"');
  if (read.offsetReset !== undefined) readOption("offsetReset", read.offsetReset, offsetResets);
  const own = Object.entries(fieldsOf(options as Record<string, unknown>, Object.keys(rules)))
    .filter(([, given]) => given !== undefined)
    .map(([name, given]) => [name, readOption(name, given, rules[name])] as const);
  return { ...read, ...Object.fromEntries(own) };
}

export function invalid(what: string): KafkaClientError {
  return new KafkaClientError(what, KafkaError.INVALID_REQUEST);
}
