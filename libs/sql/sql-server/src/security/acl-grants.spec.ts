import type { Acl } from "@moldau/client";
import { findRevoked, grantsOf } from "./acl-grants";

const acl = (change: Partial<Acl> = {}): Acl => ({
  principal: "User:alice",
  operation: "read",
  resourceType: "topic",
  resourceName: "orders",
  patternType: "literal",
  host: "*",
  permission: "allow",
  ...change,
});
const ofBob = acl({ principal: "User:bob" });

it.each<[string, before: Acl[], after: Acl[], isRevoked: boolean]>([
  ["a removed ACL", [acl()], [], true],
  ["a denial for all users", [acl()], [acl(), acl({ principal: "User:*", permission: "deny" })], true],
  ["another operation", [acl()], [acl({ operation: "write" })], true],
  ["a prefix in place of the name", [acl()], [acl({ patternType: "prefixed", resourceName: "ord" })], false],
  ["all operations on all topics", [acl()], [acl({ operation: "all", resourceName: "*" })], false],
  ["a topic that stays open to everyone", [], [], false],
  ["the first ACL of an open topic", [], [ofBob], true],
  ["a super user, whom no ACL has allowed", [ofBob], [], false],
])("judges %s", (_, before, after, isRevoked) => {
  const owner = { principal: "User:alice", isAdministrator: false };
  const grants = grantsOf(before, owner, [{ operation: "read", topic: "orders" }]);
  expect(findRevoked(after, owner.principal, grants) !== undefined).toBe(isRevoked);
});
