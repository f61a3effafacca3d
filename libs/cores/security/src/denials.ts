import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import { AclResourceType } from "./acl-codes";

interface Refusal {
  readonly errorCode: KafkaErrorCode;
  readonly errorMessage: string;
}

/** Kafka's error for a missing permission, by resource type. Source: Errors. */
export const denialFor = {
  [AclResourceType.TOPIC]: {
    errorCode: KafkaError.TOPIC_AUTHORIZATION_FAILED,
    errorMessage: "Topic authorization failed.",
  },
  [AclResourceType.GROUP]: {
    errorCode: KafkaError.GROUP_AUTHORIZATION_FAILED,
    errorMessage: "Group authorization failed.",
  },
  [AclResourceType.CLUSTER]: {
    errorCode: KafkaError.CLUSTER_AUTHORIZATION_FAILED,
    errorMessage: "Cluster authorization failed.",
  },
  [AclResourceType.TRANSACTIONAL_ID]: {
    errorCode: KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
    errorMessage: "Transactional Id authorization failed.",
  },
} as const satisfies Partial<Record<AclResourceType, Refusal>>;
