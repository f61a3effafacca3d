import { createHmac, randomBytes } from "node:crypto";
import type { IncomingMessage } from "node:http";
import { BoundedMap, KafkaError } from "@moldau/base";
import { type ClientOptions, examineConnections, type SaslOptions } from "@moldau/client";
import { Attempts } from "./attempts";
import { type Claim, claimOf } from "./authorization-header";
import { HttpError } from "./http-error";
import { type CallerSocket, rejectPasswordsInClear } from "./passwords-in-clear";
import { sameTenantCheck, type TenantSource } from "./same-tenant";

export interface Caller {
  /** `User:alice`, as ACLs name it. */
  readonly principal: string;
  /** Options for clients that act with the caller's permissions. */
  readonly client: ClientOptions;
  /** Equal for equal credentials, and no secret: a key for pools of clients. */
  readonly key: string;
  /**
   * For work that outlasts the start of its request: rejects with 40101 once the cluster rejects the credentials, or
   * with 503 if it cannot be reached. It contacts the cluster at most once in `validMs`.
   */
  confirm(): Promise<void>;
  /**
   * Rejects with 403 unless the caller belongs to the service's own tenant, or both belong to none. A success is kept as
   * long as the authentication, unless `admin` is given, which has the caller's credentials. Absent without authentication.
   */
  requireSameTenant?(admin?: TenantSource): Promise<void>;
}

export interface AuthenticatorOptions {
  /** How to reach the cluster. A caller's credentials replace its `sasl`. */
  readonly client: ClientOptions;
  /**
   * Whether callers must authenticate. Default: true if `client` authenticates. Otherwise every caller is
   * `User:ANONYMOUS` and uses `client` unchanged.
   */
  readonly required?: boolean | undefined;
  /** The cluster's `sasl.oauthbearer.sub.claim.name`. Default: `sub`. */
  readonly subjectClaim?: string | undefined;
  /** The addresses and ranges from which credentials are accepted without TLS, besides loopback. */
  readonly tlsProxies?: readonly string[] | undefined;
  /** How long accepted credentials are cached. Default: 60 s. */
  readonly validMs?: number | undefined;
  /** Whether authentication includes `Caller.requireSameTenant`. A service that stores names of its own sets this. */
  readonly rejectsOtherTenants?: boolean | undefined;
}

/**
 * Identifies the caller of a request. The asynchronous methods reject with 40101, with 42901 after too many failures, or with 503 if the
 * cluster is unreachable.
 */
export interface Authenticator {
  readonly required: boolean;
  /** Throws 403 if the caller's credentials would cross the network in clear. `authenticate` includes this check. */
  checkConnection(socket: CallerSocket): void;
  authenticate(request: IncomingMessage): Promise<Caller>;
  /** Authenticates the value of an `Authorization` header; `from` is the caller's address. */
  authenticateHeader(header: { authorization: string | undefined; from: string }): Promise<Caller>;
  /** Makes the next authentication with this `Authorization` header contact the cluster, however recent the last one was. */
  expire(authorization: string): void;
}

export const ANONYMOUS = "User:ANONYMOUS";
/** The authenticated user of each request, for the audit log. */
export const principals = new WeakMap<IncomingMessage, string>();
const CALLERS_MAX = 1_000;
const PENDING_MAX = 128;
/** The maximum number of failures per minute from one address: for one user, and for all users together. */
const USER_FAILURES_MAX = 10;
const ADDRESS_FAILURES_MAX = 100;

