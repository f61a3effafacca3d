// The public types of secured clusters: certificates, logins, access rights, accounts and delegation tokens.
import type { KafkaClientErrorShape } from "./outcomes";

/**
 * How to trust the cluster, and how to show who this client is. Certificates and keys are PEM text or the path of a file; files may
 * be PEM, PKCS12 or JKS, which is recognised by their content. Changed files are used for new connections.
 */
export interface TlsOptions {
  /** The authorities to trust instead of the public ones that come with Node. */
  ca?: string | readonly string[] | undefined;
  /** Password of `ca`, if it is a PKCS12 or JKS file that has one. */
  caPassphrase?: string | undefined;
  /** This client's certificate and its chain, where the cluster asks for one. A PKCS12 or JKS file holds the key too. */
  cert?: string | undefined;
  key?: string | undefined;
  /** Password of the key, or of the file that holds it. */
  passphrase?: string | undefined;
  /** Password of the key within a JKS file, if it has one of its own. */
  keyPassphrase?: string | undefined;
  /** The name that the cluster's certificate must have, for all nodes; by default each node's host name. Also sent as SNI. */
  serverName?: string | undefined;
  /** False accepts certificates that are valid for any host (`ssl.endpoint.identification.algorithm=`). */
  checkServerName?: boolean | undefined;
  /** False accepts any certificate: whoever can intercept the connection can then read and change everything. */
  rejectUnauthorized?: boolean | undefined;
  /** `TLSv1.2`, `TLSv1.3`; both by default. */
  protocols?: readonly string[] | undefined;
  /** Cipher suites by their IANA names, as in Kafka's configuration, or OpenSSL's. */
  cipherSuites?: readonly string[] | undefined;
}

export type ScramMechanism = "SCRAM-SHA-256" | "SCRAM-SHA-512";

export type SaslOptions =
  | {
      mechanism: "PLAIN" | ScramMechanism;
      username: string;
      password: string;
      /** The user name is the id of a delegation token, the password its HMAC (KIP-48). Only with SCRAM. */
      delegationToken?: boolean;
      /**
       * For services that verify a password by trying each SCRAM mechanism: Moldau rejects the password if the user's
       * password for another mechanism was set later. Apache Kafka ignores this option.
       */
      latestPasswordOnly?: boolean;
    }
  | {
      mechanism: "OAUTHBEARER";
      /** Returns the token (a JWT); called for each login, also when a session is extended. */
      token(): string | Promise<string>;
      /** SASL extensions (KIP-342). */
      extensions?: Readonly<Record<string, string>>;
    };

export type AclResourceType = "topic" | "group" | "cluster" | "transactional-id" | "delegation-token" | "user";
export type AclOperation =
  | "all"
  | "read"
  | "write"
  | "create"
  | "delete"
  | "alter"
  | "describe"
  | "cluster-action"
  | "describe-configs"
  | "alter-configs"
  | "idempotent-write"
  | "create-tokens"
  | "describe-tokens"
  | "two-phase-commit";

/** An access right, or its denial. "unknown" is what only a newer cluster knows. */
export interface Acl {
  resourceType: AclResourceType | "unknown";
  /** `kafka-cluster` for the cluster; a literal `*` covers all resources of the type. */
  resourceName: string;
  patternType: "literal" | "prefixed" | "unknown";
  /** `User:alice`; `User:*` is everybody. */
  principal: string;
  /** An address, or `*`. */
  host: string;
  operation: AclOperation | "unknown";
  permission: "allow" | "deny" | "unknown";
}

/** What is absent does not matter. */
export interface AclFilter {
  resourceType?: AclResourceType;
  resourceName?: string;
  /** "match": all patterns that cover the name. By default all patterns that have this name (KIP-290). */
  patternType?: "literal" | "prefixed" | "match" | "any";
  principal?: string;
  host?: string;
  operation?: AclOperation;
  permission?: "allow" | "deny";
}

export interface ScramCredentialInfo {
  mechanism: ScramMechanism;
  iterations: number;
}

export type ScramChange =
  | {
      user: string;
      mechanism: ScramMechanism;
      /** Salted here: the cluster never sees it. */
      password: string;
      /** 4096 (the default) to 16384. */
      iterations?: number;
    }
  | { user: string; mechanism: ScramMechanism; delete: true };

export interface DelegationToken {
  tokenId: string;
  /** In base64. To log in with the token, it is the password, and the id is the user name. */
  hmac: string;
  /** `User:alice` */
  owner: string;
  /** Who asked for it; the owner where the cluster is too old to tell. */
  requester: string;
  renewers: string[];
  issuedAtMs: number;
  expiresAtMs: number;
  /** It can be renewed up to this time. */
  maxAtMs: number;
}

/** The calls for access rights, accounts and delegation tokens; part of `Admin`. */
export interface SecurityAdmin {
  /** Rejects with SECURITY_DISABLED where the cluster has no authorizer. */
  describeAcls(filter?: AclFilter): Promise<Acl[]>;
  /** What this client may do with the cluster, and with topics, which need not exist (KIP-430). Asking needs no right. */
  authorizedOperations(
    topics: readonly string[],
  ): Promise<{ cluster: AclOperation[]; topics: Map<string, AclOperation[]> }>;
  /** One result for each ACL, in their order. */
  createAcls(acls: readonly Acl[]): Promise<{ acl: Acl; error: KafkaClientErrorShape | null }[]>;
  /** Deletes all ACLs that match one of the filters. One result for each filter, in their order. */
  deleteAcls(filters: readonly AclFilter[]): Promise<
    {
      filter: AclFilter;
      error: KafkaClientErrorShape | null;
      matches: { acl: Acl; error: KafkaClientErrorShape | null }[];
    }[]
  >;
  /** Accounts for SCRAM logins, of all users if none is named. A named user without one has an error. Source: KIP-554. */
  describeUserScramCredentials(
    users?: readonly string[],
  ): Promise<{ user: string; credentials: ScramCredentialInfo[]; error: KafkaClientErrorShape | null }[]>;
  /** Sets and deletes passwords. One result for each user. */
  alterUserScramCredentials(
    changes: readonly ScramChange[],
  ): Promise<{ user: string; error: KafkaClientErrorShape | null }[]>;
  /** A token for the user who is logged in, or for `owner` (KIP-373). Not over a connection that logged in with a token. */
  createDelegationToken(options?: {
    owner?: string;
    renewers?: readonly string[];
    /** The cluster's `delegation.token.max.lifetime.ms` by default. */
    maxLifetimeMs?: number;
  }): Promise<DelegationToken>;
  /** Returns the new time of expiry. `periodMs`: the cluster's `delegation.token.expiry.time.ms` by default. */
  renewDelegationToken(hmac: string, options?: { periodMs?: number }): Promise<{ expiresAtMs: number }>;
  /** Ends a token at once, or after a time. */
  expireDelegationToken(hmac: string, options?: { afterMs?: number }): Promise<{ expiresAtMs: number }>;
  /** Tokens of these owners, or all that this client may see. */
  describeDelegationTokens(owners?: readonly string[]): Promise<DelegationToken[]>;
}
