// Formats records of the coordinators' topics as JSON. Source: OffsetsMessageFormatter, GroupMetadataMessageFormatter,
// TransactionLogMessageFormatter and ShareGroupStateMessageFormatter, which write no newline between records either.
import type { IncomingRecord } from "@moldau/client";
import {
  type FieldShape,
  messageJson,
  readGroupMetadataKey,
  readGroupMetadataValue,
  readLegacyOffsetCommitKey,
  readOffsetCommitKey,
  readOffsetCommitValue,
  Reader,
  readShareSnapshotKey,
  readShareSnapshotValue,
  readShareUpdateKey,
  readShareUpdateValue,
  readTransactionLogKey,
  readTransactionLogValue,
  recordShapes,
} from "@moldau/protocol";

interface PartDecoder {
  read(reader: Reader, version: number): object;
  shape: readonly FieldShape[];
}

interface RecordType {
  key: PartDecoder;
  value: PartDecoder;
}

const offsetCommitValue: PartDecoder = { read: readOffsetCommitValue, shape: recordShapes.OffsetCommitValue };

/** Record types by formatter; the first two bytes of the key hold the type. */
const kinds: Readonly<Record<string, ReadonlyMap<number, RecordType>>> = {
  OffsetsMessageFormatter: new Map<number, RecordType>([
    [
      0,
      { key: { read: readLegacyOffsetCommitKey, shape: recordShapes.LegacyOffsetCommitKey }, value: offsetCommitValue },
    ],
    [1, { key: { read: readOffsetCommitKey, shape: recordShapes.OffsetCommitKey }, value: offsetCommitValue }],
  ]),
  GroupMetadataMessageFormatter: new Map<number, RecordType>([
    [
      2,
      {
        key: { read: readGroupMetadataKey, shape: recordShapes.GroupMetadataKey },
        value: { read: readGroupMetadataValue, shape: recordShapes.GroupMetadataValue },
      },
    ],
  ]),
  ShareGroupStateMessageFormatter: new Map<number, RecordType>([
    [
      0,
      {
        key: { read: readShareSnapshotKey, shape: recordShapes.ShareSnapshotKey },
        value: { read: readShareSnapshotValue, shape: recordShapes.ShareSnapshotValue },
      },
    ],
    [
      1,
      {
        key: { read: readShareUpdateKey, shape: recordShapes.ShareUpdateKey },
        value: { read: readShareUpdateValue, shape: recordShapes.ShareUpdateValue },
      },
    ],
  ]),
  TransactionLogMessageFormatter: new Map<number, RecordType>([
    [
      0,
      {
        key: { read: readTransactionLogKey, shape: recordShapes.TransactionLogKey },
        value: { read: readTransactionLogValue, shape: recordShapes.TransactionLogValue },
      },
    ],
  ]),
};

export function coordinatorFormatter(name: string): (record: IncomingRecord) => Uint8Array | undefined {
  const types = kinds[name]!;
  return ({ key, value }) => {
    if (key === null || key.length < 2) return undefined;
    const keyReader = new Reader(key);
    const type = keyReader.int16();
    const kind = types.get(type);
    if (kind === undefined) return undefined;
    const data = messageJson(kind.key.shape, kind.key.read(keyReader, 0), 0);
    return Buffer.from(`{"key":{"type":${type},"data":${data}},"value":${valueOf(value, kind.value)}}`);
  };
}

function valueOf(value: Uint8Array | null, { read, shape }: PartDecoder): string {
  if (value === null) return "null";
  const reader = new Reader(value);
  const version = reader.int16();
  return `{"version":${version},"data":${messageJson(shape, read(reader, version), version)}}`;
}
