// Translates the group properties of Kafka's Java consumer, such as group.protocol, into the options of Moldau's consumer.
import type { ConsumerOptions } from "@moldau/client";
import { ToolError } from "../tool-error";

/** Keys that are invalid with the other protocol. Source: org.apache.kafka.clients.consumer.ConsumerConfig. */
const unsupported = {
  classic: ["group.remote.assignor"],
  consumer: ["partition.assignment.strategy", "heartbeat.interval.ms", "session.timeout.ms"],
} as const;

/** Group settings from a consumer's properties; rejects conflicts with Kafka's error texts. */
export function groupSettings(
  properties: ReadonlyMap<string, string>,
): Pick<
  ConsumerOptions,
  "groupProtocol" | "groupInstanceId" | "serverAssignor" | "sessionTimeoutMs" | "heartbeatIntervalMs"
> {
  const named = properties.get("group.protocol") ?? "classic";
  const groupProtocol = named.toLowerCase();
  if (groupProtocol !== "classic" && groupProtocol !== "consumer") {
    throw new ToolError(
      `Invalid value ${named} for configuration group.protocol: String must be one of: (case insensitive) CLASSIC, CONSUMER`,
    );
  }
  // A blank value counts as unset.
  const valueOf = (key: string): string | undefined => properties.get(key)?.trim() || undefined;
  const given = unsupported[groupProtocol].filter((key) => valueOf(key) !== undefined);
  if (given.length > 0) {
    throw new ToolError(`${given.join(", ")} cannot be set when group.protocol=${groupProtocol.toUpperCase()}`);
  }
  const strategy = valueOf("partition.assignment.strategy");
  if (strategy !== undefined && !strategy.split(",").some((name) => /(?:^|\.)RangeAssignor$/.test(name.trim()))) {
    throw new ToolError(`partition.assignment.strategy: this client supports only RangeAssignor, not ${strategy}`);
  }
  const number = (key: string): number | undefined => {
    const text = valueOf(key);
    if (text === undefined) return undefined;
    if (Number.isNaN(Number(text)))
      throw new ToolError(`Invalid value ${text} for configuration ${key}: Not a number of type INT`);
    return Number(text);
  };
  return {
    groupProtocol,
    groupInstanceId: properties.get("group.instance.id"),
    serverAssignor: valueOf("group.remote.assignor"),
    sessionTimeoutMs: number("session.timeout.ms"),
    heartbeatIntervalMs: number("heartbeat.interval.ms"),
  };
}
