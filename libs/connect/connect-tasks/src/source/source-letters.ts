// A source's record has no bytes until it is converted, so its dead letter holds it in JsonConverter's envelope.
import type { ConnectRecord } from "@moldau/connect";
import { JsonConverter } from "@moldau/connectors-converters";
import type { Letter } from "../connector/dead-letters";
import { jsonOf } from "../connector/failures";
import { converterStep, RecordCodec, type SerializedRecord } from "../connector/record-codec";

const converter = new JsonConverter({ part: "value", hasEnvelope: true, decimalFormat: "BASE64", replacesNull: false });
const step = converterStep("value", "org.apache.kafka.connect.json.JsonConverter", converter);

export const letterCodec = new RecordCodec({ key: step, value: step, header: step });

export function letterOf(record: ConnectRecord): Letter {
  const { topic, partition } = record;
  const timestampMs = isTimestamp(record.timestampMs) ? record.timestampMs : undefined;
  try {
    return { topic, partition, timestampMs, encoding: "json", ...(letterCodec.serialize(record) as SerializedRecord) };
  } catch {
    // The record contradicts its own schema.
    return { topic, partition, timestampMs, encoding: "input", key: jsonOf(record.key), value: jsonOf(record.value) };
  }
}

export function isTimestamp(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}
