// Errors as Kafka's tools print them: the name of the Java client's exception and its text, or the broker's own text if there is
// one. Source: org.apache.kafka.common.protocol.Errors.
import { KafkaError, type KafkaErrorCode, kafkaErrorName } from "@moldau/base";
import { inProperties, isKafkaClientError } from "@moldau/admin-kit";

const PACKAGE = "org.apache.kafka.common.errors";

/** Texts of the Java client for errors without a text from the broker; only codes that are likely with these tools. */
const texts: ReadonlyMap<number, readonly [exception: string, text: string]> = new Map<number, [string, string]>([
  [-1, ["UnknownServerException", "The server experienced an unexpected error when processing the request."]],
  [
    1,
    ["OffsetOutOfRangeException", "The requested offset is not within the range of offsets maintained by the server."],
  ],
  [3, ["UnknownTopicOrPartitionException", "This server does not host this topic-partition."]],
  [
    5,
    [
      "LeaderNotAvailableException",
      "There is no leader for this topic-partition as we are in the middle of a leadership election.",
    ],
  ],
  [
    6,
    [
      "NotLeaderOrFollowerException",
      "For requests intended only for the leader, this error indicates that the broker is not the current leader. For requests intended for any replica, this error indicates that the broker is not a replica of the topic partition.",
    ],
  ],
  [7, ["TimeoutException", "The request timed out."]],
  [
    9,
    [
      "ReplicaNotAvailableException",
      "The replica is not available for the requested topic-partition. Produce/Fetch requests and other requests intended only for the leader or follower return NOT_LEADER_OR_FOLLOWER if the broker is not a replica of the topic-partition.",
    ],
  ],
  [
    10,
    [
      "RecordTooLargeException",
      "The request included a message larger than the max message size the server will accept.",
    ],
  ],
  [15, ["CoordinatorNotAvailableException", "The coordinator is not available."]],
  [16, ["NotCoordinatorException", "This is not the correct coordinator."]],
  [17, ["InvalidTopicException", "The request attempted to perform an operation on an invalid topic."]],
  [24, ["InvalidGroupIdException", "The group id is invalid."]],
  [25, ["UnknownMemberIdException", "The coordinator is not aware of this member."]],
  [27, ["RebalanceInProgressException", "The group is rebalancing, so a rejoin is needed."]],
  [29, ["TopicAuthorizationException", "Topic authorization failed."]],
  [30, ["GroupAuthorizationException", "Group authorization failed."]],
  [31, ["ClusterAuthorizationException", "Cluster authorization failed."]],
  [33, ["UnsupportedSaslMechanismException", "The broker does not support the requested SASL mechanism."]],
  [34, ["IllegalSaslStateException", "Request is not valid given the current SASL state."]],
  [32, ["InvalidTimestampException", "The timestamp of the message is out of acceptable range."]],
  [35, ["UnsupportedVersionException", "The version of API is not supported."]],
  [36, ["TopicExistsException", "Topic with this name already exists."]],
  [37, ["InvalidPartitionsException", "Number of partitions is below 1."]],
  [
    38,
    [
      "InvalidReplicationFactorException",
      "Replication factor is below 1 or larger than the number of available brokers.",
    ],
  ],
  [39, ["InvalidReplicaAssignmentException", "Replica assignment is invalid."]],
  [40, ["InvalidConfigurationException", "Configuration is invalid."]],
  [41, ["NotControllerException", "This is not the correct controller for this cluster."]],
  [
    42,
    [
      "InvalidRequestException",
      "This most likely occurs because of a request being malformed by the client library or the message was sent to an incompatible broker. See the broker logs for more details.",
    ],
  ],
  [44, ["PolicyViolationException", "Request parameters do not satisfy the configured policy."]],
  [48, ["InvalidTxnStateException", "The producer attempted a transactional operation in an invalid state."]],
  [
    49,
    [
      "InvalidPidMappingException",
      "The producer attempted to use a producer id which is not currently assigned to its transactional id.",
    ],
  ],
  [
    50,
    [
      "InvalidTxnTimeoutException",
      "The transaction timeout is larger than the maximum value allowed by the broker (as configured by transaction.max.timeout.ms).",
    ],
  ],
  [
    51,
    [
      "ConcurrentTransactionsException",
      "The producer attempted to update a transaction while another concurrent operation on the same transaction was ongoing.",
    ],
  ],
  [53, ["TransactionalIdAuthorizationException", "Transactional Id authorization failed."]],
  [54, ["SecurityDisabledException", "Security features are disabled."]],
  [58, ["SaslAuthenticationException", "SASL Authentication failed."]],
  [61, ["DelegationTokenDisabledException", "Delegation Token feature is not enabled."]],
  [62, ["DelegationTokenNotFoundException", "Delegation Token is not found on server."]],
  [63, ["DelegationTokenOwnerMismatchException", "Specified Principal is not valid Owner/Renewer."]],
  [
    64,
    [
      "UnsupportedByAuthenticationException",
      "Delegation Token requests are not allowed on PLAINTEXT/1-way SSL channels and on delegation token authenticated channels.",
    ],
  ],
  [65, ["DelegationTokenAuthorizationException", "Delegation Token authorization failed."]],
  [66, ["DelegationTokenExpiredException", "Delegation Token is expired."]],
  [67, ["InvalidPrincipalTypeException", "Supplied principalType is not supported."]],
  [56, ["KafkaStorageException", "Disk error when trying to access log file on the disk."]],
  [57, ["LogDirNotFoundException", "The user-specified log directory is not found in the broker config."]],
  [60, ["ReassignmentInProgressException", "A partition reassignment is in progress."]],
  [68, ["GroupNotEmptyException", "The group is not empty."]],
  [69, ["GroupIdNotFoundException", "The group id does not exist."]],
  [80, ["PreferredLeaderNotAvailableException", "The preferred leader was not available."]],
  [83, ["EligibleLeadersNotAvailableException", "Eligible topic partition leaders are not available."]],
  [84, ["ElectionNotNeededException", "Leader election not needed for topic partition."]],
  [85, ["NoReassignmentInProgressException", "No partition reassignment is in progress."]],
  [
    86,
    [
      "GroupSubscribedToTopicException",
      "Deleting offsets of a topic is forbidden while the consumer group is actively subscribed to it.",
    ],
  ],
  [89, ["ThrottlingQuotaExceededException", "The throttling quota has been exceeded."]],
  [
    90,
    [
      "ProducerFencedException",
      "There is a newer producer with the same transactionalId which fences the current one.",
    ],
  ],
  [91, ["ResourceNotFoundException", "A request illegally referred to a resource that does not exist."]],
  [92, ["DuplicateResourceException", "A request illegally referred to the same resource twice."]],
  [93, ["UnacceptableCredentialException", "Requested credential would not meet criteria for acceptability."]],
  [95, ["InvalidUpdateVersionException", "The given update version was invalid."]],
  [96, ["FeatureUpdateFailedException", "Unable to update finalized features due to an unexpected server error."]],
  [100, ["UnknownTopicIdException", "This server does not host this topic ID."]],
  [102, ["BrokerIdNotRegisteredException", "The given broker ID was not registered."]],
  [105, ["TransactionalIdNotFoundException", "The transactionalId could not be found."]],
  [126, ["DuplicateVoterException", "The voter is already part of the set of voters."]],
  [127, ["VoterNotFoundException", "The voter is not part of the set of voters."]],
]);

