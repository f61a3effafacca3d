/**
 * CreateDelegationToken (38), versions 0–3, RenewDelegationToken (39) and ExpireDelegationToken (40), versions 0–2, which the
 * controller handles, and DescribeDelegationToken (41), versions 0–3, from the image. A client gets no token if it has
 * authenticated with a token, has not authenticated, or uses a listener with neither TLS nor SASL. KIP-48, KIP-373.
 */
import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import { listenerSecurity } from "@moldau/config";
import type { DelegationTokenImage } from "@moldau/metadata";
import {
  readCreateDelegationTokenRequest,
  readDescribeDelegationTokenRequest,
  readExpireDelegationTokenRequest,
  readRenewDelegationTokenRequest,
  writeCreateDelegationTokenResponse,
  writeDescribeDelegationTokenResponse,
  writeExpireDelegationTokenResponse,
  writeRenewDelegationTokenResponse,
} from "@moldau/protocol";
import { tokenHmac } from "@moldau/sasl";
import { AclOperation, AclResourceType } from "@moldau/security";
import { type ResponseFrame, encodeResponse, type Call, decode } from "../requests/call";
import type { Gateway, Handler } from "../gateway";
import { respondInSlices } from "../slices";
import { changeAccounts } from "./51-alter-user-scram-credentials";

/** The timestamp in error responses. Source: DelegationTokenManager.ErrorTimestamp. */
const NEVER = -1;
const notAllowed = { errorCode: KafkaError.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED };
/** From this version on, a token's owner may differ from its requester. */
const requestersSince = 3;

/** Source: KafkaApis.allowTokenRequests. */
function mayHaveTokens({ byDelegationToken, listener, requester }: Call, { config }: Gateway): boolean {
  const { hasLogins, isEncrypted } = listenerSecurity(config, listener);
  const hasCertificate = isEncrypted && requester.principal !== "User:ANONYMOUS";
  return !byDelegationToken && (hasLogins || hasCertificate);
}

export const createDelegationToken: Handler = (call, gateway) => {
  const { ownerPrincipalType, ownerPrincipalName } = decode(call, readCreateDelegationTokenRequest);
  const { principal } = call.requester;
  const owner = ownerPrincipalName ? `${ownerPrincipalType}:${ownerPrincipalName}` : principal;
  const refuse = ({ errorCode }: { errorCode: KafkaErrorCode }) =>
    encodeResponse(call, writeCreateDelegationTokenResponse, {
      errorCode,
      ...principalOf(owner),
      ...(call.version >= requestersSince && requesterOf(principal)),
      issueTimestampMs: NEVER,
      expiryTimestampMs: NEVER,
      maxTimestampMs: NEVER,
    });
  return mayHaveTokens(call, gateway) ? changeAccounts(call, gateway, refuse) : refuse(notAllowed);
};

export const renewDelegationToken: Handler = (call, gateway) => {
  decode(call, readRenewDelegationTokenRequest);
  const refuse = ({ errorCode }: { errorCode: KafkaErrorCode }) =>
    encodeResponse(call, writeRenewDelegationTokenResponse, { errorCode, expiryTimestampMs: NEVER });
  return mayHaveTokens(call, gateway) ? changeAccounts(call, gateway, refuse) : refuse(notAllowed);
};

export const expireDelegationToken: Handler = (call, gateway) => {
  decode(call, readExpireDelegationTokenRequest);
  const refuse = ({ errorCode }: { errorCode: KafkaErrorCode }) =>
    encodeResponse(call, writeExpireDelegationTokenResponse, { errorCode, expiryTimestampMs: NEVER });
  return mayHaveTokens(call, gateway) ? changeAccounts(call, gateway, refuse) : refuse(notAllowed);
};

/**
 * Lists tokens with their HMACs: those that the client owns, has requested or may renew, and those that it is authorized to
 * describe.
 */
export async function describeDelegationTokens(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const { owners } = decode(call, readDescribeDelegationTokenRequest);
  const secretKey = gateway.config.string("delegation.token.secret.key");
  const allowed = mayHaveTokens(call, gateway);
  const keyError = secretKey === "" ? KafkaError.DELEGATION_TOKEN_AUTH_DISABLED : KafkaError.NONE;
  const errorCode = allowed ? keyError : notAllowed.errorCode;
  const asked = owners && new Set(owners.map((each) => `${each.principalType}:${each.principalName}`));
  const tokens = errorCode === 0 ? [...gateway.image.delegationTokens.values()] : [];
  return respondInSlices(call, gateway.clock, writeDescribeDelegationTokenResponse, {
    items: tokens.filter((token) => (asked === null || concerns(token, asked)) && mayDescribe(token, call, gateway)),
    describe: (token) => ({
      ...principalOf(token.owner),
      ...(call.version >= requestersSince && requesterOf(token.requester)),
      issueTimestamp: token.issueTimestamp,
      expiryTimestamp: token.expirationTimestamp,
      maxTimestamp: token.maxTimestamp,
      tokenId: token.tokenId,
      hmac: tokenHmac(secretKey, token.tokenId),
      renewers: token.renewers.map(principalOf),
    }),
    messageWith: (described) => ({ errorCode, tokens: described }),
  });
}

/** Source: TokenInformation.ownerOrRenewer. */
function concerns({ owner, requester, renewers }: DelegationTokenImage, principals: ReadonlySet<string>): boolean {
  return principals.has(owner) || principals.has(requester) || renewers.some((each) => principals.has(each));
}

/** Source: DelegationTokenManager.filterToken. */
function mayDescribe(token: DelegationTokenImage, { requester }: Call, { access }: Gateway): boolean {
  return (
    concerns(token, new Set([requester.principal])) ||
    access.allows(requester, AclOperation.DESCRIBE, AclResourceType.DELEGATION_TOKEN, token.tokenId, { quiet: true }) ||
    access.allows(requester, AclOperation.DESCRIBE_TOKENS, AclResourceType.USER, token.owner, { quiet: true })
  );
}

function principalOf(principal: string) {
  const colon = principal.indexOf(":");
  return { principalType: principal.slice(0, colon), principalName: principal.slice(colon + 1) };
}

function requesterOf(principal: string) {
  const { principalType, principalName } = principalOf(principal);
  return { tokenRequesterPrincipalType: principalType, tokenRequesterPrincipalName: principalName };
}
