// The error classes of kafkajs. Some are never thrown here, but programs name them in `instanceof`.
// Names are literals, because an application's bundler may rename classes.
import type { PartitionMetadata, PartitionOffset, TopicPartition } from "./common";

type Reason = Error | string;

export type KafkaJSErrorMetadata = {
  retriable?: boolean;
  topic?: string;
  partitionId?: number;
  metadata?: PartitionMetadata;
};
export type KafkaJSOffsetOutOfRangeMetadata = TopicPartition;
export type KafkaJSNumberOfRetriesExceededMetadata = { retryCount: number; retryTime: number };
export type KafkaJSConnectionErrorMetadata = { broker?: string; code?: string };
export type KafkaJSRequestTimeoutErrorMetadata = { broker: string; clientId: string } & Record<
  "correlationId" | "createdAt" | "sentAt" | "pendingDuration",
  number
>;
export type KafkaJSTopicMetadataNotLoadedMetadata = { topic: string };
export type KafkaJSStaleTopicMetadataAssignmentMetadata = { topic: string; unknownPartitions: PartitionMetadata[] };
export type KafkaJSServerDoesNotSupportApiKeyMetadata = { apiKey: number; apiName: string };
export type KafkaJSDeleteGroupsErrorGroups = { groupId: string; errorCode: number; error: KafkaJSError };
export type KafkaJSDeleteTopicRecordsErrorPartition = PartitionOffset & { error: KafkaJSError };
export type KafkaJSDeleteTopicRecordsErrorTopic = {
  topic: string;
  partitions: KafkaJSDeleteTopicRecordsErrorPartition[];
};
export type DeleteGroupsResult = { groupId: string; errorCode?: number; error?: KafkaJSProtocolError };

function messageOf(reason: Reason): string {
  return typeof reason === "string" ? reason : reason.message;
}

export class KafkaJSError extends Error {
  override readonly name: string = "KafkaJSError";
  declare readonly retriable: boolean;
  declare readonly helpUrl?: string;
  declare readonly cause?: Error;

  constructor(reason: Reason = "", { retriable = true, cause }: KafkaJSErrorMetadata & { cause?: Error } = {}) {
    super(messageOf(reason), cause && { cause });
    this.retriable = retriable;
  }
}

export class KafkaJSNonRetriableError extends KafkaJSError {
  override readonly name: string = "KafkaJSNonRetriableError";

  constructor(reason?: Reason, { cause }: { cause?: Error } = {}) {
    super(reason, { retriable: false, cause });
  }
}

export class KafkaJSProtocolError extends KafkaJSError {
  override readonly name: string = "KafkaJSProtocolError";
  declare readonly code: number;
  declare readonly type: string;

  constructor(reason: Reason, options?: { retriable?: boolean }) {
    const { code, type, retriable, cause } = reason as KafkaJSProtocolError;
    super(reason, { retriable, cause, ...options });
    Object.assign(this, { code, type });
  }
}

export class KafkaJSNumberOfRetriesExceeded extends KafkaJSNonRetriableError {
  override readonly name: string = "KafkaJSNumberOfRetriesExceeded";
  declare readonly stack: string;
  declare readonly retryCount: number;
  declare readonly retryTime: number;

  constructor(reason: Reason, details?: KafkaJSNumberOfRetriesExceededMetadata) {
    super(reason, { cause: typeof reason === "string" ? undefined : reason });
    Object.assign(this, details);
  }
}

export class KafkaJSAggregateError extends Error {
  override readonly name: string = "KafkaJSAggregateError";
  declare readonly errors: Reason[];

  constructor(reason: Reason, errors: Reason[]) {
    super(messageOf(reason));
    this.errors = errors;
  }
}

export class KafkaJSConnectionError extends KafkaJSError {
  override readonly name: string = "KafkaJSConnectionError";
  declare readonly broker: string;

  constructor(reason: Reason, details?: KafkaJSConnectionErrorMetadata) {
    super(reason);
    Object.assign(this, details);
  }
}

export class KafkaJSConnectionClosedError extends KafkaJSConnectionError {
  override readonly name: string = "KafkaJSConnectionClosedError";
}

export class KafkaJSRequestTimeoutError extends KafkaJSError {
  override readonly name: string = "KafkaJSRequestTimeoutError";
  declare readonly broker: string;
  declare readonly correlationId: number;
  declare readonly createdAt: number;
  declare readonly sentAt: number;
  declare readonly pendingDuration: number;

  constructor(reason: Reason, details?: KafkaJSRequestTimeoutErrorMetadata) {
    super(reason);
    Object.assign(this, details);
  }
}

export class KafkaJSOffsetOutOfRange extends KafkaJSProtocolError {
  override readonly name: string = "KafkaJSOffsetOutOfRange";
  declare readonly topic: string;
  declare readonly partition: number;

  constructor(reason: Reason, details?: KafkaJSOffsetOutOfRangeMetadata) {
    super(reason);
    Object.assign(this, details);
  }
}

