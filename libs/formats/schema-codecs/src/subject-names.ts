import { CodecError } from "./codec-error";

/** Confluent's TopicNameStrategy (`orders-value`), RecordNameStrategy (`shop.Order`) and TopicRecordNameStrategy (`orders-shop.Order`). */
export type SubjectStrategy = "topic" | "record" | "topic-record";

export function subjectName(
  strategy: SubjectStrategy,
  { topic, isKey }: { readonly topic: string; readonly isKey: boolean },
  recordName: string | undefined,
): string {
  if (strategy === "topic") return `${topic}-${isKey ? "key" : "value"}`;
  if (recordName !== undefined) return strategy === "record" ? recordName : `${topic}-${recordName}`;
  const needed = "an Avro record, a Protobuf message or a JSON Schema with a title";
  throw new CodecError("schema", `the subject is named after the record, which needs ${needed}`);
}