export interface JavaError {
  /** Simple class name of the exception. */
  exception: string;
  message: string;
}

/** The exception for an error code; `detail` is the broker's own text. */
export function javaErrorOf(code: KafkaErrorCode, detail: string | null = null): JavaError {
  const [exception, text] = texts.get(code) ?? [kafkaErrorName(code), `Kafka responded with ${kafkaErrorName(code)}.`];
  return { exception, message: detail ?? text };
}

/** These errors occur before the first request. Our client's text is printed for them, because Java's text names no cause. */
const connectionFailures: readonly number[] = [
  KafkaError.UNSUPPORTED_SASL_MECHANISM,
  KafkaError.ILLEGAL_SASL_STATE,
  KafkaError.SASL_AUTHENTICATION_FAILED,
];

/** Works like `Throwable.getMessage()`. */
export function messageOf(error: unknown): string {
  if (isKafkaClientError(error)) {
    return connectionFailures.includes(error.code)
      ? inProperties(error.message)
      : javaErrorOf(error.code, error.detail).message;
  }
  return error instanceof Error ? error.message : String(error);
}

/** Returns the full class name of the exception and its text, like `Throwable.toString()`. */
export function toText(error: unknown): string {
  if (!isKafkaClientError(error)) return messageOf(error);
  return `${PACKAGE}.${exceptionOf(error)}: ${messageOf(error)}`;
}

/** The simple class name of the exception, empty for errors that are not Kafka's. */
export function exceptionOf(error: unknown): string {
  return isKafkaClientError(error) ? javaErrorOf(error.code, error.detail).exception : "";
}
