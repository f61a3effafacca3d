import type { Uuid } from "@moldau/base";

/** One ACL, as the log keeps it. Codes are Kafka's AclOperation, AclPermissionType, ResourceType and PatternType. */
export interface AclEntry {
  readonly id: Uuid;
  /** 2 topic, 3 group, 4 cluster, 5 transactional id, 6 delegation token, 7 user. */
  readonly resourceType: number;
  readonly resourceName: string;
  /** 3 literal, 4 prefixed. */
  readonly patternType: number;
  /** The principal with its type, such as `User:alice`. */
  readonly principal: string;
  readonly host: string;
  readonly operation: number;
  /** 2 deny, 3 allow. */
  readonly permissionType: number;
}

/**
 * What verifies a password without containing it. The keys are still secrets: anyone who has them can impersonate the server, or
 * try passwords offline. Source: KIP-84, UserScramCredentialRecord.
 */
export interface ScramCredentialImage {
  readonly salt: Uint8Array;
  readonly storedKey: Uint8Array;
  readonly serverKey: Uint8Array;
  readonly iterations: number;
}

/** A delegation token without its HMAC, which each node computes from the token's id. Source: KIP-48, KIP-373. */
export interface DelegationTokenImage {
  readonly tokenId: string;
  /** A client that authenticates with the token acts as this principal. */
  readonly owner: string;
  /** The principal that asked for the token. */
  readonly requester: string;
  readonly renewers: readonly string[];
  readonly issueTimestamp: number;
  /** No renewal goes beyond it. */
  readonly maxTimestamp: number;
  readonly expirationTimestamp: number;
}

/** Kafka's ScramMechanism: the codes in records and requests. */
export const ScramMechanismCode = { "SCRAM-SHA-256": 1, "SCRAM-SHA-512": 2 } as const;
