// Version 3: one record, from its JSON to its receipt. Source: ProduceAction, ProduceRequest.
import { HttpError, validateBody } from "@moldau/services-kit";
import { nullish, type Static, strictObject, stringEnum, type TObject, Type } from "@moldau/validation";
import { httpErrorOf } from "../api/errors";
import type { RequestContext, SchemaOf } from "../api/operation";
import { anything, index, integer, text } from "../api/fields";
import { encoded, type Part, plainEncoders, timeOf } from "../records/formats";
import { fieldsOf } from "../records/json-text";
import { strategies, type Writer } from "../records/schemas";

const data = strictObject({
  type: nullish(stringEnum(["BINARY", "JSON", "STRING", "AVRO", "JSONSCHEMA", "PROTOBUF"])),
  subject: nullish(text),
  subject_name_strategy: nullish(stringEnum(strategies)),
  schema_id: nullish(index),
  schema_version: nullish(index),
  schema: nullish(text),
  data: nullish(anything),
});

export const recordFields = {
  partition_id: nullish(index),
  headers: nullish(Type.Array(strictObject({ name: text, value: nullish(text) }))),
  key: nullish(data),
  value: nullish(data),
  timestamp: nullish(text),
};

const written = strictObject({
  type: text,
  subject: nullish(text),
  schema_id: nullish(integer),
  schema_version: nullish(integer),
  size: integer,
});

export const receiptFields = {
  cluster_id: text,
  topic_name: text,
  partition_id: integer,
  offset: integer,
  timestamp: text,
  key: nullish(written),
  value: nullish(written),
};

export type Outcome = Static<TObject<typeof receiptFields>> | HttpError;

/**
 * Resolves when the producer has accepted the record, so that awaiting each call preserves the order. `outcome`
 * resolves when the cluster has responded. Neither promise rejects.
 */
export async function submit(
  ctx: RequestContext,
  json: string,
  schema: SchemaOf<Static<TObject<typeof recordFields>>>,
): Promise<{ outcome: Promise<Outcome> }> {
  try {
    const record = validateBody(schema, parsed(json));
    const fields = fieldsOf(json);
    const key = record.key ? await partOf(ctx, "key", record.key, fields) : undefined;
    const value = record.value ? await partOf(ctx, "value", record.value, fields) : undefined;
    const timestampMs = record.timestamp ? timeOf(record.timestamp) : Date.now();
    const sent = ctx.clients.send(
      {
        topic: ctx.params.topic_name!,
        partition: record.partition_id ?? undefined,
        key: key?.bytes ?? null,
        value: value?.bytes ?? null,
        headers: record.headers?.map(({ name, value: base64 }) => ({
          name,
          value: encoded(JSON.stringify(base64), plainEncoders.BINARY, "a header's value"),
        })),
        timestampMs,
      },
      ctx,
    );
    const receipt = sent.then(({ partition, offset }) => ({
      cluster_id: ctx.params.cluster_id!,
      topic_name: ctx.params.topic_name!,
      partition_id: partition,
      offset,
      timestamp: new Date(timestampMs).toISOString(),
      key: key?.written,
      value: value?.written,
    }));
    return { outcome: receipt.catch((error: unknown) => httpErrorOf(error, "v3")) };
  } catch (error) {
    return { outcome: Promise.resolve(httpErrorOf(error, "v3")) };
  }
}

function parsed(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch (error) {
    throw new HttpError(400, `the record is not JSON: ${(error as Error).message}`);
  }
}

async function partOf(
  ctx: RequestContext,
  part: Part,
  given: Static<typeof data>,
  fields: ReadonlyMap<string, string>,
) {
  const { encode, type, subject, id, version } = await writerOf(ctx, part, given);
  const bytes = encoded(fieldsOf(fields.get(part)!).get("data"), encode, `${part}/data`);
  return { bytes, written: { type, subject, schema_id: id, schema_version: version, size: bytes?.length ?? 0 } };
}

function writerOf(
  { clients, params, trace }: RequestContext,
  part: Part,
  given: Static<typeof data>,
): Writer | Promise<Writer> {
  const type = given.type ?? undefined;
  const choice = {
    id: given.schema_id ?? undefined,
    version: given.schema_version ?? undefined,
    schema: given.schema ?? undefined,
  };
  const naming = { subject: given.subject ?? undefined, strategy: given.subject_name_strategy ?? undefined };
  const count = (values: object): number => Object.values(values).filter((each) => each !== undefined).length;
  const invalid = (problem: string) => new HttpError(400, `${part}: ${problem}`);
  if (type === "BINARY" || type === "JSON" || type === "STRING") {
    if (count(choice) + count(naming) > 0) throw invalid(`the type ${type} has no schema and no subject`);
    return { type, encode: plainEncoders[type] };
  }
  if (count(choice) > 1) throw invalid("specify only one of schema_id, schema_version and schema");
  if (count(naming) > 1) throw invalid("specify subject or subject_name_strategy, not both");
  if (choice.schema !== undefined && type === undefined) throw invalid("schema needs a type");
  return clients.schemas.writer({ topic: params.topic_name!, part, type, ...choice, ...naming }, { trace });
}
