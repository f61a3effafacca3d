import assert from "node:assert/strict";
import { eventually } from "../../../support/cluster";
import { ask, type HttpOptions } from "../sandbox/http";

/** Writes an Avro record to an existing topic through the REST proxy, which has to register its schema on the way. */
export async function produceWithSchema(
  { rest, registry, topic }: { rest: string; registry: string; topic: string },
  options: HttpOptions = {},
): Promise<void> {
  const body = { value_schema: '"string"', records: [{ value: "tea" }] };
  const answer = await ask(`${rest}/topics/${topic}`, { body, type: "application/vnd.kafka.avro.v2+json", ...options });
  assert.match(answer, /"offset":\d/);
  assert.match(await ask(`${registry}/subjects`, options), new RegExp(`"${topic}-value"`));
}

/** Lets a connector write five generated records, and counts them with SQL. */
export async function generateAndCount(
  { connect, sql }: { connect: string; sql: string },
  options: HttpOptions = {},
): Promise<void> {
  const config = {
    "connector.class": "DatagenConnector",
    "kafka.topic": "visits",
    quickstart: "pageviews",
    iterations: "5",
    "max.interval": "0",
    "value.converter": "org.apache.kafka.connect.json.JsonConverter",
    "value.converter.schemas.enable": "false",
    "topic.creation.default.partitions": "1",
    "topic.creation.default.replication.factor": "-1",
  };
  await eventually(() => ask(`${connect}/connectors/visits/config`, { method: "PUT", body: config, ...options }));
  const body = { sql: "SELECT COUNT(*) FROM visits;" };
  await eventually(async () => assert.match(await ask(`${sql}/query-stream`, { body, ...options }), /\[5\]/));
}