export class KafkaJSCreateTopicError extends KafkaJSProtocolError {
  override readonly name: string = "KafkaJSCreateTopicError";
  declare readonly topic: string;

  constructor(reason: Reason, topic: string) {
    super(reason);
    this.topic = topic;
  }
}

export class KafkaJSAlterPartitionReassignmentsError extends KafkaJSProtocolError {
  override readonly name: string = "KafkaJSAlterPartitionReassignmentsError";
  declare readonly topic?: string;
  declare readonly partition?: number;

  constructor(reason: Reason, topic?: string, partition?: number) {
    super(reason);
    Object.assign(this, { topic, partition });
  }
}

export class KafkaJSDeleteGroupsError extends KafkaJSError {
  override readonly name: string = "KafkaJSDeleteGroupsError";
  declare readonly groups: DeleteGroupsResult[];

  constructor(reason: Reason, groups: KafkaJSDeleteGroupsErrorGroups[] = []) {
    super(reason);
    Object.assign(this, { groups });
  }
}

export class KafkaJSDeleteTopicRecordsError extends KafkaJSError {
  override readonly name: string = "KafkaJSDeleteTopicRecordsError";

  constructor({ partitions }: KafkaJSDeleteTopicRecordsErrorTopic) {
    super("Error while deleting records", { retriable: partitions.every(({ error }) => error?.retriable ?? true) });
    Object.assign(this, { partitions });
  }
}

export class KafkaJSServerDoesNotSupportApiKey extends KafkaJSNonRetriableError {
  override readonly name: string = "KafkaJSServerDoesNotSupportApiKey";
  declare readonly apiKey: number;
  declare readonly apiName: string;

  constructor(reason: Reason, details?: KafkaJSServerDoesNotSupportApiKeyMetadata) {
    super(reason);
    Object.assign(this, details);
  }
}

export class KafkaJSMetadataNotLoaded extends KafkaJSError {
  override readonly name: string = "KafkaJSMetadataNotLoaded";
}

export class KafkaJSTopicMetadataNotLoaded extends KafkaJSMetadataNotLoaded {
  override readonly name: string = "KafkaJSTopicMetadataNotLoaded";
  declare readonly topic: string;

  constructor(reason: Reason, details?: KafkaJSTopicMetadataNotLoadedMetadata) {
    super(reason);
    Object.assign(this, details);
  }
}

export class KafkaJSStaleTopicMetadataAssignment extends KafkaJSError {
  override readonly name: string = "KafkaJSStaleTopicMetadataAssignment";
  declare readonly topic: string;
  declare readonly unknownPartitions: number;

  constructor(reason: Reason, details?: KafkaJSStaleTopicMetadataAssignmentMetadata) {
    super(reason);
    Object.assign(this, details);
  }
}

export class KafkaJSBrokerNotFound extends KafkaJSError {
  override readonly name: string = "KafkaJSBrokerNotFound";
}

export class KafkaJSNoBrokerAvailableError extends KafkaJSError {
  override readonly name: string = "KafkaJSNoBrokerAvailableError";
}

export class KafkaJSSASLAuthenticationError extends KafkaJSNonRetriableError {
  override readonly name: string = "KafkaJSSASLAuthenticationError";
}

export class KafkaJSNotImplemented extends KafkaJSNonRetriableError {
  override readonly name: string = "KafkaJSNotImplemented";
}

export class KafkaJSGroupCoordinatorNotFound extends KafkaJSNonRetriableError {
  override readonly name: string = "KafkaJSGroupCoordinatorNotFound";
}

export class KafkaJSPartialMessageError extends KafkaJSNonRetriableError {
  override readonly name: string = "KafkaJSPartialMessageError";
}

export class KafkaJSUnsupportedMagicByteInMessageSet extends KafkaJSNonRetriableError {
  override readonly name: string = "KafkaJSUnsupportedMagicByteInMessageSet";
}

export class KafkaJSInvariantViolation extends KafkaJSNonRetriableError {
  override readonly name: string = "KafkaJSInvariantViolation";
}

export class KafkaJSInvalidVarIntError extends KafkaJSNonRetriableError {
  override readonly name: string = "KafkaJSInvalidVarIntError";
}

export class KafkaJSInvalidLongError extends KafkaJSNonRetriableError {
  override readonly name: string = "KafkaJSInvalidLongError";
}

export class KafkaJSTimeout extends KafkaJSNonRetriableError {
  override readonly name: string = "KafkaJSTimeout";
}

export class KafkaJSLockTimeout extends KafkaJSTimeout {
  override readonly name: string = "KafkaJSLockTimeout";
}

export class KafkaJSMemberIdRequired extends KafkaJSProtocolError {
  override readonly name: string = "KafkaJSMemberIdRequired";
}

export class KafkaJSFetcherRebalanceError extends Error {
  override readonly name: string = "KafkaJSFetcherRebalanceError";
}
