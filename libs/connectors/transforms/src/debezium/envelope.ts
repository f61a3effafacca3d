import { type ConnectRecord, isStruct, type Struct, type StructSchema } from "@moldau/connect";

export const DEBEZIUM_PACKAGE = "io.debezium.transforms";

/** A change event. */
export interface Envelope {
  readonly schema: StructSchema | undefined;
  readonly value: Struct;
}

/**
 * Returns undefined for other records, such as heartbeats. Debezium recognizes an event by the name of its schema. Events without a schema are
 * recognized here too, by their fields, so that the transforms also work in a sink that reads plain JSON.
 */
export function envelopeOf({ valueSchema: schema, value }: ConnectRecord): Envelope | undefined {
  if (!isStruct(value)) return undefined;
  if (schema) return schema.type === "struct" && schema.name?.endsWith(".Envelope") ? { schema, value } : undefined;
  return typeof value.op === "string" && isStruct(value.source) ? { schema, value } : undefined;
}
