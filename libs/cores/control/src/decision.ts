/**
 * The types that all decisions of the controller share. A decision is a function from the metadata image and a request to
 * metadata records and a reply. It changes nothing itself: the controller appends the records to the metadata log.
 */
import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { MetadataRecord } from "@moldau/metadata";

/**
 * The result of a decision: records that take effect together when they are committed, and the reply to send then. Without
 * records, the reply can be sent as soon as the image that it is based on is committed.
 */
export interface Decision<R> {
  readonly records: readonly MetadataRecord[];
  readonly reply: R;
}

/** A Kafka error code with a message for people. `NONE` with null means success. */
export interface ApiError {
  readonly errorCode: KafkaErrorCode;
  readonly errorMessage: string | null;
}

export const noError: ApiError = { errorCode: KafkaError.NONE, errorMessage: null };

/** Messages can contain names and values from clients, and strings in older protocol versions have at most 32,767 bytes. */
const MESSAGE_LENGTH_MAX = 2_000;

export function apiError(errorCode: KafkaErrorCode, errorMessage: string): ApiError {
  if (errorMessage.length <= MESSAGE_LENGTH_MAX) return { errorCode, errorMessage };
  return { errorCode, errorMessage: `${errorMessage.slice(0, MESSAGE_LENGTH_MAX)}…` };
}

/** Turns the reason that a `PolicyCheck` has returned into an error. */
export function policyViolation(reason: string | undefined): ApiError | undefined {
  return reason === undefined ? undefined : apiError(KafkaError.POLICY_VIOLATION, reason);
}

/** The error if a change exceeds the client's controller mutation quota. Source: KIP-599. */
export const quotaExceeded: ApiError = {
  errorCode: KafkaError.THROTTLING_QUOTA_EXCEEDED,
  errorMessage: "The throttling quota has been exceeded.",
};

/** Whether the client's controller mutation quota allows creating or deleting this number of partitions. Counts them if so. */
export type AdmitPartitions = (partitions: number) => boolean;

/** Limit for the records of one request, which keeps the entries of the metadata log small. Source: Kafka's MAX_RECORDS_PER_USER_OP. */
export const RECORDS_PER_REQUEST_MAX = 10_000;

/** Names and values that one request may have written. An entry of the metadata log has room for 8 MiB. Unit: bytes. */
const TEXT_PER_REQUEST_MAX = 6 * 1024 * 1024;

/** Collects the records of one request, and limits the bytes of names and values that the client puts into them. */
export class WrittenRecords {
  readonly all: MetadataRecord[] = [];
  private textBytes = 0;

  /** Adds the records of one topic, resource or entity. Returns an error, and adds none of them, if the request writes too much. */
  add(records: readonly MetadataRecord[]): ApiError | undefined {
    let { textBytes } = this;
    for (const each of records) {
      for (const text of textsOf(each)) textBytes += bytesAtMost(text);
      if (each.name === "UserScramCredentialRecord") textBytes += each.value.salt.length;
    }
    if (textBytes > TEXT_PER_REQUEST_MAX) {
      const message = `Excessively large request: at most ${TEXT_PER_REQUEST_MAX} bytes of names and values are written at once.`;
      return apiError(KafkaError.POLICY_VIOLATION, message);
    }
    this.textBytes = textBytes;
    for (const each of records) this.all.push(each);
    return undefined;
  }
}

function textsOf({ name, value }: MetadataRecord): string[] {
  if (name === "ConfigRecord") return [value.resourceName, value.name, value.value ?? ""];
  if (name === "ClientQuotaRecord") return [value.key, ...value.entity.map(({ entityName }) => entityName ?? "")];
  if (name === "AccessControlEntryRecord") return [value.resourceName, value.principal, value.host];
  if (name === "UserScramCredentialRecord") return [value.name];
  if (name === "DelegationTokenRecord") return [value.owner, value.requester, ...value.renewers];
  return [];
}

/** An upper bound of the UTF-8 length, which is exact for printable ASCII. A UTF-16 unit takes up to three bytes. */
function bytesAtMost(text: string): number {
  return /[^ -~]/.test(text) ? 3 * text.length : text.length;
}
