// Source: KIP-48, KIP-373.
import type { DelegationToken, SecurityAdmin } from "../api";
import { calls } from "../calls";
import { check } from "../client-error";
import type { Cluster } from "../cluster";

/** This value selects the cluster's default period. */
const DEFAULT_PERIOD = -1;
const AT_ONCE = -1;

interface Principal {
  principalType: string;
  principalName: string;
}

export function createDelegationToken(
  cluster: Cluster,
  { owner, renewers = [], maxLifetimeMs = DEFAULT_PERIOD }: Parameters<SecurityAdmin["createDelegationToken"]>[0] = {},
): Promise<DelegationToken> {
  const forWhom = owner === undefined ? undefined : principalOf(owner);
  return cluster.retry(async () => {
    const answer = await cluster.callAny(calls.createDelegationToken, {
      ownerPrincipalType: forWhom?.principalType ?? null,
      ownerPrincipalName: forWhom?.principalName ?? null,
      renewers: renewers.map(principalOf),
      maxLifetimeMs,
    });
    check("create a delegation token", answer.errorCode);
    const { tokenId, hmac, issueTimestampMs, expiryTimestampMs, maxTimestampMs } = answer;
    return {
      tokenId,
      hmac: Buffer.from(hmac).toString("base64"),
      ...principalsOf(answer),
      renewers: [...renewers],
      issuedAtMs: issueTimestampMs,
      expiresAtMs: expiryTimestampMs,
      maxAtMs: maxTimestampMs,
    };
  });
}

export function renewDelegationToken(
  cluster: Cluster,
  hmac: string,
  { periodMs = DEFAULT_PERIOD }: { periodMs?: number } = {},
): Promise<{ expiresAtMs: number }> {
  return cluster.retry(async () => {
    const request = { hmac: Buffer.from(hmac, "base64"), renewPeriodMs: periodMs };
    const answer = await cluster.callAny(calls.renewDelegationToken, request);
    check("renew the delegation token", answer.errorCode);
    return { expiresAtMs: answer.expiryTimestampMs };
  });
}

export function expireDelegationToken(
  cluster: Cluster,
  hmac: string,
  { afterMs = AT_ONCE }: { afterMs?: number } = {},
): Promise<{ expiresAtMs: number }> {
  return cluster.retry(async () => {
    const request = { hmac: Buffer.from(hmac, "base64"), expiryTimePeriodMs: afterMs };
    const answer = await cluster.callAny(calls.expireDelegationToken, request);
    check("expire the delegation token", answer.errorCode);
    return { expiresAtMs: answer.expiryTimestampMs };
  });
}

export function describeDelegationTokens(cluster: Cluster, owners?: readonly string[]): Promise<DelegationToken[]> {
  return cluster.retry(async () => {
    const request = { owners: owners?.map(principalOf) ?? null };
    const answer = await cluster.callAny(calls.describeDelegationToken, request);
    check("list delegation tokens", answer.errorCode);
    return answer.tokens.map((token) => ({
      tokenId: token.tokenId,
      hmac: Buffer.from(token.hmac).toString("base64"),
      ...principalsOf(token),
      renewers: token.renewers.map(({ principalType, principalName }) => `${principalType}:${principalName}`),
      issuedAtMs: token.issueTimestamp,
      expiresAtMs: token.expiryTimestamp,
      maxAtMs: token.maxTimestamp,
    }));
  });
}

function principalsOf(
  token: Principal & { tokenRequesterPrincipalType: string; tokenRequesterPrincipalName: string },
): Pick<DelegationToken, "owner" | "requester"> {
  const owner = `${token.principalType}:${token.principalName}`;
  const { tokenRequesterPrincipalType: type, tokenRequesterPrincipalName: name } = token;
  // Clusters before Kafka 3.3 do not report the requester.
  return { owner, requester: type === "" ? owner : `${type}:${name}` };
}

/** Parses `User:alice`. A name without a type, such as `alice`, is a user. */
function principalOf(text: string): Principal {
  const at = text.indexOf(":");
  return at < 0
    ? { principalType: "User", principalName: text }
    : { principalType: text.slice(0, at), principalName: text.slice(at + 1) };
}