/** Verifies callers by authenticating to the cluster with their credentials, so that a service needs no accounts. */
export function createAuthenticator(options: AuthenticatorOptions): Authenticator {
  const { client, required = client.sasl !== undefined, subjectClaim = "sub", validMs = 60_000 } = options;
  const anonymous: Caller = { principal: ANONYMOUS, client, key: "", confirm: () => Promise.resolve() };
  const secret = randomBytes(32);
  const digest = (text: string): string => createHmac("sha256", secret).update(text).digest("base64");
  const accepted = new BoundedMap<string, { caller: Caller; untilMs: number }>(CALLERS_MAX);
  const pending = new Map<string, Promise<Caller>>();
  const byUser = new Attempts(USER_FAILURES_MAX);
  const byAddress = new Attempts(ADDRESS_FAILURES_MAX);

  const checkTenant = sameTenantCheck(client);

  /** Counts the attempt as a failure in advance, and returns the functions that undo this. Throws 42901 after too many failures. */
  function countAttempt({ user }: Claim, from: string): (() => void)[] {
    const nowMs = Date.now();
    const who = digest(`${from} ${user}`);
    const waitMs = Math.max(byUser.waitMs(who, nowMs), byAddress.waitMs(from, nowMs));
    if (waitMs === 0 && pending.size < PENDING_MAX) return [byUser.count(who, nowMs), byAddress.count(from, nowMs)];
    const seconds = Math.ceil(waitMs / 1000) || 1;
    throw new HttpError(42901, `too many authentication attempts; try again in ${seconds} s`, {
      "retry-after": `${seconds}`,
    });
  }

  /** Without `from` it repeats an earlier authentication, which does not count as an attempt. */
  async function verify(key: string, claim: Claim, from: string | undefined): Promise<Caller> {
    // Behind a load balancer all callers share an address, so failures must not lock out previously accepted callers.
    const counted = from === undefined || accepted.has(key) ? [] : countAttempt(claim, from);
    const uncountAttempt = (): void => counted.forEach((each) => each());
    const likely = (accepted.get(key)?.caller.client ?? client).sasl?.mechanism;
    const sasl = await firstAccepted(client, claim, likely).catch((error: unknown) => {
      uncountAttempt();
      throw error;
    });
    accepted.delete(key);
    if (sasl === undefined) throw unauthorized("authentication failed; check the username and password, or the token");
    uncountAttempt();
    const confirm = async (): Promise<void> => void (recent(key) ?? (await verifyOnce(key, claim, undefined)));
    let isOfSameTenant = false;
    const requireSameTenant = async (admin?: TenantSource): Promise<void> => {
      if (isOfSameTenant && admin === undefined) return;
      await checkTenant(admin ?? caller.client);
      isOfSameTenant = true;
    };
    const caller: Caller = {
      principal: `User:${claim.user}`,
      client: { ...client, sasl },
      key,
      confirm,
      requireSameTenant,
    };
    if (options.rejectsOtherTenants) await requireSameTenant();
    accepted.set(key, { caller, untilMs: Math.min(Date.now() + validMs, claim.expiresAtMs) });
    return caller;
  }

  function recent(key: string): Caller | undefined {
    const known = accepted.get(key);
    return known !== undefined && Date.now() < known.untilMs ? known.caller : undefined;
  }

  /** Concurrent requests with the same credentials share one verification. */
  function verifyOnce(key: string, claim: Claim, from: string | undefined): Promise<Caller> {
    const verified = pending.get(key) ?? verify(key, claim, from).finally(() => pending.delete(key));
    pending.set(key, verified);
    return verified;
  }

  const authenticateHeader: Authenticator["authenticateHeader"] = async ({ authorization = "", from }) => {
    if (!required) return anonymous;
    const key = digest(authorization);
    const known = recent(key);
    if (known !== undefined) return known;
    const claim = claimOf(authorization, subjectClaim);
    if (claim === undefined) {
      throw unauthorized(
        "authenticate as a user of the cluster, with a username and password (Basic) or with a JWT (Bearer)",
      );
    }
    return verifyOnce(key, claim, from);
  };

  const checkConnection: Authenticator["checkConnection"] = (socket) => {
    if (required) rejectPasswordsInClear(socket, options.tlsProxies);
  };

  return {
    required,
    checkConnection,
    authenticateHeader,
    expire(authorization) {
      // The entry stays, so that the next verification does not count as a stranger's attempt.
      const known = accepted.get(digest(authorization));
      if (known !== undefined) known.untilMs = 0;
    },
    async authenticate(request) {
      const { headers, socket } = request;
      checkConnection(socket);
      const caller = await authenticateHeader({
        authorization: headers.authorization,
        from: socket.remoteAddress ?? "",
      });
      if (required) principals.set(request, caller.principal);
      return caller;
    },
  };
}

/**
 * Returns the first SASL credentials that the cluster accepts. A user may have a password for only one of the cluster's
 * mechanisms, so each is tried, the `likely` one first. After a change for one mechanism, another one may still have the old
 * password, which must not be accepted.
 */
async function firstAccepted(
  client: ClientOptions,
  { candidates }: Claim,
  likely: SaslOptions["mechanism"] | undefined,
): Promise<SaslOptions | undefined> {
  const rank = ({ mechanism }: SaslOptions): number => (mechanism === likely ? 0 : 1);
  for (const sasl of candidates.toSorted((a, b) => rank(a) - rank(b))) {
    const strict = "password" in sasl ? { ...sasl, latestPasswordOnly: true } : sasl;
    if (await isAccepted({ ...client, sasl: strict })) return sasl;
  }
  return undefined;
}

async function isAccepted(client: ClientOptions): Promise<boolean> {
  let problem = "it has no address";
  for (const address of client.bootstrap) {
    const { error, tls } = (await examineConnections({ ...client, bootstrap: [address] }))[0]!;
    if (error === null) return true;
    if (error.code === KafkaError.UNSUPPORTED_SASL_MECHANISM) return false;
    // A rejected certificate has the same error code, and is not the caller's fault.
    if (error.code === KafkaError.SASL_AUTHENTICATION_FAILED && (!client.tls || tls !== undefined)) return false;
    problem = error.message;
  }
  throw new HttpError(503, `cannot connect to the cluster as this user: ${problem}`);
}

function unauthorized(message: string): HttpError {
  return new HttpError(40101, message, { "www-authenticate": 'Basic realm="moldau", charset="UTF-8"' });
}
