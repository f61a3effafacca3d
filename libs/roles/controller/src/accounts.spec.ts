import { createHash, createHmac } from "node:crypto";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { KafkaError, SeededRandom } from "@moldau/base";
import { nodeDisk } from "@moldau/disk";
import { until } from "@moldau/e2e-support";
import { ownFeatureRecords, packEntry, record, storedDocuments, writeMetadataRecord } from "@moldau/metadata";
import {
  type AlterUserScramCredentialsResponse,
  ApiKey,
  type CreateAclsResponse,
  type CreateDelegationTokenResponse,
  type DeleteAclsResponse,
  type RenewDelegationTokenResponse,
  type UpdateFeaturesResponse,
} from "@moldau/protocol";
import { buildBatch } from "@moldau/record-batch";
import { seedQuorum } from "./quorum";
import { ask, type ControllerNode, Follower, RoleCluster } from "./testing/role-cluster";

const random = new SeededRandom(1);

let directory: string;
let cluster: RoleCluster;
let followers: Follower[];

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "moldau-accounts-"));
  followers = [];
});
afterEach(async () => {
  await Promise.all(followers.map((each) => each.stop()));
  await cluster.stopAll();
  await rm(directory, { recursive: true, maxRetries: 5 });
});

async function start(config: Record<string, string> = {}): Promise<ControllerNode> {
  cluster = new RoleCluster([201], directory, config);
  await cluster.start(201);
  return cluster.active();
}

function follow(node: ControllerNode): Follower {
  const follower = new Follower(node.service);
  followers.push(follower);
  return follower;
}

const anyAcl = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
};

const authorizer = { "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer" };
const SHA_256 = 1;
const saltedPassword = Buffer.alloc(32, 5);

async function setPassword(node: ControllerNode, name: string): Promise<number> {
  const upsertion = { name, mechanism: SHA_256, iterations: 8192, salt: Buffer.from("salt"), saltedPassword };
  const request = { upsertions: [upsertion], deletions: [] };
  const { response } = await ask<AlterUserScramCredentialsResponse>(node, ApiKey.AlterUserScramCredentials, 0, request);
  return response.results[0]!.errorCode;
}

it("keeps what proves a user's password across restarts, and not the salted password", async () => {
  let node = await start();
  expect(await setPassword(node, "alice")).toBe(KafkaError.NONE);
  await cluster.stop(201);
  node = await start();
  const follower = follow(node);
  const credential = await until("alice", () => follower.image.scramCredentials.get("alice")?.get(SHA_256));
  const key = (text: string) => createHmac("sha256", saltedPassword).update(text).digest();
  expect(Buffer.from(credential.storedKey)).toEqual(createHash("sha256").update(key("Client Key")).digest());
  expect(Buffer.from(credential.serverKey)).toEqual(key("Server Key"));
  expect([Buffer.from(credential.salt).toString(), credential.iterations]).toEqual(["salt", 8192]);
});

it("raises Moldau's own features and migrates the tenants of a cluster that was never finalized", async () => {
  const records = [
    record("ClusterIdRecord", { clusterId: "AAAAAAAAAAAAAAAAAAAAAQ" }),
    record("FeatureLevelRecord", { name: "metadata.version", featureLevel: 25 }),
    record("FeatureLevelRecord", { name: "moldau.tiering.version", featureLevel: 1 }),
    storedDocuments.tenants.tenant.record({ name: "shop", prefix: "shop.", limits: {} }, "shop"),
  ];
  await seedQuorum({
    disk: nodeDisk,
    random,
    directory: join(directory, "controller-201"),
    nodeId: 201,
    voters: [201],
    clusterId: "AAAAAAAAAAAAAAAAAAAAAQ",
    offset: 9,
    epoch: 1,
    snapshot: packEntry(records.map(writeMetadataRecord)),
  });
  const node = await start();
  const watcher = follow(node);
  await until("the levels", () => watcher.image.features.size > 2);
  const own = ["security", "tiering", "mirror", "tenant", "queue"].map((name) => [`moldau.${name}.version`, 1]);
  expect(watcher.image.features).toEqual(new Map([["metadata.version", 25], ...own] as [string, number][]));
  expect(ownFeatureRecords(watcher.image)).toEqual([]);
  await until("the strict tenant", () => storedDocuments.tenants.tenant.read(watcher.image, "shop")?.isStrict);
  expect(await setPassword(node, "alice")).toBe(KafkaError.NONE);

  const featureUpdates = [{ feature: "moldau.queue.version", maxVersionLevel: 0, upgradeType: 2 }];
  const request = { featureUpdates, validateOnly: false, timeoutMs: 30_000 };
  const { response } = await ask<UpdateFeaturesResponse>(node, ApiKey.UpdateFeatures, 2, request);
  expect(response.errorMessage).toMatch(/cannot be lowered/);
});

