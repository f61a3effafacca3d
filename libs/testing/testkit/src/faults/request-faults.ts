import { KafkaError, nearestName } from "@moldau/base";
import type { RequestFault, RequestSelector, TestCluster } from "../api";
import { invalidArgument } from "../check-arguments";
import type { ClusterFacts } from "../control";
import { apiNames } from "./error-responses";
import { directoryOf, type FaultEffect, type FaultRule, hitsOf } from "./fault-rule";

const errorNames = Object.keys(KafkaError).filter((name) => name !== "NONE");
/** kafkajs and librdkafka still report errors under the names that Kafka had for them earlier. */
const FORMER_NAMES = new Map([
  ["NOT_LEADER_FOR_PARTITION", "NOT_LEADER_OR_FOLLOWER"],
  ["NOT_COORDINATOR_FOR_GROUP", "NOT_COORDINATOR"],
  ["GROUP_COORDINATOR_NOT_AVAILABLE", "COORDINATOR_NOT_AVAILABLE"],
  ["GROUP_LOAD_IN_PROGRESS", "COORDINATOR_LOAD_IN_PROGRESS"],
]);

export function failure({ error, applied = false }: Parameters<TestCluster["failRequests"]>[0]): FaultEffect {
  if (!errorNames.includes(error)) {
    const nearest = FORMER_NAMES.get(error) ?? nearestName(String(error), errorNames);
    const remedy = nearest === undefined ? "" : `; did you mean ${nearest}?`;
    throw invalidArgument(
      `error must be the name of one of Kafka's errors, such as NOT_ENOUGH_REPLICAS, but is ${error}${remedy}`,
    );
  }
  return { kind: "fail", errorCode: KafkaError[error], applied };
}

export function delay({ delayMs }: { delayMs: number }): FaultEffect {
  if (!(delayMs >= 0)) throw invalidArgument(`delayMs must be a number of milliseconds, but is ${delayMs}`);
  // JSON has no Infinity.
  return { kind: "delay", delayMs: Math.min(delayMs, Number.MAX_SAFE_INTEGER) };
}

export function ruleOf(
  { api, clientId, count = 1 }: RequestSelector,
  effect: FaultEffect,
): Omit<FaultRule, "id" | "directory"> {
  if (!apiNames.includes(api)) throw invalidArgument(`api must be one of ${apiNames.join(", ")}, but is ${api}`);
  if (count !== Infinity && !(Number.isInteger(count) && count > 0)) {
    throw invalidArgument(`count must be a positive whole number or Infinity, but is ${count}`);
  }
  return { api, clientId, count: count === Infinity ? undefined : count, effect };
}

/** The id is not public. The HTTP API names the fault by it. */
export function faultOf(
  { faultsDir }: ClusterFacts,
  id: number,
  clear: () => Promise<void>,
): RequestFault & { id: number } {
  return { id, hits: () => hitsOf(directoryOf(faultsDir, id)), clear };
}
