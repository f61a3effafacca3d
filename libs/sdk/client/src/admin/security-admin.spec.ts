import { pbkdf2Sync } from "node:crypto";
import { KafkaError } from "@moldau/base";
import {
  type AlterUserScramCredentialsRequest,
  type CreateAclsRequest,
  type DeleteAclsRequest,
  readAlterUserScramCredentialsRequest,
  readCreateAclsRequest,
  readCreateDelegationTokenRequest,
  readDeleteAclsRequest,
  readMetadataRequest,
  writeAlterUserScramCredentialsResponse,
  writeCreateAclsResponse,
  writeCreateDelegationTokenResponse,
  writeDeleteAclsResponse,
  writeMetadataResponse,
} from "@moldau/protocol";
import type { Acl, Admin } from "../api";
import { calls } from "../calls";
import { type ScriptedNode, serve, startScriptedNode } from "../testing/scripted-node";
import { createAdmin } from "./create-admin";

const acl: Acl = {
  resourceType: "transactional-id",
  resourceName: "billing-",
  patternType: "prefixed",
  principal: "User:alice",
  host: "*",
  operation: "write",
  permission: "allow",
};
const coded = {
  resourceType: 5,
  resourceName: "billing-",
  principal: "User:alice",
  host: "*",
  operation: 4,
  permissionType: 3,
};

let node: ScriptedNode;
let admin: Admin;
let created: CreateAclsRequest[];
let deleted: DeleteAclsRequest[];
let altered: AlterUserScramCredentialsRequest[];

beforeAll(async () => {
  node = await startScriptedNode([
    serve(calls.metadata, readMetadataRequest, writeMetadataResponse, () => ({ controllerId: -1 })),
    serve(calls.createAcls, readCreateAclsRequest, writeCreateAclsResponse, (request) => {
      created.push(request);
      // The first attempt meets a cluster that cannot answer yet.
      const errorCode = created.length === 1 ? KafkaError.NOT_CONTROLLER : 0;
      return { results: request.creations.map(() => ({ errorCode })) };
    }),
    serve(calls.deleteAcls, readDeleteAclsRequest, writeDeleteAclsResponse, (request) => {
      deleted.push(request);
      return { filterResults: [{ matchingAcls: [{ ...coded, patternType: 4 }] }, { errorCode: 31 }] };
    }),
    serve(
      calls.alterUserScramCredentials,
      readAlterUserScramCredentialsRequest,
      writeAlterUserScramCredentialsResponse,
      (request) => {
        altered.push(request);
        return { results: [{ user: "alice" }, { user: "bob", errorCode: 91, errorMessage: "no such credential" }] };
      },
    ),
    serve(
      calls.createDelegationToken,
      readCreateDelegationTokenRequest,
      writeCreateDelegationTokenResponse,
      ({ ownerPrincipalName }) => ({
        principalType: "User",
        principalName: ownerPrincipalName ?? "me",
        tokenId: "id",
        hmac: Buffer.from("secret"),
        expiryTimestampMs: 5,
      }),
    ),
  ]);
  admin = createAdmin({ bootstrap: [`127.0.0.1:${node.port}`] });
});
beforeEach(() => {
  created = [];
  deleted = [];
  altered = [];
});
afterAll(async () => {
  await admin.close();
  await node.close();
});

it("adds ACLs, again where the cluster could not yet", async () => {
  expect(await admin.createAcls([acl])).toEqual([{ acl, error: null }]);
  expect(created).toHaveLength(2);
  expect(created[1]!.creations).toMatchObject([{ ...coded, resourcePatternType: 4 }]);
});

it("deletes what filters match, and tells which filter failed", async () => {
  const results = await admin.deleteAcls([
    { principal: "User:alice" },
    { resourceType: "topic", patternType: "match" },
  ]);
  expect(deleted[0]!.filters).toMatchObject([
    { resourceTypeFilter: 1, patternTypeFilter: 1, principalFilter: "User:alice", operation: 1, permissionType: 1 },
    { resourceTypeFilter: 2, patternTypeFilter: 2, principalFilter: null },
  ]);
  expect(results).toMatchObject([
    { error: null, matches: [{ acl, error: null }] },
    { error: { code: KafkaError.CLUSTER_AUTHORIZATION_FAILED } },
  ]);
});

it("refuses a right that it has no code for", async () => {
  await expect(admin.createAcls([{ ...acl, operation: "unknown" }])).rejects.toThrow(/use one of all, read, write/);
});

it("sends passwords salted", async () => {
  const results = await admin.alterUserScramCredentials([
    { user: "alice", mechanism: "SCRAM-SHA-512", password: "pass wörd", iterations: 5000 },
    { user: "bob", mechanism: "SCRAM-SHA-256", delete: true },
  ]);
  const [{ deletions, upsertions }] = altered as [AlterUserScramCredentialsRequest];
  expect(deletions).toEqual([{ name: "bob", mechanism: 1 }]);
  expect(upsertions).toMatchObject([{ name: "alice", mechanism: 2, iterations: 5000 }]);
  const { salt, saltedPassword } = upsertions[0]!;
  expect(Buffer.from(saltedPassword)).toEqual(pbkdf2Sync("pass wörd", salt, 5000, 64, "sha512"));
  expect(results).toMatchObject([
    { user: "alice", error: null },
    { user: "bob", error: { code: KafkaError.RESOURCE_NOT_FOUND, detail: "no such credential" } },
  ]);
});

it("returns a delegation token as it is used for a login", async () => {
  const token = await admin.createDelegationToken({ owner: "User:carol", renewers: ["User:dave"] });
  expect(token).toMatchObject({
    tokenId: "id",
    hmac: Buffer.from("secret").toString("base64"),
    owner: "User:carol",
    requester: "User:carol",
    renewers: ["User:dave"],
    expiresAtMs: 5,
  });
});
