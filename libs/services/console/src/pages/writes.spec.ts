import type { UserContext } from "../access/user-context";
import { accountWrites } from "./accounts";
import { groupWrites } from "./groups";
import { settingWrites } from "./settings";

const writes = { ...accountWrites, ...groupWrites, ...settingWrites };

/** The last call of the admin client, on a cluster without any groups or users. */
async function lastCallOf(name: keyof typeof writes, body: unknown): Promise<unknown[] | undefined> {
  const calls: unknown[][] = [];
  const method =
    (key: string | symbol) =>
    (...args: unknown[]) => (calls.push([key, ...args]), Promise.resolve([]));
  await writes[name](body, { admin: new Proxy({}, { get: (_, key) => method(key) }) } as UserContext);
  return calls.at(-1);
}

const acl = {
  principal: "User:a",
  host: "*",
  permission: "allow",
  operation: "read",
  resourceType: "topic",
  patternType: "literal",
  resourceName: "t",
};
const user = { user: "a", mechanism: "SCRAM-SHA-512" };
const reset = { topic: "t", partition: 0, before: null, clamped: false };
const plan = { group: "g", keepFinished: false, effect: { repeated: 0, skipped: 0, isEstimate: false } };

it.each([
  ["config", { type: "broker", key: "k", value: null }, ["alterConfigs", { type: "broker", name: "" }, { k: null }]],
  [
    "quota",
    { entity: { user: null, other: 1 }, key: "k", value: "1.5" },
    ["alterClientQuotas", { user: null }, { k: 1.5 }],
  ],
  ["quota", { entity: { ip: "::1" }, key: "k", value: null }, ["alterClientQuotas", { ip: "::1" }, { k: null }]],
  ["user", { ...user, password: "p", isNew: true }, ["alterUserScramCredentials", [{ ...user, password: "p" }]]],
  ["user", { ...user, password: null }, ["alterUserScramCredentials", [{ ...user, delete: true }]]],
  ["add-acl", { ...acl, other: 1 }, ["createAcls", [acl]]],
  [
    "add-acl",
    { ...acl, principal: "user:a", resourceName: "t*" },
    ["createAcls", [{ ...acl, patternType: "prefixed" }]],
  ],
  ["remove-acl", { ...acl, principal: "user:a " }, ["deleteAcls", [{ ...acl, principal: "user:a " }]]],
  [
    "reset",
    { ...plan, offsets: [{ ...reset, after: "7" }] },
    ["commitOffsets", "g", [{ topic: "t", partition: 0, offset: 7 }]],
  ],
] as const)("%s applies %j", async (name, body, call) => {
  expect(await lastCallOf(name, body)).toEqual(call);
});

it.each([
  ["config", { type: "topic", name: "t", key: "k" }],
  ["config", { type: "topic", name: "é".repeat(20_000), key: "k", value: "v" }],
  ["quota", { entity: {}, key: "k", value: "1" }],
  ["quota", { entity: { user: "a" }, key: "k", value: "" }],
  ["config", { type: "broker", key: "retention.ms", value: "1" }],
  ["quota", { entity: { user: "User:a" }, key: "k", value: "1", isNew: true }],
  ["user", { ...user, user: "a ", password: "p", isNew: true }],
  ["add-acl", { ...acl, principal: "Group:a" }],
  ["user", user],
  ["remove-acl", { ...acl, resourceName: undefined }],
  ["reset", { ...plan, offsets: [{ ...reset, after: null }] }],
  ["reset", undefined],
] as const)("%s rejects an incomplete or invalid body (%#)", async (name, body) => {
  await expect(lastCallOf(name, body)).rejects.toMatchObject({ status: 400 });
});