it("begins with the users and features that the directory was formatted with", async () => {
  const key = Uint8Array.of(1, 2, 3);
  const chosen = [
    record("FeatureLevelRecord", { name: "metadata.version", featureLevel: 33 }),
    record("FeatureLevelRecord", { name: "share.version", featureLevel: 2 }),
    record("UserScramCredentialRecord", {
      name: "admin",
      mechanism: SHA_256,
      salt: key,
      storedKey: key,
      serverKey: key,
      iterations: 4096,
    }),
  ];
  const batch = buildBatch({ records: chosen.map((each) => ({ value: writeMetadataRecord(each), timestamp: 0 })) });
  // Where Kafka's tool leaves it since 4.2.
  const log = join(directory, "controller-201", "__cluster_metadata-0");
  await mkdir(log, { recursive: true });
  await writeFile(join(log, "00000000000000000000-0000000000.checkpoint"), batch);
  let node = await start();
  const first = follow(node);
  await until("the administrator", () => first.image.scramCredentials.has("admin"));
  expect([...first.image.features]).toEqual([
    ["metadata.version", 25],
    ["share.version", 2],
    ["moldau.security.version", 1],
    ["moldau.tiering.version", 1],
    ["moldau.mirror.version", 1],
    ["moldau.tenant.version", 1],
    ["moldau.queue.version", 1],
  ]);
  expect(await setPassword(node, "alice")).toBe(KafkaError.NONE);
  await cluster.stop(201);
  node = await start();
  const second = follow(node);
  await until("both", () => second.image.scramCredentials.size === 2);
});

it("refuses ACLs without an authorizer, since they would protect nothing", async () => {
  const node = await start();
  const creation = {
    resourceType: 2,
    resourceName: "t",
    principal: "User:a",
    host: "*",
    operation: 3,
    permissionType: 3,
  };
  const created = await ask<CreateAclsResponse>(node, ApiKey.CreateAcls, 3, { creations: [creation] });
  expect(created.response.results).toMatchObject([{ errorCode: KafkaError.SECURITY_DISABLED }]);
  const deleted = await ask<DeleteAclsResponse>(node, ApiKey.DeleteAcls, 3, { filters: [anyAcl] });
  expect(deleted.response.filterResults).toMatchObject([{ errorCode: KafkaError.SECURITY_DISABLED }]);
});

it("keeps ACLs across restarts", async () => {
  const config = { ...authorizer, "super.users": "User:ANONYMOUS" };
  let node = await start(config);
  const acl = { resourceType: 2, resourceName: "t", principal: "User:a", host: "*", operation: 3, permissionType: 3 };
  const creations = [acl, { ...acl, operation: 4 }, { ...acl, operation: 1 }];
  const created = await ask<CreateAclsResponse>(node, ApiKey.CreateAcls, 3, { creations });
  expect(created.response.results.map(({ errorCode }) => errorCode)).toEqual([0, 0, KafkaError.INVALID_REQUEST]);
  await cluster.stop(201);
  node = await start(config);
  const filter = { ...anyAcl, operation: 4 };
  const deleted = await ask<DeleteAclsResponse>(node, ApiKey.DeleteAcls, 3, { filters: [filter] });
  expect(deleted.response.filterResults[0]!.matchingAcls).toMatchObject([{ ...acl, operation: 4, errorCode: 0 }]);
  const follower = follow(node);
  await until("one ACL", () => follower.image.acls.size === 1);
});

