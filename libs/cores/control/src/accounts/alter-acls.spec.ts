import * as fc from "fast-check";
import { KafkaError } from "@moldau/base";
import type { AclEntry } from "@moldau/metadata";
import { type AclBinding, type AclFilter, matchesFilter } from "@moldau/security";
import { World } from "../testing/world";
import { createAcls, deleteAcls } from "./alter-acls";

const TOPIC = 2;
const CLUSTER = 4;
const LITERAL = 3;
const READ = 3;
const ALLOW = 3;
const ANY = 1;

let world: World;
beforeEach(() => (world = new World()));

const acl = (more: Partial<AclBinding> = {}): AclBinding => ({
  resourceType: TOPIC,
  resourceName: "orders",
  patternType: LITERAL,
  principal: "User:alice",
  host: "*",
  operation: READ,
  permissionType: ALLOW,
  ...more,
});
const all: AclFilter = {
  resourceType: ANY,
  resourceName: null,
  patternType: ANY,
  principal: null,
  host: null,
  operation: ANY,
  permissionType: ANY,
};
const create = (acls: AclBinding[], into = world) =>
  into.decide(createAcls(into.image, acls, into.context.newUuid)).map(({ errorCode }) => errorCode);
const remove = (filters: AclFilter[], from = world) => from.decide(deleteAcls(from.image, filters));
const withoutId = ({ id: _id, ...rest }: AclEntry) => rest;
const acls = (of = world) => [...of.image.acls.values()].map(withoutId);

it("creates an ACL once, however often it is asked for", () => {
  expect(create([acl(), acl({ host: "10.0.0.1" }), acl()])).toEqual([0, 0, 0]);
  const { image } = world;
  expect(create([acl()])).toEqual([0]);
  expect(world.image).toBe(image);
  expect(acls()).toEqual([acl(), acl({ host: "10.0.0.1" })]);
});

it.each<[string, Partial<AclBinding>, number]>([
  ["no name", { resourceName: "" }, KafkaError.INVALID_REQUEST],
  ["another cluster", { resourceType: CLUSTER }, KafkaError.INVALID_REQUEST],
  ["any operation", { operation: ANY }, KafkaError.INVALID_REQUEST],
  ["a matching pattern", { patternType: 2 }, KafkaError.INVALID_REQUEST],
  ["a principal without type", { principal: "alice" }, KafkaError.INVALID_REQUEST],
  ["no host", { host: "" }, KafkaError.INVALID_REQUEST],
  ["a network that does not exist", { host: "10.0.0.0/33" }, KafkaError.INVALID_REQUEST],
])("refuses an ACL with %s, and creates the others", (_name, wrong, code) => {
  expect(create([acl(wrong), acl()])).toEqual([code, 0]);
  expect(acls()).toEqual([acl()]);
});

it("deletes what any filter matches, and lists it for each", () => {
  create([acl(), acl({ principal: "User:bob" }), acl({ resourceName: "bills" })]);
  const reply = remove([
    { ...all, principal: "User:alice" },
    { ...all, resourceName: "orders" },
    { ...all, resourceType: 99 },
  ]);
  expect(reply.map(({ acls: found, errorCode }) => [found.length, errorCode])).toEqual([
    [2, 0],
    [2, 0],
    [0, KafkaError.INVALID_REQUEST],
  ]);
  expect(acls()).toEqual([]);
});

it("bounds what one request creates and deletes", () => {
  const many = Array.from({ length: 10_001 }, (_, i) => acl({ resourceName: `t${i}` }));
  expect(create(many).filter((code) => code === KafkaError.POLICY_VIOLATION)).toHaveLength(1);
  create([acl()]);
  expect(remove([all])).toMatchObject([{ errorCode: KafkaError.POLICY_VIOLATION, acls: [] }]);
  expect(world.image.acls.size).toBe(10_001);
  expect(remove([{ ...all, resourceName: "t1" }, all])).toMatchObject([{ errorCode: 0 }, { errorCode: 44 }]);
  expect(world.image.acls.size).toBe(10_000);
  // The same ACLs may be listed for several filters, but not for all of a long list.
  const codes = remove(Array.from({ length: 12 }, () => all)).map(({ errorCode }) => errorCode);
  expect(codes).toEqual([...Array<number>(10).fill(0), 44, 44]);
  expect(world.image.acls.size).toBe(0);
});

it("has the ACLs that a plain list would have", async () => {
  const binding = fc.record({
    resourceType: fc.constantFrom(2, 3),
    resourceName: fc.constantFrom("a", "ab", "*"),
    patternType: fc.constantFrom(3, 4),
    principal: fc.constantFrom("User:a", "User:*"),
    host: fc.constantFrom("*", "10.0.0.1"),
    operation: fc.constantFrom(3, 4),
    permissionType: fc.constantFrom(2, 3),
  });
  const filter = fc.record({
    resourceType: fc.constantFrom(1, 2),
    resourceName: fc.constantFrom(null, "ab", "*"),
    patternType: fc.constantFrom(1, 2, 3, 4),
    principal: fc.constantFrom(null, "User:a"),
    host: fc.constantFrom(null, "*"),
    operation: fc.constantFrom(1, 3),
    permissionType: fc.constantFrom(1, 2, 3),
  });
  const request = fc.oneof(
    fc.record({ create: fc.array(binding, { maxLength: 4 }) }),
    fc.record({ delete: fc.array(filter, { maxLength: 2 }) }),
  );
  await fc.assert(
    fc.property(fc.array(request, { maxLength: 12 }), (requests) => {
      const tested = new World();
      let expected = new Map<string, AclBinding>();
      for (const each of requests) {
        if ("create" in each) {
          create(each.create, tested);
          for (const one of each.create) expected.set(JSON.stringify(one), one);
        } else {
          remove(each.delete, tested);
          const kept = [...expected].filter(([, one]) => !each.delete.some((some) => matchesFilter(some, one)));
          expected = new Map(kept);
        }
      }
      expect(new Set(acls(tested).map((one) => JSON.stringify(Object.entries(one).sort())))).toEqual(
        new Set([...expected.values()].map((one) => JSON.stringify(Object.entries(one).sort()))),
      );
      expect(tested.image.acls.size).toBe(expected.size);
    }),
    { numRuns: 200 },
  );
});
