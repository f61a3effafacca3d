import { aclMistake, patternOf, principalOf, quotaMistake } from "./access-input";

const acl = { principal: "User:bob", host: "*", resourceType: "topic", resourceName: "orders", patternType: "literal" };

it.each([
  { principal: "User:*", resourceName: "*" },
  { principal: "User:CN=*.example.com,O=Big Shop", host: "10.0.0.7" },
  { principal: "Group:devs", host: "0:0:0:0:0:0:0:1" },
  { resourceName: ":.eu:common/money.proto" },
  { resourceType: "group", resourceName: "nightly export", patternType: "prefixed", host: "2001:db8::/32" },
])("accepts the ACL %j", (fields) => {
  expect(aclMistake({ ...acl, ...fields })).toBeUndefined();
});

it.each([
  [{ principal: "User:bob " }, "ends with a space"],
  [{ principal: "User: bob" }, "ends with a space"],
  [{ principal: "user:bob" }, "write User:bob"],
  [{ principal: "User:User:bob" }, "written as a principal"],
  [{ principal: "User:app-*" }, "not as a pattern"],
  [{ principal: "User:" }, "needs a name"],
  [{ resourceName: "ord*" }, 'prefix pattern with the name "ord"'],
  [{ resourceName: "ord*", patternType: "prefixed" }, 'prefix pattern with the name "ord"'],
  [{ resourceName: "*", patternType: "prefixed" }, "the literal name"],
  [{ resourceName: "*-events" }, "a whole name"],
  [{ resourceName: "orders " }, "ends with a space"],
  [{ resourceName: "a, b" }, "one ACL for each topic"],
  [{ resourceName: "a,b", patternType: "prefixed" }, "one ACL for each topic"],
  [{ principal: "User:al,alice" }, "not as a list"],
  [{ host: "localhost" }, "matches no client"],
  [{ host: "::1" }, "matches no client"],
])("finds the mistake in the ACL %j", (fields, mistake) => {
  expect(aclMistake({ ...acl, ...fields })).toContain(mistake);
});

it("finds the quotas that apply to no client", () => {
  expect(quotaMistake({ user: null, clientId: "night shift" })).toBeUndefined();
  expect(quotaMistake({ user: "User:bob" })).toContain('omit "User:"');
  expect(quotaMistake({ user: "bob", clientId: "batch-*" })).toContain("not as a pattern");
});

it("reads principals and patterns as people write them", () => {
  expect(["bob", "user:bob", "USER:bob", "urn:bob", "Group:devs"].map(principalOf).join()).toBe(
    "User:bob,User:bob,User:bob,User:urn:bob,Group:devs",
  );
  expect(["ord*", "*"].map(patternOf)).toEqual([
    { resourceName: "ord", patternType: "prefixed" },
    { resourceName: "*", patternType: "literal" },
  ]);
});
