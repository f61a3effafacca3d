// With --zookeeper, Kafka's kafka-configs sets both SCRAM mechanisms of a user in one call, and needs no running broker.
import { parseArgs } from "node:util";
import { SCRAM_ITERATIONS_MAX, SCRAM_ITERATIONS_MIN, type ScramMechanism } from "@moldau/sasl";
import { Rejection } from "./given";

export interface ScramChange {
  readonly connect: string;
  readonly name: string;
  readonly passwords: readonly { mechanism: ScramMechanism; password: string; iterations: number }[];
  /** The arguments for the call's other changes, such as quotas, if it has any. */
  readonly remaining: readonly string[] | undefined;
}

const CREDENTIAL = /(SCRAM-SHA-(?:256|512))\s*=\s*\[(?:iterations=(-?\d+),)?password=([^\]]*)\]\s*,?\s*/g;
const VALUE_FLAGS = ["zookeeper", "entity-type", "entity-name", "user", "add-config", "delete-config"];

/** Returns undefined unless the arguments add SCRAM credentials through ZooKeeper. @throws Rejection */
export function scramChangeOf(args: readonly string[]): ScramChange | undefined {
  const options = Object.fromEntries(VALUE_FLAGS.map((flag) => [flag, { type: "string" } as const]));
  const { values } = parseArgs({ args: [...args], options, strict: false });
  const { zookeeper: connect, "add-config": added, "delete-config": deleted } = values;
  const name = values["entity-type"] === "users" ? values["entity-name"] : values.user;
  if (!values.alter || typeof connect !== "string" || typeof name !== "string" || typeof added !== "string") return;
  const passwords = [...added.matchAll(CREDENTIAL)].map(([, mechanism, count = "-1", password]) => {
    const iterations = count === "-1" ? SCRAM_ITERATIONS_MIN : Number(count);
    if (iterations < SCRAM_ITERATIONS_MIN || iterations > SCRAM_ITERATIONS_MAX) {
      throw new Rejection(`${mechanism}: iterations must be from ${SCRAM_ITERATIONS_MIN} to ${SCRAM_ITERATIONS_MAX}`);
    }
    return { mechanism: mechanism as ScramMechanism, password: password!, iterations };
  });
  if (passwords.length === 0) return;
  const others = added.replace(CREDENTIAL, "").replace(/,\s*$/, "");
  const changes = [...(others ? ["--add-config", others] : []), ...(deleted ? ["--delete-config", `${deleted}`] : [])];
  const remaining = changes.length > 0 ? ["--zookeeper", connect, "--alter", "--user", name, ...changes] : undefined;
  return { connect, name, passwords, remaining };
}
