import * as fc from "fast-check";
import type { AclEntry } from "@moldau/metadata";
import { AclsUnknown } from "./access";
import { AclAccess, type Denial } from "./acl-access";
import { AclOperation as Operation, AclPermission, AclResourceType as Type } from "./acl-codes";
import { operationsOf } from "./operation-bits";
import { acl, byId } from "./testing/acls";

const { READ, WRITE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS } = Operation;

function access(acls: readonly AclEntry[], { superUsers = ["User:superman"], opensUncovered = false } = {}) {
  const source = { offset: 1, acls: byId(acls) };
  const denials: Denial[] = [];
  const rules = { superUsers: new Set(superUsers), opensUncovered, image: () => source };
  const subject = new AclAccess({ ...rules, onDenied: (denial) => denials.push(denial) });
  const ask = (user: string, operation: Operation, type: Type, name: string, host = "127.0.0.1") =>
    subject.allows({ principal: `User:${user}`, host }, operation, type, name);
  return { subject, source, denials, ask };
}

describe("decisions of Kafka's StandardAuthorizer", () => {
  it("ALLOW of some operations contains Describe or DescribeConfigs", () => {
    const may = (granted: string, asked: Operation, deny = false) =>
      access([acl(`User:bob ${granted} TOPIC foo_`, { prefixed: true, deny }), acl("User:bob ALL TOPIC x")]).ask(
        "bob",
        asked,
        Type.TOPIC,
        "foo_bar",
      );
    for (const each of ["DESCRIBE", "READ", "WRITE", "DELETE", "ALTER"]) expect(may(each, DESCRIBE)).toBe(true);
    for (const each of ["CREATE", "ALTER_CONFIGS", "DESCRIBE_CONFIGS"]) expect(may(each, DESCRIBE)).toBe(false);
    for (const each of ["DESCRIBE_CONFIGS", "ALTER_CONFIGS"]) expect(may(each, DESCRIBE_CONFIGS)).toBe(true);
    expect(may("DESCRIBE_CONFIGS", ALTER_CONFIGS)).toBe(false);
  });

  it("DENY contains nothing but its operation", () => {
    const { ask } = access([acl("User:* ALL TOPIC *"), acl("User:bob READ TOPIC foo", { deny: true })]);
    expect([READ, DESCRIBE, WRITE].map((each) => ask("bob", each, Type.TOPIC, "foo"))).toEqual([false, true, true]);
  });

  it("DENY comes before ALLOW, however exactly it fits", () => {
    const { ask } = access([
      acl("User:alice ALL TOPIC foo", { deny: true }),
      acl("User:alice READ TOPIC foo", { prefixed: true }),
      acl("User:* ALL TOPIC foo", { deny: true }),
      acl("User:* DESCRIBE TOPIC foo", { prefixed: true }),
    ]);
    const asked = [WRITE, READ, DESCRIBE];
    expect(asked.map((each) => ask("alice", each, Type.TOPIC, "foo"))).toEqual([false, false, false]);
    expect(asked.map((each) => ask("bob", each, Type.TOPIC, "foo"))).toEqual([false, false, false]);
    expect(ask("alice", READ, Type.TOPIC, "foobar")).toBe(true);
    expect(asked.map((each) => ask("bob", each, Type.TOPIC, "foobaz"))).toEqual([false, false, true]);
  });

  it("hosts are exact text, or a range", () => {
    const { ask } = access([
      acl("User:alice READ TOPIC foo", { host: "192.168.1.1", deny: true }),
      acl("User:alice READ TOPIC foo"),
      acl("User:bob READ TOPIC bar", { host: "192.168.1.2" }),
      acl("User:* DESCRIBE TOPIC bar", { host: "127.0.0.1" }),
      acl("User:carl READ TOPIC foo", { host: "192.168.1.0/24" }),
      acl("User:carl READ TOPIC foo", { host: "192.168.1.4/30", deny: true }),
    ]);
    const from = (user: string, host: string) =>
      (
        [
          [READ, "foo"],
          [READ, "bar"],
          [DESCRIBE, "bar"],
        ] as const
      ).map(([operation, name]) => ask(user, operation, Type.TOPIC, name, host));
    expect(from("alice", "127.0.0.1")).toEqual([true, false, true]);
    expect(from("alice", "192.168.1.1")).toEqual([false, false, false]);
    expect(from("alice", "192.168.1.2")).toEqual([true, false, false]);
    expect(from("bob", "127.0.0.1")).toEqual([false, false, true]);
    expect(from("bob", "192.168.1.1")).toEqual([false, false, false]);
    expect(from("bob", "192.168.1.2")).toEqual([false, true, true]);
    expect(from("carl", "192.168.1.1")).toEqual([true, false, false]);
    expect(from("carl", "192.168.1.7")).toEqual([false, false, false]);
    expect(from("carl", "192.168.2.1")).toEqual([false, false, false]);
  });

  it("prefixes and literal names side by side", () => {
    const { ask } = access([
      acl("User:* READ TOPIC green2"),
      acl("User:bob READ TOPIC green", { prefixed: true }),
      acl("User:bob READ TOPIC betamax4"),
      acl("User:bob READ TOPIC betamax"),
      acl("User:* READ TOPIC beta", { prefixed: true }),
      acl("User:* READ TOPIC alpha", { prefixed: true }),
      acl("User:bob READ TOPIC alp", { prefixed: true, deny: true }),
      acl("User:bob WRITE GROUP *"),
      acl("User:* WRITE GROUP wheel", { deny: true }),
    ]);
    expect(ask("bob", READ, Type.TOPIC, "green1")).toBe(true);
    expect(ask("bob", WRITE, Type.GROUP, "wheel")).toBe(false);
    expect(ask("bob", READ, Type.TOPIC, "alpha")).toBe(false);
    expect(ask("bob", WRITE, Type.GROUP, "arbitrary")).toBe(true);
    expect(ask("bob", READ, Type.TOPIC, "ala")).toBe(false);
  });

  it("t* is a name, and a prefixed star stands for names that begin with one", () => {
    const { ask } = access([acl("User:bob READ TOPIC t*"), acl("User:bob READ GROUP *", { prefixed: true })]);
    expect(ask("bob", READ, Type.TOPIC, "t1")).toBe(false);
    expect(ask("bob", READ, Type.GROUP, "g")).toBe(false);
    expect(ask("bob", READ, Type.GROUP, "*g")).toBe(true);
  });

  it("allow.everyone.if.no.acl.found opens only what no ACL is about, whoever the ACL is for", () => {
    const acls = [acl("User:Alice READ TOPIC topic1")];
    const open = access(acls, { opensUncovered: true });
    expect(open.ask("Bob", READ, Type.TOPIC, "topic1")).toBe(false);
    expect(open.ask("Bob", READ, Type.TOPIC, "topic2")).toBe(true);
    expect(access(acls).ask("Bob", READ, Type.TOPIC, "topic2")).toBe(false);
    const withWildcard = access([acl("User:Alice READ TOPIC *")], { opensUncovered: true });
    expect(withWildcard.ask("Bob", READ, Type.TOPIC, "topic2")).toBe(false);
    expect(withWildcard.ask("Bob", READ, Type.GROUP, "g")).toBe(true);
  });

  it("nothing binds super users, and the letters of names count", () => {
    const { ask } = access([acl("User:* ALL TOPIC *", { deny: true })]);
    expect(ask("superman", READ, Type.TOPIC, "t")).toBe(true);
    expect(ask("Superman", READ, Type.TOPIC, "t")).toBe(false);
  });
});

