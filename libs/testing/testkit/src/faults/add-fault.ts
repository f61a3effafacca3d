import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { KafkaError, nearestName } from "@moldau/base";
import type { RequestFault, RequestSelector, TestCluster } from "../api";
import { invalidArgument } from "../check-arguments";
import type { ClusterControl } from "../control";
import { apiNames } from "./error-responses";
import { type FaultEffect, hitsOf } from "./fault-rule";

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

export async function addFault(
  { control, dataDir }: { control: ClusterControl; dataDir: string },
  { api, clientId, count = 1 }: RequestSelector,
  effect: FaultEffect,
): Promise<RequestFault> {
  if (!apiNames.includes(api)) throw invalidArgument(`api must be one of ${apiNames.join(", ")}, but is ${api}`);
  if (count !== Infinity && !(Number.isInteger(count) && count > 0)) {
    throw invalidArgument(`count must be a positive whole number or Infinity, but is ${count}`);
  }
  const id = randomUUID();
  const directory = join(dataDir, "faults", id);
  const rule = { id, api, clientId, count: count === Infinity ? undefined : count, effect, directory };
  await control.addFault(rule);
  return { hits: () => hitsOf(rule), clear: () => control.removeFault(id) };
}
