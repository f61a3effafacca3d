import { KafkaError } from "@moldau/base";
import type { CustomSasl, SaslOptions } from "../api";
import { type Call, calls, type RequestFor } from "../calls";
import { check, isClientError, KafkaClientError, refused } from "../client-error";

/** Sends the requests of an authentication. The connection carries no other requests meanwhile. */
export interface Exchange {
  /** Receives the reason for which a gateway may close the connection before its first response, such as a tenant's limit. */
  onClosingHint?(this: void, hint: string): void;
  readonly address: string;
  readonly encrypted: boolean;
  ask<Q, S>(call: Call<Q, S>, request: RequestFor<Q>): Promise<S>;
}

/** From version 1 on, SASL messages are Kafka requests, whose responses give the reason of a failure (KIP-152). */
export const saslHandshake = { ...calls.saslHandshake, min: 1 };
const NONCE_BYTES = 24;
/** What Moldau and Apache Kafka respond to wrong credentials with PLAIN. */
const FIXED_REASONS: ReadonlySet<string> = new Set([
  "authentication failed: the username or password is wrong (PLAIN)",
  "Authentication failed: Invalid username or password",
]);
/** A shorter password occurs in almost any sentence. */
const QUOTED_LENGTH_MIN = 4;

/**
 * Authenticates. Resolves with the session's lifetime in ms, or 0 if it has no limit (KIP-368). If the node rejects the
 * credentials, the error is not retriable. No error contains a secret.
 */
export async function authenticate(
  sasl: SaslOptions,
  { address, encrypted, ask, onClosingHint }: Exchange,
): Promise<number> {
  const { mechanism } = sasl;
  const [{ randomBytes }, { saslClient, LoginError }] = await Promise.all([
    import("node:crypto"),
    import("@moldau/sasl"),
  ]);
  const describeCredentials = (reason: string): string => {
    if (!("username" in sasl)) return `the ${mechanism} token`;
    return `the credentials of ${sasl.username}${reason.includes(mechanism) ? "" : ` (${mechanism})`}`;
  };
  try {
    const nonce = randomBytes(NONCE_BYTES).toString("base64url");
    const client = saslClient(await loginOf(sasl), nonce);
    const { errorCode, mechanisms } = await ask(saslHandshake, { mechanism });
    if (errorCode !== 0) throw refusedMechanism({ address, encrypted, mechanism, errorCode, mechanisms });
    for (let message: Uint8Array | undefined = client.first(); ;) {
      const answer = await ask(calls.saslAuthenticate, { authBytes: message });
      if (answer.errorCode !== 0) {
        const detail = withoutPassword(answer.errorMessage ?? "", sasl);
        const why = `${detail || "no reason given"}; ${remedyOf(sasl)}`;
        const code = answer.errorCode;
        throw new KafkaClientError(`${address} rejected ${describeCredentials(detail)}: ${why}`, code, { detail });
      }
      if (answer.errorMessage) onClosingHint?.(withoutPassword(answer.errorMessage, sasl));
      await client.prepare?.(answer.authBytes);
      message = client.next(answer.authBytes);
      if (message === undefined) return answer.sessionLifetimeMs;
    }
  } catch (error) {
    if (!(error instanceof LoginError)) throw error;
    const text = `${describeCredentials(error.message)} at ${address} failed: ${error.message}`;
    throw new KafkaClientError(text, KafkaError.SASL_AUTHENTICATION_FAILED);
  }
}

/** Works like `authenticate`, with a mechanism that the application implements. */
export async function authenticateCustom(
  sasl: CustomSasl,
  node: { host: string; port: number },
  { address, encrypted, ask }: Exchange,
): Promise<number> {
  const { mechanism } = sasl;
  const { errorCode, mechanisms } = await ask(saslHandshake, { mechanism });
  if (errorCode !== 0) throw refusedMechanism({ address, encrypted, mechanism, errorCode, mechanisms });
  const what = `${mechanism} authentication at ${address}`;
  let lifetimeMs = 0;
  try {
    await sasl.authenticate(node, async (authBytes) => {
      const response = await ask(calls.saslAuthenticate, { authBytes });
      check(what, response.errorCode, response.errorMessage);
      lifetimeMs = response.sessionLifetimeMs;
      return response.authBytes;
    });
  } catch (cause) {
    if (isClientError(cause)) throw cause;
    throw new KafkaClientError(`${what}: ${String(cause)}`, KafkaError.SASL_AUTHENTICATION_FAILED, { cause });
  }
  return lifetimeMs;
}

async function loginOf(sasl: SaslOptions) {
  if (sasl.mechanism !== "OAUTHBEARER") {
    const { mechanism, username, password, delegationToken: byDelegationToken, latestPasswordOnly } = sasl;
    return { mechanism, username, password, byDelegationToken, latestPasswordOnly };
  }
  const { mechanism, extensions } = sasl;
  try {
    return { mechanism, extensions, token: await sasl.token() };
  } catch (error) {
    // The error is retriable, because the token issuer may be unavailable only briefly.
    const why = error instanceof Error ? error.message : String(error);
    throw new KafkaClientError(`cannot get a token for authentication: ${why}`, KafkaError.NETWORK_EXCEPTION, {
      cause: error,
    });
  }
}

function remedyOf({ mechanism }: SaslOptions): string {
  return mechanism === "OAUTHBEARER"
    ? "check the token's issuer, audience and expiry"
    : "check the username and password";
}

function refusedMechanism({
  address,
  encrypted,
  mechanism,
  errorCode,
  mechanisms,
}: {
  address: string;
  encrypted: boolean;
  mechanism: string;
  errorCode: number;
  mechanisms: readonly string[];
}): KafkaClientError {
  switch (errorCode) {
    case KafkaError.UNSUPPORTED_SASL_MECHANISM: {
      const offered = mechanisms.length === 0 ? "and offers no other" : `only ${mechanisms.join(", ")}`;
      const text = `${address} does not accept the SASL mechanism ${mechanism}, ${offered}; change \`sasl.mechanism\``;
      return new KafkaClientError(text, errorCode);
    }
    case KafkaError.ILLEGAL_SASL_STATE: {
      const protocol = encrypted ? "SSL" : "PLAINTEXT";
      const text = `${address} does not use SASL; omit \`sasl\` (security.protocol=${protocol}), or connect to another port`;
      return new KafkaClientError(text, errorCode);
    }
    default:
      return refused(`authentication at ${address}`, errorCode);
  }
}

/**
 * Some servers quote the password in their reason. A gap in a known sentence would itself reveal a password such as
 * "wrong", so a reason is either returned unchanged or omitted as a whole. It is unchanged if it cannot be a quotation:
 * only PLAIN sends the password, and the fixed reasons are the same for every password.
 */
function withoutPassword(reason: string, sasl: SaslOptions): string {
  if (sasl.mechanism !== "PLAIN" || FIXED_REASONS.has(reason)) return reason;
  const mayQuote = sasl.password.length >= QUOTED_LENGTH_MIN && reason.includes(sasl.password);
  return mayQuote ? "the server's reason is omitted, because it may quote the credentials" : reason;
}
