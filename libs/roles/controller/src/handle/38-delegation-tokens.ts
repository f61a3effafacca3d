/**
 * CreateDelegationToken (38), versions 0–3, RenewDelegationToken (39) and ExpireDelegationToken (40), versions 0–2. A token is its id and
 * an HMAC, which proves that somebody was given it. A client gets no token if it has authenticated with a token, or uses a
 * listener without security; the gateway checks the latter. KIP-48, KIP-373 (tokens for others, version 3).
 */
import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import {
  createDelegationToken as decideToken,
  expireDelegationToken as decideExpiry,
  renewDelegationToken as decideRenewal,
} from "@moldau/control";
import type { DelegationTokenImage } from "@moldau/metadata";
import {
  readCreateDelegationTokenRequest,
  readExpireDelegationTokenRequest,
  readRenewDelegationTokenRequest,
  writeCreateDelegationTokenResponse,
  writeExpireDelegationTokenResponse,
  writeRenewDelegationTokenResponse,
} from "@moldau/protocol";
import { AclOperation, AclResourceType } from "@moldau/security";
import { controllerApi } from "./controller-api";

/**
 * The timestamp in error responses. Source: DelegationTokenManager.ErrorTimestamp. A renewal of an unknown token, or of another
 * principal's, returns 0 instead.
 */
const NEVER = -1;
const ownersSince = 3;

export const createDelegationToken = controllerApi({
  read: readCreateDelegationTokenRequest,
  write: writeCreateDelegationTokenResponse,
  async answer(request, context, version, client) {
    const { access, clock, newUuid, queue, tokens } = context;
    const { ownerPrincipalType: type, ownerPrincipalName: name, renewers, maxLifetimeMs } = request;
    const requester = client.principal;
    const owner = version >= ownersSince && name ? `${type}:${name}` : requester;
    const responseOf = (errorCode: KafkaErrorCode, token?: DelegationTokenImage) => ({
      errorCode,
      ...principalOf(owner),
      ...(version >= ownersSince && requesterOf(requester)),
      issueTimestampMs: token?.issueTimestamp ?? NEVER,
      expiryTimestampMs: token?.expirationTimestamp ?? NEVER,
      maxTimestampMs: token?.maxTimestamp ?? NEVER,
      tokenId: token?.tokenId ?? "",
      hmac: token === undefined ? new Uint8Array() : tokens.hmacOf(token.tokenId),
    });
    const refuse = (errorCode: KafkaErrorCode) => ({ response: responseOf(errorCode), offset: undefined });
    if (client.byDelegationToken) return refuse(KafkaError.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
    if (owner !== requester && !access.allows(client, AclOperation.CREATE_TOKENS, AclResourceType.USER, owner)) {
      return refuse(KafkaError.DELEGATION_TOKEN_AUTHORIZATION_FAILED);
    }
    const asked = {
      tokenId: newUuid(),
      owner,
      requester,
      renewers: renewers.map(({ principalType, principalName }) => `${principalType}:${principalName}`),
      maxLifetimeMs,
    };
    const { reply, offset } = await queue.decide((image) => decideToken(image, tokens.settings, asked, clock.nowMs()));
    return { response: responseOf(reply.errorCode, reply.token), offset, token: reply.token };
  },
  refuse: (errorCode) => ({ errorCode }),
});

export const renewDelegationToken = controllerApi({
  read: readRenewDelegationTokenRequest,
  write: writeRenewDelegationTokenResponse,
  async answer({ hmac, renewPeriodMs: periodMs }, { clock, queue, tokens }, _version, client) {
    const { principal, byDelegationToken } = client;
    if (byDelegationToken) return notAllowed;
    const { reply, offset } = await queue.decide((image) => {
      const change = { tokenId: tokens.find(image, hmac), principal, periodMs };
      return decideRenewal(image, tokens.settings, change, clock.nowMs());
    });
    const { errorCode, token } = reply;
    return { response: { errorCode, expiryTimestampMs: token?.expirationTimestamp ?? 0 }, offset, token };
  },
  refuse: (errorCode) => ({ errorCode, expiryTimestampMs: NEVER }),
});

export const expireDelegationToken = controllerApi({
  read: readExpireDelegationTokenRequest,
  write: writeExpireDelegationTokenResponse,
  async answer({ hmac, expiryTimePeriodMs: periodMs }, { clock, queue, tokens }, _version, client) {
    const { principal, byDelegationToken } = client;
    if (byDelegationToken) return notAllowed;
    const { reply, offset } = await queue.decide((image) => {
      const change = { tokenId: tokens.find(image, hmac), principal, periodMs };
      return decideExpiry(image, tokens.settings, change, clock.nowMs());
    });
    const { errorCode, token } = reply;
    return { response: { errorCode, expiryTimestampMs: token?.expirationTimestamp ?? 0 }, offset, token };
  },
  refuse: (errorCode) => ({ errorCode, expiryTimestampMs: NEVER }),
});

const notAllowed = {
  response: { errorCode: KafkaError.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, expiryTimestampMs: NEVER },
  offset: undefined,
};

function principalOf(principal: string) {
  const colon = principal.indexOf(":");
  return { principalType: principal.slice(0, colon), principalName: principal.slice(colon + 1) };
}

function requesterOf(principal: string) {
  const { principalType, principalName } = principalOf(principal);
  return { tokenRequesterPrincipalType: principalType, tokenRequesterPrincipalName: principalName };
}