describe("delegation tokens", () => {
  const config = { "delegation.token.secret.key": "secret", "delegation.token.expiry.check.interval.ms": "20" };
  const create = async (node: ControllerNode, more: object = {}) => {
    const request = { ownerPrincipalType: null, ownerPrincipalName: null, renewers: [], maxLifetimeMs: -1, ...more };
    return (await ask<CreateDelegationTokenResponse>(node, ApiKey.CreateDelegationToken, 3, request)).response;
  };
  const renew = async (node: ControllerNode, hmac: Uint8Array) =>
    (await ask<RenewDelegationTokenResponse>(node, ApiKey.RenewDelegationToken, 2, { hmac, renewPeriodMs: -1 }))
      .response;

  it("survive restarts until they expire, and are found by their HMACs", async () => {
    let node = await start(config);
    const token = await create(node);
    expect(token).toMatchObject({ errorCode: 0, principalType: "User", principalName: "ANONYMOUS" });
    expect(Buffer.from(token.hmac)).toEqual(createHmac("sha512", "secret").update(token.tokenId).digest());
    await cluster.stop(201);
    node = await start(config);
    expect(await renew(node, token.hmac)).toMatchObject({ errorCode: 0 });
    expect((await renew(node, Buffer.alloc(64))).errorCode).toBe(KafkaError.DELEGATION_TOKEN_NOT_FOUND);
    expect((await create(node, { maxLifetimeMs: 1 })).errorCode).toBe(0);
    const follower = follow(node);
    await until("the short one to expire", () => {
      const ids = [...follower.image.delegationTokens.keys()];
      return ids.length === 1 && ids[0] === token.tokenId;
    });
  });

  it("last at most their lifetime, whatever periods are requested", async () => {
    const node = await start(config);
    const most = Number.MAX_SAFE_INTEGER;
    const { hmac, issueTimestampMs, maxTimestampMs } = await create(node, { maxLifetimeMs: most });
    expect(maxTimestampMs - issueTimestampMs).toBe(7 * 86_400_000);
    const change = async (key: number, periodMs: number) =>
      (
        await ask<RenewDelegationTokenResponse>(node, key, 2, {
          hmac,
          renewPeriodMs: periodMs,
          expiryTimePeriodMs: periodMs,
        })
      ).response;
    expect((await change(ApiKey.RenewDelegationToken, most)).expiryTimestampMs).toBeLessThan(maxTimestampMs);
    expect(await change(ApiKey.ExpireDelegationToken, most)).toMatchObject({ expiryTimestampMs: maxTimestampMs });
    expect(await change(ApiKey.ExpireDelegationToken, -most)).toMatchObject({ errorCode: 0 });
    expect((await renew(node, hmac)).errorCode).toBe(KafkaError.DELEGATION_TOKEN_NOT_FOUND);
  });

  it("are refused without a secret, and for others without the right; so are ACLs", async () => {
    let node = await start({ ...config, ...authorizer });
    const denied = await ask<CreateAclsResponse>(node, ApiKey.CreateAcls, 3, { creations: [{}, {}] });
    expect(denied.response.results.map(({ errorCode }) => errorCode)).toEqual([31, 31]);
    const forOther = { ownerPrincipalType: "User", ownerPrincipalName: "bob" };
    expect((await create(node, forOther)).errorCode).toBe(KafkaError.DELEGATION_TOKEN_AUTHORIZATION_FAILED);
    await cluster.stop(201);
    node = await start();
    expect((await create(node)).errorCode).toBe(KafkaError.DELEGATION_TOKEN_AUTH_DISABLED);
    expect((await renew(node, Buffer.alloc(64))).errorCode).toBe(KafkaError.DELEGATION_TOKEN_AUTH_DISABLED);
  });
});