describe("any resource of a type", () => {
  const mayWriteAny = (acls: readonly AclEntry[], opensUncovered = false) =>
    access(acls, { opensUncovered }).subject.allowsAny({ principal: "User:u", host: "h" }, WRITE, Type.TOPIC);

  it.each<[string, AclEntry[], boolean]>([
    ["nothing", [], false],
    ["a topic", [acl("User:u WRITE TOPIC a")], true],
    ["somebody else's topic", [acl("User:v WRITE TOPIC a")], false],
    ["everybody's topics", [acl("User:* ALL TOPIC a")], true],
    ["another right", [acl("User:u READ TOPIC a")], false],
    ["another type", [acl("User:u WRITE TRANSACTIONAL_ID a")], false],
    ["another host", [acl("User:u WRITE TOPIC a", { host: "g" })], false],
    ["a topic that is denied too", [acl("User:u WRITE TOPIC a"), acl("User:u WRITE TOPIC a", { deny: true })], false],
    [
      "a topic below a denied prefix",
      [acl("User:u WRITE TOPIC abc"), acl("User:* ALL TOPIC ab", { deny: true, prefixed: true })],
      false,
    ],
    [
      "a prefix, one name of which is denied",
      [acl("User:u WRITE TOPIC ab", { prefixed: true }), acl("User:u WRITE TOPIC ab", { deny: true })],
      true,
    ],
    [
      "a prefix below a denied one",
      [acl("User:u WRITE TOPIC ab", { prefixed: true }), acl("User:u WRITE TOPIC a", { deny: true, prefixed: true })],
      false,
    ],
    ["all topics, which are denied", [acl("User:u WRITE TOPIC *"), acl("User:* WRITE TOPIC *", { deny: true })], false],
  ])("%s", (_what, acls, isAllowed) => {
    expect(mayWriteAny(acls)).toBe(isAllowed);
  });

  it("is open if whatever has no ACL is open", () => {
    expect(mayWriteAny([acl("User:v WRITE TOPIC a")], true)).toBe(true);
  });
});

