// Version 2: produce. Source: AbstractProduceAction, which answers 200 even if no record was written.
import { HttpError, Reply } from "@moldau/services-kit";
import { Code, httpErrorOf } from "../api/errors";
import { numberIn, topicOf } from "../api/look-up";
import { type Asked, operation } from "../api/operation";
import { anything, index, integer, list, object, optional, type Shape, text, type ValueOf } from "../api/shape";
import { type Encode, encoded, type Part, plainEncoders } from "../records/formats";
import { fieldsOf, partsOf } from "../records/json-text";
import { formatOf } from "./media-types";

const RECORDS_MAX = 50_000;

const schemaId: Shape<number | string> = { schema: { type: ["integer", "string"], minimum: 0, pattern: "^\\d+$" } };
const body = object({
  records: list(object({ key: optional(anything), value: optional(anything), partition: optional(index) }), {
    minItems: 1,
    maxItems: RECORDS_MAX,
  }),
  key_schema: optional(text),
  key_schema_id: optional(schemaId),
  value_schema: optional(text),
  value_schema_id: optional(schemaId),
});
const outcome = object({
  partition: optional(integer),
  offset: optional(integer),
  error_code: optional(integer),
  error: optional(text),
});
const answers = object({
  offsets: list(outcome),
  key_schema_id: optional(integer),
  value_schema_id: optional(integer),
});

type Request = Asked<ValueOf<typeof body>>;

export const produceOperations = [
  operation({
    method: "POST",
    path: "/topics/{topic_name}",
    summary: "Produce to a topic",
    formatIn: "request",
    body,
    answers,
    handle: (asked) => produce(asked),
  }),
  operation({
    method: "POST",
    path: "/topics/{topic_name}/partitions/{partition_id}",
    summary: "Produce to a partition",
    formatIn: "request",
    body,
    answers,
    handle: (asked) => produce(asked, numberIn(asked, "partition_id")),
  }),
];

async function produce(asked: Request, partition?: number): Promise<ValueOf<typeof answers> | Reply> {
  const keys = await writerOf(asked, "key");
  const values = await writerOf(asked, "value");
  // All are encoded before one is sent: a request with a mistake writes nothing.
  const records = partsOf(fieldsOf(asked.raw.text).get("records")!).map((json, i) => {
    const fields = fieldsOf(json);
    return {
      topic: asked.params.topic_name!,
      partition: asked.body.records[i]!.partition ?? partition,
      key: encoded(fields.get("key"), keys.encode, `records/${i}/key`),
      value: encoded(fields.get("value"), values.encode, `records/${i}/value`),
    };
  });
  const ends = await Promise.allSettled(records.map((record) => asked.clients.send(record)));
  const failures: HttpError[] = [];
  const offsets = ends.map((end) => {
    if (end.status === "fulfilled") return { ...end.value, error_code: null, error: null };
    const error = httpErrorOf(end.reason, "v2");
    failures.push(error);
    return { partition: null, offset: null, error_code: recordCodeOf(error), error: error.message };
  });
  const result = { offsets, key_schema_id: keys.id ?? null, value_schema_id: values.id ?? null };
  const [first] = failures;
  if (first === undefined) return result;
  // Kafka has one error for both.
  const lacksPartition = first.code === Code.NO_TOPIC && (await topicOf(asked).catch(() => undefined)) !== undefined;
  return Reply.json(first.status, {
    error_code: lacksPartition ? Code.NO_PARTITION : first.code,
    message: `${failures.length} of ${records.length} records failed, the first with: ${first.message}`,
    ...result,
  });
}

/** Clients know four codes for a single record. */
function recordCodeOf({ code }: HttpError): number {
  return [Code.NOT_LOGGED_IN, Code.NOT_ALLOWED, Code.KAFKA_RETRIABLE].find((each) => each === code) ?? Code.KAFKA;
}

async function writerOf(asked: Request, part: Part): Promise<{ encode: Encode; id?: number }> {
  const format = formatOf(asked.request.headers["content-type"]);
  const type = format.toUpperCase() as Uppercase<typeof format>;
  if (type === "BINARY" || type === "JSON") return { encode: plainEncoders[type] };
  const id = asked.body[`${part}_schema_id`] ?? undefined;
  const schema = asked.body[`${part}_schema`] ?? undefined;
  const place = { topic: asked.params.topic_name!, part };
  if (id !== undefined) return asked.clients.schemas.writer({ id: Number(id), ...place });
  if (schema !== undefined) return asked.clients.schemas.writer({ schema, type, ...place });
  return {
    encode() {
      const code = part === "key" ? Code.KEY_SCHEMA_MISSING : Code.VALUE_SCHEMA_MISSING;
      throw new HttpError(code, `the format ${format} needs ${part}_schema or ${part}_schema_id`);
    },
  };
}
