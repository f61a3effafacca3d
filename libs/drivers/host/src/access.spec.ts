import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadConfig } from "@moldau/config";
import {
  type AclPolicy,
  aclPolicyMarkers,
  aclPolicyRecord,
  applyRecords,
  emptyImage,
  imageOf,
  record,
} from "@moldau/metadata";
import { AclOperation, AclResourceType, AclsUnknown } from "@moldau/security";
import { openAuditLog, createTestTelemetry } from "@moldau/telemetry";
import { createAccess } from "./access";

const { READ, ALTER_CONFIGS } = AclOperation;
const { TOPIC, TRANSACTIONAL_ID } = AclResourceType;
const bob = { principal: "User:bob", host: "10.0.0.1" };
const image = imageOf([record("ClusterIdRecord", { clusterId: "c" })], { offset: 1, epoch: 1 });

function accessWith(overrides: Record<string, string>, known = image) {
  const telemetry = createTestTelemetry();
  const lines: unknown[] = [];
  jest.spyOn(telemetry.log, "warn").mockImplementation((...line: unknown[]) => void lines.push(line));
  const clock = { ms: 0, monotonicMs: () => clock.ms };
  const config = loadConfig({ overrides: new Map(Object.entries(overrides)) });
  const access = createAccess({ config, clock, telemetry, audit: openAuditLog(config, 1) }, () => known);
  const store = (...policy: Parameters<typeof aclPolicyRecord>) =>
    (known = applyRecords(known, [aclPolicyRecord(...policy)], known).image);
  return { access, clock, lines, store };
}

const on = {
  "authorizer.class.name": "kafka.security.authorizer.AclAuthorizer",
  "super.users": "User:admin; User:CN=root,O=x",
};

it("is open without an authorizer, and closed with one, but for super users", () => {
  expect(accessWith({}).access).toMatchObject({ isOn: false });
  const { access } = accessWith(on);
  const allows = (principal: string) => access.allows({ ...bob, principal }, READ, TOPIC, "t");
  expect(["User:bob", "User:admin", "User:CN=root,O=x"].map(allows)).toEqual([false, true, true]);
  expect(accessWith({ ...on, "allow.everyone.if.no.acl.found": "true" }).access.allows(bob, READ, TOPIC, "t")).toBe(
    true,
  );
});

it("follows the controllers' policy, unless it has its own", () => {
  const nodes = [accessWith({ "super.users": "User:bob" }), accessWith(on)];
  const allowedAfter = (superUsers: string[] | undefined) =>
    nodes.map(({ access, store }) => {
      store(superUsers && { superUsers, opensUncovered: false });
      return access.allows(bob, READ, TOPIC, "t");
    });
  expect(allowedAfter(["User:admin"])).toEqual([false, false]);
  expect(allowedAfter(["User:bob"])).toEqual([true, false]);
  expect(nodes[0]!.access.isOn).toBe(true);
  expect(allowedAfter(undefined)).toEqual([true, false]);
  expect(nodes[0]!.access.isOn).toBe(false);
});

it("allows only what all registered nodes with an authorizer allow, if the controllers have none", () => {
  const registered = (...policies: (AclPolicy | undefined)[]) => {
    const records = policies.map((policy, brokerId) => {
      const names = ["RPC", ...(policy ? aclPolicyMarkers(policy) : [])];
      const endPoints = names.map((name) => ({ name, host: "a", port: 1, securityProtocol: 0 }));
      const node = { incarnationId: "", brokerEpoch: -1, rack: null, inControlledShutdown: false, logDirs: [] };
      return record("RegisterBrokerRecord", { brokerId, endPoints, fenced: true, ...node });
    });
    return accessWith({}, applyRecords(image, records, image).image);
  };
  const allowsBob = (...policies: (AclPolicy | undefined)[]) =>
    registered(...policies).access.allows(bob, READ, TOPIC, "t");
  const closed = { superUsers: ["User:admin"], opensUncovered: false };
  const ofBob = { superUsers: ["User:admin", "User:bob"], opensUncovered: false };
  const open = { superUsers: [], opensUncovered: true };
  expect([allowsBob(undefined), allowsBob(undefined, ofBob), allowsBob(open, open)]).toEqual([true, true, true]);
  expect([allowsBob(undefined, closed), allowsBob(ofBob, closed), allowsBob(open, closed)]).toEqual([
    false,
    false,
    false,
  ]);

  const { access, lines, store } = registered(undefined, closed);
  expect(access.isOn).toBe(true);
  expect(lines).toEqual([[expect.stringContaining("of the nodes that have it (1)")]]);
  store(ofBob);
  expect(access.allows(bob, READ, TOPIC, "t")).toBe(true);
});

it("denies nobody before the metadata are loaded", () => {
  expect(() => accessWith(on, emptyImage()).access.allows(bob, READ, TOPIC, "t")).toThrow(AclsUnknown);
});

it("logs a denial once a minute for each principal and resource", () => {
  const { access, clock, lines } = accessWith(on);
  for (let i = 0; i < 5; i++) access.allows(bob, READ, TOPIC, "t");
  access.allows(bob, ALTER_CONFIGS, TRANSACTIONAL_ID, "x".repeat(1000));
  clock.ms = 61_000;
  access.allows(bob, READ, TOPIC, "t");
  const fields = { principal: "User:bob", host: "10.0.0.1" };
  expect(lines.map((line) => (line as object[])[0])).toEqual([
    { ...fields, operation: "Read", resource: "Topic:t" },
    { ...fields, operation: "AlterConfigs", resource: `TransactionalId:${"x".repeat(250)}…` },
    { ...fields, operation: "Read", resource: "Topic:t", leftOut: 4 },
  ]);
});

it("logs a bounded number of denials, however many names a client thinks of", () => {
  const { access, lines } = accessWith(on);
  for (let i = 0; i < 3000; i++) access.allows(bob, READ, TOPIC, `t${i}`);
  expect(lines).toHaveLength(1000);
});

it("writes denials to the audit log", () => {
  const directory = mkdtempSync(join(tmpdir(), "moldau-audit-"));
  const file = join(directory, "audit.log");
  accessWith({ ...on, "moldau.audit.log.file": file }).access.allows(bob, READ, TOPIC, "t");
  const line = JSON.parse(readFileSync(file, "utf8")) as object;
  expect(line).toMatchObject({ event: "denied", principal: "User:bob", operation: "Read", resource: "Topic:t" });
  rmSync(directory, { recursive: true });
});
