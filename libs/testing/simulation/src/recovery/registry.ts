// The decisions of the real schema registry, on the simulated cluster's `_schemas`.
import { buildBatch } from "@moldau/record-batch";
import { changeOf, register, RegisteredSchemas } from "@moldau/schemas";
import type { Cluster } from "./cluster";
import { check } from "./model";
import { append, readAll } from "./requests";

export const SCHEMAS_TOPIC = "_schemas";

/** Returns the id of a new schema. */
export async function registerSchema(cluster: Cluster, request: { subject: string; schema: string }): Promise<number> {
  const { result, writes } = register(await load(cluster), request);
  const records = writes.map(({ key, value }) => ({
    key: Buffer.from(key),
    value: Buffer.from(value!),
    timestamp: Date.now(),
  }));
  await append(cluster, SCHEMAS_TOPIC, buildBatch({ records }));
  return result.id;
}

/** By id. */
export async function registeredSchemas(cluster: Cluster): Promise<Map<number, string>> {
  const schemas = await load(cluster);
  const all = schemas.subjectNames().flatMap((subject) => schemas.versionsOf(subject));
  return new Map(all.map(({ id, schema }) => [id, schema]));
}

async function load(cluster: Cluster): Promise<RegisteredSchemas> {
  const schemas = new RegisteredSchemas();
  const records = await readAll(cluster, SCHEMAS_TOPIC, 0);
  check(records !== undefined, "unrepaired", `${SCHEMAS_TOPIC} has a damaged object`);
  for (const record of records!) {
    const change = changeOf(record);
    if (change) schemas.apply(change);
  }
  return schemas;
}
