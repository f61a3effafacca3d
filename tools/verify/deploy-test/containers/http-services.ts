import assert from "node:assert/strict";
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
