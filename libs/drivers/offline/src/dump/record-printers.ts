import {
  type FieldJson,
  groupRecords,
  messageJson,
  readConsumerProtocolAssignment,
  readConsumerProtocolSubscription,
  Reader,
  readMetadataRecord,
  recordShapes,
  shareRecords,
  textJson,
  transactionRecords,
  type FieldShape,
} from "@moldau/protocol";
import { OfflineError } from "../errors";
import { secretsAsJson } from "../secrets";

export interface PrintedRecord {
  readonly key?: string;
  readonly payload?: string;
}

/** Formats the contents of records. */
export type RecordPrinter = (record: {
  offset: number;
  key: Uint8Array | null;
  value: Uint8Array | null;
}) => PrintedRecord;

const shapes: Readonly<Record<string, readonly FieldShape[]>> = recordShapes;

/** Keys and values as UTF-8, like Kafka's StringDecoder. */
export const asText: RecordPrinter = ({ key, value }) => ({
  ...(key === null ? {} : { key: textOf(key) }),
  ...(value === null ? {} : { payload: textOf(value) }),
});

/** Kafka's built-in decoders for a single value, by simple class name. */
const decoders: ReadonlyMap<string, (bytes: Uint8Array) => string> = new Map([
  ["StringDecoder", textOf],
  ["DefaultDecoder", (bytes) => bufferOf(bytes).toString("hex")],
  ["IntegerDecoder", (bytes) => String(bufferOf(bytes).readInt32BE(0))],
  ["LongDecoder", (bytes) => String(bufferOf(bytes).readBigInt64BE(0))],
]);

/**
 * Kafka's Decoder classes by name, with or without package. Others would need a JVM.
 * @throws OfflineError with the list of supported decoders
 */
export function printerOf(keyDecoder: string, valueDecoder: string): RecordPrinter {
  const [readKey, readValue] = [keyDecoder, valueDecoder].map((name) => {
    const decoder = decoders.get(name.slice(name.lastIndexOf(".") + 1));
    if (decoder === undefined) {
      throw new OfflineError(
        `the decoder ${name} is a Java class, which is not supported; use one of ${[...decoders.keys()].join(", ")}`,
      );
    }
    return decoder;
  });
  return ({ key, value }) => ({
    ...(key === null ? {} : { key: readKey!(key) }),
    ...(value === null ? {} : { payload: readValue!(value) }),
  });
}

interface KeyedRecord {
  type: number;
  name: string;
  key: unknown;
  value: unknown;
  valueVersion: number;
}

/**
 * Returns the printer for a coordinator's topic, whose keys begin with the record's type. `read` returns null for an unknown
 * type. `replace` may supply a function that prints some fields of a record type in its own way.
 */
function keyedPrinter(
  read: (key: Uint8Array, value: Uint8Array | null) => KeyedRecord | null,
  replace?: (name: string) => FieldJson | undefined,
): RecordPrinter {
  return ({ offset, key, value }) => {
    if (key === null) {
      throw new OfflineError(
        `Failed to decode message at offset ${offset} using the specified decoder (message had a missing key)`,
      );
    }
    try {
      const record = read(key, value);
      if (record === null) {
        return { key: `Unknown record type ${bufferOf(key).readInt16BE(0)} at offset ${offset}, skipping.` };
      }
      const keyJson = messageJson(shapes[`${record.name}Key`]!, record.key, 0);
      if (record.value === null) return { key: `{"type":"${record.type}","data":${keyJson}}`, payload: "<DELETE>" };
      const version = record.valueVersion;
      const valueJson = messageJson(shapes[`${record.name}Value`]!, record.value, version, replace?.(record.name));
      return {
        key: `{"type":"${record.type}","data":${keyJson}}`,
        payload: `{"version":"${version}","data":${valueJson}}`,
      };
    } catch (error) {
      return { key: `Error at offset ${offset}, skipping. ${(error as Error).message}` };
    }
  };
}

/** Records of `__consumer_offsets`, including the subscriptions and assignments of classic consumer groups. */
export const asGroupRecord: RecordPrinter = keyedPrinter(
  (key, value) => groupRecords.read(key, value) as KeyedRecord | null,
  (name) => {
    if (name !== "GroupMetadata") return undefined;
    let isConsumer = false;
    return (field, value) => {
      if (field.name === "protocolType") isConsumer = value === "consumer";
      if (!isConsumer) return undefined;
      if (field.name === "subscription") {
        return embedded(value, readConsumerProtocolSubscription, recordShapes.ConsumerProtocolSubscription);
      }
      if (field.name === "assignment") {
        return embedded(value, readConsumerProtocolAssignment, recordShapes.ConsumerProtocolAssignment);
      }
      return undefined;
    };
  },
);

/** A versioned message in a bytes field; undefined if it cannot be read. */
function embedded(
  value: unknown,
  read: (reader: Reader, version: number) => unknown,
  shape: readonly FieldShape[],
): string | undefined {
  try {
    const reader = new Reader(value as Uint8Array);
    const version = reader.int16();
    return messageJson(shape, read(reader, version), version);
  } catch {
    return undefined;
  }
}

/** Source: TransactionState of Kafka's transaction coordinator. */
const transactionStates = [
  "Empty",
  "Ongoing",
  "PrepareCommit",
  "PrepareAbort",
  "CompleteCommit",
  "CompleteAbort",
  "Dead",
  "PrepareEpochFence",
];

/** Records of `__transaction_state`, with the names of the states. */
export const asTransactionRecord: RecordPrinter = keyedPrinter(
  (key, value) => transactionRecords.read(key, value) as KeyedRecord | null,
  () => (field, value) => {
    const name = field.name === "transactionStatus" ? transactionStates[Number(value)] : undefined;
    return name === undefined ? undefined : JSON.stringify(name);
  },
);

/** Records of `__share_group_state`. */
export const asShareRecord: RecordPrinter = keyedPrinter(
  (key, value) => shareRecords.read(key, value) as KeyedRecord | null,
);

/** Records of `__cluster_metadata-0`, which have no keys. */
export const asMetadataRecord: RecordPrinter = ({ offset, value }) => {
  try {
    return { payload: metadataJson(value ?? new Uint8Array(0)) };
  } catch (error) {
    return { payload: `Error at ${offset}, skipping. ${(error as Error).message}` };
  }
};

/** A framed metadata record in the format of Kafka's tools, but without secrets. @throws ProtocolError */
export function metadataJson(bytes: Uint8Array): string {
  const { name, version, value } = readMetadataRecord(bytes);
  const type = name.replace(/[A-Z]/g, (letter, at: number) => (at === 0 ? letter : `_${letter}`)).toUpperCase();
  return `{"type":${textJson(type)},"version":${version},"data":${messageJson(shapes[name]!, value, version, secretsAsJson)}}`;
}

function textOf(bytes: Uint8Array): string {
  return bufferOf(bytes).toString("utf8");
}

function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
