import { KafkaError } from "@moldau/base";
import { applyRecords, record } from "@moldau/metadata";
import {
  ApiKey,
  readCreateDelegationTokenResponse,
  readDescribeAclsResponse,
  readDescribeDelegationTokenResponse,
  readDescribeUserScramCredentialsResponse,
  writeCreateDelegationTokenRequest,
  writeCreateDelegationTokenResponse,
  writeDescribeAclsRequest,
  writeDescribeDelegationTokenRequest,
  writeDescribeUserScramCredentialsRequest,
  Writer,
} from "@moldau/protocol";
import { openAccess } from "@moldau/security";
import { type Identity, identityOf } from "./connections/identity";
import { image, read, startGateway } from "./testing/one-gateway";

const key = Uint8Array.of(1, 2, 3);
const credential = (name: string, mechanism: number, iterations: number) =>
  record("UserScramCredentialRecord", { name, mechanism, salt: key, storedKey: key, serverKey: key, iterations });
const known = applyRecords(
  image(),
  [credential("alice", 1, 4096), credential("alice", 2, 8192), credential("bob", 2, 4096)],
  { offset: 10, epoch: 2 },
).image;
const send = startGateway({}, undefined, undefined, known);

async function describeUsers(names: string[] | null) {
  const users = names?.map((name) => ({ name })) ?? null;
  const answer = await send(ApiKey.DescribeUserScramCredentials, 0, (writer) =>
    writeDescribeUserScramCredentialsRequest(writer, { users }, 0),
  );
  return read(answer, true, readDescribeUserScramCredentialsResponse, 0).results;
}

it("lists the mechanisms of users, and no keys", async () => {
  const all = await describeUsers(null);
  expect(all.map(({ user, credentialInfos }) => [user, credentialInfos])).toEqual([
    [
      "alice",
      [
        { mechanism: 1, iterations: 4096, credentialId: "" },
        { mechanism: 2, iterations: 8192, credentialId: "" },
      ],
    ],
    ["bob", [{ mechanism: 2, iterations: 4096, credentialId: "" }]],
  ]);
  const some = await describeUsers(["bob", "carol", "dave", "dave"]);
  expect(some.map(({ user, errorCode }) => [user, errorCode])).toEqual([
    ["bob", 0],
    ["carol", KafkaError.RESOURCE_NOT_FOUND],
    ["dave", KafkaError.DUPLICATE_RESOURCE],
  ]);
});

describe("DescribeAcls", () => {
  const ANY = 1;
  const acl = (i: number, resourceName: string) =>
    record("AccessControlEntryRecord", {
      id: String(i).padStart(22, "A"),
      resourceType: 2,
      resourceName,
      patternType: 3,
      principal: `User:${i}`,
      host: "*",
      operation: 3,
      permissionType: 3,
    });
  const acls = Array.from({ length: 250 }, (_, i) => acl(i, i % 5 === 0 ? "t" : "u"));
  const withAcls = applyRecords(image(), acls, { offset: 10, epoch: 2 }).image;
  const authorizer = { ...openAccess, isOn: true };
  const ask = startGateway({}, undefined, undefined, withAcls, { access: authorizer });

  async function describeAcls(version: number, more: object = {}, asked = ask) {
    const anybody = { resourceNameFilter: null, principalFilter: null, hostFilter: null };
    const filter = { resourceTypeFilter: ANY, operation: ANY, permissionType: ANY, ...anybody, ...more };
    const answer = await asked(ApiKey.DescribeAcls, version, (writer) =>
      writeDescribeAclsRequest(writer, filter, version),
    );
    return read(answer, version >= 2, readDescribeAclsResponse, version);
  }

  it.each([0, 1, 2, 3])("version %i lists ACLs by resource, long lists in parts", async (version) => {
    const { resources } = await describeAcls(version);
    expect(resources.map(({ resourceName, acls: { length } }) => [resourceName, length])).toEqual([
      ["t", 50],
      ["u", 100],
      ["u", 100],
    ]);
    const [found] = (await describeAcls(version, { resourceNameFilter: "u", principalFilter: "User:7" })).resources;
    expect(found!.acls).toEqual([{ principal: "User:7", host: "*", operation: 3, permissionType: 3, aclId: "" }]);
  });

  it("refuses strangers, clusters without an authorizer, and codes without a meaning", async () => {
    const closed = startGateway({}, undefined, undefined, withAcls, {
      access: { ...authorizer, allows: () => false },
    });
    expect((await describeAcls(3, {}, closed)).errorCode).toBe(KafkaError.CLUSTER_AUTHORIZATION_FAILED);
    expect((await describeAcls(3, {}, send)).errorCode).toBe(KafkaError.SECURITY_DISABLED);
    await expect(describeAcls(3, { operation: 0 })).rejects.toThrow(/malformed request/);
  });
});

