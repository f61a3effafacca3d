// ASSERT TOPIC and ASSERT SCHEMA, with which scripts wait for what they need.
import { setTimeout as delay } from "node:timers/promises";
import { SchemaRegistryError } from "@moldau/serdes";
import { HttpError } from "@moldau/services-kit";
import { type Duration, nearest, SqlError, type StatementOf } from "@moldau/sql";
import type { Entity, StatementContext } from "./statement-context";

const TIMEOUT_MS_DEFAULT = 1_000;
export const ASSERT_TIMEOUT_MS_MAX = 300_000;
const POLL_MS = 100;
const topicProperties = ["PARTITIONS", "REPLICAS"];

export async function assertTopic(statement: StatementOf<"assertTopic">, context: StatementContext): Promise<Entity> {
  const { exists, topic, properties, timeout } = statement;
  const { node, caller } = context;
  for (const { name } of properties) {
    if (topicProperties.includes(name.text.toUpperCase())) continue;
    throw new SqlError(
      "ASSERT TOPIC checks only PARTITIONS and REPLICAS.",
      name.at,
      nearest(name.text, topicProperties),
    );
  }
  await node.authorizer.require(caller, "describe", [topic.text]);
  await awaitAssertion(timeout, context, async () => {
    const found = await node.clients.of(caller).ports.topics.describe(topic.text);
    if (found === undefined) return exists ? `The topic ${topic.text} does not exist.` : undefined;
    if (!exists) return `The topic ${topic.text} exists.`;
    for (const { name, value } of properties) {
      const key = name.text.toLowerCase() as "partitions" | "replicas";
      if (found[key] !== value.value) return `The topic ${topic.text} has ${found[key]} ${key}, not ${value.text}.`;
    }
    return undefined;
  });
  return { "@type": "assert_topic", topicName: topic.text, exists };
}

export async function assertSchema(statement: StatementOf<"assertSchema">, context: StatementContext): Promise<Entity> {
  const { exists, id, timeout } = statement;
  const subject = statement.subject?.text;
  const { registry } = context.node.clients.of(context.caller);
  if (registry === undefined) throw new SqlError("ASSERT SCHEMA needs a registry; set ksql.schema.registry.url.");
  const lookUp = async (): Promise<boolean> => {
    if (id === undefined) return (await registry.versions(subject!)).length > 0;
    const subjects = await registry.request<string[]>("GET", `/schemas/ids/${id}/subjects`);
    return subject === undefined || subjects.includes(subject);
  };
  const name = [subject !== undefined && `the subject ${subject}`, id !== undefined && `the id ${id}`].filter(Boolean);
  await awaitAssertion(timeout, context, async () => {
    const isFound = await lookUp().catch((error: unknown) => {
      if (error instanceof SchemaRegistryError && error.status === 404) return false;
      throw error;
    });
    return isFound === exists
      ? undefined
      : `A schema with ${name.join(" and ")} ${isFound ? "exists" : "does not exist"}.`;
  });
  return { "@type": "assert_schema", subject: subject ?? null, id: id ?? null, exists };
}

/** `findProblem` resolves with why the assertion does not hold yet. */
async function awaitAssertion(
  timeout: Duration | undefined,
  { signal }: StatementContext,
  findProblem: () => Promise<string | undefined>,
): Promise<void> {
  if (timeout !== undefined && timeout.ms > ASSERT_TIMEOUT_MS_MAX) {
    throw new SqlError(`The timeout can be at most ${ASSERT_TIMEOUT_MS_MAX / 1000} seconds.`, timeout.at);
  }
  for (const deadlineMs = performance.now() + (timeout?.ms ?? TIMEOUT_MS_DEFAULT); ; await delay(POLL_MS)) {
    const problem = await findProblem();
    if (problem === undefined) return;
    if (performance.now() >= deadlineMs || signal.aborted) throw new HttpError(41700, problem);
  }
}
