import { KafkaError } from "@moldau/base";
import { record, storedDocuments } from "@moldau/metadata";
import { World } from "../testing/world";
import {
  createDelegationToken,
  expireDelegationToken,
  removeExpiredTokens,
  renewDelegationToken,
} from "./delegation-tokens";

const DAY = 86_400_000;
const settings = { maxLifetimeMs: 7 * DAY, expiryTimeMs: DAY };
const NOW = 1_700_000_000_000;

let world: World;
beforeEach(() => {
  world = new World();
});

function create(
  tokenId: string,
  more: { maxLifetimeMs?: number; renewers?: string[]; owner?: string; requester?: string } = {},
) {
  const asked = { tokenId, owner: "User:alice", requester: "User:alice", renewers: [], maxLifetimeMs: -1, ...more };
  return world.decide(createDelegationToken(world.image, settings, asked, NOW));
}
const renew = (tokenId: string | undefined, periodMs = -1, { principal = "User:alice", at = NOW } = {}) =>
  world.decide(renewDelegationToken(world.image, settings, { tokenId, principal, periodMs }, at));
const expire = (tokenId: string | undefined, periodMs: number, { principal = "User:alice", at = NOW } = {}) =>
  world.decide(expireDelegationToken(world.image, settings, { tokenId, principal, periodMs }, at));

it("a token lives for a day, and for seven if it is renewed", () => {
  expect(create("t").token).toMatchObject({ maxTimestamp: NOW + 7 * DAY, expirationTimestamp: NOW + DAY });
  expect(renew("t", -1, { at: NOW + DAY }).token!.expirationTimestamp).toBe(NOW + 2 * DAY);
  expect(renew("t", 1000, { at: NOW + DAY }).token!.expirationTimestamp).toBe(NOW + DAY + 1000);
  expect(world.image.delegationTokens.get("t")!.expirationTimestamp).toBe(NOW + DAY + 1000);
  expect(renew("t", -1, { at: NOW + DAY + 1001 }).errorCode).toBe(KafkaError.DELEGATION_TOKEN_EXPIRED);
  expect(create("short", { maxLifetimeMs: 5000 }).token).toMatchObject({
    maxTimestamp: NOW + 5000,
    expirationTimestamp: NOW + 5000,
  });
  expect(renew("short").token!.expirationTimestamp).toBe(NOW + 5000);
});

it("owner and renewers may renew it and let it expire, others may not", () => {
  create("t", { renewers: ["User:bob"] });
  expect(renew("t", -1, { principal: "User:bob" }).errorCode).toBe(0);
  expect(renew("t", -1, { principal: "User:eve" }).errorCode).toBe(KafkaError.DELEGATION_TOKEN_OWNER_MISMATCH);
  expect(expire("t", -1, { principal: "User:eve" }).errorCode).toBe(KafkaError.DELEGATION_TOKEN_OWNER_MISMATCH);
  expect(renew(undefined).errorCode).toBe(KafkaError.DELEGATION_TOKEN_NOT_FOUND);
  expect(expire("t", 500, { principal: "User:bob" }).token!.expirationTimestamp).toBe(NOW + 500);
  expect(expire("t", 500, { at: NOW + 501 }).errorCode).toBe(KafkaError.DELEGATION_TOKEN_EXPIRED);
  expect(expire("t", -1, { at: NOW + 501 }).errorCode).toBe(0);
  expect(world.image.delegationTokens.size).toBe(0);
});

it("bounds the tokens of a tenant by its limit on users, and those of no other user", () => {
  const tenant = (name: string) =>
    storedDocuments.tenants.tenant.record({ name, prefix: `${name}.`, limits: { users: 2 } }, name);
  world.apply([tenant("shop"), tenant("bank")]);
  const createAs = (user: string, tokenId: string) =>
    create(tokenId, { owner: `User:${user}`, requester: `User:${user}` }).errorCode;
  // No requester reaches its own limit.
  const codes = Array.from({ length: 201 }, (_, id) => createAs(`shop.app${id % 10}`, `t${id}`));
  expect(codes).toEqual([...Array<number>(200).fill(KafkaError.NONE), KafkaError.POLICY_VIOLATION]);
  expect([createAs("bank.app", "of-bank"), createAs("alice", "of-cluster")]).toEqual([0, 0]);
  expect(renew("t0", -1, { principal: "User:shop.app0" }).errorCode).toBe(0);
  expire("t0", -1, { principal: "User:shop.app0" });
  expect([createAs("shop.app1", "a"), createAs("shop.app1", "b")]).toEqual([0, KafkaError.POLICY_VIOLATION]);
});

it("only users can renew tokens", () => {
  expect(create("t", { renewers: ["Group:admins"] }).errorCode).toBe(KafkaError.INVALID_PRINCIPAL_TYPE);
  expect(world.image.delegationTokens.size).toBe(0);
});

it("there are no tokens without a secret", () => {
  const asked = { tokenId: "t", owner: "User:a", requester: "User:a", renewers: [], maxLifetimeMs: -1 };
  const change = { tokenId: "t", principal: "User:a", periodMs: -1 };
  const refused = { records: [], reply: { errorCode: KafkaError.DELEGATION_TOKEN_AUTH_DISABLED } };
  expect(createDelegationToken(world.image, undefined, asked, NOW)).toEqual(refused);
  expect(renewDelegationToken(world.image, undefined, change, NOW)).toEqual(refused);
  expect(expireDelegationToken(world.image, undefined, change, NOW)).toEqual(refused);
});

it("removes what has expired, some at a time", () => {
  create("a", { maxLifetimeMs: 10 });
  create("b");
  create("c", { maxLifetimeMs: 20 });
  expect(removeExpiredTokens(world.image, NOW + 10, 9)).toEqual([]);
  expect(removeExpiredTokens(world.image, NOW + 21, 1)).toHaveLength(1);
  world.apply(removeExpiredTokens(world.image, NOW + 21, 9));
  expect([...world.image.delegationTokens.keys()]).toEqual(["b"]);
});

it("one requester cannot fill the memory of all nodes", () => {
  const token = {
    owner: "User:alice",
    requester: "User:alice",
    renewers: [],
    issueTimestamp: NOW,
    maxTimestamp: NOW + 1,
    expirationTimestamp: NOW + 1,
  };
  world.apply(Array.from({ length: 10_000 }, (_, i) => record("DelegationTokenRecord", { ...token, tokenId: `${i}` })));
  expect(create("more").errorCode).toBe(KafkaError.POLICY_VIOLATION);
  expect(create("other", { requester: "User:bob" }).errorCode).toBe(0);
});