describe("delegation tokens", () => {
  const overrides = new Map([
    ["listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,TLS:SSL,LOGIN:SASL_PLAINTEXT"],
    ["delegation.token.secret.key", "secret"],
  ]);
  const token = (tokenId: string, owner: string, renewers: string[] = []) =>
    record("DelegationTokenRecord", {
      tokenId,
      owner,
      requester: owner,
      renewers,
      issueTimestamp: 1,
      maxTimestamp: 9,
      expirationTimestamp: 5,
    });
  const tokens = [token("a", "User:alice"), token("b", "User:bob"), token("c", "User:carol", ["User:alice"])];
  const withTokens = applyRecords(image(), tokens, { offset: 10, epoch: 2 }).image;
  const allowsNothing = { ...openAccess, isOn: true, allows: () => false };
  const alice = identityOf("alice", "127.0.0.1");
  const gatewayFor = (identity: Identity, more: object = {}) =>
    startGateway({ control: created }, undefined, undefined, withTokens, {
      overrides,
      identity,
      access: allowsNothing,
      ...more,
    });

  function created() {
    const writer = new Writer();
    const token = { tokenId: "new", errorCode: 0, tokenRequesterPrincipalType: "User" };
    writeCreateDelegationTokenResponse(writer, token, 3);
    return Promise.resolve({ body: writer.toBytes() });
  }

  async function describeTokens(ask: ReturnType<typeof startGateway>, names: string[] | null, listener = "LOGIN") {
    const owners = names?.map((principalName) => ({ principalType: "User", principalName })) ?? null;
    const write = (writer: Writer) => writeDescribeDelegationTokenRequest(writer, { owners }, 3);
    return read(
      await ask(ApiKey.DescribeDelegationToken, 3, write, listener),
      true,
      readDescribeDelegationTokenResponse,
      3,
    );
  }

  it("are shown to those who have to do with them, with the HMAC of Apache Kafka", async () => {
    const ask = gatewayFor(alice);
    const all = (await describeTokens(ask, null)).tokens;
    expect(all.map(({ tokenId }) => tokenId)).toEqual(["a", "c"]);
    expect(all[1]).toMatchObject({
      principalType: "User",
      principalName: "carol",
      renewers: [{ principalName: "alice" }],
    });
    // What Java's HmacSHA512 makes of this id and secret.
    expect(Buffer.from(all[0]!.hmac).toString("base64")).toBe(
      "DNHlNBwcIxYyTE8Y/g1gS0xzHRMb4hdHDxtD0gXMCkdvvBUErveJ0GbUGvdoRKHP20dFu9hC8EK1KHIM4uTYmA==",
    );
    expect((await describeTokens(ask, ["carol"])).tokens.map(({ tokenId }) => tokenId)).toEqual(["c"]);
    expect((await describeTokens(ask, [])).tokens).toEqual([]);
    const mayAll = gatewayFor(alice, { access: openAccess });
    expect((await describeTokens(mayAll, null)).tokens).toHaveLength(3);
  });

  it.each<[string, string, Identity, number]>([
    ["over plaintext", "PLAINTEXT", alice, KafkaError.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED],
    ["without a certificate", "TLS", identityOf("ANONYMOUS", "::1"), KafkaError.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED],
    ["with a certificate", "TLS", identityOf("CN=alice", "::1"), 0],
    ["after a login", "LOGIN", alice, 0],
    ["for a token", "LOGIN", identityOf("alice", "::1", true), KafkaError.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED],
  ])("are given %s or not", async (_name, listener, identity, errorCode) => {
    const ask = gatewayFor(identity);
    expect((await describeTokens(ask, [], listener)).errorCode).toBe(errorCode);
    const write = (writer: Writer) =>
      writeCreateDelegationTokenRequest(writer, { ownerPrincipalName: null, ownerPrincipalType: null }, 3);
    const answer = await ask(ApiKey.CreateDelegationToken, 3, write, listener);
    expect(read(answer, true, readCreateDelegationTokenResponse, 3)).toMatchObject({
      errorCode,
      tokenId: errorCode === 0 ? "new" : "",
    });
  });

  it("do not exist without a secret", async () => {
    const ask = gatewayFor(alice, { overrides: new Map([...overrides].slice(0, 1)) });
    expect((await describeTokens(ask, null)).errorCode).toBe(KafkaError.DELEGATION_TOKEN_AUTH_DISABLED);
  });
});
