// Version 3: one record, from its JSON to its receipt. Source: ProduceAction, ProduceRequest.
import { HttpError } from "@moldau/services-kit";
import { httpErrorOf } from "../api/errors";
import type { Asked } from "../api/operation";
import {
  anything,
  checked,
  index,
  integer,
  list,
  object,
  type ObjectOf,
  oneOf,
  optional,
  type Shape,
  text,
  type ValueOf,
} from "../api/shape";
import { encoded, type Part, plainEncoders, timeOf } from "../records/formats";
import { fieldsOf } from "../records/json-text";
import { strategies, type Writer } from "../records/schemas";

const data = object({
  type: optional(oneOf(["BINARY", "JSON", "STRING", "AVRO", "JSONSCHEMA", "PROTOBUF"])),
  subject: optional(text),
  subject_name_strategy: optional(oneOf(strategies)),
  schema_id: optional(index),
  schema_version: optional(index),
  schema: optional(text),
  data: optional(anything),
});

export const recordFields = {
  partition_id: optional(index),
  headers: optional(list(object({ name: text, value: optional(text) }))),
  key: optional(data),
  value: optional(data),
  timestamp: optional(text),
};

const written = object({
  type: text,
  subject: optional(text),
  schema_id: optional(integer),
  schema_version: optional(integer),
  size: integer,
});

export const receiptFields = {
  cluster_id: text,
  topic_name: text,
  partition_id: integer,
  offset: integer,
  timestamp: text,
  key: optional(written),
  value: optional(written),
};

export type Outcome = ObjectOf<typeof receiptFields> | HttpError;

/**
 * Resolves when the producer has the record, so that a caller who awaits each keeps their order; `outcome` follows when the cluster has
 * answered. Neither rejects.
 */
export async function submit(
  asked: Asked,
  json: string,
  shape: Shape<ObjectOf<typeof recordFields>>,
): Promise<{ outcome: Promise<Outcome> }> {
  try {
    const record = checked(shape, parsed(json));
    const fields = fieldsOf(json);
    const key = record.key ? await partOf(asked, "key", record.key, fields) : undefined;
    const value = record.value ? await partOf(asked, "value", record.value, fields) : undefined;
    const timestampMs = record.timestamp ? timeOf(record.timestamp) : Date.now();
    const sent = asked.clients.send({
      topic: asked.params.topic_name!,
      partition: record.partition_id ?? undefined,
      key: key?.bytes ?? null,
      value: value?.bytes ?? null,
      headers: record.headers?.map(({ name, value: base64 }) => ({
        name,
        value: encoded(JSON.stringify(base64), plainEncoders.BINARY, "a header's value"),
      })),
      timestampMs,
    });
    const receipt = sent.then(({ partition, offset }) => ({
      cluster_id: asked.params.cluster_id!,
      topic_name: asked.params.topic_name!,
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

async function partOf(asked: Asked, part: Part, given: ValueOf<typeof data>, fields: ReadonlyMap<string, string>) {
  const { encode, type, subject, id, version } = await writerOf(asked, part, given);
  const bytes = encoded(fieldsOf(fields.get(part)!).get("data"), encode, `${part}/data`);
  return { bytes, written: { type, subject, schema_id: id, schema_version: version, size: bytes?.length ?? 0 } };
}

function writerOf({ clients, params }: Asked, part: Part, given: ValueOf<typeof data>): Writer | Promise<Writer> {
  const type = given.type ?? undefined;
  const choice = {
    id: given.schema_id ?? undefined,
    version: given.schema_version ?? undefined,
    schema: given.schema ?? undefined,
  };
  const naming = { subject: given.subject ?? undefined, strategy: given.subject_name_strategy ?? undefined };
  const count = (values: object): number => Object.values(values).filter((each) => each !== undefined).length;
  const refuse = (problem: string) => new HttpError(400, `${part}: ${problem}`);
  if (type === "BINARY" || type === "JSON" || type === "STRING") {
    if (count(choice) + count(naming) > 0) throw refuse(`the type ${type} has no schema and no subject`);
    return { type, encode: plainEncoders[type] };
  }
  if (count(choice) > 1) throw refuse("give only one of schema_id, schema_version and schema");
  if (count(naming) > 1) throw refuse("give subject or subject_name_strategy, not both");
  if (choice.schema !== undefined && type === undefined) throw refuse("schema needs a type");
  return clients.schemas.writer({ topic: params.topic_name!, part, type, ...choice, ...naming });
}
