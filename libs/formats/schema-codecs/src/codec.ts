/**
 * How data is represented in a program.
 * - `value`: JavaScript's own types, such as `Date` and `Uint8Array`; Protobuf messages as @bufbuild/protobuf has them.
 * - `json`: plain JSON. Longer numbers are `bigint` or `ExactNumber`, which `parseJson` and `printJson` keep exact.
 * - `avro-json`: like `json`, but Avro data has the JSON encoding of Avro's specification, as in Confluent's tools.
 */
export type Form = "value" | "json" | "avro-json";

/** A schema with the texts of all that it refers to, each after those that it uses. */
export interface SchemaSource {
  /** `AVRO` (the default), `JSON` or `PROTOBUF`. */
  readonly schemaType?: string;
  readonly schema: string;
  readonly references?: readonly { readonly name: string; readonly schema: string }[];
}

/**
 * How a Protobuf record counts nested messages if the schema's text declares the entry message of a map. Confluent's
 * serializers count that message. The upgrade guide describes records that were written without counting it.
 */
export type MessageIndexes = "with-map-entries" | "without-map-entries";

/** What a reader knows about the message of a Protobuf record. */
export interface MessageHints {
  readonly messageIndexes?: MessageIndexes | undefined;
  readonly reader?: Codec | undefined;
  /** Called once for each message whose records are valid in both numberings, if no hint decides between them. */
  readonly onAmbiguous?: ((warning: string) => void) | undefined;
}

/** A schema that is ready for data. All methods here and in `Codec` throw `CodecError`. */
export interface CompiledSchema {
  /** The codec of a Protobuf message, by its name or its path; the first by default. Other schemas have only one. */
  codec(message?: string | readonly number[]): Codec;
  /** Protobuf: the codec for a record with this path and payload. */
  codecOfRecord?(path: readonly number[], payload: Uint8Array, hints?: MessageHints): Codec;
  /** Whether records say which of its messages they hold. */
  readonly hasMessages: boolean;
}

export interface Codec {
  /** The full name of the record or message, or a JSON Schema's title. */
  readonly name: string | undefined;
  /** Protobuf: the index of the message on each level of its file. */
  readonly path?: readonly number[];
  encode(value: unknown, form?: Form): Uint8Array;
  /** With a `reader`, the value gets that schema's shape: its defaults are filled in, and fields that it lacks are left out. */
  decode(payload: Uint8Array, form?: Form, reader?: Codec): unknown;
  /** Throws unless the payload is exactly one value of the schema. */
  check(payload: Uint8Array): void;
}
