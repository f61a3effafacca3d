import { type Draft, ProtocolError, transactionRecords, type TransactionRecords } from "@moldau/protocol";
import { LAST_CLIENT_EPOCH } from "./producer-epoch";
import { union } from "./partition-set";
import type { TransactionRecord, TransactionStatus, TransactionValue } from "./transaction-record";

type LogValue = TransactionRecords["TransactionLog"]["value"];

/** Indexed by their ids in the log. 6 (Dead) and 7 (PrepareEpochFence) exist only in Kafka's memory. */
const STATUSES: readonly TransactionStatus[] = [
  "Empty",
  "Ongoing",
  "PrepareCommit",
  "PrepareAbort",
  "CompleteCommit",
  "CompleteAbort",
];

/**
 * Tag of `lastProducerEpoch`, written only if the value does not follow from the other fields. Kafka's schema has no such field, so in
 * Kafka a retry of InitProducerId is fenced after the coordinator moved. Kafka skips unknown tags, and its own have small numbers.
 */
const LAST_PRODUCER_EPOCH_TAG = 10_000;

/** Key and value of a record of `__transaction_state`, readable by Kafka's tools and coordinator. */
export function encodeTransactionRecord({ transactionalId, value }: TransactionRecord): {
  key: Uint8Array;
  value: Uint8Array | null;
} {
  if (value === null) return transactionRecords.write("TransactionLog", { transactionalId }, null);
  const draft: Draft<LogValue> = {
    producerId: value.producerId,
    producerEpoch: value.producerEpoch,
    transactionTimeoutMs: value.timeoutMs,
    transactionStatus: STATUSES.indexOf(value.status),
    transactionPartitions:
      value.status === "Empty"
        ? null
        : value.partitions.map(({ topic, partitions }) => ({ topic, partitionIds: partitions })),
    transactionLastUpdateTimestampMs: value.lastUpdateMs,
    transactionStartTimestampMs: value.startMs,
  };
  if (value.valueVersion === 0) return transactionRecords.write("TransactionLog", { transactionalId }, draft, 0);
  const { previousProducerId, nextProducerId, clientTransactionVersion, lastProducerEpoch } = value;
  const flexible: Draft<LogValue> = { ...draft, previousProducerId, nextProducerId, clientTransactionVersion };
  const isImplied = lastProducerEpoch === impliedLastEpoch(value);
  const tags = { unknownTags: [{ tag: LAST_PRODUCER_EPOCH_TAG, data: int16(lastProducerEpoch) }] };
  return transactionRecords.write(
    "TransactionLog",
    { transactionalId },
    isImplied ? flexible : { ...flexible, ...tags },
    1,
  );
}

/** Decodes a record of the log; undefined for kinds of later releases. Throws ProtocolError if it is malformed. */
export function decodeTransactionRecord(key: Uint8Array, value: Uint8Array | null): TransactionRecord | undefined {
  const record = transactionRecords.read(key, value);
  if (record === null) return undefined;
  const { transactionalId } = record.key;
  if (record.value === null) return { transactionalId, value: null };
  const log = record.value;
  const status = STATUSES[log.transactionStatus];
  if (status === undefined) {
    throw new ProtocolError(`transaction log: no state ${log.transactionStatus} (transactional id ${transactionalId})`);
  }
  const read: TransactionValue = {
    valueVersion: record.valueVersion === 0 ? 0 : 1,
    producerId: log.producerId,
    previousProducerId: log.previousProducerId,
    nextProducerId: log.nextProducerId,
    producerEpoch: log.producerEpoch,
    lastProducerEpoch: -1,
    timeoutMs: log.transactionTimeoutMs,
    status,
    partitions: union(
      [],
      (log.transactionPartitions ?? []).map(({ topic, partitionIds }) => ({ topic, partitions: partitionIds })),
    ),
    lastUpdateMs: log.transactionLastUpdateTimestampMs,
    startMs: log.transactionStartTimestampMs,
    clientTransactionVersion: log.clientTransactionVersion,
  };
  const tagged = log.unknownTags?.find(({ tag }) => tag === LAST_PRODUCER_EPOCH_TAG)?.data;
  const lastProducerEpoch = tagged?.length === 2 ? readInt16(tagged) : impliedLastEpoch(read);
  return { transactionalId, value: { ...read, lastProducerEpoch } };
}

/**
 * Derives `lastProducerEpoch`. An ended transaction of v2 was open with the previous epoch, or with the last epoch of an
 * exhausted producer id.
 */
function impliedLastEpoch(value: TransactionValue): number {
  if (value.clientTransactionVersion < 2 || value.status === "Empty" || value.status === "Ongoing") return -1;
  const { producerEpoch, previousProducerId } = value;
  if (producerEpoch > 0) return producerEpoch - 1;
  return previousProducerId === -1 || previousProducerId === value.producerId ? -1 : LAST_CLIENT_EPOCH;
}

function int16(value: number): Uint8Array {
  return Uint8Array.from([(value >> 8) & 0xff, value & 0xff]);
}

function readInt16(bytes: Uint8Array): number {
  return (((bytes[0] as number) << 24) >> 16) | (bytes[1] as number);
}