it("counts the allowed operations, without a word about the others", () => {
  const { subject, denials } = access([acl("User:u READ TOPIC t")]);
  expect(subject.operationBits({ principal: "User:u", host: "h" }, Type.TOPIC, "t")).toBe(
    (1 << READ) | (1 << DESCRIBE),
  );
  expect(subject.operationBits({ principal: "User:superman", host: "h" }, Type.TOPIC, "t")).toBe(3576);
  expect(denials).toEqual([]);
});

it("reports denials, unless another right may still allow the request", () => {
  const { subject, denials } = access([]);
  const who = { principal: "User:u", host: "h" };
  subject.allows(who, READ, Type.TOPIC, "t", { quiet: true });
  subject.allows(who, WRITE, Type.TOPIC, "t");
  expect(denials).toEqual([{ who, operation: WRITE, type: Type.TOPIC, name: "t" }]);
});

it("denies nobody as long as the ACLs are unknown, and lets super users pass", () => {
  const { ask, source } = access([]);
  source.offset = -1;
  expect(ask("superman", READ, Type.TOPIC, "t")).toBe(true);
  expect(() => ask("bob", READ, Type.TOPIC, "t")).toThrow(AclsUnknown);
});

/** The rules in their plainest form: every ACL is looked at. */
function naive(
  acls: readonly AclEntry[],
  opens: boolean,
  asked: { user: string; host: string; operation: number; type: number; name: string },
) {
  const covering = acls.filter(
    ({ resourceType, resourceName, patternType }) =>
      resourceType === asked.type &&
      (patternType === 4 ? asked.name.startsWith(resourceName) : resourceName === asked.name || resourceName === "*"),
  );
  if (covering.length === 0) return opens;
  const mine = covering.filter(
    ({ principal, host }) =>
      (principal === `User:${asked.user}` || principal === "User:*") && (host === "*" || host === asked.host),
  );
  const is = (acl: AclEntry, ...operations: number[]) =>
    [Operation.ALL, asked.operation, ...operations].includes(acl.operation);
  if (mine.some((acl) => acl.permissionType === AclPermission.DENY && is(acl))) return false;
  const more =
    asked.operation === DESCRIBE
      ? [READ, WRITE, Operation.DELETE, Operation.ALTER]
      : asked.operation === DESCRIBE_CONFIGS
        ? [ALTER_CONFIGS]
        : [];
  return mine.some((acl) => acl.permissionType === AclPermission.ALLOW && is(acl, ...more));
}

it("decides like the plain rules, while ACLs come and go", async () => {
  const name = fc.stringMatching(/^[ab]{1,3}$/);
  const user = fc.constantFrom("u", "v");
  const host = fc.constantFrom("h", "i");
  const type = fc.constantFrom(Type.TOPIC, Type.GROUP);
  const operation = fc.constantFrom(...operationsOf.get(Type.TOPIC)!);
  const anAcl = fc.record({
    id: fc.nat(30).map(String),
    resourceType: type,
    resourceName: fc.oneof(name, fc.constant("*")),
    patternType: fc.constantFrom(3, 4),
    principal: fc.oneof(user, fc.constant("*")).map((each) => `User:${each}`),
    host: fc.oneof(fc.constant("*"), host),
    operation: fc.oneof(operation, fc.constant(Operation.ALL)),
    permissionType: fc.constantFrom(2, 3, 3),
  });
  const question = fc.record({ user, host, operation, type, name: fc.oneof(name, fc.constant("*a")) });
  const step = fc.record({
    added: fc.array(anAcl, { maxLength: 6 }),
    dropped: fc.array(fc.nat(30)),
    asked: fc.array(question),
  });
  await fc.assert(
    fc.property(fc.boolean(), fc.array(step, { maxLength: 6 }), (opensUncovered, steps) => {
      const { ask, source } = access([], { opensUncovered });
      let round = 0;
      for (const { added, dropped, asked } of steps) {
        // Every other time the entries are new objects, as after a snapshot.
        const kept = [...source.acls].map(([id, entry]) => [id, round++ % 2 === 0 ? entry : { ...entry }] as const);
        source.acls = new Map(kept);
        for (const each of dropped) source.acls.delete(String(each));
        const generation = `${round}.`;
        for (const each of added) source.acls.set(generation + each.id, { ...each, id: generation + each.id });
        const acls = [...source.acls.values()];
        for (const each of [...asked, ...asked]) {
          expect(ask(each.user, each.operation, each.type, each.name, each.host)).toBe(
            naive(acls, opensUncovered, each),
          );
        }
      }
    }),
    { numRuns: 500 },
  );
});
