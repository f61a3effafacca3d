// Public types for secured clusters: TLS, SASL, ACLs, SCRAM credentials and delegation tokens.
import type { KafkaClientErrorShape } from "./outcomes";

/**
 * TLS settings: which CAs to trust, and the client's own certificate. Certificates and keys are PEM text or file paths.
 * A file may be PEM, PKCS12 or JKS, which is detected from its content. Changed files are used for new connections.
 */
export interface TlsOptions {
  /** The certificate authorities (CAs) to trust, instead of the public CAs that come with Node. */
  ca?: string | readonly string[] | undefined;
  /** Password of `ca`, if it is a PKCS12 or JKS file that has one. */
  caPassphrase?: string | undefined;
  /** The client's certificate chain, for mutual TLS. A PKCS12 or JKS file also holds the key. */
  cert?: string | undefined;
  key?: string | undefined;
  /** Password of the key, or of the file that holds it. */
  passphrase?: string | undefined;
  /** Password of the key within a JKS file, if it differs from the file's password. */
  keyPassphrase?: string | undefined;
  /** The name that the certificate of every node must have. Default: each node's host name. It is also sent as SNI. */
  serverName?: string | undefined;
  /** False disables host name verification (`ssl.endpoint.identification.algorithm=`). */
  checkServerName?: boolean | undefined;
  /** False accepts any certificate. Anyone who can intercept the connection can then read and change all data. */
  rejectUnauthorized?: boolean | undefined;
  /** The enabled TLS versions: `TLSv1.2`, `TLSv1.3`, or both (the default). */
  protocols?: readonly string[] | undefined;
  /** Cipher suites by their IANA names, as in Kafka's configuration, or by their OpenSSL names. */
  cipherSuites?: readonly string[] | undefined;
}

export type ScramMechanism = "SCRAM-SHA-256" | "SCRAM-SHA-512";

export type SaslOptions =
  | {
      mechanism: "PLAIN" | ScramMechanism;
      username: string;
      password: string;
      /**
       * If true, the username is the id of a delegation token and the password is its HMAC (KIP-48). Requires SCRAM.
       */
      delegationToken?: boolean;
      /**
       * Whether Moldau rejects the password if the user's password for another mechanism was set later. This is for
       * services that verify a password by trying each SCRAM mechanism. Apache Kafka ignores this option.
       */
      latestPasswordOnly?: boolean;
    }
  | {
      mechanism: "OAUTHBEARER";
      /** Returns the token (a JWT). Called for each authentication and reauthentication. */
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

/**
 * An ACL, which allows or denies an operation. "unknown" stands for a value from a newer cluster that this client does
 * not know.
 */
export interface Acl {
  resourceType: AclResourceType | "unknown";
  /** `kafka-cluster` for the cluster; a literal `*` covers all resources of the type. */
  resourceName: string;
  patternType: "literal" | "prefixed" | "unknown";
  /** A principal such as `User:alice`; `User:*` matches all users. */
  principal: string;
  /** An address, or `*`. */
  host: string;
  operation: AclOperation | "unknown";
  permission: "allow" | "deny" | "unknown";
}

/** Selects ACLs. An omitted field matches any value. */
export interface AclFilter {
  resourceType?: AclResourceType;
  resourceName?: string;
  /**
   * "match" selects all patterns that cover the name. By default, all patterns with exactly this name are selected
   * (KIP-290).
   */
  patternType?: "literal" | "prefixed" | "match" | "any";
  principal?: string;
  host?: string;
  operation?: AclOperation;
  permission?: "allow" | "deny";
}

export interface ScramCredentialInfo {
  mechanism: ScramMechanism;
  iterations: number;
  /** Changes whenever the password is set. Only Moldau reports it, and only with `withIds`. */
  id?: string;
}

export type ScramChange =
  | {
      user: string;
      mechanism: ScramMechanism;
      /** The client salts and hashes the password, so the cluster never receives it. */
      password: string;
      /** 4096 (the default) to 16384. */
      iterations?: number;
    }
  | { user: string; mechanism: ScramMechanism; delete: true };

export interface DelegationToken {
  tokenId: string;
  /** The token's secret, in base64. To authenticate with the token, use the HMAC as the password and the token id as the username. */
  hmac: string;
  /** A principal, such as `User:alice`. */
  owner: string;
  /** The principal that requested the token, or the owner if the cluster is too old to report it. */
  requester: string;
  renewers: string[];
  issuedAtMs: number;
  expiresAtMs: number;
  /** The time until which the token can be renewed. */
  maxAtMs: number;
}

/** The methods of `Admin` for ACLs, SCRAM credentials and delegation tokens. */
export interface SecurityAdmin {
  /**
   * Lists the matching ACLs. Rejects with SECURITY_DISABLED if the cluster has no authorizer. With `withIds`, Moldau adds an
   * id that changes when the ACL is recreated.
   */
  describeAcls(filter?: AclFilter, options?: { withIds?: boolean }): Promise<(Acl & { id?: string })[]>;
  /**
   * Returns the operations that this client may perform on the cluster and on topics, which need not exist (KIP-430).
   * The call requires no permission.
   */
  authorizedOperations(
    topics: readonly string[],
  ): Promise<{ cluster: AclOperation[]; topics: Map<string, AclOperation[]> }>;
  /** Creates ACLs. Returns one result for each ACL, in the same order. */
  createAcls(acls: readonly Acl[]): Promise<{ acl: Acl; error: KafkaClientErrorShape | null }[]>;
  /** Deletes all ACLs that match one of the filters. Returns one result for each filter, in the same order. */
  deleteAcls(filters: readonly AclFilter[]): Promise<
    {
      filter: AclFilter;
      error: KafkaClientErrorShape | null;
      matches: { acl: Acl; error: KafkaClientErrorShape | null }[];
    }[]
  >;
  /**
   * Lists the SCRAM credentials of the named users, or of all users (KIP-554). The result for a named user without
   * credentials is an error.
   */
  describeUserScramCredentials(
    users?: readonly string[],
    options?: { withIds?: boolean },
  ): Promise<{ user: string; credentials: ScramCredentialInfo[]; error: KafkaClientErrorShape | null }[]>;
  /** Sets and deletes SCRAM credentials. Returns one result for each user. */
  alterUserScramCredentials(
    changes: readonly ScramChange[],
  ): Promise<{ user: string; error: KafkaClientErrorShape | null }[]>;
  /**
   * Creates a token for the authenticated user, or for `owner` (KIP-373). A connection that authenticated with a token
   * cannot create one.
   */
  createDelegationToken(options?: {
    owner?: string;
    renewers?: readonly string[];
    /** The cluster's `delegation.token.max.lifetime.ms` by default. */
    maxLifetimeMs?: number;
  }): Promise<DelegationToken>;
  /**
   * Renews a token and returns its new expiry time. `periodMs` defaults to the cluster's
   * `delegation.token.expiry.time.ms`.
   */
  renewDelegationToken(hmac: string, options?: { periodMs?: number }): Promise<{ expiresAtMs: number }>;
  /** Expires a token immediately, or after a delay. */
  expireDelegationToken(hmac: string, options?: { afterMs?: number }): Promise<{ expiresAtMs: number }>;
  /** Lists the tokens of these owners, or all tokens that this client may describe. */
  describeDelegationTokens(owners?: readonly string[]): Promise<DelegationToken[]>;
}
