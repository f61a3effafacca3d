// Version 2: produce. Source: AbstractProduceAction. That class returns 200 even if no record was written, whereas this route
// responds with the status of the first failure, and still lists each record's outcome.
import { HttpError, Reply } from "@moldau/services-kit";
import { nullish, type Static, strictObject, Type } from "@moldau/validation";
import { Code, httpErrorOf } from "../api/errors";
import { numberIn, topicOf } from "../api/look-up";
import { type RequestContext, operation } from "../api/operation";
import { anything, index, integer, text } from "../api/fields";
import { type Encode, encoded, type Part, plainEncoders } from "../records/formats";
import { fieldsOf, partsOf } from "../records/json-text";
import { formatOf } from "./media-types";

const RECORDS_MAX = 50_000;

const schemaId = Type.Unsafe<number | string>({ type: ["integer", "string"], minimum: 0, pattern: "^\\d+$" });
const body = strictObject({
  records: Type.Array(strictObject({ key: nullish(anything), value: nullish(anything), partition: nullish(index) }), {
    minItems: 1,
    maxItems: RECORDS_MAX,
  }),
  key_schema: nullish(text),
  key_schema_id: nullish(schemaId),
  value_schema: nullish(text),
  value_schema_id: nullish(schemaId),
});
const outcome = strictObject({
  partition: nullish(integer),
  offset: nullish(integer),
  error_code: nullish(integer),
  error: nullish(text),
});
const responseBody = strictObject({
  offsets: Type.Array(outcome),
  key_schema_id: nullish(integer),
  value_schema_id: nullish(integer),
});

type Request = RequestContext<Static<typeof body>>;

export const produceOperations = [
  operation({
    method: "POST",
    path: "/topics/{topic_name}",
    summary: "Produce to a topic",
    formatIn: "request",
    body,
    responseBody,
    handle: (ctx) => produce(ctx),
  }),
  operation({
    method: "POST",
    path: "/topics/{topic_name}/partitions/{partition_id}",
    summary: "Produce to a partition",
    formatIn: "request",
    body,
    responseBody,
    handle: (ctx) => produce(ctx, numberIn(ctx, "partition_id")),
  }),
];

async function produce(ctx: Request, partition?: number): Promise<Static<typeof responseBody> | Reply> {
  const keys = await writerOf(ctx, "key");
  const values = await writerOf(ctx, "value");
  // All are encoded before one is sent: a request with a mistake writes nothing.
  const records = partsOf(fieldsOf(ctx.raw.text).get("records")!).map((json, i) => {
    const fields = fieldsOf(json);
    return {
      topic: ctx.params.topic_name!,
      partition: ctx.body.records[i]!.partition ?? partition,
      key: encoded(fields.get("key"), keys.encode, `records/${i}/key`),
      value: encoded(fields.get("value"), values.encode, `records/${i}/value`),
    };
  });
  const ends = await Promise.allSettled(records.map((record) => ctx.clients.send(record, ctx)));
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
  // Kafka has the same error for a missing topic and a missing partition.
  const lacksPartition = first.code === Code.NO_TOPIC && (await topicOf(ctx).catch(() => undefined)) !== undefined;
  return Reply.json(first.status, {
    error_code: lacksPartition ? Code.NO_PARTITION : first.code,
    message: `${failures.length} of ${records.length} records failed, the first with: ${first.message}`,
    ...result,
  });
}

/** Reduces an error to one of the four codes that clients know for a single record. */
function recordCodeOf({ code }: HttpError): number {
  return [Code.UNAUTHENTICATED, Code.UNAUTHORIZED, Code.KAFKA_RETRIABLE].find((each) => each === code) ?? Code.KAFKA;
}

async function writerOf(ctx: Request, part: Part): Promise<{ encode: Encode; id?: number }> {
  const format = formatOf(ctx.request.headers["content-type"]);
  const type = format.toUpperCase() as Uppercase<typeof format>;
  if (type === "BINARY" || type === "JSON") return { encode: plainEncoders[type] };
  const id = ctx.body[`${part}_schema_id`] ?? undefined;
  const schema = ctx.body[`${part}_schema`] ?? undefined;
  const place = { topic: ctx.params.topic_name!, part };
  if (id !== undefined) return ctx.clients.schemas.writer({ id: Number(id), ...place }, ctx);
  if (schema !== undefined) return ctx.clients.schemas.writer({ schema, type, ...place }, ctx);
  return {
    encode() {
      const code = part === "key" ? Code.KEY_SCHEMA_MISSING : Code.VALUE_SCHEMA_MISSING;
      throw new HttpError(code, `the format ${format} needs ${part}_schema or ${part}_schema_id`);
    },
  };
}
