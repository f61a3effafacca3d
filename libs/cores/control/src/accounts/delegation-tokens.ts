import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import { type DelegationTokenImage, type MetadataImage, type MetadataRecord, record } from "@moldau/metadata";
import { tenantOf } from "@moldau/tenants";
import { roomOfUsers } from "../tenants/account-limits";
import { type Decision, WrittenRecords } from "../decision";

/** Configured lifetimes of delegation tokens. Without delegation.token.secret.key there are no settings, and no tokens. */
export interface TokenSettings {
  /** delegation.token.max.lifetime.ms */
  readonly maxLifetimeMs: number;
  /** delegation.token.expiry.time.ms: how long a token is valid without a renewal. */
  readonly expiryTimeMs: number;
}

/** The result of a token request. It has no error message, because these responses have no field for one. */
export interface TokenAnswer {
  readonly errorCode: KafkaErrorCode;
  /** The token after the change. */
  readonly token?: DelegationTokenImage;
}

interface NewToken {
  readonly tokenId: string;
  readonly owner: string;
  readonly requester: string;
  readonly renewers: readonly string[];
  /** A value of 0 or less stands for the configured maximum. */
  readonly maxLifetimeMs: number;
}

/** A principal's request to change a token. `tokenId` is undefined if no token has the HMAC of the request. */
interface TokenChange {
  readonly tokenId: string | undefined;
  readonly principal: string;
  readonly periodMs: number;
}

/** Every authenticated user may create tokens, and each stays in the memory of every node for up to a week. Kafka has no limit. */
const TOKENS_PER_REQUESTER_MAX = 10_000;
/** Source: KafkaPrincipal.USER_TYPE. */
const USER = /^User:/;

const rejected = (errorCode: KafkaErrorCode): Decision<TokenAnswer> => ({ records: [], reply: { errorCode } });

/**
 * Creates a token. Whether the requester may have one for this owner was checked before. Source: CreateDelegationToken 0–3,
 * DelegationTokenControlManager, KIP-48, KIP-373.
 */
export function createDelegationToken(
  image: MetadataImage,
  settings: TokenSettings | undefined,
  { maxLifetimeMs, ...asked }: NewToken,
  nowMs: number,
): Decision<TokenAnswer> {
  if (!asked.renewers.every((each) => USER.test(each))) return rejected(KafkaError.INVALID_PRINCIPAL_TYPE);
  if (settings === undefined) return rejected(KafkaError.DELEGATION_TOKEN_AUTH_DISABLED);
  let existing = 0;
  for (const { requester } of image.delegationTokens.values()) if (requester === asked.requester) existing++;
  if (existing >= TOKENS_PER_REQUESTER_MAX) return rejected(KafkaError.POLICY_VIOLATION);
  const noRoom = roomOfUsers("tokens", image, tenantOf(image, asked.requester)?.name)();
  if (noRoom !== undefined) return rejected(noRoom.errorCode);
  const lifetimeMs = maxLifetimeMs > 0 ? Math.min(maxLifetimeMs, settings.maxLifetimeMs) : settings.maxLifetimeMs;
  const maxTimestamp = addCapped(nowMs, lifetimeMs);
  const expirationTimestamp = Math.min(maxTimestamp, addCapped(nowMs, settings.expiryTimeMs));
  return write({ ...asked, issueTimestamp: nowMs, maxTimestamp, expirationTimestamp });
}

/** Extends a token's life, up to its maximum. Source: RenewDelegationToken 0–2. */
export function renewDelegationToken(
  image: MetadataImage,
  settings: TokenSettings | undefined,
  change: TokenChange,
  nowMs: number,
): Decision<TokenAnswer> {
  if (settings === undefined) return rejected(KafkaError.DELEGATION_TOKEN_AUTH_DISABLED);
  const token = tokenToChange(image, change);
  if (typeof token === "number") return rejected(token);
  if (isExpired(token, nowMs)) return rejected(KafkaError.DELEGATION_TOKEN_EXPIRED);
  const periodMs = change.periodMs > 0 ? Math.min(change.periodMs, settings.expiryTimeMs) : settings.expiryTimeMs;
  return write({ ...token, expirationTimestamp: Math.min(token.maxTimestamp, addCapped(nowMs, periodMs)) });
}

/** Lets a token expire after a period, or removes it at once if that is negative. Source: ExpireDelegationToken 0–2. */
export function expireDelegationToken(
  image: MetadataImage,
  settings: TokenSettings | undefined,
  change: TokenChange,
  nowMs: number,
): Decision<TokenAnswer> {
  if (settings === undefined) return rejected(KafkaError.DELEGATION_TOKEN_AUTH_DISABLED);
  const token = tokenToChange(image, change);
  if (typeof token === "number") return rejected(token);
  if (change.periodMs < 0) {
    const reply = { errorCode: KafkaError.NONE, token: { ...token, expirationTimestamp: nowMs } };
    return { records: [record("RemoveDelegationTokenRecord", { tokenId: token.tokenId })], reply };
  }
  if (isExpired(token, nowMs)) return rejected(KafkaError.DELEGATION_TOKEN_EXPIRED);
  return write({ ...token, expirationTimestamp: Math.min(token.maxTimestamp, addCapped(nowMs, change.periodMs)) });
}

/** The records that remove expired tokens, at most `max`. */
export function removeExpiredTokens(image: MetadataImage, nowMs: number, max: number): MetadataRecord[] {
  const records: MetadataRecord[] = [];
  for (const token of image.delegationTokens.values()) {
    if (records.length === max) break;
    if (isExpired(token, nowMs)) records.push(record("RemoveDelegationTokenRecord", { tokenId: token.tokenId }));
  }
  return records;
}

function isExpired({ maxTimestamp, expirationTimestamp }: DelegationTokenImage, nowMs: number): boolean {
  return maxTimestamp < nowMs || expirationTimestamp < nowMs;
}

function tokenToChange(
  image: MetadataImage,
  { tokenId, principal }: TokenChange,
): DelegationTokenImage | KafkaErrorCode {
  const token = tokenId === undefined ? undefined : image.delegationTokens.get(tokenId);
  if (token === undefined) return KafkaError.DELEGATION_TOKEN_NOT_FOUND;
  const mayChange = token.owner === principal || token.renewers.includes(principal);
  return mayChange ? token : KafkaError.DELEGATION_TOKEN_OWNER_MISMATCH;
}

function write(token: DelegationTokenImage): Decision<TokenAnswer> {
  const written = new WrittenRecords();
  const error = written.add([record("DelegationTokenRecord", token)]);
  return error === undefined
    ? { records: written.all, reply: { errorCode: KafkaError.NONE, token } }
    : rejected(error.errorCode);
}

/** Adds a period to a time. The sum is capped, because a period may be as long as Long.MAX_VALUE. */
function addCapped(nowMs: number, periodMs: number): number {
  return Math.min(Number.MAX_SAFE_INTEGER, nowMs + periodMs);
}
